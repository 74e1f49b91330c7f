package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Cluster b has an existing finding about a missing path. The change makes that path a password in cluster a, so the
// finding is now masked. It must still count as existing. Findings hide every known password, so the text of this one
// differs between the revisions.
func TestAFindingStaysExistingWhenAWordOfItBecomesAPassword(t *testing.T) {
	const password = "x7Kq92LmPz4Rt8"
	files := Files{
		"clusters/a/sync.yaml": FluxBootstrap("a"),
		"clusters/a/secret.yaml": Object{
			Kind:      "Secret",
			Name:      "db",
			Namespace: "flux-system",
			Body:      "stringData: {password: " + Changed("p4Wn83KdXc1Vb6", password) + "}",
		}.YAML(),
		"clusters/b/sync.yaml": FluxBootstrap("b"),
		"clusters/b/gone.yaml": Kustomization{Name: "gone", Path: "./" + password, Spec: "prune: true"}.YAML(),
	}

	RunCases(t, []Case{
		{
			Name:        "accepts a change that does not reach the finding's cluster",
			Files:       files,
			WantOutput:  "1 existing",
			WantNoMatch: anyErrorOrWarning + "|" + password,
		},
		{
			Name:        "accepts a change that reaches the finding's cluster",
			Files:       files.With(Files{"clusters/b/sync.yaml": FluxBootstrap("b") + Added("# a comment\n")}),
			WantOutput:  "1 existing",
			WantNoMatch: anyErrorOrWarning + "|" + password,
		},
	})
}

// The finding about the remote base is printed because it hides the edit of the patch. Its URL has a password that is
// known only from a cluster that the edit does not reach.
func TestAPasswordOfAnUnchangedClusterIsMasked(t *testing.T) {
	t.Parallel()

	const password = "x7Kq92LmPz4Rt8"
	const remoteBase = "https://git.example.com/" + password + ".git//base"
	secret := Object{
		Kind:      "Secret",
		Name:      "db",
		Namespace: "flux-system",
		Body:      "stringData: {password: " + password + "}",
	}.YAML()

	Case{
		Files: Files{
			"clusters/a/sync.yaml":     FluxBootstrap("a") + secret,
			"loose/kustomization.yaml": "resources: [" + remoteBase + "]\npatches: [{path: patch.yaml}]\n",
			"loose/patch.yaml":         ConfigMap{Name: "remote", Data: "mode: " + Changed("a", "b")}.YAML(),
		},
		WantExitCode: 2,
		WantFindings: []string{"warning NotBuilt"},
		WantOutput:   "[masked]",
		WantNoMatch:  password,
	}.Check(t)
}
