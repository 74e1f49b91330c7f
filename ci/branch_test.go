//go:build bridge

package ci_test

import "testing"

// Without a merge request, a feature branch is compared with the default branch. Other refs are checked as a whole.
func TestReviewScriptInABranchPipeline(t *testing.T) {
	const (
		gitlab = `CI_DEFAULT_BRANCH=main bash "$REVIEW" gitlab`
		github = `RUNNER_TEMP=.. GITHUB_STEP_SUMMARY=../summary bash "$REVIEW" github`

		loss = "DataLoss"
		// The ConfigMap is broken on main too, so only a check of everything reports it.
		oldFinding = "FieldInvalid"
	)
	topic := func(more ...string) []string {
		return append([]string{"break_configmap", "start_topic", "rm shop/data.yaml", "commit"}, more...)
	}
	clone := func(flags string) string {
		return `server=$PWD; git clone -q --single-branch ` + flags + ` "file://$server" ../job; cd ../job
git remote add upstream https://git.example.com/fleet.git`
	}

	checkShopCases(t, buildPrograms(t), []shopCase{
		{
			name:       "finds the loss on GitLab",
			setup:      topic(),
			command:    "CI_COMMIT_BRANCH=topic " + gitlab,
			wantOutput: loss,
			wantExit:   1,
		},
		{
			name:       "finds the loss in a push to GitHub",
			setup:      topic(),
			command:    "GITHUB_EVENT_NAME=push GITHUB_REF_NAME=topic " + github,
			wantOutput: loss,
			wantExit:   1,
		},
		{
			name:       "takes the default branch from the action",
			setup:      topic("git branch -m main trunk", "set_source 'path: shop, targetRevision: HEAD'"),
			command:    "PORTCULLIS_DEFAULT_BRANCH=trunk GITHUB_REF_NAME=topic " + github,
			wantOutput: loss,
			wantExit:   1,
		},
		{
			name:       "fetches the default branch into a shallow clone",
			setup:      topic(clone("--depth 1")),
			command:    "CI_COMMIT_BRANCH=topic " + gitlab,
			wantOutput: loss,
			wantExit:   1,
		},
		{
			name:       "fetches the default branch into a clone of one branch",
			setup:      topic(clone("")),
			command:    "CI_COMMIT_BRANCH=topic " + gitlab,
			wantOutput: loss,
			wantExit:   1,
		},
		{
			name:       "stops if the default branch cannot be fetched",
			setup:      topic(clone("--depth 1"), `mv "$server" ../gone`),
			command:    "CI_COMMIT_BRANCH=topic " + gitlab,
			wantOutput: "GIT_DEPTH: 0",
			wantExit:   2,
		},
		{
			name:    "passes an old finding",
			setup:   []string{"break_configmap", "start_topic", "echo text >README.md", "commit"},
			command: "CI_COMMIT_BRANCH=topic " + gitlab,
		},
		{
			name:       "checks everything with base none",
			setup:      topic(),
			command:    "BASE=none CI_COMMIT_BRANCH=topic " + gitlab,
			wantOutput: oldFinding,
			wantExit:   1,
		},
		{
			name:       "checks everything on the default branch",
			setup:      topic("git branch -M main"),
			command:    "CI_COMMIT_BRANCH=main " + gitlab,
			wantOutput: oldFinding,
			wantExit:   1,
		},
		{
			name:       "checks everything on a protected branch of GitLab",
			setup:      topic(),
			command:    "CI_COMMIT_BRANCH=topic CI_COMMIT_REF_PROTECTED=true " + gitlab,
			wantOutput: oldFinding,
			wantExit:   1,
		},
		{
			name:       "checks everything on a protected branch of GitHub",
			setup:      topic("set_source 'path: shop, targetRevision: topic'"),
			command:    "GITHUB_REF_NAME=topic GITHUB_REF_PROTECTED=true " + github,
			wantOutput: oldFinding,
			wantExit:   1,
		},
		{
			name:    "leaves the base to a flag",
			setup:   topic(),
			command: "CI_COMMIT_BRANCH=topic FLAGS='--base HEAD' " + gitlab,
		},
		{
			name:       "checks everything for a tag",
			setup:      topic("set_source 'path: shop, targetRevision: HEAD'"),
			command:    "GITHUB_REF_NAME=v1 GITHUB_REF_TYPE=tag " + github,
			wantOutput: oldFinding,
			wantExit:   1,
		},
		{
			name:       "checks everything in a first commit",
			setup:      []string{"break_configmap", "start_topic", "git branch -qD main"},
			command:    "CI_COMMIT_BRANCH=topic " + gitlab,
			wantOutput: oldFinding,
			wantExit:   1,
		},
	})
}

// The commands call the hook as pre-commit does, with the changed files that still exist.
func TestPreCommitHookComparesWithHEAD(t *testing.T) {
	const (
		installHook = `mkdir -p ../hook/ci ../hook/bin; cp "${REVIEW%/*}/pre-commit.sh" ../hook/ci
ln -s "$(command -v portcullis)" ../hook/bin; go() { :; }; export -f go`
		hook        = "bash ../hook/ci/pre-commit.sh validate "
		renameClaim = `sed s/name:\ data/name:\ other/ shop/data.yaml >../renamed; mv ../renamed shop/data.yaml`
		allFiles    = "app.yaml shop/data.yaml shop/settings.yaml"
	)
	committed := func(more ...string) []string {
		return append([]string{installHook, "break_configmap", "start_topic"}, more...)
	}

	checkShopCases(t, buildPrograms(t), []shopCase{
		{
			name:       "finds a renamed claim",
			setup:      committed(renameClaim, "git add -A"),
			command:    hook + "shop/data.yaml",
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name:       "finds the loss in a commit that only deletes",
			setup:      committed("git rm -q shop/data.yaml"),
			command:    hook,
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name:       "compares although a flag names an unchanged file",
			setup:      committed("echo 'version: 1' >.portcullis.yaml", "commit", renameClaim, "git add -A"),
			command:    hook + "--config .portcullis.yaml shop/data.yaml",
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name:       "compares although its arguments name an unchanged folder",
			setup:      committed("mkdir notes", "echo text >notes/todo", "commit", renameClaim, "git add -A"),
			command:    hook + "notes shop/data.yaml",
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name: "passes the merge of a reviewed loss",
			setup: []string{
				installHook, "start_topic", "echo text >README.md", "commit",
				"git switch -q main", "git rm -q shop/data.yaml", "commit",
				"git switch -q topic", "git -c user.name=test -c user.email=test@example.com merge -q --no-commit main",
			},
			command:    hook,
			wantOutput: "^$",
		},
		{
			name:       "finds the loss in a range of commits",
			setup:      committed(renameClaim, "commit"),
			command:    "PRE_COMMIT_FROM_REF=main " + hook + "shop/data.yaml",
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name:    "passes an old finding in an edited file",
			setup:   committed("echo '# note' >>shop/settings.yaml", "git add -A"),
			command: hook + "shop/settings.yaml",
		},
		{
			name:       "does nothing for a commit without manifests",
			setup:      committed("echo text >README.md", "git add -A"),
			command:    hook,
			wantOutput: "^$",
		},
		{
			name:       "checks everything with --all-files, also beside a staged edit",
			setup:      committed("echo '# note' >>app.yaml", "git add -A"),
			command:    hook + allFiles,
			wantOutput: "FieldInvalid",
			wantExit:   1,
		},
		{
			name:       "checks everything in a first commit",
			setup:      committed("git update-ref -d HEAD"),
			command:    hook + allFiles,
			wantOutput: "FieldInvalid",
			wantExit:   1,
		},
	})
}
