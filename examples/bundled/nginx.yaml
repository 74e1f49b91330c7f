# Takes over the NGINX that GitLab's chart bundled. See docs/gitlab/from-helm.md.
# The Service keeps its name, and the ConfigMap of the TCP ports gets one that GitLab's chart does not use.
fullnameOverride: gitlab-nginx
controller:
  name: ingress-controller
  # Helm leaves these in the selector of the Service.
  podLabels: {app: nginx-ingress, release: gitlab, component: controller}
  replicaCount: 2
  ingressClass: gitlab-nginx
  ingressClassResource: {name: gitlab-nginx}
  scope: {enabled: true}
  admissionWebhooks: {enabled: false}
  metrics: {enabled: true}
  service: {externalTrafficPolicy: Local, ipFamilyPolicy: PreferDualStack, ipFamilies: []}
  addHeaders: {Referrer-Policy: strict-origin-when-cross-origin}
  config:
    annotation-value-word-blocklist: "load_module,lua_package,_by_lua,location,root,proxy_pass,serviceaccount,{,},',\""
    hsts: "true"
    hsts-include-subdomains: "false"
    hsts-max-age: "63072000"
    server-name-hash-bucket-size: "256"
    server-tokens: "false"
    ssl-ciphers: "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-RSA-AES256-GCM-SHA384:\
      ECDHE-ECDSA-CHACHA20-POLY1305:ECDHE-RSA-CHACHA20-POLY1305:DHE-RSA-AES128-GCM-SHA256:DHE-RSA-AES256-GCM-SHA384:!aNULL:!eNULL:!EXPORT:!DES:!MD5:!PSK:!RC4"
    ssl-protocols: TLSv1.3 TLSv1.2
    upstream-keepalive-connections: "100"
    upstream-keepalive-requests: "1000"
    upstream-keepalive-time: 30s
    upstream-keepalive-timeout: "5"
    use-http2: "true"
tcp:
  "22": gitlab/gitlab-gitlab-shell:22
