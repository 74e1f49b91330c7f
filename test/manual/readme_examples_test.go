package manual_test

import (
	"cmp"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// readmeExample is a mistake in a GitLabCore that the README says is rejected.
type readmeExample struct {
	name string
	// edit is a merge patch that makes the mistake.
	edit string
	// before is a merge patch for the instance that is edited, if the demo's instance does not fit.
	before   string
	isUpdate bool
	wantCode string
	// command is the kubectl command whose answer the README shows, if there is one.
	command string
}

var readmeExamples = []readmeExample{
	{
		name:     "a misspelled time zone",
		edit:     chartValues("global: {time_zone: Europe/Berln}"),
		wantCode: "SettingInvalid",
		command:  "kubectl apply -f gitlab.yaml",
	},
	{
		name:     "an unknown SSH daemon",
		edit:     chartValues("gitlab: {gitlab-shell: {sshDaemon: sshd}}"),
		wantCode: "SchemaViolation",
	},
	{
		name:     "a downgrade from chart 10.3.0",
		edit:     "spec: {version: {version: 10.2.4}}",
		isUpdate: true,
		wantCode: "VersionDowngrade",
	},
	{
		name:     "a memory limit with an invalid unit",
		edit:     chartValues("gitlab: {webservice: {resources: {limits: {memory: 4GB}}}}"),
		wantCode: "ObjectInvalid",
	},
	{
		name:     "another size for Gitaly's volume",
		edit:     chartValues("gitlab: {gitaly: {persistence: {size: 80Gi}}}"),
		isUpdate: true,
		wantCode: "UpdateRefused",
	},
	{
		name:     "a new name for the Rails Secret",
		edit:     chartValues("global: {railsSecrets: {secret: gitlab-keys}}"),
		isUpdate: true,
		wantCode: "DataDetached",
		command:  "kubectl apply --server-side -f gitlab.yaml",
	},
	{
		name:     "reordered Gitaly storages",
		before:   chartValues("global: {gitaly: {internal: {names: [default, second]}}}"),
		edit:     chartValues("global: {gitaly: {internal: {names: [second, default]}}}"),
		isUpdate: true,
		wantCode: "DataDetached",
	},
}

func TestTheRefusalsOfTheREADME(t *testing.T) {
	command := program.Command(t)
	chartFolder := gitLabCharts(t)

	t.Run("Orbit option", func(t *testing.T) { checkOrbitOption(t, command) })
	t.Run("misspelled key", func(t *testing.T) { checkMisspelledKey(t, command, chartFolder) })

	for _, example := range readmeExamples {
		t.Run(example.name, func(t *testing.T) {
			output := example.validate(t, command, chartFolder)
			cause := causeWithCode(t, output, example.wantCode)
			if example.command == "" {
				return
			}

			shown := findStep(t, pageSteps(t, "README.md", "shellsession"), example.command)
			if !strings.Contains(shown.want, cause.Field) {
				t.Errorf("the README shows\n%s\nwant the field %s", shown.want, cause.Field)
			}
			if !strings.HasSuffix(unwrapped(shown.want), unwrapped(cause.Message)) {
				t.Errorf("the README shows\n%s\nwant it to end with\n%s", shown.want, cause.Message)
			}
		})
	}
}

// Only the README's copy of this output is compared with the command's, so the other copies must equal it.
func TestPagesOpenWithTheRefusalOfTheREADME(t *testing.T) {
	want := codeBlocks(t, "README.md", "shellsession")[0]
	for _, page := range []string{"docs/README.md", "docs/operator/admission.md"} {
		if got := codeBlocks(t, page, "shellsession")[0]; got != want {
			t.Errorf("%s shows\n%s\nand the README shows\n%s", page, got, want)
		}
	}
}

// checkOrbitOption checks that the demo's Orbit is refused for its dashboards, and for nothing else.
func checkOrbitOption(t *testing.T, command string) {
	t.Helper()
	chartFolder := t.TempDir()
	must(t, charts.Orbit().WriteArchives(chartFolder))
	orbit := []byte(readFile(t, demoOrbit))
	dir := writeRevisions(t, patched(t, orbit, chartValues("dashboards: {enabled: false}")), orbit)

	if output, exitCode := validateJSON(t, command, chartFolder, dir, "old"); exitCode != 0 {
		t.Errorf("the Orbit without dashboards gets exit code %d:\n%s", exitCode, output)
	}

	output, exitCode := validateJSON(t, command, chartFolder, dir, "new")
	want := []result{{Severity: "error", Code: "OptionRefused", Field: "spec.chart.values.dashboards.enabled"}}
	if exitCode != 1 {
		t.Errorf("exit code = %d, want 1", exitCode)
	}
	if got := parseResults(t, output); !slices.Equal(got, want) {
		t.Errorf("findings = %+v, want %+v", got, want)
	}
}

// checkMisspelledKey checks that minReplica gets one finding, which suggests minReplicas.
func checkMisspelledKey(t *testing.T, command, chartFolder string) {
	t.Helper()
	const field = "spec.chart.values.gitlab.webservice.minReplica"
	want := result{Severity: "warning", Code: "UnknownValue", Field: field}
	wantExitCode := 0
	if os.Getenv("PUBLISHED_CHARTS") == "" {
		// The schema of the stand-in's webservice forbids unknown keys.
		want = result{Severity: "error", Code: "SchemaViolation", Field: field}
		wantExitCode = 1
	}

	correct := patched(t, []byte(readFile(t, demoInstance)), atPublishedVersion)
	dir := writeRevisions(t, correct, patched(t, correct, chartValues("gitlab: {webservice: {minReplica: 2}}")))

	output, exitCode := validateJSON(t, command, chartFolder, dir, "--base", "old", "new")
	if exitCode != wantExitCode {
		t.Errorf("exit code = %d, want %d", exitCode, wantExitCode)
	}
	if got := parseResults(t, output); !slices.Equal(got, []result{want}) {
		t.Errorf("findings = %+v, want only %+v", got, want)
	}
	if !strings.Contains(output, "minReplicas") {
		t.Errorf("the finding does not suggest the right key:\n%s", output)
	}
}

// validate makes the mistake in the demo's instance, and returns the output of the CLI.
func (e readmeExample) validate(t *testing.T, command, chartFolder string) string {
	t.Helper()
	correct := patched(t, []byte(readFile(t, demoInstance)), atPublishedVersion)
	correct = patched(t, correct, cmp.Or(e.before, "{}"))
	dir := writeRevisions(t, correct, patched(t, correct, e.edit))

	args := []string{"validate", "-o", "status", "--no-cache", "--charts", chartFolder, "new"}
	if e.isUpdate {
		args = append(args, "--base", "old")
	}
	output, exitCode := runProgram(t, dir, command, args...)
	if exitCode != 1 {
		t.Errorf("exit code = %d, want 1:\n%s", exitCode, output)
	}
	return output
}

// causeWithCode returns an error from the output of "validate -o status", which has the answers of the webhook.
func causeWithCode(t *testing.T, output, code string) metav1.StatusCause {
	t.Helper()
	var answers struct{ Items []metav1.Status }
	must(t, json.Unmarshal([]byte(output), &answers))

	for _, answer := range answers.Items {
		for _, cause := range answer.Details.Causes {
			if string(cause.Type) == code {
				return cause
			}
		}
	}
	t.Fatalf("want the error %s, got:\n%s", code, output)
	return metav1.StatusCause{}
}

// chartValues returns a merge patch that sets chart values.
func chartValues(values string) string {
	return "spec: {chart: {values: {" + values + "}}}"
}

// gitLabCharts returns the folder PUBLISHED_CHARTS, or else a folder with the stand-ins.
func gitLabCharts(t *testing.T) string {
	t.Helper()
	if published := os.Getenv("PUBLISHED_CHARTS"); published != "" {
		return published
	}

	folder := t.TempDir()
	must(t, charts.GitLab().WriteArchives(folder, charts.Published()...))
	return folder
}
