package values

import (
	"fmt"
	"strings"
	"testing"
)

// A masked object must still be valid, so each mask has the syntax that its field requires.
func TestRedactorChoosesAMaskThatFitsTheField(t *testing.T) {
	object := map[string]any{
		"apiVersion": "v1",
		"kind":       "Secret",
		"data":       map[string]any{".dockerconfigjson": "eyJhIjoxfQ==", "a": "eA=="},
		"spec": map[string]any{
			"host":           "app.home.example",
			"loadBalancerIP": "10.1.2.3",
			"port":           int64(8443),
			"runAsUser":      int64(100123),
			"pullPolicy":     "IfNotPresent",
			"note":           "at home.example",
			"schedule":       "5 4 * * *",
			"timeZone":       "Asia/Tokyo",
		},
	}
	fromSecret := []string{"home.example", "10.1.2.3", "8443", "100123", "IfNotPresent", "5 4 * * *", "Asia/Tokyo"}
	want := encode(decodeDocument(t, `
apiVersion: v1
kind: Secret
data:
  .dockerconfigjson: e30= # {}
  a: W21hc2tlZF0= # [masked]
spec:
  host: app.masked
  loadBalancerIP: 192.0.2.0
  port: 8443
  runAsUser: 1
  pullPolicy: IfNotPresent
  note: at [masked]
  schedule: 0 0 1 1 *
  timeZone: Etc/UTC
`))

	var credentials Credentials
	for _, value := range fromSecret {
		credentials.AddFromSecret(value)
	}
	credentials.Add(object)

	if got := encode(NewRedactor(&credentials).Object(object)); got != want {
		t.Errorf("Object():\ngot  %s\nwant %s", got, want)
	}
}

func TestRedactorMasksALineFromASecretUnlessItNamesAnObject(t *testing.T) {
	var credentials Credentials
	credentials.Add(map[string]any{"kind": "Namespace", "metadata": map[string]any{"name": "build-agents"}})
	credentials.AddFromSecret("build-agents\nopen-sesame")

	tests := []struct {
		name string
		text string
		want string
	}{
		{name: "keeps the name of the Namespace", text: "Namespace build-agents", want: "Namespace build-agents"},
		{name: "masks the other line", text: "got open-sesame", want: "got " + Mask},
		{name: "masks the whole value", text: "build-agents\nopen-sesame", want: Mask},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := NewRedactor(&credentials).Clean(tt.text); got != tt.want {
				t.Errorf("Clean(%q) = %q, want %q", tt.text, got, tt.want)
			}
		})
	}
}

// If base64 is wrapped in an env file, its last line "...==" is read as a key with the value "=".
func TestRedactorMasksALineOfBase64ThatBecameAKeyOfASecret(t *testing.T) {
	const wrappedLine = "TWFkZVVwMUZvclRoaXMyVGVzdE9ubHk"
	secret := map[string]any{
		"kind":       "Secret",
		"stringData": map[string]any{wrappedLine: "=", "OPTIONAL_TOKEN": "", "myOptionalTokenOfTheShop": ""},
	}
	var credentials Credentials
	credentials.Add(secret)

	got := fmt.Sprint(NewRedactor(&credentials).Object(secret))

	if strings.Contains(got, wrappedLine) {
		t.Errorf("Object() = %s, want it not to reveal %q", got, wrappedLine)
	}
	for _, key := range []string{"OPTIONAL_TOKEN", "myOptionalTokenOfTheShop"} {
		if !strings.Contains(got, key) {
			t.Errorf("Object() = %s, want it to keep the ordinary key %q", got, key)
		}
	}
}

// Line numbers must mean the same in a masked file.
func FuzzMaskingKeepsTheLinesOfAFile(f *testing.F) {
	f.Add("a: {password: \"x\n y\"}\n")
	f.Add("kind: Secret\ndata:\n  a: |\n    b: &c d\n")
	f.Add("token=a --password 'b'")
	f.Add("a: &a [*a]\npassword: !x")

	f.Fuzz(func(t *testing.T, text string) {
		masked := Redactor{}.File(text)

		if got, want := strings.Count(masked, "\n"), strings.Count(text, "\n"); got != want {
			t.Errorf("File(%q) = %q with %d line breaks, want %d", text, masked, got, want)
		}
	})
}
