apiVersion: v1
kind: LimitRange
metadata:
  name: memory
spec:
  limits:
    - { type: Container, default: { memory: 512Mi } }
