package report

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestALineEndsAtItsFirstSecret(t *testing.T) {
	const hidden = "(not shown)"
	for name, c := range map[string]struct {
		text string
		line int
		want string
	}{
		"a plain value":             {"image:\n  tag: v1 # pinned\n", 2, "  tag: v1 # pinned"},
		"a key above":               {"passwords:\n  admin: hunter2 # old\n", 2, "  admin: [masked]"},
		"a switch":                  {"token:\n  enabled: true\n", 2, "  enabled: true"},
		"flow style":                {"db: {größe: 1, password: hunter2, pwd: hunter2}\n", 1, "db: {größe: 1, password: [masked]"},
		"JSON":                      {"{\n  \"token\": \"hunter2\"\n}\n", 2, `  "token": [masked]`},
		"a variable":                {"env:\n- value: hunter2\n  name: DB_PASS\n", 2, "- value: [masked]"},
		"an argument":               {"args:\n- --db-password\n- hunter2\n", 3, "- [masked]"},
		"a URL":                     {"url: postgres://app:hunter2@db\n", 1, "url: postgres://app:[masked]"},
		"an anchor":                 {"a: &p hunter2\npassword: *p\n", 1, "a: &p [masked]"},
		"a repeated key":            {"{token: hunter2, token: ''}", 1, "{token: [masked]"},
		"a Secret":                  {"a: b\n---\nstringdata: {a: hunter2}\nkind: Secret\nmetadata: {}\n", 3, "stringdata: {a: [masked]"},
		"a Secret read as a tag":    {"kind: Secret\nstringData:\n  a: !hunter2\n", 3, "  a: [masked]"},
		"values in a Secret":        {"kind: Secret\nstringData:\n  v: |\n    a: hunter2\n", 4, "    a: [masked]"},
		"text in a Secret":          {"kind: Secret\nstringData:\n  v: |\n    hunter2\n", 4, hidden},
		"values in a block":         {"values: |\n  a: 1\n\n  tokens:\n    b: hunter2\n", 5, "    b: [masked]"},
		"a plain value in a block":  {"values: |\n  a: 1\n  token: hunter2\n", 2, "  a: 1"},
		"a JSON patch":              {"patch: |\n  - path: /spec/values/password\n    value: hunter2\n", 3, "    value: [masked]"},
		"a patch of a Secret":       {"- path: /stringData/a\n  value: hunter2\n", 2, "  value: [masked]"},
		"the rest of a value":       {"{token: \"a\n  hunter2\", b: 1}\n", 2, hidden},
		"a folded value":            {"token: >\n  hunter2\n", 2, hidden},
		"an env file":               {"A=hunter2\n", 1, hidden},
		"invalid YAML":              {"a:\n  b: hunter2: c\n", 2, "  b: …"},
		"beside invalid YAML":       {"a: b: c\n---\nd: e\n", 3, "d: e"},
		"Windows line ends":         {"\ufeffa: 1\r\ntoken: hunter2\r\n", 2, "token: [masked]"},
		"line ends of another kind": {"a: \"\u2028\"\ntoken:\n  b: hunter2\nc: 1\n", 3, hidden},
	} {
		t.Run(name, func(t *testing.T) {
			lines := printableLines(c.text, values.Redactor{}, false)
			got, shown := lines[c.line]
			if !shown {
				got = hidden
			}
			if got != c.want {
				t.Errorf("line %d is %q, want %q", c.line, got, c.want)
			}
			for number, line := range lines {
				if strings.Contains(line, "hunter2") {
					t.Errorf("line %d shows the secret: %q", number, line)
				}
			}
		})
	}
}

func TestTheMarkStaysUnderItsWord(t *testing.T) {
	const textWidth = 70
	long := strings.Repeat("x", 3*textWidth)
	for written, column := range map[string]int{"  tag: v1": 3, "{a: \"\x1b\u202e\",\ttag: v1}": 11, "{a: " + long + ", tag: " + long + "}": len(long) + 7} {
		got := newSourceLine(written, written, column, textWidth)
		runes := []rune(got.text)
		if got.word != "tag" || !strings.HasPrefix(string(runes[got.column:]), "tag") || len(runes) > textWidth+1 || Plain(got.text) != got.text {
			t.Errorf("%q gives %+v", written, got)
		}
	}
	if got := newSourceLine("{a: hunter2, tag: v1}", "{a: [masked], tag: v1}", 14, textWidth); got != (sourceLine{text: "{a: [masked], tag: v1}"}) {
		t.Errorf("a line that is masked before the column gives %+v", got)
	}
}
