//go:build bridge

package ci_test

import (
	"os"
	"regexp"
	"testing"
)

// pullRequest follows shop. It makes a server with a pull request from a fork, which deletes the claim.
// The function checkout fetches one commit of that server, as actions/checkout does by default.
const pullRequest = `
start; git rm -q shop/data.yaml; commit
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

func TestTheJobComparesOrSaysThatItDidNot(t *testing.T) {
	const (
		lost     = `DataLoss(?s:.*)exit 1`
		lacking  = `::error::The checkout lacks the pull request.*\nexit 2`
		warned   = `::warning::The checkout has no merge base(?s:.*)exit 0`
		merge    = "checkout refs/pull/7/merge; "
		onTarget = "export GITHUB_EVENT_NAME=pull_request_target; "
	)
	programs := buildPrograms(t)

	for name, c := range map[string]struct{ setup, want string }{
		"merge commit":          {merge, lost},
		"outdated merge commit": {merge + `git -C "$server" update-ref -d refs/pull/7/merge`, lost},
		"commit of the job":     {merge + "echo job >README.md; commit", lost},
		"explicit base":         {merge + "export BASE=origin/main", lost},
		"server is gone":        {merge + `mv "$server" ../gone`, warned},
		"GitLab":                {"checkout refs/pull/7/head; platform=gitlab", lost},
		"only the base":         {"checkout main", lacking},
		"head is not known":     {"unset PORTCULLIS_PULL_REQUEST_HEAD; checkout main; touch downloaded", lacking},
		"default branch":        {onTarget + "checkout develop", lacking},
		"advice is followed":    {"export GITHUB_EVENT_NAME=pull_request; " + merge, lost},
		"ref of the request":    {onTarget + merge + `GITHUB_SHA=$(git -C "$server" rev-parse main)`, lost},
		"files over the base":   {onTarget + "checkout main; rm shop/data.yaml", lost},
		"merged already":        {"git merge -q refs/pull/7/merge; checkout refs/pull/7/head", `exit 0`},
		"no comparison wanted":  {"checkout main; export BASE=none", `exit 0`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRepository(t, programs)

			script := "set -e\n" + shop + pullRequest + c.setup + "\n" + `set +e; bash "$REVIEW" $platform; echo "exit $?"`
			out, _ := r.sh(t, script,
				"PATH="+programs+":"+os.Getenv("PATH"), "HOME="+r.dir, "XDG_CACHE_HOME="+r.dir, "REVIEW="+r.root+"/ci/review.sh")
			if !regexp.MustCompile(c.want).MatchString(out) {
				t.Errorf("want %s in:\n%s", c.want, out)
			}
		})
	}
}
