# A DNS server that kubeadm does not know. Only this one can resolve other.example.
apiVersion: v1
kind: ConfigMap
metadata: { name: other-dns }
data:
  Corefile: |
    .:53 {
      ready
      kubernetes cluster.local
      hosts {
        192.0.2.2 other.example
        fallthrough
      }
    }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: other-dns }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: other-dns }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view }
subjects: [{ kind: ServiceAccount, name: other-dns, namespace: kube-system }]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: other-dns }
spec:
  selector: { matchLabels: { app: other-dns } }
  template:
    metadata: { labels: { app: other-dns, k8s-app: kube-dns } }
    spec:
      serviceAccountName: other-dns
      tolerations: [{ operator: Exists }]
      containers:
        - name: dns
          image: registry.k8s.io/coredns/coredns:vCOREDNS
          args: [-conf, /conf/Corefile]
          readinessProbe: { httpGet: { port: 8181, path: /ready }, periodSeconds: 1 }
          volumeMounts: [{ name: conf, mountPath: /conf }]
      volumes: [{ name: conf, configMap: { name: other-dns } }]
---
apiVersion: v1
kind: Service
metadata: { name: kube-dns }
spec:
  clusterIP: 10.96.0.10
  selector: { k8s-app: kube-dns }
  ports: [{ name: dns, port: 53, protocol: UDP }, { name: dns-tcp, port: 53, protocol: TCP }]
