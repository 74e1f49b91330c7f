package manual_test

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const (
	// publishedVersion is the chart that the demo says gives the same refusals.
	publishedVersion   = "10.3.0"
	atPublishedVersion = "spec: {version: {version: " + publishedVersion + "}}"
	exampleInstance    = "examples/gitlab.yaml"
	demoInstance       = "scripts/demo/gitlab.yaml"
	standInNote        = " (stand-in chart, not the published one)"
)

var (
	refusedLine = regexp.MustCompile(`(?m)^ *refused (\w+) (.*)$`)
	refusedFile = regexp.MustCompile(`^(?:kubectl apply -f|portcullis validate) (scripts/demo/\S+)$`)
	refusedEdit = regexp.MustCompile(`patch gitlabcore gitlab --type merge -p '(.*)'$`)
	// withoutStandIn matches the demo's other refusals: Harbor's, and those of the example repositories, which have their own charts.
	withoutStandIn = regexp.MustCompile(`^kubectl -n registry |^portcullis validate (?:apps clusters|--base main \.)$`)
	errorLine      = regexp.MustCompile(`(?m): error: GitLabCore \S+ (\S+): .*\[(\w+)\]$`)
)

// TestTheShownRefusalsHoldOnThePublishedChart repeats each refusal of the demo with the command: on the stand-in, and
// on the published chart in the folder PUBLISHED_CHARTS. Both must give one error, with the same code at the same field.
func TestTheShownRefusalsHoldOnThePublishedChart(t *testing.T) {
	command := program.Command(t)
	standIns := t.TempDir()
	must(t, charts.GitLab().Marked().WriteArchives(standIns, charts.Published()...))
	t.Run("Helm values", func(t *testing.T) { followHelmRefusal(t, command, cmp.Or(os.Getenv("PUBLISHED_CHARTS"), standIns)) })
	shown := map[string]string{}
	for _, match := range refusedLine.FindAllStringSubmatch(read(t, "scripts/demo.sh"), -1) {
		if !withoutStandIn.MatchString(match[2]) && !strings.HasPrefix(match[2], "portcullis helm ") {
			shown[match[2]] = match[1]
		}
	}
	if len(shown) < 4 {
		t.Fatalf("found only these refusals: %v", shown)
	}
	for line, code := range shown {
		t.Run(code, func(t *testing.T) {
			verdict := func(folder string) (text, field string) {
				output := validateShown(t, command, folder, line)
				found := errorLine.FindAllStringSubmatch(output, -1)
				if len(found) != 1 || found[0][2] != code {
					t.Fatalf("%s with the charts in %s: want one error %s, got:\n%s", line, folder, code, output)
				}
				return found[0][0], found[0][1]
			}
			text, field := verdict(standIns)
			if !strings.Contains(text, standInNote) {
				t.Errorf("the finding does not say that it comes from a stand-in: %s", text)
			}
			published := os.Getenv("PUBLISHED_CHARTS")
			if published == "" {
				t.Skip("PUBLISHED_CHARTS is not set")
			}
			text, publishedField := verdict(published)
			if publishedField != field || strings.Contains(text, standInNote) {
				t.Errorf("the stand-in refuses %s, and the published chart says%s", field, text)
			}
		})
	}
}

// followHelmRefusal runs the example of the page about Helm on the edit that it describes, which is also the demo's first scene.
func followHelmRefusal(t *testing.T, command, folder string) {
	t.Helper()
	shown := steps(t, "docs/command/helm.md", "shellsession")[0]
	archive := filepath.Join(folder, "gitlab-"+publishedVersion+".tgz")
	s := newSession(t)
	s.follow(t, []step{{command: `example=$PWD/examples/helm/values.yaml && cd '` + t.TempDir() + `' && cp "$example" . &&
		git init -q && git add . && git commit -qm deploy && sed s/gitlab-rails-secret/gitlab-keys/ "$example" >values.yaml`}})
	output, code := s.run(t, strings.NewReplacer("portcullis", "NO_COLOR=1 '"+command+"'", "gitlab/gitlab", "'"+archive+"'").Replace(shown.command))
	want := shown.want + "\n"
	if strings.Contains(output, standInNote) { // Its summary has a note.
		want, _, _ = strings.Cut(want, "\n\n")
	}
	// The page wraps a cause and a fix earlier than a terminal does.
	joined := strings.NewReplacer("\n         ", " ").Replace
	if code != 1 || !strings.HasPrefix(joined(strings.ReplaceAll(output, standInNote, "")), joined(want)) {
		t.Errorf("exit code %d; output:\n%s\nthe page shows:\n%s", code, output, shown.want)
	}
}

// validateShown returns what the command says about the file or the patch of a command line.
func validateShown(t *testing.T, command, folder, line string) string {
	t.Helper()
	dir := t.TempDir()
	write := func(revision string, document []byte) {
		must(t, os.Mkdir(filepath.Join(dir, revision), 0o750))
		must(t, os.WriteFile(filepath.Join(dir, revision, "gitlab.yaml"), document, 0o600))
	}
	args := []string{"validate", "--no-cache", "--charts", folder}
	if file := refusedFile.FindStringSubmatch(line); file != nil {
		write("new", patched(t, []byte(read(t, file[1])), atPublishedVersion))
	} else if edit := refusedEdit.FindStringSubmatch(line); edit != nil {
		running := patched(t, []byte(read(t, demoInstance)), atPublishedVersion)
		write("old", running)
		write("new", patched(t, running, edit[1]))
		args = append(args, "--base", "old")
	} else {
		t.Fatalf("this test cannot repeat %q on the published chart", line)
	}
	output, _ := run(t, dir, command, append(args, "new")...)
	return output
}

func patched(t *testing.T, document []byte, patch string) []byte {
	t.Helper()
	original, err := yaml.YAMLToJSON(document)
	must(t, err)
	change, err := yaml.YAMLToJSON([]byte(patch))
	must(t, err)
	merged, err := jsonpatch.MergePatch(original, change)
	must(t, err)
	text, err := yaml.JSONToYAML(merged)
	must(t, err)
	return text
}

// unwrapped joins the lines of a finding that the README has wrapped.
func unwrapped(text string) string { return strings.ReplaceAll(text, "\n  ", " ") }
