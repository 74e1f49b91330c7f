replicas: 2
container: {}
hosts: []
