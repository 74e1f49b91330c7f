apiVersion: apps/v1
kind: Deployment
metadata:
  name: till
  namespace: shop
spec:
  selector:
    matchLabels: {app: till}
  template:
    metadata:
      labels: {app: till}
    spec:
      containers:
        - name: till
          image: registry.example.com/till:1.0.0
          ports:
            - {name: http, containerPort: 8080}
          envFrom:
            - configMapRef:
                name: kube-root-ca.crt
