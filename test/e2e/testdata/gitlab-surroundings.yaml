apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: shop}
spec: {interval: 1h, url: "https://charts.example.com"}
---
apiVersion: v1
kind: Secret
metadata: {name: servers, namespace: shop}
stringData: {password: for-a-test, connection: "provider: AWS", s3cfg: "[default]"}
