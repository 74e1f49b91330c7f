//go:build bridge

package ci_test

import (
	"os/exec"
	"testing"
)

// Regular expressions for the output of a command.
const (
	claimIsLost = `error: .*data.*\[DataLoss\]`
	noFinding   = `^[^\[]*$` // A finding has its code in brackets.
)

// Each case starts with an Argo CD Application that applies a PersistentVolumeClaim (shop/data.yaml) and a ConfigMap
// (shop/settings.yaml). Steps such as start_topic are shell functions of shopScript.
func TestComparisonWithGitHistory(t *testing.T) {
	programs := buildPrograms(t)

	t.Run("submodules", func(t *testing.T) { checkSubmodules(t, programs) })
	t.Run("LFS", func(t *testing.T) { checkLFS(t, programs) })
	t.Run("sparse checkouts", func(t *testing.T) { checkSparseCheckouts(t, programs) })
	t.Run("reftable", func(t *testing.T) { checkReftable(t, programs) })
	t.Run("target revisions", func(t *testing.T) { checkTargetRevisions(t, programs) })
	t.Run("pipelines", func(t *testing.T) { checkPipelines(t, programs) })
}

// A submodule is compared if both of its commits are there. Otherwise the command says what to fetch.
func checkSubmodules(t *testing.T, programs string) {
	t.Helper()
	checkShopCases(t, programs, []shopCase{
		{
			name:       "a bump that deletes the claim is a loss",
			setup:      []string{"delete_claim_in_submodule"},
			command:    "portcullis validate --base main .",
			wantOutput: claimIsLost,
			wantExit:   1,
		},
		{
			name:       "a shallow submodule is not compared",
			setup:      []string{"delete_claim_in_submodule", "clone_with_shallow_submodule"},
			command:    "portcullis validate --base main .",
			wantOutput: `\.gitmodules:1.*shop is not compared.*git fetch origin [0-9a-f]{40}`,
			wantExit:   2,
		},
		{
			name:       "diff does not compare a shallow submodule either",
			setup:      []string{"delete_claim_in_submodule", "clone_with_shallow_submodule"},
			command:    "portcullis diff --base main",
			wantOutput: "shop is not compared",
			wantExit:   2,
		},
		{
			name:       "a submodule that is not checked out needs an update",
			setup:      []string{"delete_claim_in_submodule", "clone_without_submodule"},
			command:    "portcullis validate --base main .",
			wantOutput: "git submodule update --init",
			wantExit:   2,
		},
		{
			name:       "a submodule at its old commit needs an update",
			setup:      []string{"delete_claim_in_submodule", "git -C shop checkout -q HEAD~"},
			command:    "portcullis validate --base main .",
			wantOutput: "git submodule update --init",
			wantExit:   2,
		},
		{
			name: "an excluded submodule is reported if it is applied",
			setup: []string{
				"printf 'version: 1\nexclude: [shop]\n' >.portcullis.yaml",
				"delete_claim_in_submodule",
				"clone_with_shallow_submodule",
			},
			command:    "portcullis validate --base main .",
			wantOutput: "shop is not compared",
			wantExit:   2,
		},
		{
			name: "an excluded submodule passes if it is not applied",
			setup: []string{
				"printf 'version: 1\nexclude: [shop]\n' >.portcullis.yaml",
				"cp -r shop other",
				"set_source 'path: other, targetRevision: main'",
				"delete_claim_in_submodule",
				"clone_with_shallow_submodule",
			},
			command:    "portcullis validate --base main .",
			wantOutput: noFinding,
		},
	})
}

// A pointer of Git LFS is never taken for the content of its file.
func checkLFS(t *testing.T, programs string) {
	t.Helper()
	checkShopCases(t, programs, []shopCase{
		{
			name:       "an unchanged file passes",
			setup:      []string{"commit_claim_to_lfs"},
			command:    "portcullis validate --base main .",
			wantOutput: noFinding,
		},
		{
			name:       "a removed claim is a loss",
			setup:      []string{"commit_claim_to_lfs", "download_lfs_object", "rm shop/data.yaml"},
			command:    "portcullis validate --base main .",
			wantOutput: claimIsLost,
			wantExit:   1,
		},
		{
			name:       "a removed file that was never downloaded is not compared",
			setup:      []string{"commit_claim_to_lfs", "rm shop/data.yaml"},
			command:    "portcullis validate --base main .",
			wantOutput: `data.yaml is not compared.*git lfs`,
			wantExit:   2,
		},
		{
			name:       "a pointer in the work tree is not compared",
			setup:      []string{"commit_claim_to_lfs", "download_lfs_object", "git checkout -q ."},
			command:    "portcullis validate --base main .",
			wantOutput: `data.yaml is not compared.*git lfs`,
			wantExit:   2,
		},
		{
			name: "a pointer in place of a chart archive needs a pull",
			setup: []string{
				"commit_claim_to_lfs",
				"mkdir shop/charts",
				"git show main:shop/data.yaml >shop/charts/db-1.0.0.tgz",
				"printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' >shop/Chart.yaml",
			},
			command:    "portcullis validate .",
			wantOutput: `warning: .*pointer of Git LFS.*git lfs pull`,
			wantExit:   2,
		},
	})
}

