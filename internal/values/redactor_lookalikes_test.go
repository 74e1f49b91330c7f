package values

import "testing"

// Each document has words such as "secret", "key" or "token", but no credential. A mask would hide what a user
// needs to see in a diff or a finding.
func TestRedactorKeepsWhatOnlyLooksLikeACredential(t *testing.T) {
	tests := []struct {
		name string
		yaml string
	}{
		{
			name: "words that merely contain key",
			yaml: `
valkey: {image: {repository: mirror.example.com/valkey, tag: 8.1.3-alpine}}
keycloak: {hostname: id.example.com}
monkey: business
`,
		},
		{
			name: "subcharts with secrets in their name",
			yaml: `
external-secrets: {resources: {limits: {cpu: 1000m, memory: 1024Mi}}}
shared-secrets: {env: production}
`,
		},
		{
			name: "tolerations and topology keys",
			yaml: `
tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}, {key: secret, value: workloads}]
topologyKey: a/zone
`,
		},
		{
			name: "names of Secrets and of their keys",
			yaml: `
existingSecret: shop-db
secretName: shop-db2
imagePullSecrets: [regcred]
tlsSecret: shop-web
passwordKey: admin-pw
secret: shop-tls
`,
		},
		{
			name: "references to a key of a Secret",
			yaml: `
password: {secret: gitlab-postgres, key: main}
valueFrom: {secretKeyRef: {name: a-b-c, key: pw-one}}
secretKeys: {adminPasswordKey: pw-two}
`,
		},
		{
			name: "a Secret volume",
			yaml: `
secret: shop-login
volumes: [{secret: {secretName: shop-login, defaultMode: 420, items: [{key: one, path: two}]}}]
`,
		},
		{
			name: "the mapping of an ExternalSecret",
			yaml: `data: [{secretKey: DB_URL, remoteRef: {key: apps/shop/db, property: pw}}]`,
		},
		{
			name: "settings about passwords and tokens",
			yaml: `
PASSWORD_MIN_LENGTH: 12
DB_PASSWORD_FILE: /run/db/login
tokenUrl: "https://id/token"
GOOGLE_APPLICATION_CREDENTIALS: /etc/sa.json
tokenTTL: 1h
`,
		},
		{
			name: "variables, templates and switches",
			yaml: `
password: "${DB_PASSWORD}"
token: "$(TOKEN)"
apiKey: "{{ .key }}"
clientSecret: $dex.github.clientSecret
auth: basic
automountServiceAccountToken: false
`,
		},
		{
			name: "annotations that name a Secret",
			yaml: `
annotations:
  nginx.ingress.kubernetes.io/auth-secret: logins
  cert-manager.io/inject-ca-from-secret: a/b
`,
		},
		{
			name: "a JSON patch of a ConfigMap",
			yaml: `
target: {kind: ConfigMap}
patch: |
  - op: add
    path: /data/colour
    value: shade-two
`,
		},
		{
			name: "a script that reads its credentials",
			yaml: `
run: |
  TOKEN=$(cat /t)
  password = os.environ['P']
  echo "invalid token: expired"
  if token == x; login --password-stdin host
`,
		},
		{
			name: "a script that compares and passes variables",
			yaml: `
run: |-
  [ "$password" = "UNSET" ]
  pg_dumpall \
    --no-role-passwords \

  key=1 signing_key="$(cat 1)"
  WITH PASSWORD :'pw';
`,
		},
		{
			name: "templates that read a credential",
			yaml: `
a: "password='<%= File.read('/etc/pw') %>'"
b: '{"password":"{{ get .Secrets "pw" }}"}'
c: |
  a: b
  secret: HTTP_SECRET
`,
		},
		{
			name: "other meanings of token, key and pass",
			yaml: `
max_tokens: 32000
id_token: [preferred_username]
local-keys: [storage.data]
c: "uwsgi_pass 127.0.0.1:8080;"
passwordSender: a@example.com
`,
		},
		{
			name: "names and paths in a secret store",
			yaml: `
metadata: {name: shop}
storage: {secret: shop-minio-connection}
secrets: [shop-webhook-url]
secret: kv/data/shop#login
S3_KEY: a/b/db.tar
`,
		},
		{
			name: "token types, counts, lease names and addresses",
			yaml: `
subject_token: "urn:ietf:params:oauth:token-type:jwt"
MAX_TOKENS: "128000"
cost_per_token: 0
LEADER_ELECTION_KEY: shop-leader
auth: "id:8080"
`,
		},
		{
			name: "YAML tags, keyword arguments and regular expressions",
			yaml: `
a: |
  b: 1
  api_key: !env_var SONARR_API_KEY
b: 'f(translation_key="brightness", max_tokens=max_tokens)'
c: 'sed s/"token":"\([^"]*\)"/\1/'
`,
		},
		{
			name: "flags and calls without a literal password",
			yaml: `
run: |-
  mysql -h db --protocol tcp -p"$PW"; redis-cli -a "$PW"
  PASSWORD=read(file)
  f('password', 'other')
passwordKey: myAdminUserLoginValue
`,
		},
		{
			name: "the schema of a password field",
			yaml: `openAPIV3Schema: {properties: {password: {description: "password=like-this", default: x}}}`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			document := decodeDocument(t, tt.yaml)
			want := encode(document)

			got := encode(redactDocument(document))

			if got != want {
				t.Errorf("the redactor changed the document:\ngot  %s\nwant %s", got, want)
			}
		})
	}
}
