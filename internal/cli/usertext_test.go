package cli_test

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

const (
	// ciText has what a terminal or a CI runner would act on.
	ciText = "a\x1b[31m\u009b1m\u202e\n::error::b\n  ::add-mask::c\n##[error]d ##vso[task.e]f"
	// withPassword is a URL whose password no output may show.
	withPassword = "https://ci:hunter2@git.example.com/x"
)

// userTextRepository has a base in old, and in new a change with user text in every place that an output repeats.
func userTextRepository() tree {
	text := strconv.QuoteToASCII(ciText + " " + withPassword)
	application := func(name, path, values string) string { return argoApp(name, path, "{valuesObject: "+values+"}") }
	files := tree{
		"new/apps/valid.yaml":    application("valid", "chart", `{note: "a\n::error::b", extra: {`+text+`: 1}}`),
		"old/apps/valid.yaml":    application("valid", "chart", `{extra: {`+text+`: 2}}`),
		"new/apps/fails.yaml":    application("fails", "chart", "{fail: "+text+"}"),
		"new/apps/schema.yaml":   application("schema", "chart", "{mode: "+text+", "+text+": 1}"),
		"new/apps/path.yaml":     application("path", withPassword, "{}"),
		"new/apps/name.yaml":     strings.Replace(application("name", "chart", "{}"), "'name'", strconv.QuoteToASCII(ciText), 1),
		"new/apps/object.yaml":   namedConfigMap("a") + "  labels: {" + text + ": " + text + "}\n",
		"new/" + ciText + ".yml": application("file", "chart", "{mode: c}"),
	}
	for _, side := range []string{"old/", "new/", ""} {
		files[side+"chart/Chart.yaml"] = "apiVersion: v2\nname: web\nversion: 1.0.0\n"
		files[side+"chart/values.schema.json"] = `{"properties": {"mode": {"enum": ["a", "b"]}}}`
		files[side+"chart/templates/a.yaml"] = "{{ with .Values.fail }}{{ fail . }}{{ end }}\napiVersion: example.com/v1\nkind: Settings\n" +
			"metadata: {name: {{ .Release.Name | quote }}}\nnote: {{ .Values.note | quote }}\n" +
			"extra: { {{ range $key, $value := .Values.extra }}{{ quote $key }}: {{ $value }}{{ end }} }\n"
	}
	return files
}

// answer is what one run gave.
type answer struct {
	stdout, stderr string
	code           int
}

func (files tree) run(t *testing.T, line string) answer {
	t.Helper()
	var stdout, stderr bytes.Buffer
	env := files.env(&stdout)
	env.Stderr = &stderr
	code := cli.Run(t.Context(), env, strings.Fields(line))
	return answer{stdout.String(), stderr.String(), code}
}

func TestUserTextStaysTextInEveryOutput(t *testing.T) {
	files := userTextRepository()
	active := regexp.MustCompile(`(?m)[\x00-\x08\x0b-\x1f\x7f-\x{9f}\x{202e}]|^\s*::(error::|add-mask)|##(vso)?\[`)
	reports := []string{"render -f new/apps", "values -f new/apps", "validate --base old new", "values --origins -f new/apps"}
	for _, format := range []string{"text", "json", "sarif", "junit", "codequality", "github", "status"} {
		reports = append(reports, "validate new -o "+format)
	}
	for _, format := range []string{"text", "json", "markdown", "html"} {
		reports = append(reports, "diff --base old new -o "+format)
	}
	for _, line := range reports {
		got := files.run(t, line)
		if !strings.Contains(got.stdout, "add-mask") {
			t.Errorf("%s does not print the text:\n%s%s", line, got.stdout, got.stderr)
		}
		for printed := range strings.Lines(got.stdout + got.stderr) {
			if active.MatchString(printed) || strings.Contains(printed, "hunter2") {
				t.Errorf("%s prints %q", line, printed)
			}
		}
	}
}

func TestEscapedOutputParsesToTheOriginalText(t *testing.T) {
	files := userTextRepository()
	var report struct{ Results []struct{ File string } }
	if err := json.Unmarshal([]byte(files.run(t, "validate new -o json").stdout), &report); err != nil || report.Results[0].File != "new/"+ciText+".yml" {
		t.Errorf("JSON has %q (%v)", report.Results, err)
	}
	var junit struct {
		Suites []struct {
			Name string `xml:"name,attr"`
		} `xml:"testsuite"`
	}
	want := "new/" + strings.ReplaceAll(ciText, "\x1b", "\ufffd") + ".yml" // XML 1.0 cannot hold ESC.
	if err := xml.Unmarshal([]byte(files.run(t, "validate new -o junit").stdout), &junit); err != nil || junit.Suites[0].Name != want {
		t.Errorf("JUnit has %q (%v)", junit.Suites, err)
	}
	for _, command := range []string{"values", "render"} {
		var printed struct {
			Note  string
			Extra map[string]int
		}
		text := files.run(t, command+" --show-secrets -f new/apps/valid.yaml").stdout
		if err := yaml.Unmarshal([]byte(text), &printed); err != nil || printed.Note != "a\n::error::b" || printed.Extra[ciText+" "+withPassword] != 1 {
			t.Errorf("%s has %+v (%v):\n%s", command, printed, err, text)
		}
	}
}

func TestCredentialsInsideValuesAreShownOnlyOnRequest(t *testing.T) {
	for _, value := range []string{
		"'postgres://app:hunter2@db/app'", "'host=db password=hunter2'", "[{name: DB_PASSWORD, value: hunter2}]", "[{dsn: 'redis://:hunter2@cache'}]",
	} {
		files := userTextRepository().with(tree{"app.yaml": argoApp("app", "chart", "{valuesObject: {note: "+value+"}}")})
		for _, command := range []string{"values", "values --defaults", "values --origins", "render"} {
			files.expect(t, command+" -f app.yaml", 0, "!hunter2", "masked")
			files.expect(t, command+" -f app.yaml --show-secrets", 0, "hunter2", "!masked")
		}
	}
}
