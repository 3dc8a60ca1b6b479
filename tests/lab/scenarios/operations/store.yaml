# An application with a persistent volume on the disk of w0.
apiVersion: v1
kind: PersistentVolume
metadata: { name: store }
spec:
  capacity: { storage: 1Mi }
  accessModes: [ReadWriteOnce]
  hostPath: { path: /var/lib/store, type: DirectoryOrCreate }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: store }
spec:
  volumeName: store
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 1Mi } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: store }
spec:
  selector: { matchLabels: { app: store } }
  template:
    metadata: { labels: { app: store } }
    spec:
      nodeSelector: { kubernetes.io/hostname: w0 }
      terminationGracePeriodSeconds: 1
      containers:
        - name: store
          image: registry.k8s.io/kube-proxy:vKUBERNETES
          command: [sleep, infinity]
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes: [{ name: data, persistentVolumeClaim: { claimName: store } }]
