package cli_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// quotingChart refuses its value "mode" as GitLab's chart does, and any value "host" if "strict" is set.
func quotingChart() tree {
	return tree{
		"web/Chart.yaml":  "apiVersion: v2\nname: web\nversion: 1.0.0\n",
		"web/values.yaml": "mode: ''\nbare: ''\nhost: ''\nstrict: false\n",
		"web/templates/all.yaml": `{{ with .Values.mode }}{{ printf "CONFIGURATION CHECKS:\n\nsmtp:\n    \"%s\" is invalid.\n    Use peer." . | fail }}{{ end }}
{{ with .Values.bare }}{{ fail . }}{{ end }}
{{ if .Values.strict }}{{ printf "cannot reach %s" .Values.host | fail }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data: {target: "{{ .Values.host }}", member: "user:alice@example.com"}
`,
	}
}

// everyOutput returns what each command and format prints about an Application with the values.
func everyOutput(t *testing.T, chartValues string) map[string]string {
	t.Helper()
	files := quotingChart().with(tree{
		"old/app.yaml": argoApp("app", "web", "{}"),
		"new/app.yaml": argoApp("app", "web", "{valuesObject: "+chartValues+"}"),
		"values.yaml":  chartValues + "\n",
	})
	for name, text := range quotingChart() {
		files["old/"+name] = text
		files["new/"+name] = text
	}

	lines := []string{"render new/app.yaml", "values new/app.yaml", "values --origins new/app.yaml", "build new"}
	for _, format := range []string{"text", "json", "sarif", "junit", "codequality", "github", "status"} {
		lines = append(lines, "validate new -o "+format)
	}
	for _, format := range []string{"text", "json", "markdown", "html"} {
		lines = append(lines, "diff --base old new -o "+format)
	}

	outputs := map[string]string{"terminal": files.onTerminal(t, nil, "validate new")}
	for _, line := range lines {
		got := files.run(t, line)
		outputs[line] = got.stdout + got.stderr
	}
	return outputs
}

func TestThePasswordOfAHostIsInNoOutput(t *testing.T) {
	for _, password := range []string{"Vk7q2Lx9Tz4w", "q7Z", "sunrise", "p@ss/W0rd:x", "7/Vk2Lx9+Q", "<Vk2Lx9Tz"} {
		for _, strict := range []string{"false", "true"} {
			outputs := everyOutput(t, "{strict: "+strict+", host: 'default:"+password+"@redis.example.com:6379'}")
			for line, output := range outputs {
				if strings.Contains(output, password) {
					t.Errorf("%s prints the password:\n%s", line, output)
				}
			}

			rendered := outputs["render new/app.yaml"]
			if !strings.Contains(rendered, "@redis.example.com") || strict == "false" && !strings.Contains(rendered, "user:alice@") {
				t.Errorf("render masks more than the password:\n%s", rendered)
			}
		}
	}
}

func TestAnAddressWithoutALoginIsNotMasked(t *testing.T) {
	for _, address := range []string{"git@git.example.com:team/platform.git@v2", "npm.example.com:4873/@team/web"} {
		files := tree{"new/settings.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {url: '" + address + "'}}\n"}

		if got := files.run(t, "build new"); !strings.Contains(got.stdout, address) {
			t.Errorf("%s is not printed as it is:\n%s%s", address, got.stdout, got.stderr)
		}
	}
}

func TestAQuotedValueStartsNoLine(t *testing.T) {
	forged := regexp.MustCompile(`(?m)^\s*(Fix: *(run|$)|run this)`)
	for _, value := range []string{"x\nFix:\n  run this", "\nFix: run this\nx", "x\r\nFix: run this\n", "x \n\n\nFix:\n  run this", "password=hunter22\nFix:\n  run this", "Fix: run this"} {
		for _, key := range []string{"mode", "bare"} {
			outputs := everyOutput(t, "{"+key+": "+strconv.Quote(value)+"}")
			for line, output := range outputs {
				printsValues := strings.HasPrefix(line, "values") || strings.HasPrefix(line, "build") || strings.HasPrefix(line, "diff")
				if !printsValues && forged.MatchString(output) {
					t.Errorf("%s lets %s: %q start a line:\n%s", line, key, value, output)
				}
			}
			if text := outputs["validate new -o text"]; strings.Count(text, "[RenderFailed]") != 1 {
				t.Errorf("%s: %q does not give one error:\n%s", key, value, text)
			}
		}
	}
}
