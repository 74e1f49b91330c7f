package status_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The manual's commands are run on a cluster, where they give the pods their rights.
func TestMissingServiceAccountGetsTheCommandsOfTheManual(t *testing.T) {
	tests := []struct {
		name, page, account, workload string
	}{
		{
			name:    "the Job that generates the Secrets",
			page:    "run.md",
			account: "gitlab-manager",
			workload: `
apiVersion: batch/v1
kind: Job
metadata: {name: gitlab-shared-secrets-1}
spec:
  selector: {matchLabels: {app: part}}
  template: {spec: {serviceAccountName: gitlab-manager}}`,
		},
		{
			name:    "OpenBao",
			page:    "openbao.md",
			account: "openbao",
			workload: `
apiVersion: apps/v1
kind: Deployment
metadata: {name: gitlab-openbao}
spec:
  selector: {matchLabels: {app: part}}
  template: {metadata: {labels: {app: openbao}}, spec: {serviceAccountName: openbao}}`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inProd := strings.NewReplacer("-n gitlab ", "-n prod ", "=gitlab:", "=prod:")
			var want []string
			for line := range strings.SplitSeq(testfile.Text(t, "../../../docs/gitlab/"+tt.page), "\n") {
				if words := strings.Fields(line); len(words) > 5 && words[3] == "create" && words[5] == tt.account {
					want = append(want, inProd.Replace(line))
				}
			}
			refusal := forbiddenEvent(`serviceaccount "` + tt.account + `" not found`)

			got := problemWithRemedy(t, "Create the ServiceAccount with its Role and RoleBinding", tt.workload, refusal)

			if len(want) != 3 || !slices.Equal(got.Commands, want) {
				t.Errorf("commands = %q, want the three of the manual: %q", got.Commands, want)
			}
		})
	}
}

// problemWithRemedy returns the problem of an instance with the given objects whose remedy has a prefix.
func problemWithRemedy(t *testing.T, prefix string, manifests ...string) status.Problem {
	t.Helper()

	const core = `
apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab}
status: {conditions: [{type: Ready, status: "False", reason: HooksBlocked, message: about gitlab-shared-secrets-1}]}`

	var cluster fakeCluster
	for _, manifest := range append(manifests, core) {
		cluster.addToRelease(testfile.Object(t, manifest), "part")
	}

	problems := readReport(t, cluster, status.Query{Now: now}).Instances[0].Problems
	i := slices.IndexFunc(problems, func(p status.Problem) bool { return strings.HasPrefix(p.Remedy, prefix) })
	if i < 0 {
		t.Fatalf("problems = %+v, want one with the remedy %q", problems, prefix)
	}
	return problems[i]
}
