//go:build bridge

package ci_test

import (
	"os"
	"strings"
	"testing"
)

func TestPipelinesKeepOneCommentUpToDate(t *testing.T) {
	programs := buildPrograms(t)
	for _, platform := range []string{"GitHub", "GitLab"} {
		t.Run(platform, func(t *testing.T) {
			job := newCommentingJob(t, programs, platform == "GitHub")

			// Each step builds on the one before it.
			steps := []struct {
				name        string
				edit        string // A shell command that runs before the job.
				token       string
				wantFailed  bool
				wantLog     string
				wantComment string
				wantWrites  int // Since the first step.
			}{
				{
					name:  "no change gets no comment",
					token: "write",
				},
				{
					name:    "a change outside the manifests is only logged",
					edit:    "mkdir src && echo 'print(1)' > src/main.py",
					token:   "write",
					wantLog: "src/main.py",
				},
				{
					name:  "undoing that change gets no comment",
					edit:  "rm -r src",
					token: "write",
				},
				{
					name:        "a finding creates the comment",
					edit:        "echo '    existingClaim: shop-data' >> apps/shop.yaml",
					token:       "write",
					wantFailed:  true,
					wantLog:     "DataLoss",
					wantComment: "DataLoss",
					wantWrites:  1,
				},
				{
					name:        "the same result is not written again",
					token:       "write",
					wantFailed:  true,
					wantComment: "Result for commit " + job.baseCommit,
					wantWrites:  1,
				},
				{
					name:       "a rate limit is logged",
					token:      "limited",
					wantFailed: true,
					wantLog:    "403 Forbidden: \"rate limit exceeded\"\n",
					wantWrites: 1,
				},
				{
					name:        "a fix passes with a read-only token, and the comment stays",
					edit:        "git checkout -q apps",
					token:       "read",
					wantLog:     "The comment was not updated",
					wantComment: "DataLoss",
					wantWrites:  1,
				},
				{
					name:        "the fix updates the comment",
					token:       "write",
					wantComment: "No changes",
					wantWrites:  2,
				},
				{
					name: "the job fails without a merge base, and the comment says so",
					edit: "git checkout -q --orphan alone && " +
						"git -c user.name=test -c user.email=test@example.com commit -qm alone",
					token:       "write",
					wantFailed:  true,
					wantLog:     "no common history",
					wantComment: "could not compare",
					wantWrites:  3,
				},
			}
			for i, step := range steps {
				job.repo.must(t, step.edit)

				log, failed := job.run(t, step.token)

				if failed != step.wantFailed {
					t.Errorf("job failed = %t, want %t", failed, step.wantFailed)
				}
				if !strings.Contains(log, step.wantLog) {
					t.Errorf("the log lacks %q", step.wantLog)
				}
				if i > 0 && strings.Contains(log, "building") {
					t.Error("the job built its programs again, want it to use the cache")
				}

				comments, writes := job.api.jobComments()
				if writes != step.wantWrites {
					t.Errorf("writes = %d, want %d", writes, step.wantWrites)
				}
				if len(comments) > 1 {
					t.Errorf("the job has %d comments, want at most one", len(comments))
				}
				if got := strings.Join(comments, ""); !strings.Contains(got, step.wantComment) {
					t.Errorf("comment = %q, want it to contain %q", got, step.wantComment)
				}
				if t.Failed() {
					t.Fatalf("step %q failed; log:\n%s", step.name, log)
				}
			}
		})
	}
}

// commentingJob is the GitHub action or the GitLab component, with comments turned on.
type commentingJob struct {
	repo       repository
	mirror     repository
	baseCommit string
	runnerTemp string
	api        *commentAPI
	apiURL     string
}

// newCommentingJob commits examples/shop as the base of a pull request, and starts a mock of the platform's API.
func newCommentingJob(t *testing.T, programs string, isGitHub bool) commentingJob {
	t.Helper()
	repo := newRepository(t, programs)
	if err := os.CopyFS(repo.dir, os.DirFS("../examples/shop")); err != nil {
		t.Fatal(err)
	}
	repo.must(t, "git init -qb topic && "+commit+" && git update-ref refs/remotes/origin/main HEAD")

	api := &commentAPI{isGitHub: isGitHub}
	return commentingJob{
		repo:       repo,
		mirror:     repo.mirror(t),
		baseCommit: repo.must(t, "git rev-parse HEAD"),
		runnerTemp: t.TempDir(),
		api:        api,
		apiURL:     api.serve(t),
	}
}

// run runs the job once, with a token for the API.
func (j commentingJob) run(t *testing.T, token string) (log string, failed bool) {
	t.Helper()
	if j.api.isGitHub {
		expressions := map[string]string{
			"inputs.comment":                     "true",
			"github.token":                       token,
			"github.event.pull_request.number":   "7",
			"github.event.pull_request.head.sha": j.baseCommit,
		}
		return j.repo.action(t, j.runnerTemp, expressions,
			"GITHUB_API_URL="+j.apiURL, "GITHUB_REPOSITORY=o/r", "GITHUB_BASE_REF=main")
	}

	return j.repo.component(t, j.mirror, map[string]string{"comment": "true"},
		"PORTCULLIS_TOKEN="+token,
		"CI_API_V4_URL="+j.apiURL,
		"CI_MERGE_REQUEST_PROJECT_ID=3",
		"CI_MERGE_REQUEST_IID=7",
		"CI_MERGE_REQUEST_DIFF_BASE_SHA="+j.baseCommit,
	)
}
