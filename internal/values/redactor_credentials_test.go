package values

import (
	"encoding/json"
	"testing"
)

// In each document, «» enclose the parts that must be masked. The redactor gets the document without these marks,
// and must leave everything else as it is.
func TestRedactorMasksCredentials(t *testing.T) {
	tests := []struct {
		name string
		yaml string
	}{
		{
			name: "keys that name a password or an API key",
			yaml: `
password: «a»
PGPASSWORD: «two words»
apikey: «x»
dbPass: «x»
SECRET_KEY_BASE: «k7-h2-aa»
password2: «x»
PASSWORD_ADMIN: «sunshine»
`,
		},
		{
			name: "keys that name a secret, and a random key",
			yaml: `
clientSecret: «my-secret»
secret: «do-not-print»
encryption: {key: «do-not-print»}
key: «aB3dE5fG7hI9jK1lM3nO»
`,
		},
		{
			name: "values below a key that names credentials",
			yaml: `
credentials: {secretContents: {cloud: «do-not-print»}}
passwords: {database: «sunshine»}
tokens: [«a»]
secrets: {db: «do-not-print»}
`,
		},
		{
			name: "pairs of name and value",
			yaml: `
env: [{name: DB_PASSWORD, value: «a»}]
parameters: [{name: auth.token, value: «b»}]
password: {value: «c»}
`,
		},
		{
			name: "command-line flags",
			yaml: `
args: [--db-password, «a», --token=«b», --requirepass, «c»]
run: "curl -s -u me:«pw» h; login --password «pw2» now"
`,
		},
		{
			name: "a value of a Secret, and its copy unless that is a short word",
			yaml: `
kind: Secret
stringData: {user: «shop», hook: «do-not-print»}
copy: {kind: ConfigMap, a: "to «do-not-print»", b: shop}
`,
		},
		{
			name: "base64 data of a Secret, and its decoded copy",
			yaml: `
a: {kind: Secret, data: {hook: «ZG8tbm90LXByaW50»}}
b: «do-not-print»
`,
		},
		{
			name: "a JSON patch of a Secret",
			yaml: `
target: {kind: Secret}
patch: |
  - op: add
    path: /data/a
    value: «eA==»
`,
		},
		{
			name: "a merge patch of a Secret",
			yaml: `
patch: |
  kind: Secret
  metadata: {name: login}
  stringData:
    smtp: «x»
`,
		},
		{
			name: "a JSON patch of a password",
			yaml: `patch: "- {op: add, path: /spec/values/auth/password, value: «x»}"`,
		},
		{
			name: "a folded block in embedded YAML",
			yaml: `
a: |
  database:
    password: >-
      «one
      two»
    port: 5432
`,
		},
		{
			name: "a block in a template that is not valid YAML",
			yaml: `
a: |
  a: {{ .b }} c
  password: |
    «one»
  port: 1
`,
		},
		{
			name: "an anchor and a comment in embedded YAML",
			yaml: `
a: |
  größe: 1
  b: &p «one»
  password: *p
  # token: «old-1»
`,
		},
		{
			name: "YAML that is embedded twice",
			yaml: `
a: |
  values: |
    auth:
      token: '«x»'
      user: me
`,
		},
		{
			name: "INI, dotenv, XML and plain configuration files",
			yaml: `
a: |
  [db]
  password = «two words»
  user = me
b: |
  A=1
  DB_PASS=«a&b;c»
c: "<password>«x»</password>"
d: |
  host h
  password «pw-1»
`,
		},
		{
			name: "Ruby, SQL and a Docker configuration",
			yaml: `
a: "gitlab_rails['smtp_password'] = '«x»'"
b: "CREATE USER a WITH PASSWORD '«x»';"
c: '{"auths": {"h": {"auth": "«dXNlcjpwYXNzd29yZDEyMw==»"}}}'
`,
		},
		{
			name: "a Slack webhook and an htpasswd hash",
			yaml: `
url: "https://hooks.slack.com/services/«T000/B000/XXXXXXXXXXXX»"
users: "me:«$apr1$abcdefgh$ijklmnopqrstuv»"
`,
		},
		{
			name: "secret variables, a secret ID and a copied passphrase",
			yaml: `
secretEnv: {A: «two words»}
secret_id: «3fa85f64»
a: {kind: Secret, stringData: {b: «correct horse»}}
c: «correct horse»
`,
		},
		{
			name: "assignments with punctuation or triple quotes",
			yaml: `
a: |
  A_PASS=«!b7xq2k»
  export B_TOKEN=«-b7xq2k»
  C_PASSWORD=«#b7xq2k»
  D_PASSWORD=«b7.xq(1»
b: 'password = """«x1»"""'
`,
		},
		{
			name: "random text under ambiguous keys",
			yaml: `
tokenSecret: «aB3dE5fG7hI9jK1lM3nO»
hashKey: «bB3dE5fG7hI9jK1lM3nO»
credentialsJson: «cB3dE5fG7hI9jK1lM3nO»
GITHUB_PAT: «dB3dE5fG7hI9jK1lM3nO»
`,
		},
		{
			name: "the keys of particular applications",
			yaml: `
secrets: {database: «sunshine»}
SECRET_KEY: "«k3x9${#a(b»"
erlangCookie: «x»
NEO4J_AUTH: «neo4j/sunset»
BASIC_AUTH: "«me:sunrise»"
`,
		},
		{
			name: "short flags of known programs, and netrc",
			yaml: `
run: "mysql -uroot -p«pw-1» db; redis-cli -h a -a «pw-2» ping; sshpass -p «pw-3» ssh a"
netrc: "machine a login b password «pw-4»"
`,
		},
		{
			name: "XML attributes, PHP and a JDBC URL",
			yaml: `
a: '<property name="password" value="«x»"/>'
b: "define('DB_PASSWORD', '«x»');"
c: "jdbc:oracle:thin:me/«pw-1»@db"
`,
		},
		{
			name: "tokens with a known format",
			yaml: `
a: "https://api.telegram.org/bot«1102:AAHdqTcvCH1vGWJxfSeo»/send"
b: «sk_live_0000000000000000»
`,
		},
		{
			name: "passphrases that resemble the name of an object",
			yaml: `
metadata: {name: shop}
jwt: {secret: «shop-horse-battery»}
secret: «other-horse-battery»
passwords: [«shop-horse-staple»]
`,
		},
		{
			name: "a key that equals the namespace, but not the namespace",
			yaml: `
metadata: {namespace: llama-cpp}
API_KEY: «llama-cpp»
url: "http://llama-cpp.svc"
`,
		},
		{
			name: "a URL and HAProxy settings, but not a port",
			yaml: `
a: "postgres://app:«12ab/cd»@db/app"
b: |-
  stats auth me:«pw-1»
  user a insecure-password «pw-2»
c: "http://a:8080/b@c"
`,
		},
		{
			name: "an existing password and a passphrase, but not a routing key",
			yaml: `
existingPassword: «pw-1»
encryption: {secret: «Correct horse battery»}
ROUTING_KEY: orders.created
`,
		},
		{
			name: "an LDAP bind password",
			yaml: `
a: |
  uri ldap://a
  bindpw «pw-1»
`,
		},
		{
			name: "a common word only where it is the password",
			yaml: `
password: «postgres»
image: "postgres:17"
user: postgres
`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			document := decodeDocument(t, withoutMarks(tt.yaml))
			want := maskMarkedParts(encode(decodeDocument(t, tt.yaml)))

			got := encode(redactDocument(document))

			if got != want {
				t.Errorf("redacted document:\ngot  %s\nwant %s", got, want)
			}
		})
	}
}

// redactDocument collects the credentials of a document, and returns a copy in which they are masked.
func redactDocument(document any) any {
	var credentials Credentials
	credentials.Add(document)
	return NewRedactor(&credentials).Value(nil, nil, document)
}

// decodeDocument parses YAML.
func decodeDocument(t *testing.T, text string) any {
	t.Helper()

	data, err := YAMLToJSON([]byte(text))
	if err != nil {
		t.Fatalf("YAMLToJSON() error = %v", err)
	}
	var document any
	if err := json.Unmarshal(data, &document); err != nil {
		t.Fatalf("decoding %s: %v", data, err)
	}
	return document
}
