package changechecks_test

import (
	"regexp"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Only the part that fails in the base is compared with an earlier commit, and only if that commit can be read. A
// cluster keeps running the last commit that worked. Each case lists its commits from the oldest, and validates the
// last against the one before. Exit code 2 says that the change could not be checked.
func TestARepairUsesTheHistoryOnlyForTheBrokenPart(t *testing.T) {
	working := kustomizationAt(revision{})
	broken := kustomizationAt(revision{broken: true})
	workingRelease := helmReleaseAt(revision{})

	otherCluster := Files{
		"clusters/test/sync.yaml": FluxBootstrap("test") +
			Kustomization{Name: "apps", Path: "./test", Spec: "prune: true"}.YAML(),
		"test/all.yaml": EmptyConfigMap("a"),
	}
	otherClusterWithClaim := otherCluster.With(Files{"test/all.yaml": EmptyConfigMap("a") + dataClaim})
	// With a filter, the files in the commits differ from those in the work tree.
	gitCrypt := Files{".gitattributes": "*.env filter=git-crypt\n"}
	unknownChartSource := Files{
		"apps/web.yaml": strings.Replace(HelmRelease{Name: "web"}.YAML(), "name: flux-system", "name: other", 1),
	}
	objectsWithFindings := Object{Kind: "Endpoints", Name: "old", Namespace: "web"}.YAML() +
		PodOwner{Kind: "Deployment", Name: "web", Namespace: "web", PodSpec: "replicas: 1"}.YAML()

	tests := []struct {
		name         string
		revisions    []Files // The last one is the repair.
		wantExitCode int
		wantOutput   string
	}{
		{
			name: "accepts an earlier loss in another cluster",
			revisions: []Files{
				working.With(otherClusterWithClaim),
				broken.With(otherCluster),
				working.With(otherCluster),
			},
			wantOutput: " 0 warnings",
		},
		{
			name: "refuses a new loss in another cluster",
			revisions: []Files{
				working.With(otherCluster),
				broken.With(otherClusterWithClaim),
				working.With(otherCluster),
			},
			wantExitCode: 1,
			wantOutput:   "DataLoss",
		},
		{
			name: "accepts findings that the last working commit had",
			revisions: []Files{
				kustomizationAt(revision{manifests: objectsWithFindings}),
				kustomizationAt(revision{manifests: objectsWithFindings, broken: true}),
				kustomizationAt(revision{manifests: objectsWithFindings}),
			},
			wantOutput: " 0 warnings",
		},
		{
			name: "accepts dropping the claim of a release that was added broken",
			revisions: []Files{
				{"clusters/prod/sync.yaml": FluxBootstrap("prod")},
				helmReleaseAt(revision{manifests: dataClaim, broken: true}),
				workingRelease,
			},
			wantOutput: " 0 warnings",
		},
		{
			name: "does not look past a commit whose chart is unknown",
			revisions: []Files{
				workingRelease,
				workingRelease.With(unknownChartSource),
				helmReleaseAt(revision{broken: true}),
				workingRelease,
			},
			wantExitCode: 2,
			wantOutput:   "NotCompared",
		},
		{
			name: "does not use the history of a repository with a Git filter",
			revisions: []Files{
				working.With(gitCrypt),
				broken.With(gitCrypt),
				working.With(gitCrypt),
			},
			wantExitCode: 2,
			wantOutput:   "NotCompared",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()

			output, exitCode := runAfterCommits(t, "validate", tt.revisions)

			expectExitCode(t, output, exitCode, tt.wantExitCode)
			expectContains(t, output, tt.wantOutput)
		})
	}
}

func TestTheDiffOfARepairStartsAtTheLastCommitThatWorked(t *testing.T) {
	t.Parallel()
	revisions := []Files{
		kustomizationAt(revision{manifests: EmptyConfigMap("old")}),
		kustomizationAt(revision{broken: true}),
		kustomizationAt(revision{manifests: EmptyConfigMap("new")}),
	}

	output, exitCode := runAfterCommits(t, "diff", revisions)

	expectExitCode(t, output, exitCode, 0)
	want := regexp.MustCompile("(?s)added ConfigMap web/new.*removed ConfigMap web/old")
	if !want.MatchString(output) {
		t.Errorf("want /%s/ in the output:\n%s", want, output)
	}
}
