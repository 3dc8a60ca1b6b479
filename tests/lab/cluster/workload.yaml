# A web server on the workers with a service, and a pod that keeps calling it by name.
apiVersion: v1
kind: ConfigMap
metadata: { name: web }
data:
  Corefile: |
    .:1053 {
      health :8080
      whoami
    }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec:
  selector: { app: web }
  ports: [{ port: 80, targetPort: 8080 }]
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
  # Runs on a master that the test does not stop, so that requests to DNS and to the service cross nodes.
  nodeName: m2
  tolerations: [{ operator: Exists }]
  terminationGracePeriodSeconds: 0
  containers:
    - name: client
      image: registry.k8s.io/kube-proxy:vKUBERNETES
      command:
        - bash
        - -c
        - |
            while sleep 0.5; do
              if exec 3<>/dev/tcp/web.default.svc.cluster.local/80 &&
                printf 'GET /health HTTP/1.0\r\n\r\n' >&3 && grep -q OK <&3; then
                echo "ok $EPOCHREALTIME"
              else
                echo "failed $EPOCHREALTIME"
              fi
            done 2>/dev/null
---
apiVersion: v1
kind: Secret
metadata: { name: hidden }
stringData: { word: this-must-not-be-readable-in-etcd }
