replicas: 1
volume: true
delay: 0