// A file outside a sparse checkout does not count as deleted.
func checkSparseCheckouts(t *testing.T, programs string) {
	t.Helper()
	checkShopCases(t, programs, []shopCase{
		{
			name: "a claim outside the checkout passes",
			setup: []string{
				"mkdir other",
				"cp shop/settings.yaml other",
				"start_topic",
				"git sparse-checkout set other",
			},
			command:    "portcullis validate --base main .",
			wantOutput: noFinding,
		},
		{
			name: "a removed claim inside the checkout is a loss",
			setup: []string{
				"mkdir other",
				"cp shop/settings.yaml other",
				"start_topic",
				"git sparse-checkout set shop",
				"rm shop/data.yaml",
			},
			command:    "portcullis validate --base main .",
			wantOutput: claimIsLost,
			wantExit:   1,
		},
		{
			name: "a claim that may have moved out of the checkout is refused",
			setup: []string{
				"mkdir other",
				"cp shop/settings.yaml other",
				"start_topic",
				"mv shop/data.yaml other",
				"commit",
				"git sparse-checkout set shop",
			},
			command:    "portcullis validate --base main .",
			wantOutput: `error: .*unless it moved to other/data.yaml`,
			wantExit:   1,
		},
	})
}

// The current branch is known in a repository that keeps its refs in a reftable.
func checkReftable(t *testing.T, programs string) {
	t.Helper()
	probe := exec.CommandContext(t.Context(), "git", "init", "-q", "--ref-format=reftable", t.TempDir())
	if probe.Run() != nil {
		t.Skip("needs Git 2.45 or later")
	}

	checkShopCases(t, programs, []shopCase{
		{
			name: "an uncommitted mistake on the target branch is found",
			setup: []string{
				"set_source 'path: shop, targetRevision: topic'",
				"start_topic --ref-format=reftable",
				"break_configmap",
			},
			command:    "portcullis validate .",
			wantOutput: `settings.yaml:4:.*FieldInvalid`,
			wantExit:   1,
		},
	})
}

// An Application that follows the base branch gets the change. One that follows a tag gets the files of that tag.
func checkTargetRevisions(t *testing.T, programs string) {
	t.Helper()
	checkShopCases(t, programs, []shopCase{
		{
			name: "a local base branch gets the loss",
			setup: []string{
				"set_source 'path: shop, targetRevision: develop'",
				"start_topic",
				"git branch develop",
				"rm shop/data.yaml",
			},
			command:    "portcullis validate --base develop .",
			wantOutput: claimIsLost,
			wantExit:   1,
		},
		{
			name: "a remote base branch gets the loss",
			setup: []string{
				"set_source 'path: shop, targetRevision: a/b'",
				"start_topic",
				"git update-ref refs/remotes/up/a/b main",
				"rm shop/data.yaml",
			},
			command:    "portcullis validate --base up/a/b .",
			wantOutput: claimIsLost,
			wantExit:   1,
		},
		{
			name: "a base tag does not get the loss",
			setup: []string{
				"set_source 'path: shop, targetRevision: stable'",
				"start_topic",
				"git tag stable",
				"rm shop/data.yaml",
			},
			command: "portcullis validate --base stable .",
		},
		{
			name: "a range ignores a tag without the prefix",
			setup: []string{
				"set_source 'path: shop, targetRevision: 1.0.*, tagPrefix: shop/'",
				"start_topic",
				"git tag shop/1.0.0",
				"break_configmap",
				"commit",
				"git tag 1.0.7",
			},
			command:    "portcullis validate .",
			wantOutput: noFinding,
		},
		{
			name: "a range takes the newest tag with the prefix",
			setup: []string{
				"set_source 'path: shop, targetRevision: 1.0.*, tagPrefix: shop/'",
				"start_topic",
				"git tag shop/1.0.2",
				"break_configmap",
				"commit",
				"git tag shop/1.0.10",
				"git switch -q main",
			},
			command:    "portcullis validate .",
			wantOutput: "FieldInvalid",
			wantExit:   1,
		},
		{
			name: "an exact version ignores a tag without the prefix",
			setup: []string{
				"set_source 'path: shop, targetRevision: 1.0.0, tagPrefix: shop/'",
				"start_topic",
				"git tag shop/1.0.0",
				"break_configmap",
				"commit",
				"git tag 1.0.0",
			},
			command:    "portcullis validate .",
			wantOutput: noFinding,
		},
	})
}

// Only a new finding fails a job, but GitLab's Code Quality report lists the old ones too.
func checkPipelines(t *testing.T, programs string) {
	t.Helper()
	const mergeQueueJob = `
export GITHUB_REF_NAME=gh-readonly-queue/release/next/pr-1-abc RUNNER_TEMP=.. GITHUB_STEP_SUMMARY=../summary
bash "$REVIEW" github`
	const codeQualityJob = `
CI_MERGE_REQUEST_DIFF_BASE_SHA=$(git rev-parse main) bash "$REVIEW" gitlab >../log
echo "job $?"
grep check_name gl-code-quality-report.json`

	checkShopCases(t, programs, []shopCase{
		{
			name: "a merge queue passes an old finding",
			setup: []string{
				"set_source 'path: shop, targetRevision: release/next'",
				"break_configmap",
				"start_topic",
				"git update-ref refs/remotes/origin/release/next main",
			},
			command: mergeQueueJob,
		},
		{
			name: "a merge queue fails on a loss",
			setup: []string{
				"set_source 'path: shop, targetRevision: release/next'",
				"break_configmap",
				"start_topic",
				"git update-ref refs/remotes/origin/release/next main",
				"rm shop/data.yaml",
				"commit",
			},
			command:    mergeQueueJob,
			wantOutput: "title=DataLoss",
			wantExit:   1,
		},
		{
			name:       "Code Quality keeps an old finding",
			setup:      []string{"break_configmap", "start_topic"},
			command:    codeQualityJob,
			wantOutput: `^job 0\n.*FieldInvalid.*\n$`,
		},
		{
			name:       "Code Quality adds a new finding",
			setup:      []string{"break_configmap", "start_topic", "rm shop/data.yaml"},
			command:    codeQualityJob,
			wantOutput: `^job 1\n.*FieldInvalid.*\n.*DataLoss.*\n$`,
		},
	})
}
