# Without this, Envoy redirects API paths that contain %2F, and GitLab answers them with 404.
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: ClientTrafficPolicy
metadata:
  name: gitlab
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: gitlab}]
  path: {escapedSlashesAction: KeepUnchanged}
---
# Long clones and pushes.
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: BackendTrafficPolicy
metadata:
  name: gitlab-timeouts
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: gitlab-gitlab}]
  timeout: {http: {streamIdleTimeout: 3600s}, tcp: {connectTimeout: 300s}}
---
# Listeners that share a certificate offer only HTTP/1.1, and gRPC needs HTTP/2.
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: ClientTrafficPolicy
metadata:
  name: gitlab-agents
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: gitlab, sectionName: kas-web}]
  path: {escapedSlashesAction: KeepUnchanged}
  tls: {alpnProtocols: [h2, http/1.1]}
---
# Agents that connect with gRPC.
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: BackendTrafficPolicy
metadata:
  name: gitlab-agents
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: gitlab-kas}]
  useClientProtocol: true
