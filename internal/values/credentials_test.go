package values

import (
	"regexp"
	"strings"
	"testing"
)

func TestWithoutCredentialsMasksCredentialsInsideAText(t *testing.T) {
	tests := []struct {
		name string
		text string // «» enclose the parts that must be masked, and are not part of the input.
	}{
		{name: "a URL in a sentence", text: "bad URL postgres://u:«pw»@db:5432/x"},
		{name: "a URL with an at sign in its password", text: "redis://:«p@ss»@cache"},
		{name: "a URL with a slash in its password", text: "amqp://u:«ab/cd+e»@mq/"},
		{name: "a URL with a token as its user", text: "https://«glpat-0123456789abcdef»@git.example.com"},
		{name: "query parameters", text: "https://h/x?access_token=«abc»&a=b&sig=«def»"},

		{name: "a MySQL connection string", text: "root:«pw»@tcp(db:3306)/x"},
		{name: "a PostgreSQL connection string", text: "host=db password=«pw» user=u"},
		{name: "an ODBC connection string", text: "Server=db;Pwd=«pw»;User=u"},
		{name: "a quoted password", text: "host=db password='«two words»'"},
		{name: "an environment variable", text: "AWS_SECRET_ACCESS_KEY=«abc»"},
		{name: "a form field", text: "client_secret=«abc»"},

		{name: "basic authentication", text: "Authorization: Basic «dTpwdw==»"},
		{name: "a bearer token in a sentence", text: "got Bearer «eyJ0.abc.def» here"},
		{name: "a quoted bearer token", text: `header "Bearer «abcdefg»"`},
		{name: "GitLab's token header", text: "PRIVATE-TOKEN: «abc»"},

		{name: "JSON", text: `{"password":"«abc»"}`},
		{name: "escaped JSON", text: `"{\"apiKey\": \"«abc»\"}"`},
		{name: "a container's variable in block YAML", text: "env:\n- name: DB_PASSWORD\n  value: «two words»\n"},
		{name: "a container's variable in flow YAML", text: `env: [{name: API_TOKEN, value: "«abc»"}]`},
		{name: "a nested YAML key", text: "smtp:\n  password: '«hunter2»'\n  port: 25"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			input, want := withoutMarks(tt.text), maskMarkedParts(tt.text)

			if got := WithoutCredentials(input); got != want {
				t.Errorf("WithoutCredentials(%q) = %q, want %q", input, got, want)
			}
		})
	}
}

func TestWithoutCredentialsKeepsWhatOnlyLooksLikeACredential(t *testing.T) {
	tests := []struct {
		name string
		text string
	}{
		{name: "a variable from a reference", text: "- name: DB_PASSWORD\n  valueFrom: {}"},
		{name: "the lifetime of a token", text: "- name: TOKEN_TTL\n  value: 3600"},
		{name: "a switch and a Secret's name", text: "automountServiceAccountToken: false\nexistingSecret: smtp-login"},
		{name: "a placeholder", text: "password: ${PASSWORD}"},
		{name: "a reference to a Secret", text: "password:\n  secret: smtp-login"},
		{name: "a flag that names a Secret", text: "--set global.psql.password.secret=name"},
		{name: "prose about a token", text: "a Bearer token is required"},
		{name: "prose about a password", text: "password: must be set"},
		{name: "advice with placeholders", text: "use --set auth.password=$PASSWORD or password=<yours>"},
		{name: "a URL with only a user", text: "ssh://git@host:22/x"},
		{name: "a URL with a port and a digest", text: "oci://host:5000/chart@sha256:abc"},
		{name: "a URL that is already masked", text: "postgres://u:[masked]@db"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := WithoutCredentials(tt.text); got != tt.text {
				t.Errorf("WithoutCredentials(%q) = %q, want it unchanged", tt.text, got)
			}
		})
	}
}

var markedPart = regexp.MustCompile(`«[^»]*»`)

// maskMarkedParts turns "a=«b»" into "a=[masked]".
func maskMarkedParts(text string) string {
	return markedPart.ReplaceAllLiteralString(text, Mask)
}

// withoutMarks turns "a=«b»" into "a=b".
func withoutMarks(text string) string {
	return strings.NewReplacer("«", "", "»", "").Replace(text)
}
