# The Secrets of a release, in their plainest form: what is missing is generated once, what is there keeps its value. The GitLab
# chart renders a GitLabSecrets of its own (gitlabsecrets_v2alpha1_chart.yaml); this one shows each kind of generator.
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabSecrets
metadata:
  name: example
spec:
  secrets:
  # Characters, drawn one by one. 64 of them, stored as they are.
  - name: example-shell-secret
    generators:
    - type: random
      key: secret
      charset: alphanumeric
      length: 64

  # A password a database keeps as well. Once it was there a missing one is reported, since a fresh one would not fit.
  - name: example-database
    generators:
    - type: random
      key: password
      charset: alphanumeric
      length: 32
      persistent: true

  # Bytes, as base64 on one line.
  - name: example-websocket-token
    generators:
    - type: bytes
      key: token
      length: 72
      encoding: base64

  # Two keys of one Secret: one drawn, one fixed and empty.
  - name: example-runner
    generators:
    - type: random
      key: runner-registration-token
      charset: alphanumeric
      length: 64
    - type: static
      key: runner-token
      value: ""

  # An RSA key, and an RSA key with a certificate signed by itself. Bits are an even number from 2048 to 8192.
  - name: example-signing-key
    generators:
    - type: rsa
      key: private.pem
      bits: 4096
  - name: example-registry
    generators:
    - type: x509
      commonName: gitlab-issuer
      bits: 4096
      days: 3650
      certKey: registry-auth.crt
      keyKey: registry-auth.key

  # The three SSH host key pairs. They need no key: their names are fixed.
  - name: example-host-keys
    generators:
    - type: sshHostKeys

  # The fields of a secrets.yml. This generator stands alone in its entry.
  - name: example-rails-secret
    generators:
    - type: railsSecrets
      key: secrets.yml
      env: production
      fields:
      - path: secret_key_base
        shape: scalar
        charset: hex
        length: 128
      - path: openid_connect_signing_key
        shape: pem
        bits: 2048
      - path: active_record_encryption_primary_key
        shape: list
        charset: alphanumeric
        length: 32

  # A CA, a certificate for the domain and everything one level below it, and the chain of both, in three Secrets.
  certificates:
  - authority:
      commonName: Example CA
      organization: default
      organizationalUnit: example
      algorithm: ecdsa
      keySize: 256
    domain: example.com
    caDays: 1825
    certDays: 365
    tlsSecret: example-wildcard-tls
    caSecret: example-wildcard-tls-ca
    caKey: cfssl_ca
    chainSecret: example-wildcard-tls-chain
    chainKey: gitlab.example.com.crt
