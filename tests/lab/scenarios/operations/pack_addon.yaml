# A web server on each worker.
apiVersion: v1
kind: ConfigMap
metadata: { name: web }
data:
  Corefile: |
    .:1053 {
      health :8080
    }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers:
        - name: web
          image: docker.io/coredns/coredns:vCOREDNS
          args: [-conf, /conf/Corefile]
          readinessProbe: { httpGet: { port: 8080, path: /health }, periodSeconds: 1 }
          volumeMounts: [{ name: conf, mountPath: /conf }]
      volumes: [{ name: conf, configMap: { name: web } }]
