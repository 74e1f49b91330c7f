package helm_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/charts"
)

// The Rails secret decrypts GitLab's database, so naming another Secret needs the user's consent.
func TestAcceptDataChangeCoversOnlyTheReportedChange(t *testing.T) {
	sh := newShell(t)
	must(t, charts.WriteArchives(sh.dir, "10.3.0"))
	sh.write(t, "values.yaml", readFile(t, "../../examples/helm/values.yaml"))
	const validate = "portcullis helm validate gitlab gitlab-10.3.0.tgz -f values.yaml --base-values values.yaml"

	// The refusal offers a flag.
	acceptFlag := sh.capture(t, scriptCase{
		script:     validate + " --set global.railsSecrets.secret=other",
		wantExit:   1,
		wantOutput: ` (--accept-data-change=[\w.-]+)`,
	})

	sh.runInOrder(t, []scriptCase{
		{
			name:       "accepts the same change with the flag",
			script:     validate + " --set global.railsSecrets.secret=other " + acceptFlag,
			wantOutput: `^1 passed`,
		},
		{
			name:       "refuses another change despite the flag",
			script:     validate + " --set global.railsSecrets.secret=third " + acceptFlag,
			wantExit:   1,
			wantOutput: `--set \(global.railsSecrets.secret\).*DataDetached`,
		},
	})
}

// A GitLabCore takes the version of the chart (10.3.0), which users confuse with the version of GitLab (19.3.0).
func TestValidateSuggestsTheChartVersionForAGitLabVersion(t *testing.T) {
	sh := newShell(t)
	sh.write(t, "gitlab.yaml", gitLabCoreWithVersion(t, "19.3.0"))

	// Without charts, only the minor version is known.
	sh.expect(t, scriptCase{
		script:     "portcullis validate gitlab.yaml",
		wantExit:   2,
		wantOutput: `19.3.0 is a version of GitLab, and its chart is 10.3.x`,
	})

	// With the chart at hand, the suggestion is exact.
	must(t, charts.WriteArchives(sh.dir, "10.3.0"))
	suggestedVersion := sh.capture(t, scriptCase{
		script:     "portcullis validate --charts . gitlab.yaml",
		wantExit:   2,
		wantOutput: `its chart is ([\d.]+);`,
	})

	// The suggested chart runs the GitLab that the user asked for.
	sh.write(t, "gitlab.yaml", gitLabCoreWithVersion(t, suggestedVersion))
	sh.expect(t, scriptCase{
		script:     "portcullis render --charts . gitlab.yaml",
		wantOutput: `image: .*:v19\.3\.0`,
	})
}

// gitLabCoreWithVersion returns the example GitLabCore with a static version.
func gitLabCoreWithVersion(t *testing.T, version string) []byte {
	t.Helper()

	manifest := string(readFile(t, "../../examples/gitlab.yaml"))
	manifest = strings.ReplaceAll(manifest, "type: Patch", "type: Static")
	manifest = strings.ReplaceAll(manifest, `minor: "10.3"`, "version: "+version)
	return []byte(manifest)
}
