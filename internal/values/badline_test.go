package values_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestEditingTheLineOfASyntaxErrorAsAdvisedCorrectsAValuesFile(t *testing.T) {
	tests := []struct {
		name          string
		text          string
		wantAdvice    string
		correctedLine string
	}{
		{
			name:          "a no-break space in the second document",
			text:          "port: 1\n---\nsite:\n  title:\u00a0Books\n  theme: dark\n",
			wantAdvice:    "replace it with a space",
			correctedLine: "  title: Books",
		},
		{
			name:          "a key with too little indentation",
			text:          "site:\n  theme: dark\n  port: 1\n title: Books\n",
			wantAdvice:    "check the indentation",
			correctedLine: "  title: Books",
		},
		{
			name:          "a key without a colon",
			text:          "site:\n  theme: dark\n  title Books\n  port: 1\n",
			wantAdvice:    "write a colon and a space",
			correctedLine: "  title: Books",
		},
	}

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := values.DecodeFile([]byte(tt.text))
			syntax, ok := errors.AsType[*values.SyntaxError](err)
			if !ok {
				t.Fatalf("error = %v, want a syntax error", err)
			}
			if got := syntax.Remedy(); !strings.Contains(got, tt.wantAdvice) {
				t.Errorf("advice = %q, want %q", got, tt.wantAdvice)
			}

			lines := strings.Split(tt.text, "\n")
			lines[syntax.Line-1] = tt.correctedLine
			corrected, err := values.DecodeFile([]byte(strings.Join(lines, "\n")))
			if err != nil {
				t.Fatalf("error after editing line %d = %v, want none", syntax.Line, err)
			}

			if got := values.At(corrected, "site", "title"); got != "Books" {
				t.Errorf("site.title = %v, want Books", got)
			}
		})
	}
}
