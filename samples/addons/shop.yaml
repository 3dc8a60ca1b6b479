title: Corner shop
replicas: 1
