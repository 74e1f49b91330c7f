//go:build bridge

package ci_test

import (
	"testing"
)

// pullRequestScript continues shopScript. It makes a server with a pull request from a fork, which deletes the claim.
// Its function checkout fetches one commit of that server, as actions/checkout does by default.
const pullRequestScript = `
start_topic; git rm -q shop/data.yaml; commit
git update-ref refs/pull/7/head HEAD
export PORTCULLIS_PULL_REQUEST_HEAD=$(git rev-parse HEAD)
git switch -q main; echo text >README.md; commit
git switch -qc develop; echo more >README.md; commit
git switch -q --detach main; git -c user.name=test -c user.email=test@example.com merge -q --no-edit topic
git update-ref refs/pull/7/merge HEAD
git switch -q main; git branch -qD topic
server=$PWD

checkout() {
  git init -q ../job; cd ../job
  git remote add origin "file://$server"
  git remote add upstream https://git.example.com/fleet.git
  git fetch -q --no-tags --depth 1 origin "$1"; git checkout -q --detach FETCH_HEAD
  export GITHUB_SHA=$(git rev-parse HEAD)
}

platform=github
export GITHUB_BASE_REF=main RUNNER_TEMP=.. GITHUB_STEP_SUMMARY=../summary
export CI_MERGE_REQUEST_DIFF_BASE_SHA=$(git rev-parse main~)
`

// Whatever a job has checked out, review.sh finds the deleted claim or says that it could not compare.
func TestReviewScriptOnAShallowCheckout(t *testing.T) {
	const lacksPullRequest = `::error::The checkout lacks the pull request.*\n$`
	programs := buildPrograms(t)

	tests := []struct {
		name       string
		setup      []string // Shell commands that follow pullRequestScript.
		wantOutput string   // A regular expression.
		wantExit   int
	}{
		{
			name:       "finds the loss in the merge commit",
			setup:      []string{"checkout refs/pull/7/merge"},
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name:       "finds the loss in a merge commit that the server has dropped",
			setup:      []string{"checkout refs/pull/7/merge", `git -C "$server" update-ref -d refs/pull/7/merge`},
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name:       "finds the loss after the job has made a commit",
			setup:      []string{"checkout refs/pull/7/merge", "echo job >README.md", "commit"},
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name:       "finds the loss against an explicit base",
			setup:      []string{"checkout refs/pull/7/merge", "export BASE=origin/main"},
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name:       "fails if the server is gone",
			setup:      []string{"checkout refs/pull/7/merge", `mv "$server" ../gone`},
			wantOutput: "fetch-depth: 0",
			wantExit:   2,
		},
		{
			name:       "finds the loss on GitLab",
			setup:      []string{"checkout refs/pull/7/head", "platform=gitlab"},
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name:       "fails on a checkout of the base",
			setup:      []string{"checkout main"},
			wantOutput: lacksPullRequest,
			wantExit:   2,
		},
		{
			name:       "fails on the base with an untracked file if the head is unknown",
			setup:      []string{"unset PORTCULLIS_PULL_REQUEST_HEAD", "checkout main", "touch downloaded"},
			wantOutput: lacksPullRequest,
			wantExit:   2,
		},
		{
			name:       "fails on the default branch under pull_request_target",
			setup:      []string{"export GITHUB_EVENT_NAME=pull_request_target", "checkout develop"},
			wantOutput: lacksPullRequest,
			wantExit:   2,
		},
		{
			name:       "finds the loss under pull_request",
			setup:      []string{"export GITHUB_EVENT_NAME=pull_request", "checkout refs/pull/7/merge"},
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name: "finds the loss in the merge commit under pull_request_target",
			setup: []string{
				"export GITHUB_EVENT_NAME=pull_request_target",
				"checkout refs/pull/7/merge",
				`GITHUB_SHA=$(git -C "$server" rev-parse main)`,
			},
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name:       "finds the loss in files laid over the base under pull_request_target",
			setup:      []string{"export GITHUB_EVENT_NAME=pull_request_target", "checkout main", "rm shop/data.yaml"},
			wantOutput: "DataLoss",
			wantExit:   1,
		},
		{
			name:  "passes a pull request that is already merged",
			setup: []string{"git merge -q refs/pull/7/merge", "checkout refs/pull/7/head"},
		},
		{
			name:  "passes the base if comparing is turned off",
			setup: []string{"checkout main", "export BASE=none"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			shopCase{
				setup:      append([]string{pullRequestScript}, tt.setup...),
				command:    `bash "$REVIEW" $platform`,
				wantOutput: tt.wantOutput,
				wantExit:   tt.wantExit,
			}.check(t, programs)
		})
	}
}
