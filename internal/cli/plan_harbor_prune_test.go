package cli_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// The cluster has a project and its tag rule in the namespace registry, which Git no longer has. The plan lists their
// deletion, or says that it did not prune that namespace.
// Without -A, a namespace that the files do not use is not pruned, unless its resources have moved.
func TestPruningListsEveryDeletionOrNamesTheNamespace(t *testing.T) {
	harbor := startShopHarbor(t) // It has the project shop (ID 1), with an image and a tag rule (ID 1).
	planWithPrune := "plan harbor DIR/git --prune --existing DIR/existing.yaml --url " + harbor.URL + " "

	project := projectYAML("shop", "deletionPolicy: Delete")
	rule := harborYAML("ImmutableTagRule", "releases",
		"deletionPolicy: Delete, projectRef: {name: shop}, tagSelectors: [{pattern: 'v*'}]")
	existing := asReconciled(project, "u0", "harborProjectID: 1") +
		asReconciled(rule, "u1", "harborProjectID: 1, harborImmutableRuleID: 1")

	inNamespaceTeam := strings.NewReplacer("namespace: registry", "namespace: team").Replace
	moved := inNamespaceTeam(project + rule)
	unrelatedProject := inNamespaceTeam(projectYAML("web", "suspend: true"))
	const ruleDeletion = "delete     ImmutableTagRule registry/releases\n" +
		`             warning: the rule is kept while project "shop" is being deleted`

	tests := []struct {
		name         string
		resources    string
		flags        string
		wantExitCode int
		wantOutput   string
	}{
		{
			name:         "lists the deletions that a move causes",
			resources:    moved,
			wantExitCode: cli.ExitFaults,
			wantOutput:   ruleDeletion,
		},
		{
			name:         "blocks a move in one step",
			resources:    moved,
			wantExitCode: cli.ExitFaults,
			wantOutput: "blocked    Project registry/shop\n" +
				"             DeletedByMove: Project registry/shop moves to team/shop in one step",
		},
		{
			name:      "prunes every namespace with -A",
			resources: unrelatedProject,
			flags:     "-A",
			wantOutput: "delete     Project registry/shop\n" +
				"             warning: Harbor refuses to delete the project",
		},
		{
			name:       "names a namespace that is not pruned",
			resources:  unrelatedProject,
			wantOutput: "were not pruned: registry.",
		},
		{
			name:       "names that namespace in JSON",
			resources:  unrelatedProject,
			flags:      "-o json",
			wantOutput: `"namespacesNotPruned": [`,
		},
		{
			name:         "gives no detailed exit code if a namespace is not pruned",
			resources:    unrelatedProject,
			flags:        "--detailed-exitcode",
			wantExitCode: cli.ExitFailure,
			wantOutput:   "cannot tell that nothing changes",
		},
		{
			name:         "counts deletions as changes",
			resources:    unrelatedProject,
			flags:        "-A --detailed-exitcode",
			wantExitCode: exitChangesPlanned,
			wantOutput:   ruleDeletion,
		},
		{
			name:       "prunes everything if Git has no Harbor resources",
			resources:  "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n",
			flags:      "-A",
			wantOutput: ruleDeletion,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := repoFiles{"git/harbor.yaml": tt.resources, "existing.yaml": existing}

			exitCode, output := runInTempDir(t, files, planWithPrune+tt.flags)

			expectExitCode(t, exitCode, tt.wantExitCode, output)
			expectContains(t, output, tt.wantOutput)
		})
	}

	t.Run("leaves the rule of an orphaned project in Harbor", func(t *testing.T) {
		// The first policy in the text is that of the project.
		orphaned := strings.Replace(existing, "deletionPolicy: Delete", "deletionPolicy: Orphan", 1)
		files := repoFiles{"git/harbor.yaml": unrelatedProject, "existing.yaml": orphaned}

		exitCode, output := runInTempDir(t, files, planWithPrune+"-A")

		expectExitCode(t, exitCode, cli.ExitOK, output)
		expectContains(t, output, "orphan     ImmutableTagRule registry/releases\n"+
			"             warning: the rule still protects")
	})
}

// asReconciled gives a resource a UID, and the status that binds it to its object in Harbor.
func asReconciled(resource, uid, harborIDs string) string {
	const connection = "resolvedHarborConnection: {kind: HarborConnection, namespace: registry, name: harbor, uid: a}"
	withUID := strings.Replace(resource, "namespace: registry}", "namespace: registry, uid: "+uid+"}", 1)
	return withUID + "status: {" + harborIDs + ", " + connection + "}\n"
}
