# Optional, on top of config/default: cert-manager issues the certificate of the webhooks, and injects its CA.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - certificate.yaml
patches:
  - target: {kind: (Mutating|Validating)WebhookConfiguration, name: portcullis}
    patch: |
      kind: WebhookConfiguration
      metadata:
        name: portcullis
        annotations:
          cert-manager.io/inject-ca-from: portcullis-system/portcullis-webhook
  - target: {kind: Deployment, name: portcullis-webhooks}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/args/1
        value: --webhook-cert-dir=/etc/portcullis/certificate
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: {name: certificate, mountPath: /etc/portcullis/certificate, readOnly: true}
      - op: add
        path: /spec/template/spec/volumes/-
        value: {name: certificate, secret: {secretName: portcullis-webhook}}
  # These roles and bindings only let the pods keep a certificate of their own.
  - target: {group: rbac.authorization.k8s.io, name: portcullis-webhooks}
    patch: |
      $patch: delete
      kind: Role
      metadata:
        name: portcullis-webhooks
