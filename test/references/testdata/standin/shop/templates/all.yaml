apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ .Release.Name }}}
spec:
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      serviceAccountName: {{ .Values.account }}
      containers:
        - name: main
          image: registry.example.com/shop:1.0
          ports: [{name: http, containerPort: 8080}]
          env:
            - name: PASSWORD
              valueFrom: {secretKeyRef: {name: {{ .Values.database.secret | quote }}, key: {{ .Values.database.key }}}}
---
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}-web}
spec:
  selector: {app: shop}
  ports: [{name: http, port: 80, targetPort: {{ .Values.targetPort }}}]
