# A web server behind a service, and a pod that sends a request to it twice a second.
apiVersion: v1
kind: ConfigMap
metadata: { name: web }
data:
  Corefile: |
    .:1053 {
      health :8080 {
        lameduck 5s
      }
      whoami
    }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec:
  # A fixed address. A pod gets no WEB_SERVICE_HOST if its kubelet does not know the service yet.
  clusterIP: 10.96.0.80
  selector: { app: web }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web }
spec:
  minAvailable: 1
  selector: { matchLabels: { app: web } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: web } }
      containers:
        - name: web
          image: registry.k8s.io/coredns/coredns:vCOREDNS
          args: [-conf, /conf/Corefile]
          readinessProbe: { httpGet: { port: 8080, path: /health }, periodSeconds: 1 }
          volumeMounts: [{ name: conf, mountPath: /conf }]
      volumes: [{ name: conf, configMap: { name: web } }]
---
apiVersion: v1
kind: Pod
metadata: { name: client }
spec:
  # This worker exists in all scenarios.
  nodeName: w0
  terminationGracePeriodSeconds: 0
  containers:
    - name: client
      image: registry.k8s.io/kube-proxy:vKUBERNETES
      command:
        - bash
        - -c
        - |
            while sleep 0.5; do
              if exec 3<>/dev/tcp/10.96.0.80/80 &&
                printf 'GET /health HTTP/1.0\r\n\r\n' >&3 &&
                read -r -t 2 response <&3 && [[ $response == *" 200 "* ]]; then
                echo "ok $EPOCHREALTIME"
              else
                echo "failed $EPOCHREALTIME"
              fi
            done 2>/dev/null
