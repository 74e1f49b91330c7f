package references_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/changes"
)

// codesOf validates some files, and returns the report with the codes of its findings.
func codesOf(t *testing.T, files changes.Files, args ...string) (string, report) {
	t.Helper()
	got := run(t, filepath.Join(files.Write(t), "new"), append(args, "."))
	codes := make([]string, len(got.Results))
	for i, f := range got.Results {
		codes[i] = f.Code
	}
	return strings.Join(codes, " "), got
}

func TestAValuesFileThatIsNotReadIsCountedAsNotChecked(t *testing.T) {
	files := changes.Chart("").With(changes.Files{"root.yaml": changes.Application("web", "charts/web, helm: {valueFiles: ['https://example.com/a.yaml']}", "")})
	if codes, got := codesOf(t, files); codes != "ReferenceMissing" || got.exit != 2 || len(got.Summary.NotChecked) != 1 {
		t.Errorf("got %+v", got)
	}
}

func TestAnUnusedKeyNeedsAValueThatIsMeantForTheChart(t *testing.T) {
	const template = "name: '{{ .Values.name }}', hosts: '{{ join \",\" .Values.hosts }}'"
	for written, want := range map[string]string{
		"volumes: []": "", "volumes: {}": "", "volumes: [a]": "UnknownValue", "host: []": "UnknownValue",
		"contact: team": "UnknownValue", "policy: Always": "UnknownValue",
	} {
		files := changes.ChartInCluster(changes.ConfigMap(template), "values: {"+written+"}").With(changes.Files{
			"charts/web/values.yaml": "{name: web, hosts: [a], contact: '', policy: Never}",
		})
		if codes, got := codesOf(t, files); codes != want {
			t.Errorf("%s: want %q, got %+v", written, want, got)
		}
	}
}

func TestAMissingSecretOfValuesNeedsEvidence(t *testing.T) {
	release := func(kind, beside string) changes.Files {
		return changes.ChartInCluster("", "valuesFrom: [{kind: "+kind+", name: web-values}]").With(changes.Files{"apps/more.yaml": beside})
	}
	for name, c := range map[string]struct {
		files changes.Files
		want  string
	}{
		"merely absent": {files: release("Secret", changes.InWeb("Secret", "login", ""))},
		"a slip":        {release("Secret", changes.InWeb("Secret", "web-value", "")), "ReferenceMissing"},
		"another kind":  {release("Secret", changes.InWeb("ConfigMap", "web-values", "")), "ReferenceMissing"},
		"a ConfigMap":   {release("ConfigMap", changes.InWeb("Secret", "login", "")), "ReferenceMissing"},
	} {
		codes, got := codesOf(t, c.files)
		named := slices.ContainsFunc(got.Summary.Notes, func(note string) bool { return strings.HasSuffix(note, "Secret web/web-values") })
		if codes != c.want || named != (c.want == "") {
			t.Errorf("%s: want %q, or else a note, got %+v", name, c.want, got)
		}
	}
	out, _ := changes.Run(t, release("Secret", "<<"+changes.InWeb("Secret", "web-values", "stringData: {values.yaml: '{}'}")+"|>>").Write(t), "validate")
	if !strings.Contains(out, "[ReferenceMissing]") {
		t.Errorf("a change that removes the Secret gives:\n%s", out)
	}
}

func TestWhatOnlyMayProvideAnObjectShowsNoOrder(t *testing.T) {
	user := changes.PodOf("Deployment", "web, namespace: web", "volumes: [{name: a, secret: {secretName: db-login}}]")
	operated := changes.Object("rabbitmq.com/v1beta1", "RabbitmqCluster", "db, namespace: web", "spec: {}")
	for provider, want := range map[string]string{
		changes.InWeb("Secret", "db-login", ""): "AppliedTooLate",
		operated:                                "",
		operated + changes.InWeb("Secret", "db-login", ""): "AppliedTooLate",
	} {
		if codes, got := codesOf(t, changes.Layers("wait: true", "dependsOn: [{name: a}]", user, provider)); codes != want {
			t.Errorf("%s: want %q, got %+v", provider, want, got)
		}
	}
}

func TestAnObjectWithoutANameIsReportedAtItsLine(t *testing.T) {
	_, got := codesOf(t, changes.Files{
		"clusters/eu/sync.yaml": changes.Cluster("eu"),
		"clusters/eu/apps.yaml": strings.Replace(changes.Kustomization("apps", "./clusters/eu", "prune: true"), "name: apps, ", "", 1),
	})
	isPlaced := func(f result) bool {
		return f.File == "clusters/eu/apps.yaml" && f.Line == 2 && strings.Contains(f.Message, "has no metadata.name")
	}
	if !slices.ContainsFunc(got.Results, isPlaced) || got.exit != 1 {
		t.Errorf("got %+v", got)
	}
}

func TestAValuesFileThatAnotherChartGetsHasNoUnusedKeysOfItsFolder(t *testing.T) {
	for helm, want := range map[string]string{"{valueFiles: [/pin/values.yaml]}": "", "{}": "UnknownValue"} {
		files := changes.Chart(changes.ConfigMap("a: '{{ .Values.replicas }}'")).With(changes.Files{
			"root.yaml": changes.Application("web", "charts/web, helm: "+helm, ""), "pin/values.yaml": "replicas: 2\n",
			"pin/Chart.yaml": "apiVersion: v2\nname: pin\nversion: 1.0.0\ndependencies: [{name: web, version: 1.0.0, repository: 'file://../charts/web'}]\n",
		})
		if codes, got := codesOf(t, files); codes != want {
			t.Errorf("%s: want %q, got %+v", helm, want, got)
		}
	}
}

func TestAPrintedMapIsNotBlamedOnAnEqualOne(t *testing.T) {
	template := changes.ConfigMap("ini: 'guests = {{ .Values.guests }}', b: '{{ .Values.ingress.enabled }}'")
	codes, got := codesOf(t, changes.ChartInCluster(template, "values:\n    guests: {enabled: false}\n    ingress: {enabled: false}"))
	if codes != "ValueMisread" || got.Results[0].Line != 8 {
		t.Errorf("got %+v", got)
	}
}

func TestAThresholdIsNoTag(t *testing.T) {
	for _, c := range []struct{ key, preset, written, image, want string }{
		{"SA_TAG", "3.5", "2.0", "a:1", ""},
		{"SA_TAG", "2.0", "2.0", "a:2.1", ""},
		{"APP_TAG", "1.0", "2.0", "a:{{ .Values.APP_TAG }}", "ValueMisread"},
		{"APP_TAG", "1.0", "2.0", "a:v{{ .Values.APP_TAG }}-slim", "ValueMisread"},
		{"APP_TAG", "1.0", "1.10", "a:1", "ValueMisread"},
		{"GIT_TAG", "null", "2.0", "a:1", "ValueMisread"},
		{"IMAGE_TAG", "1.0", "2.0", "a:1", "ValueMisread"},
		{"tag", "1.0", "1.10", "a:1", "ValueMisread"},
		{"tag", "1.0", "2.0", "a:1", "ValueMisread"},
		{"version", "1.0", "2.0", "a:1", "ValueMisread"},
	} {
		template := changes.ConfigMap("a: '{{ .Values."+c.key+" }}'") + changes.Workload("Deployment", "web", "web", c.image, "")
		files := changes.ChartInCluster(template, "values: {"+c.key+": "+c.written+"}").With(changes.Files{"charts/web/values.yaml": c.key + ": " + c.preset})
		if codes, got := codesOf(t, files); codes != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
