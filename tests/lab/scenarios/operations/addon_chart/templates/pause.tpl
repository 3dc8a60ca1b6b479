{{- /* Helm waits for this hook, so a test can interrupt an upgrade. */ -}}
{{- if .Values.pause }}
apiVersion: v1
kind: Pod
metadata:
  name: pause
  annotations: { helm.sh/hook: post-upgrade, helm.sh/hook-delete-policy: "before-hook-creation,hook-succeeded" }
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 0
  containers: [{ name: pause, image: {{ .Values.image }}, command: [sleep, "{{ .Values.pause }}"] }]
{{- end }}
