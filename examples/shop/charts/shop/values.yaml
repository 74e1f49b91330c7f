tag: v1
replicas: 1
existingClaim: ""
