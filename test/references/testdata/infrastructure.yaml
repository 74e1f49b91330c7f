# What every cluster of the mutation test has, applied by a Kustomization of its own.
{apiVersion: v1, kind: Namespace, metadata: {name: apps}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: network}}
---
{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: internal}, spec: {controller: example.com/ingress}}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: fast-ssd}, provisioner: disk.example.com}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: business-critical}, value: 1000}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: public-gateway, namespace: network}
spec:
  gatewayClassName: example
  listeners: [{name: websecure, port: 443, protocol: HTTPS, allowedRoutes: {namespaces: {from: All}}}]
