{{- /* Each pod adds its version to a file on a volume, and prints the file. */ -}}
{{- if .Values.volume }}
apiVersion: v1
kind: PersistentVolume
metadata: { name: diary }
spec:
  capacity: { storage: 1Mi }
  accessModes: [ReadWriteOnce]
  hostPath: { path: /var/lib/diary }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: diary }
spec:
  volumeName: diary
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: 1Mi } }
{{- end }}
---
apiVersion: v1
kind: Secret
metadata: { name: diary }
stringData: { password: {{ required "the password is missing" .Values.password | quote }} }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: diary }
spec:
  replicas: {{ .Values.replicas }}
  selector: { matchLabels: { app: diary } }
  template:
    metadata: { labels: { app: diary } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: diary
          image: {{ required "the image is missing" .Values.image }}
          command: [bash, -c, "echo {{ .Values.version }} >>/data/diary; cat /data/diary; sleep infinity"]
          readinessProbe:
            exec: { command: [ls, /data/diary] }
            initialDelaySeconds: {{ .Values.delay }}
            periodSeconds: 1
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes:
        - name: data
          {{- if .Values.volume }}
          persistentVolumeClaim: { claimName: diary }
          {{- else }}
          emptyDir: {}
          {{- end }}
