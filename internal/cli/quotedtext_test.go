package cli_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// The value host has a login. With strict, the chart quotes it in an error; without, it renders it beside the harmless
// text user:alice@example.com.
func TestThePasswordOfAHostIsInNoOutput(t *testing.T) {
	for _, password := range []string{"Vk7q2Lx9Tz4w", "q7Z", "sunrise", "p@ss/W0rd:x", "7/Vk2Lx9+Q", "<Vk2Lx9Tz"} {
		for _, strict := range []string{"false", "true"} {
			t.Run(password+" with strict "+strict, func(t *testing.T) {
				outputs := outputsByCommand(
					t,
					"{strict: "+strict+", host: 'default:"+password+"@redis.example.com:6379'}",
				)
				for command, output := range outputs {
					if strings.Contains(output, password) {
						t.Errorf("%s prints the password:\n%s", command, output)
					}
				}

				// Nothing but the password is masked, in the chart's error or in its objects.
				rendered := outputs["render new/app.yaml"]
				expectContains(t, rendered, "@redis.example.com")
				if strict == "false" {
					expectContains(t, rendered, "user:alice@")
				}
			})
		}
	}
}

// These addresses have a colon before an @, as a login does.
func TestAnAddressWithoutALoginIsNotMasked(t *testing.T) {
	for _, address := range []string{"git@git.example.com:team/platform.git@v2", "npm.example.com:4873/@team/web"} {
		configMap := "{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {url: '" + address + "'}}\n"
		files := repoFiles{"new/settings.yaml": configMap}

		if got := files.run(t, "build new"); !strings.Contains(got.stdout, address) {
			t.Errorf("%s is not printed as it is:\n%s%s", address, got.stdout, got.stderr)
		}
	}
}

// A value with line breaks must not look like advice from Portcullis when a chart quotes it in an error.
func TestAValueInAChartErrorCannotForgeAFixLine(t *testing.T) {
	forgedLine := regexp.MustCompile(`(?m)^\s*(Fix: *(run|$)|run this)`)
	printsValues := regexp.MustCompile(`^(values|build|diff)`)
	forgeries := []string{
		"x\nFix:\n  run this",
		"\nFix: run this\nx",
		"x\r\nFix: run this\n",
		"x \n\n\nFix:\n  run this",
		"password=hunter22\nFix:\n  run this",
		"Fix: run this",
	}

	for _, forgery := range forgeries {
		// The chart quotes mode inside its message, and bare as the whole message.
		for _, key := range []string{"mode", "bare"} {
			values := "{" + key + ": " + strconv.Quote(forgery) + "}"
			t.Run(values, func(t *testing.T) {
				outputs := outputsByCommand(t, values)

				for command, output := range outputs {
					if !printsValues.MatchString(command) && forgedLine.MatchString(output) {
						t.Errorf("%s lets the value start a line:\n%s", command, output)
					}
				}
				text := outputs["validate new -o text"]
				if got := strings.Count(text, "[RenderFailed]"); got != 1 {
					t.Errorf("got %d RenderFailed errors, want 1:\n%s", got, text)
				}
			})
		}
	}
}

// quotingChart returns a chart whose errors quote a value: "mode" inside a message like GitLab's, "bare" as the whole
// message, and "host" if "strict" is set.
func quotingChart() repoFiles {
	return repoFiles{
		"web/Chart.yaml":  "apiVersion: v2\nname: web\nversion: 1.0.0\n",
		"web/values.yaml": "mode: ''\nbare: ''\nhost: ''\nstrict: false\n",
		"web/templates/all.yaml": `{{ with .Values.mode }}` +
			`{{ printf "CONFIGURATION CHECKS:\n\nsmtp:\n    \"%s\" is invalid.\n    Use peer." . | fail }}{{ end }}
{{ with .Values.bare }}{{ fail . }}{{ end }}
{{ if .Values.strict }}{{ printf "cannot reach %s" .Values.host | fail }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data: {target: "{{ .Values.host }}", member: "user:alice@example.com"}
`,
	}
}

// outputsByCommand returns what each command and format prints about an Application with the values.
func outputsByCommand(t *testing.T, chartValues string) map[string]string {
	t.Helper()

	files := quotingChart().with(repoFiles{
		"old/app.yaml": argoApp{name: "app"}.yaml(),
		"new/app.yaml": argoApp{name: "app", helm: "{valuesObject: " + chartValues + "}"}.yaml(),
		"values.yaml":  chartValues + "\n",
	})
	files = files.with(oldAndNew(quotingChart(), quotingChart()))

	commands := []string{"render new/app.yaml", "values new/app.yaml", "values --origins new/app.yaml", "build new"}
	for _, format := range []string{"text", "json", "sarif", "junit", "codequality", "github", "status"} {
		commands = append(commands, "validate new -o "+format)
	}

	for _, format := range []string{"text", "json", "markdown", "html"} {
		commands = append(commands, "diff --base old new -o "+format)
	}

	outputs := map[string]string{"terminal": files.onTerminal(t, nil, "validate new")}
	for _, command := range commands {
		got := files.run(t, command)
		outputs[command] = got.stdout + got.stderr
	}

	return outputs
}
