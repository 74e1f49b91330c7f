package config_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/lint/config"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestReadExplainsBadYAMLAsForAValuesFile(t *testing.T) {
	tests := []struct {
		name string
		text string
		want string
	}{
		{name: "a tab", text: "ignores:\n\t- code: DataLoss\n", want: "indent with spaces"},
		{name: "a wrong indentation", text: "argocd:\n    version: a\n  clusters: []\n", want: "(line 4)"},
		{name: "a colon in a value", text: "ignores:\n- reason: see: above\n", want: "quote a value that contains"},
		{name: "a no-break space", text: "kubeVersion:\u00a0a\nexclude: []\n", want: "no-break space"},
		{name: "an open quote", text: "kubeVersion: \"1.34\nexclude: []\n", want: "the quote is not closed"},
		{name: "a pattern like an alias", text: "exclude:\n- *test\n", want: "quote a value that starts with *"},
		{name: "a pattern of folders", text: "exclude:\n- **/test\n", want: "quote a value that starts with *"},
		{name: "a backslash", text: "exclude:\n- \"apps\\old\"\n", want: "single quotes"},
		{name: "Latin-1", text: "# gr\xfcn\n", want: "UTF-8"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			text := []byte("version: 1\n" + tt.text)
			files := fstest.MapFS{config.FileName: {Data: text}}
			_, valuesErr := values.DecodeFile(text)

			_, err := config.Read(files, config.FileName, config.FileName, files, ".")

			if err == nil || valuesErr == nil {
				t.Fatalf("Read() error = %v, DecodeFile() error = %v, want two errors", err, valuesErr)
			}
			for _, want := range []string{config.FileName, valuesErr.Error(), values.SyntaxRemedy(valuesErr), tt.want} {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("Read() error = %q, want it to contain %q", err, want)
				}
			}
		})
	}
}

func TestReadNamesBothLinesOfADuplicateKey(t *testing.T) {
	const want = ".portcullis.yaml:4: severity.DataLoss: duplicate key, first set on line 3"

	text := "version: 1\nseverity:\n  DataLoss: error\n  DataLoss: warning\n"
	files := fstest.MapFS{config.FileName: {Data: []byte(text)}}

	_, err := config.Read(files, config.FileName, config.FileName, files, ".")

	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("Read() error = %v, want it to start with %q", err, want)
	}
}
