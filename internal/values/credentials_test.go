package values

import (
	"encoding/base64"
	"strings"
	"testing"
)

func TestInlineCredentialsAreMasked(t *testing.T) {
	// The secret part is between «»; text without them must stay as it is.
	for _, marked := range []string{
		"bad URL postgres://u:«pw»@db:5432/x", "redis://:«p@ss»@cache", "amqp://u:«ab/cd+e»@mq/", "https://«glpat-0123456789abcdef»@git.example.com",
		"root:«pw»@tcp(db:3306)/x", "host=db password=«pw» user=u", "Server=db;Pwd=«pw»;User=u", "host=db password='«two words»'",
		"https://h/x?access_token=«abc»&a=b&sig=«def»", "AWS_SECRET_ACCESS_KEY=«abc»", "client_secret=«abc»", `{"password":"«abc»"}`,
		`"{\"apiKey\": \"«abc»\"}"`, "Authorization: Basic «dTpwdw==»", "got Bearer «eyJ0.abc.def» here", `header "Bearer «abcdefg»"`, "PRIVATE-TOKEN: «abc»",
		"env:\n- name: DB_PASSWORD\n  value: «two words»\n", `env: [{name: API_TOKEN, value: "«abc»"}]`, "smtp:\n  password: '«hunter2»'\n  port: 25",
		"- name: DB_PASSWORD\n  valueFrom: {}", "- name: TOKEN_TTL\n  value: 3600", "automountServiceAccountToken: false\nexistingSecret: smtp-login",
		"password: ${PASSWORD}", "password:\n  secret: smtp-login",
		"a Bearer token is required", "use --set auth.password=$PASSWORD or password=<yours>", "--set global.psql.password.secret=name",
		"ssh://git@host:22/x", "oci://host:5000/chart@sha256:abc", "password: must be set", "postgres://u:[masked]@db",
	} {
		text := strings.NewReplacer("«", "", "»", "").Replace(marked)
		want := marked
		for strings.Contains(want, "«") {
			before, rest, _ := strings.Cut(want, "«")
			_, after, _ := strings.Cut(rest, "»")
			want = before + Mask + after
		}
		if got := WithoutCredentials(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAnInlineCredentialIsKnownOutsideItsString(t *testing.T) {
	const dsn = "postgres://app:hunter2222@db/app"
	secrets := Merge(Tree(FreeForm, "values", map[string]any{"url": dsn})).Secrets()
	for _, text := range []string{"cannot use hunter2222", base64.StdEncoding.EncodeToString([]byte(dsn))} {
		if got := secrets.Clean(text); !strings.Contains(got, Mask) {
			t.Errorf("%s is not masked", got)
		}
	}
	if got := Masked(Path{"url"}, dsn); got != `"postgres://app:[masked]@db/app"` {
		t.Errorf("a message shows %s", got)
	}
}
