package cli_test

import (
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
	// escapesAndCICommands has what a terminal or a CI runner would act on.
	escapesAndCICommands = "a\x1b[31m\u009b1m\u202e\n::error::b\n  ::add-mask::c\n##[error]d ##vso[task.e]f"
	// controlCharacter matches the right-to-left override, and each control character but tab and line feed.
	controlCharacter = `[\x00-\x08\x0b-\x1f\x7f-\x{9f}\x{202e}]`
	// urlWithPassword is a URL whose password no output may show.
	urlWithPassword = "https://ci:hunter2@git.example.com/x"
)

// Text from the repository is printed, but escaped, so that neither a terminal nor a CI runner acts on it.
func TestUserTextStaysTextInEveryOutput(t *testing.T) {
	files := userTextRepository()
	const ciCommand = `^\s*::(error::|add-mask)|##(vso)?\[` // Of GitHub Actions or Azure Pipelines.
	controlOrCICommand := regexp.MustCompile("(?m)" + controlCharacter + "|" + ciCommand)
	commands := []string{
		"render -f new/apps",
		"values -f new/apps",
		"validate --base old new",
		"values --origins -f new/apps",
	}
	for _, format := range []string{"text", "json", "sarif", "junit", "codequality", "github", "status"} {
		commands = append(commands, "validate new -o "+format)
	}

	for _, format := range []string{"text", "json", "markdown", "html"} {
		commands = append(commands, "diff --base old new -o "+format)
	}

	for _, command := range commands {
		got := files.run(t, command)
		if !strings.Contains(got.stdout, "add-mask") {
			t.Errorf("%s does not print the text:\n%s%s", command, got.stdout, got.stderr)
		}

		for printed := range strings.Lines(got.stdout + got.stderr) {
			if controlOrCICommand.MatchString(printed) {
				t.Errorf("%s prints %q, want it escaped", command, printed)
			}
			if strings.Contains(printed, "hunter2") {
				t.Errorf("%s prints the password in %q", command, printed)
			}
		}
	}
}

// Escaping loses nothing: a parser of each format gets back the file name or the value.
func TestEscapedOutputParsesToTheOriginalText(t *testing.T) {
	files := userTextRepository()
	const fileName = "new/" + escapesAndCICommands + ".yml"

	t.Run("JSON", func(t *testing.T) {
		output := files.run(t, "validate new -o json").stdout

		var report struct{ Results []struct{ File string } }
		noError(t, json.Unmarshal([]byte(output), &report))
		if got := report.Results[0].File; got != fileName {
			t.Errorf("file = %q, want %q", got, fileName)
		}
	})

	t.Run("JUnit", func(t *testing.T) {
		output := files.run(t, "validate new -o junit").stdout

		var report struct {
			Suites []struct {
				Name string `xml:"name,attr"`
			} `xml:"testsuite"`
		}

		noError(t, xml.Unmarshal([]byte(output), &report))
		want := strings.ReplaceAll(fileName, "\x1b", "\ufffd") // XML 1.0 cannot hold ESC.
		if got := report.Suites[0].Name; got != want {
			t.Errorf("suite = %q, want %q", got, want)
		}
	})

	for _, command := range []string{"values", "render"} {
		t.Run("YAML of "+command, func(t *testing.T) {
			output := files.run(t, command+" --show-secrets -f new/apps/valid.yaml").stdout

			var got struct {
				Note  string
				Extra map[string]int
			}
			noError(t, yaml.Unmarshal([]byte(output), &got))
			if want := "a\n::error::b"; got.Note != want {
				t.Errorf("note = %q, want %q", got.Note, want)
			}
			if key := escapesAndCICommands + " " + urlWithPassword; got.Extra[key] != 1 {
				t.Errorf("extra = %#v, want 1 at %q", got.Extra, key)
			}
		})
	}
}

func TestCredentialsInsideValuesAreShownOnlyOnRequest(t *testing.T) {
	credentials := []string{
		"'postgres://app:hunter2@db/app'",
		"'host=db password=hunter2'",
		"[{name: DB_PASSWORD, value: hunter2}]",
		"[{dsn: 'redis://:hunter2@cache'}]",
	}

	for _, value := range credentials {
		application := argoApp{name: "app", path: "chart", helm: "{valuesObject: {note: " + value + "}}"}.yaml()
		files := userTextRepository().with(repoFiles{"app.yaml": application})

		for _, command := range []string{"values", "values --defaults", "values --origins", "render"} {
			files.expectRun(t, command+" -f app.yaml", cli.ExitOK, doesNotMatch("hunter2"), matches("masked"))
			files.expectRun(t, command+" -f app.yaml --show-secrets", cli.ExitOK,
				matches("hunter2"),
				doesNotMatch("masked"),
			)
		}
	}
}

// userTextRepository has a base in old, and in new a change with user text in every place that an output repeats.
func userTextRepository() repoFiles {
	text := strconv.QuoteToASCII(escapesAndCICommands + " " + urlWithPassword)
	application := func(name, path, values string) string {
		return argoApp{name: name, path: path, helm: "{valuesObject: " + values + "}"}.yaml()
	}

	files := repoFiles{
		"new/apps/valid.yaml":  application("valid", "chart", `{note: "a\n::error::b", extra: {`+text+`: 1}}`),
		"old/apps/valid.yaml":  application("valid", "chart", `{extra: {`+text+`: 2}}`),
		"new/apps/fails.yaml":  application("fails", "chart", "{fail: "+text+"}"),
		"new/apps/schema.yaml": application("schema", "chart", "{mode: "+text+", "+text+": 1}"),
		"new/apps/path.yaml":   application("path", urlWithPassword, "{}"),
		"new/apps/name.yaml": strings.Replace(
			application("name", "chart", "{}"),
			"'name'",
			strconv.QuoteToASCII(escapesAndCICommands),
			1,
		),
		"new/apps/object.yaml": configMapWithoutNamespace("a") +
			"  labels: {" + text + ": " + text + "}\n",
		"new/" + escapesAndCICommands + ".yml": application("file", "chart", "{mode: c}"),
	}

	for _, side := range []string{"old/", "new/", ""} {
		files[side+"chart/Chart.yaml"] = "apiVersion: v2\nname: web\nversion: 1.0.0\n"
		files[side+"chart/values.schema.json"] = `{"properties": {"mode": {"enum": ["a", "b"]}}}`
		files[side+"chart/templates/a.yaml"] = `{{ with .Values.fail }}{{ fail . }}{{ end }}
apiVersion: example.com/v1
kind: Settings
metadata: {name: {{ .Release.Name | quote }}}
note: {{ .Values.note | quote }}
extra: { {{ range $key, $value := .Values.extra }}{{ quote $key }}: {{ $value }}{{ end }} }
`
	}

	return files
}
