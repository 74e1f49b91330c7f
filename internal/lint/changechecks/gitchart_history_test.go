package changechecks_test

import (
	"fmt"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Templates that render a claim if the value claim is true.
var (
	optionalClaim     = renderedIf(".Values.claim", dataClaim)
	optionalKeptClaim = renderedIf(".Values.claim", annotatedClaim(helmKeepPolicy))
)

// Flux packages a chart when its version changes, and when a release first asks for it. A keep policy that was
// committed without a new version has not reached the cluster.
func TestOnlyADeployedChartKeepsData(t *testing.T) {
	installed := chartCommit{template: optionalClaim, version: "1.0.0"}.files()
	keptInSameVersion := chartCommit{template: optionalKeptClaim, version: "1.0.0"}.files()
	keptInNewVersion := chartCommit{template: optionalKeptClaim, version: "1.0.1"}.files()
	offInSameVersion := chartCommit{template: optionalKeptClaim, version: "1.0.0", claimOff: true}.files()
	offInNewVersion := chartCommit{template: optionalKeptClaim, version: "1.0.1", claimOff: true}.files()
	noRelease := Files{"apps/web.yaml": ""}

	tests := []struct {
		name      string
		revisions []Files // The last one is the change.
		wantLoss  bool
	}{
		{
			name: "refuses to turn the claim off if the keep policy is not deployed",
			revisions: []Files{
				installed,
				keptInSameVersion,
				offInSameVersion,
			},
			wantLoss: true,
		},
		{
			name: "refuses to turn the claim off if the deployed chart still has the condition",
			revisions: []Files{
				installed,
				chartCommit{template: dataClaim, version: "1.0.0"}.files(),
				chartCommit{template: dataClaim, version: "1.0.0", claimOff: true}.files(),
			},
			wantLoss: true,
		},
		{
			name: "refuses to turn the claim off after two edits without a new version",
			revisions: []Files{
				installed,
				keptInSameVersion,
				chartCommit{template: optionalKeptClaim + "# a", version: "1.0.0"}.files(),
				chartCommit{template: optionalKeptClaim + "# a", version: "1.0.0", claimOff: true}.files(),
			},
			wantLoss: true,
		},
		{
			name: "refuses to turn the claim off in the commit that raises the version",
			revisions: []Files{
				installed,
				keptInSameVersion,
				offInNewVersion,
			},
			wantLoss: true,
		},
		{
			name: "refuses to remove the claim's template",
			revisions: []Files{
				installed,
				keptInSameVersion,
				chartCommit{version: "1.0.1"}.files(),
			},
			wantLoss: true,
		},
		{
			name: "refuses to remove the release",
			revisions: []Files{
				installed,
				keptInSameVersion,
				keptInSameVersion.With(noRelease),
			},
			wantLoss: true,
		},
		{
			name: "accepts turning the claim off if the keep policy came with a new version",
			revisions: []Files{
				installed,
				keptInNewVersion,
				offInNewVersion,
			},
		},
		{
			name: "accepts a commit that only raises the version",
			revisions: []Files{
				installed,
				keptInSameVersion,
				keptInNewVersion,
			},
		},
		{
			name: "accepts turning the claim off after the version was raised",
			revisions: []Files{
				installed,
				keptInSameVersion,
				keptInNewVersion,
				offInNewVersion,
			},
		},
		{
			name: "accepts turning the claim off if the release was installed with the keep policy",
			revisions: []Files{
				installed.With(noRelease),
				keptInSameVersion.With(noRelease),
				keptInSameVersion,
				offInSameVersion,
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()

			output, exitCode := runAfterCommits(t, "validate", tt.revisions)

			if tt.wantLoss {
				expectExitCode(t, output, exitCode, 1)
				expectContains(t, output, "because the later edits kept its version")
			} else {
				expectExitCode(t, output, exitCode, 0)
			}
		})
	}
}

func TestTheDiffRemovesAClaimWhoseKeepPolicyIsNotDeployed(t *testing.T) {
	revisions := []Files{
		chartCommit{template: optionalClaim, version: "1.0.0"}.files(),
		chartCommit{template: optionalKeptClaim, version: "1.0.0"}.files(),
		chartCommit{template: optionalKeptClaim, version: "1.0.0", claimOff: true}.files(),
	}

	output, exitCode := runAfterCommits(t, "diff", revisions)

	expectExitCode(t, output, exitCode, 0)
	expectContains(t, output, "removed PersistentVolumeClaim")
}

// chartCommit is one revision of a cluster whose release deploys charts/web only when its version changes.
type chartCommit struct {
	template string
	version  string
	claimOff bool // Sets the value claim to false.
}

func (c chartCommit) files() Files {
	release := HelmRelease{Name: "web", Spec: fmt.Sprintf("values: {claim: %t}", !c.claimOff)}.YAML()

	return FluxRelease{Template: EmptyConfigMap("web") + c.template, WithNamespace: true}.Files().With(Files{
		"apps/web.yaml":         withChartVersionStrategy(release),
		"apps/more.yaml":        EmptyConfigMap("more"),
		"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: " + c.version + "\n",
	})
}
