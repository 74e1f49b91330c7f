package report

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// A finding quotes its source line. In every case, the secret is "hunter2".
func TestQuotedLineEndsAtItsFirstSecret(t *testing.T) {
	const hidden = "(not shown)"

	tests := []struct {
		name string
		text string
		line int
		want string
	}{
		{
			name: "shows a plain value with its comment",
			text: "image:\n  tag: v1 # pinned\n",
			line: 2,
			want: "  tag: v1 # pinned",
		},
		{
			name: "masks a value under a secret parent key",
			text: "passwords:\n  admin: hunter2 # old\n",
			line: 2,
			want: "  admin: [masked]",
		},
		{
			name: "shows a boolean under a secret parent key",
			text: "token:\n  enabled: true\n",
			line: 2,
			want: "  enabled: true",
		},
		{
			name: "cuts a flow mapping at the first secret",
			text: "db: {größe: 1, password: hunter2, pwd: hunter2}\n",
			line: 1,
			want: "db: {größe: 1, password: [masked]",
		},
		{
			name: "masks a value in JSON",
			text: "{\n  \"token\": \"hunter2\"\n}\n",
			line: 2,
			want: `  "token": [masked]`,
		},
		{
			name: "masks a variable whose name comes later",
			text: "env:\n- value: hunter2\n  name: DB_PASS\n",
			line: 2,
			want: "- value: [masked]",
		},
		{
			name: "masks the argument after a secret flag",
			text: "args:\n- --db-password\n- hunter2\n",
			line: 3,
			want: "- [masked]",
		},
		{
			name: "masks the password in a URL",
			text: "url: postgres://app:hunter2@db\n",
			line: 1,
			want: "url: postgres://app:[masked]",
		},
		{
			name: "masks an anchor that a secret key uses",
			text: "a: &p hunter2\npassword: *p\n",
			line: 1,
			want: "a: &p [masked]",
		},
		{
			name: "masks the first value of a repeated key",
			text: "{token: hunter2, token: ''}",
			line: 1,
			want: "{token: [masked]",
		},
		{
			name: "masks a misspelled field of a Secret",
			text: "a: b\n---\nstringdata: {a: hunter2}\nkind: Secret\nmetadata: {}\n",
			line: 3,
			want: "stringdata: {a: [masked]",
		},
		{
			name: "masks a value of a Secret that parses as a tag",
			text: "kind: Secret\nstringData:\n  a: !hunter2\n",
			line: 3,
			want: "  a: [masked]",
		},
		{
			name: "masks YAML that is embedded in a Secret",
			text: "kind: Secret\nstringData:\n  v: |\n    a: hunter2\n",
			line: 4,
			want: "    a: [masked]",
		},
		{
			name: "hides plain text in a Secret",
			text: "kind: Secret\nstringData:\n  v: |\n    hunter2\n",
			line: 4,
			want: hidden,
		},
		{
			name: "masks a secret in a block scalar",
			text: "values: |\n  a: 1\n\n  tokens:\n    b: hunter2\n",
			line: 5,
			want: "    b: [masked]",
		},
		{
			name: "shows a plain value in a block scalar",
			text: "values: |\n  a: 1\n  token: hunter2\n",
			line: 2,
			want: "  a: 1",
		},
		{
			name: "masks a JSON patch of a secret key",
			text: "patch: |\n  - path: /spec/values/password\n    value: hunter2\n",
			line: 3,
			want: "    value: [masked]",
		},
		{
			name: "masks a JSON patch of a Secret's data",
			text: "- path: /stringData/a\n  value: hunter2\n",
			line: 2,
			want: "  value: [masked]",
		},
		{
			name: "hides the second line of a quoted secret",
			text: "{token: \"a\n  hunter2\", b: 1}\n",
			line: 2,
			want: hidden,
		},
		{
			name: "hides a folded secret",
			text: "token: >\n  hunter2\n",
			line: 2,
			want: hidden,
		},
		{
			name: "hides a line of an env file",
			text: "A=hunter2\n",
			line: 1,
			want: hidden,
		},
		{
			name: "shows only the key in invalid YAML",
			text: "a:\n  b: hunter2: c\n",
			line: 2,
			want: "  b: …",
		},
		{
			name: "shows a valid document after an invalid one",
			text: "a: b: c\n---\nd: e\n",
			line: 3,
			want: "d: e",
		},
		{
			name: "handles a byte order mark and CRLF",
			text: "\ufeffa: 1\r\ntoken: hunter2\r\n",
			line: 2,
			want: "token: [masked]",
		},
		{
			name: "hides lines after a Unicode line separator",
			text: "a: \"\u2028\"\ntoken:\n  b: hunter2\nc: 1\n",
			line: 3,
			want: hidden,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			lines := printableLines(tt.text, values.Redactor{}, false)

			got, shown := lines[tt.line]
			if !shown {
				got = hidden
			}
			if got != tt.want {
				t.Errorf("line %d is %q, want %q", tt.line, got, tt.want)
			}

			for number, line := range lines {
				if strings.Contains(line, "hunter2") {
					t.Errorf("line %d shows the secret: %q", number, line)
				}
			}
		})
	}
}

const excerptWidth = 70

func TestMarkStaysUnderItsWordWhenALineIsEscapedOrShortened(t *testing.T) {
	long := strings.Repeat("x", 3*excerptWidth)

	tests := []struct {
		name   string
		line   string
		column int // Where "tag" starts, counted from 1.
	}{
		{name: "plain line", line: "  tag: v1", column: 3},
		{name: "control characters before the word", line: "{a: \"\x1b\u202e\",\ttag: v1}", column: 11},
		{name: "long text on both sides", line: "{a: " + long + ", tag: " + long + "}", column: len(long) + 7},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := newSourceLine(tt.line, tt.line, tt.column, excerptWidth)

			if want := "tag"; got.word != want {
				t.Errorf("marked word = %q, want %q", got.word, want)
			}
			runes := []rune(got.text)
			if marked := string(runes[got.column:]); !strings.HasPrefix(marked, "tag") {
				t.Errorf("text at the mark = %q, want it to start with the word", marked)
			}
			if len(runes) > excerptWidth+1 {
				t.Errorf("width = %d, want at most %d", len(runes), excerptWidth+1)
			}
			if escaped := Plain(got.text); got.text != escaped {
				t.Errorf("text = %q, want it escaped as %q", got.text, escaped)
			}
		})
	}
}

func TestNoWordIsMarkedAfterAMaskedValue(t *testing.T) {
	const original, masked = "{a: hunter2, tag: v1}", "{a: [masked], tag: v1}"
	const columnOfTag = 14

	got := newSourceLine(original, masked, columnOfTag, excerptWidth)

	if want := (sourceLine{text: masked}); got != want {
		t.Errorf("newSourceLine() = %+v, want %+v", got, want)
	}
}
