[%- if since "10.5.0" %]
{{- $own := index .Values "shared-secrets" }}
{{- if and $own.enabled (eq $own.provider "controller") }}
{{- $release := include "gitlab.release" . }}
{{- $domain := .Values.global.hosts.domain | default "example.com" }}
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabSecrets
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "gitlab.labels" . | nindent 4 }}
spec:
  secrets:
    {{- /* One value of 64 letters and digits each. */}}
    {{- range $name, $key := dict "gitaly-secret" "token" "praefect-secret" "token" "gitlab-shell-secret" "secret" "iam-services-secret" "token" }}
    - name: {{ $release }}-{{ $name }}
      type: Opaque
      generators:
        - {type: random, key: {{ $key }}, charset: alphanumeric, length: 64}
    {{- end }}
    - name: {{ $release }}-gitlab-initial-root-password
      type: Opaque
      generators:
        - {type: random, key: password, charset: alphanumeric, length: 64, persistent: true}
    - name: {{ $release }}-gitlab-runner-secret
      type: Opaque
      generators:
        - {type: random, key: runner-registration-token, charset: alphanumeric, length: 64}
        - {type: static, key: runner-token, value: ""}
    {{- /* Tokens between components: 32 letters and digits, in base64. */}}
    {{- range $name, $key := dict "pages-api-secret" "shared_secret" "kas-secret" "kas_shared_secret" "kas-private-api" "kas_private_api_secret" "workhorse-secret" "shared_secret" "incoming-email-secret" "authToken" "service-desk-email-secret" "authToken" }}
    - name: {{ $release }}-{{ $name }}
      type: Opaque
      generators:
        - {type: random, key: {{ $key }}, charset: alphanumeric, length: 32, encoding: base64}
    {{- end }}
    - name: {{ $release }}-pages-auth-secret
      type: Opaque
      generators:
        - {type: random, key: auth_secret, charset: alphanumeric, length: 64, encoding: base64}
    - name: {{ $release }}-pages-oauth-secret
      type: Opaque
      generators:
        - {type: random, key: appid, charset: alphanumeric, length: 64, persistent: true}
        - {type: random, key: appsecret, charset: alphanumeric, length: 64, persistent: true}
    - name: {{ $release }}-kas-websocket-token
      type: Opaque
      generators:
        - {type: bytes, key: kas_websocket_token_secret, length: 72, encoding: base64}
    - name: {{ $release }}-registry-secret
      type: Opaque
      generators:
        - {type: x509, commonName: gitlab-issuer, bits: 4096, days: 3650, certKey: registry-auth.crt, keyKey: registry-auth.key}
    - name: {{ $release }}-registry-httpsecret
      type: Opaque
      generators:
        - {type: random, key: secret, charset: lowerAlphanumeric, length: 128, encoding: base64}
    - name: {{ $release }}-registry-notification
      type: Opaque
      generators:
        - {type: random, key: secret, charset: alphanumeric, length: 32, wrap: jsonArray}
    - name: {{ include "gitlab.railsSecret" . }}
      type: Opaque
      generators:
        - type: railsSecrets
          key: secrets.yml
          env: {{ $own.env }}
          fields:
            - {path: secret_key_base, shape: scalar, charset: hex, length: 128}
            - {path: otp_key_base, shape: scalar, charset: hex, length: 128}
            - {path: db_key_base, shape: scalar, charset: hex, length: 128}
            - {path: encrypted_settings_key_base, shape: scalar, charset: hex, length: 128}
            - {path: openid_connect_signing_key, shape: pem, bits: 2048}
            - {path: active_record_encryption_primary_key, shape: list, charset: alphanumeric, length: 32}
            - {path: active_record_encryption_deterministic_key, shape: list, charset: alphanumeric, length: 32}
            - {path: active_record_encryption_key_derivation_salt, shape: scalar, charset: alphanumeric, length: 32}
    - name: {{ $release }}-gitlab-shell-host-keys
      type: Opaque
      generators:
        - {type: sshHostKeys}
    - name: {{ $release }}-praefect-dbsecret
      type: Opaque
      generators:
        - {type: random, key: secret, charset: alphanumeric, length: 32, persistent: true}
    {{- range $name := list "ai-gateway-signing" "ai-gateway-validation" "duo-workflow-signing" "duo-workflow-validation" }}
    - name: {{ $release }}-{{ $name }}-key
      type: Opaque
      generators:
        - {type: rsa, key: key, bits: 4096}
    {{- end }}
    - name: {{ $release }}-orbit-jwt
      type: Opaque
      generators:
        - {type: bytes, key: jwt, length: 32, encoding: base64}
    {{- if .Values.global.openbao.enabled }}
    - name: {{ $release }}-openbao-auth-token
      type: Opaque
      generators:
        - {type: random, key: token, charset: alphanumeric, length: 32, persistent: true}
    - name: {{ $release }}-openbao-unseal
      type: Opaque
      generators:
        - {type: bytes, key: key, length: 32, encoding: raw, persistent: true}
    {{- end }}
  {{- if $own.selfsign.enabled }}
  certificates:
    - authority:
        commonName: GitLab Helm Chart
        organization: {{ .Release.Namespace }}
        organizationalUnit: {{ .Release.Name }}
        algorithm: {{ $own.selfsign.keyAlgorithm }}
        keySize: {{ $own.selfsign.keySize }}
      domain: {{ $domain }}
      caDays: 1825
      certDays: 365
      tlsSecret: {{ $release }}-wildcard-tls
      caSecret: {{ $release }}-wildcard-tls-ca
      caKey: cfssl_ca
      chainSecret: {{ $release }}-wildcard-tls-chain
      chainKey: gitlab.{{ $domain }}.crt
  {{- end }}
{{- end }}
[%- end %]
