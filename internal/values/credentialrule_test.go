package values

import (
	"encoding/json"
	"strings"
	"testing"
)

// maskedAsMarked checks that exactly the parts between «» are masked in a document.
func maskedAsMarked(t *testing.T, marked string) {
	t.Helper()
	decode := func(text string) any {
		var out any
		data, err := YAMLToJSON([]byte(text))
		if err != nil || json.Unmarshal(data, &out) != nil {
			t.Fatalf("%s: %v", text, err)
		}
		return out
	}
	written := decode(strings.NewReplacer("«", "", "»", "").Replace(marked))
	want := encode(decode(marked))
	for strings.Contains(want, "«") {
		before, rest, _ := strings.Cut(want, "«")
		_, after, _ := strings.Cut(rest, "»")
		want = before + Mask + after
	}
	var c Credentials
	c.Add(written)
	if got := encode(NewRedactor(&c).Value(nil, nil, written)); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestWhatIsACredential(t *testing.T) {
	for _, marked := range []string{
		`{password: «a», PGPASSWORD: «two words», apikey: «x», dbPass: «x», SECRET_KEY_BASE: «k7-h2-aa», password2: «x», PASSWORD_ADMIN: «sunshine»}`,
		`{clientSecret: «my-secret», secret: «do-not-print», encryption: {key: «do-not-print»}, key: «aB3dE5fG7hI9jK1lM3nO»}`,
		`{credentials: {secretContents: {cloud: «do-not-print»}}, passwords: {database: «sunshine»}, tokens: [«a»], secrets: {db: «do-not-print»}}`,
		`{env: [{name: DB_PASSWORD, value: «a»}], parameters: [{name: auth.token, value: «b»}], password: {value: «c»}}`,
		`{args: [--db-password, «a», --token=«b», --requirepass, «c»], run: "curl -s -u me:«pw» h; login --password «pw2» now"}`,
		`{kind: Secret, stringData: {user: «shop», hook: «do-not-print»}, copy: {kind: ConfigMap, a: "to «do-not-print»", b: shop}}`,
		`{a: {kind: Secret, data: {hook: «ZG8tbm90LXByaW50»}}, b: «do-not-print»}`,
		`{target: {kind: Secret}, patch: "- op: add\n  path: /data/a\n  value: «eA==»\n"}`,
		`{patch: "kind: Secret\nmetadata: {name: login}\nstringData:\n  smtp: «x»\n"}`,
		`{patch: "- {op: add, path: /spec/values/auth/password, value: «x»}"}`,
		`{a: "database:\n  password: >-\n    «one\n    two»\n  port: 5432\n"}`,
		`{a: "a: {{ .b }} c\npassword: |\n  «one»\nport: 1\n"}`,
		`{a: "größe: 1\nb: &p «one»\npassword: *p\n# token: «old-1»\n"}`,
		`{a: "values: |\n  auth:\n    token: '«x»'\n    user: me\n"}`,
		`{a: "[db]\npassword = «two words»\nuser = me\n", b: "A=1\nDB_PASS=«a&b;c»\n", c: "<password>«x»</password>", d: "host h\npassword «pw-1»\n"}`,
		`{a: "gitlab_rails['smtp_password'] = '«x»'", b: "CREATE USER a WITH PASSWORD '«x»';", c: '{"auths": {"h": {"auth": "«dXNlcjpwYXNzd29yZDEyMw==»"}}}'}`,
		`{url: "https://hooks.slack.com/services/«T000/B000/XXXXXXXXXXXX»", users: "me:«$apr1$abcdefgh$ijklmnopqrstuv»"}`,
		`{secretEnv: {A: «two words»}, secret_id: «3fa85f64», a: {kind: Secret, stringData: {b: «correct horse»}}, c: «correct horse»}`,
		`{a: "A_PASS=«!b7xq2k»\nexport B_TOKEN=«-b7xq2k»\nC_PASSWORD=«#b7xq2k»\nD_PASSWORD=«b7.xq(1»\n", b: 'password = """«x1»"""'}`,
		`{tokenSecret: «aB3dE5fG7hI9jK1lM3nO», hashKey: «bB3dE5fG7hI9jK1lM3nO», credentialsJson: «cB3dE5fG7hI9jK1lM3nO», GITHUB_PAT: «dB3dE5fG7hI9jK1lM3nO»}`,
		`{secrets: {database: «sunshine»}, SECRET_KEY: "«k3x9${#a(b»", erlangCookie: «x», NEO4J_AUTH: «neo4j/sunset», BASIC_AUTH: "«me:sunrise»"}`,
		`{run: "mysql -uroot -p«pw-1» db; redis-cli -h a -a «pw-2» ping; sshpass -p «pw-3» ssh a", netrc: "machine a login b password «pw-4»"}`,
		`{a: '<property name="password" value="«x»"/>', b: "define('DB_PASSWORD', '«x»');", c: "jdbc:oracle:thin:me/«pw-1»@db"}`,
		`{a: "https://api.telegram.org/bot«1102:AAHdqTcvCH1vGWJxfSeo»/send", b: «sk_live_0000000000000000»}`,
		`{metadata: {name: shop}, jwt: {secret: «shop-horse-battery»}, secret: «other-horse-battery», passwords: [«shop-horse-staple»]}`,
		`{metadata: {namespace: llama-cpp}, API_KEY: «llama-cpp», url: "http://llama-cpp.svc"}`,
		`{a: "postgres://app:«12ab/cd»@db/app", b: "stats auth me:«pw-1»\nuser a insecure-password «pw-2»", c: "http://a:8080/b@c"}`,
		`{existingPassword: «pw-1», encryption: {secret: «Correct horse battery»}, ROUTING_KEY: orders.created}`,
		`{a: "uri ldap://a\nbindpw «pw-1»\n"}`,
		`{password: «postgres», image: "postgres:17", user: postgres}`,
	} {
		maskedAsMarked(t, marked)
	}
}

func TestWhatIsNoCredential(t *testing.T) {
	for _, text := range []string{
		`{valkey: {image: {repository: mirror.example.com/valkey, tag: 8.1.3-alpine}}, keycloak: {hostname: id.example.com}, monkey: business}`,
		`{external-secrets: {resources: {limits: {cpu: 1000m, memory: 1024Mi}}}, shared-secrets: {env: production}}`,
		`{tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}, {key: secret, value: workloads}], topologyKey: a/zone}`,
		`{existingSecret: shop-db, secretName: shop-db2, imagePullSecrets: [regcred], tlsSecret: shop-web, passwordKey: admin-pw, secret: shop-tls}`,
		`{password: {secret: gitlab-postgres, key: main}, valueFrom: {secretKeyRef: {name: a-b-c, key: pw-one}}, secretKeys: {adminPasswordKey: pw-two}}`,
		`{secret: shop-login, volumes: [{secret: {secretName: shop-login, defaultMode: 420, items: [{key: one, path: two}]}}]}`,
		`{data: [{secretKey: DB_URL, remoteRef: {key: apps/shop/db, property: pw}}]}`,
		`{PASSWORD_MIN_LENGTH: 12, DB_PASSWORD_FILE: /run/db/login, tokenUrl: "https://id/token", GOOGLE_APPLICATION_CREDENTIALS: /etc/sa.json, tokenTTL: 1h}`,
		`{password: "${DB_PASSWORD}", token: "$(TOKEN)", apiKey: "{{ .key }}", clientSecret: $dex.github.clientSecret, auth: basic, automountServiceAccountToken: false}`,
		`{annotations: {nginx.ingress.kubernetes.io/auth-secret: logins, cert-manager.io/inject-ca-from-secret: a/b}}`,
		`{target: {kind: ConfigMap}, patch: "- op: add\n  path: /data/colour\n  value: shade-two\n"}`,
		`{run: "TOKEN=$(cat /t)\npassword = os.environ['P']\necho \"invalid token: expired\"\nif token == x; login --password-stdin host\n"}`,
		`{run: "[ \"$password\" = \"UNSET\" ]\npg_dumpall \\\n  --no-role-passwords \\\n\nkey=1 signing_key=\"$(cat 1)\"\nWITH PASSWORD :'pw';"}`,
		`{a: "password='<%= File.read('/etc/pw') %>'", b: '{"password":"{{ get .Secrets "pw" }}"}', c: "a: b\nsecret: HTTP_SECRET\n"}`,
		`{max_tokens: 32000, id_token: [preferred_username], local-keys: [storage.data], c: "uwsgi_pass 127.0.0.1:8080;", passwordSender: a@example.com}`,
		`{metadata: {name: shop}, storage: {secret: shop-minio-connection}, secrets: [shop-webhook-url], secret: kv/data/shop#login, S3_KEY: a/b/db.tar}`,
		`{subject_token: "urn:ietf:params:oauth:token-type:jwt", MAX_TOKENS: "128000", cost_per_token: 0, LEADER_ELECTION_KEY: shop-leader, auth: "id:8080"}`,
		`{a: "b: 1\napi_key: !env_var SONARR_API_KEY\n", b: 'f(translation_key="brightness", max_tokens=max_tokens)', c: 'sed s/"token":"\([^"]*\)"/\1/'}`,
		`{run: "mysql -h db --protocol tcp -p\"$PW\"; redis-cli -a \"$PW\"\nPASSWORD=read(file)\nf('password', 'other')", passwordKey: myAdminUserLoginValue}`,
		`{openAPIV3Schema: {properties: {password: {description: "password=like-this", default: x}}}}`,
	} {
		maskedAsMarked(t, text)
	}
}

func TestAMaskFollowsTheSyntaxOfItsField(t *testing.T) {
	var c Credentials
	for _, variable := range []string{"home.example", "10.1.2.3", "8443", "100123", "IfNotPresent", "5 4 * * *", "Asia/Tokyo"} {
		c.AddFromSecret(variable)
	}
	object := map[string]any{
		"apiVersion": "v1", "kind": "Secret", "data": map[string]any{".dockerconfigjson": "eyJhIjoxfQ==", "a": "eA=="},
		"spec": map[string]any{
			"host": "app.home.example", "loadBalancerIP": "10.1.2.3", "port": int64(8443), "runAsUser": int64(100123), "pullPolicy": "IfNotPresent",
			"note": "at home.example", "schedule": "5 4 * * *", "timeZone": "Asia/Tokyo",
		},
	}
	c.Add(object)
	const want = `{"apiVersion":"v1","data":{".dockerconfigjson":"e30=","a":"W21hc2tlZF0="},"kind":"Secret","spec":{"host":"app.masked",` +
		`"loadBalancerIP":"192.0.2.0","note":"at [masked]","port":8443,"pullPolicy":"IfNotPresent","runAsUser":1,"schedule":"0 0 1 1 *","timeZone":"Etc/UTC"}}`
	if got := encode(NewRedactor(&c).Object(object)); got != want {
		t.Errorf("got %s", got)
	}
}

func TestOnlyTheOwnerOfTheFilesSeesWhatStandsNearACredential(t *testing.T) {
	e := Merge(Tree(FreeForm, "values", map[string]any{"valkey": map[string]any{"tag": "8.1.3-alpine", "password": "do-not-print"}}))
	const message = "8.1.3-alpine do-not-print"
	tag := Path{"valkey", "tag"}
	for want, e := range map[string]Effective{"[masked] [masked] [masked]": e, `8.1.3-alpine [masked] "v1"`: e.ForOwner().Without()} {
		if got := e.Secrets().Clean(message) + " " + Printable(tag, "v1", e.Origin(tag)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func FuzzMaskingKeepsTheLinesOfAFile(f *testing.F) {
	for _, text := range []string{"a: {password: \"x\n y\"}\n", "kind: Secret\ndata:\n  a: |\n    b: &c d\n", "token=a --password 'b'", "a: &a [*a]\npassword: !x"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if got := (Redactor{}).File(text); strings.Count(got, "\n") != strings.Count(text, "\n") {
			t.Errorf("%q becomes %q", text, got)
		}
	})
}
