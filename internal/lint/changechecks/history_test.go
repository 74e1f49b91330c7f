package changechecks_test

import (
	"slices"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The cluster runs the last commit that works, so a repair gets the verdict that it would get right after that commit.
// Every history is tried with every way to break a commit. Exit code 1 refuses the change, and 2 says that it could not
// be checked.
func TestARepairIsComparedWithTheLastCommitThatWorked(t *testing.T) {
	failures := []struct {
		name  string
		files func(revision) Files
	}{
		{"failing patch", kustomizationAt},
		{"missing file", fileListAt},
		{"failing root", fluxRootAt},
		{"failing template", helmReleaseAt},
		{"unreadable file under Argo CD", applicationAt},
	}

	withClaim := revision{manifests: dataClaim}
	withoutClaim := revision{}
	brokenWithClaim := revision{manifests: dataClaim, broken: true}
	brokenWithoutClaim := revision{broken: true}

	tests := []struct {
		name         string
		history      []revision // The last one is the repair.
		wantExitCode int
		wantFinding  string
		wantCompared bool
	}{
		{
			name:         "accepts a repair that keeps the claim",
			history:      []revision{withClaim, brokenWithClaim, withClaim},
			wantCompared: true,
		},
		{
			name:         "refuses a repair that drops the claim",
			history:      []revision{withClaim, brokenWithClaim, withoutClaim},
			wantExitCode: 1,
			wantFinding:  "error DataLoss",
			wantCompared: true,
		},
		{
			name:         "refuses a repair if a broken commit dropped the claim",
			history:      []revision{withClaim, brokenWithoutClaim, brokenWithoutClaim, withoutClaim},
			wantExitCode: 1,
			wantFinding:  "error DataLoss",
			wantCompared: true,
		},
		{
			name:         "accepts a repair if a working commit dropped the claim",
			history:      []revision{withClaim, withoutClaim, brokenWithoutClaim, withoutClaim},
			wantCompared: true,
		},
		{
			name:         "cannot check a repair if no commit worked",
			history:      []revision{brokenWithClaim, withClaim},
			wantExitCode: 2,
			wantFinding:  "warning NotCompared",
		},
	}
	for _, failure := range failures {
		for _, tt := range tests {
			t.Run(failure.name+"/"+tt.name, func(t *testing.T) {
				t.Parallel()
				var revisions []Files
				for _, commit := range tt.history {
					revisions = append(revisions, failure.files(commit))
				}

				output, exitCode := runAfterCommits(t, "validate", revisions)

				expectExitCode(t, output, exitCode, tt.wantExitCode)
				if got := Findings(output); tt.wantFinding != "" && !slices.Contains(got, tt.wantFinding) {
					t.Errorf("findings = %q, want %q among them", got, tt.wantFinding)
				}
				compared := strings.Contains(output, "fails in the base, so it is compared with commit ")
				if compared != tt.wantCompared {
					t.Errorf("compared with an earlier commit = %t, want %t:\n%s", compared, tt.wantCompared, output)
				}
			})
		}
	}
}

// revision is a commit that applies some manifests, unless it is broken.
type revision struct {
	manifests string
	broken    bool
}

// ifBroken returns the text only for a broken revision.
func (r revision) ifBroken(text string) string {
	if r.broken {
		return text
	}

	return ""
}

// kustomizationAt is a Kustomization that a patch can break.
func kustomizationAt(r revision) Files {
	return FluxApps{Spec: "prune: true", Manifests: r.manifests}.Files().With(Files{
		"apps/kustomization.yaml": "resources: [all.yaml]" + r.ifBroken(failingPatch),
	})
}

// fileListAt is a Kustomization that a missing file can break.
func fileListAt(r revision) Files {
	return FluxApps{Spec: "prune: true", Manifests: r.manifests}.Files().With(Files{
		"apps/kustomization.yaml": "resources: [all.yaml" + r.ifBroken(", gone.yaml") + "]",
	})
}

// fluxRootAt is a root Kustomization that a patch can break.
func fluxRootAt(r revision) Files {
	return FluxApps{Spec: "prune: true"}.Files().With(Files{
		"clusters/prod/data.yaml":          EmptyConfigMap("root") + r.manifests,
		"clusters/prod/kustomization.yaml": "resources: [sync.yaml, apps.yaml, data.yaml]" + r.ifBroken(failingPatch),
	})
}

// helmReleaseAt is a HelmRelease that its template can break.
func helmReleaseAt(r revision) Files {
	return FluxRelease{
		Template:      EmptyConfigMap("web") + r.manifests + r.ifBroken(`{{ fail "no" }}`),
		WithNamespace: true,
	}.Files()
}

// applicationAt is an Application that invalid YAML can break.
func applicationAt(r revision) Files {
	return ArgoApps{Manifests: EmptyConfigMap("web") + r.manifests}.Files().With(Files{
		"apps/more.yaml": EmptyConfigMap("more") + r.ifBroken("a: ["),
	})
}
