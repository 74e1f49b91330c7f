package changechecks_test

import (
	"slices"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Argo CD creates the AppProject default with every permission. A manifest changes only the fields that it has or had.
func TestTheDefaultProjectKeepsWhatItsManifestOmits(t *testing.T) {
	type project struct{ name, metadata, spec string }
	// newApplicationIn adds an Application with a ClusterRole. It is new, so that all its findings are reported.
	newApplicationIn := func(p project) Files {
		return Files{
			"argo/root.yaml": pruningRootApplication("argo"),
			"argo/project.yaml": Object{
				APIVersion: "argoproj.io/v1alpha1",
				Kind:       "AppProject",
				Name:       p.name,
				Namespace:  "argocd",
				Metadata:   p.metadata,
				Body:       "spec: {" + p.spec + "}",
			}.YAML(),
			"argo/web.yaml": Added(Application{Name: "web", Path: "web", Spec: AutomatedPrune}.YAML()),
			"web/role.yaml": Added(Object{
				APIVersion: "rbac.authorization.k8s.io/v1",
				Kind:       "ClusterRole",
				Name:       "web",
				Body:       "rules: []",
			}.YAML()),
		}
	}

	RunCases(t, []Case{
		{
			Name:        "accepts an empty spec",
			Files:       newApplicationIn(project{name: "default"}),
			WantNoMatch: "ProjectViolated",
		},
		{
			Name:        "accepts a spec with only a description",
			Files:       newApplicationIn(project{name: "default", spec: "description: all"}),
			WantNoMatch: "ProjectViolated",
		},
		{
			Name:         "warns only of the repository if sourceRepos is set",
			Files:        newApplicationIn(project{name: "default", spec: "sourceRepos: [other]"}),
			WantFindings: projectWarnings(2), // One for each of the Applications root and web.
			WantOutput:   "https://git.example.com/fleet.git is not permitted by AppProject default",
			WantNoMatch:  "(in-cluster|k8s.io) is not permitted",
		},
		{
			Name:         "warns only of the destination if destinations is empty",
			Files:        newApplicationIn(project{name: "default", spec: "destinations: []"}),
			WantFindings: projectWarnings(5), // Two destinations, and the namespaces of the root's three objects.
			WantOutput:   "in-cluster is not permitted",
			WantNoMatch:  "(git|k8s.io) is not permitted",
		},
		{
			Name:         "warns only of the kind if the whitelist is null",
			Files:        newApplicationIn(project{name: "default", spec: "clusterResourceWhitelist: null"}),
			WantFindings: []string{"warning ProjectViolated"},
			WantOutput:   "ClusterRole.rbac.authorization.k8s.io is not permitted by AppProject default",
			WantNoMatch:  "(git|in-cluster) is not permitted",
		},
		{
			Name: "warns of a blacklisted kind",
			Files: newApplicationIn(project{
				name: "default",
				spec: "clusterResourceBlacklist: [{group: '*', kind: '*'}]",
			}),
			WantFindings: []string{"warning ProjectViolated"},
			WantOutput:   "ClusterRole.rbac.authorization.k8s.io is not permitted by AppProject default",
		},
		{
			Name: "warns of an empty spec that replaces the project",
			Files: newApplicationIn(project{
				name:     "default",
				metadata: annotations(syncOptions("Replace=true")),
			}),
			WantFindings: projectWarnings(8), // Two repositories, two destinations, three namespaces and one kind.
			WantOutput:   "https://git.example.com/fleet.git is not permitted by AppProject default",
		},
		{
			Name: "warns of an empty spec in another project",
			Files: newApplicationIn(project{name: "shop"}).With(Files{
				"argo/web.yaml": Added(Object{
					APIVersion: "argoproj.io/v1alpha1",
					Kind:       "Application",
					Name:       "web",
					Namespace:  "argocd",
					Body: "spec: {project: shop, destination: {name: in-cluster}, " +
						"source: {repoURL: https://git.example.com/fleet.git, path: web}}",
				}.YAML()),
			}),
			WantFindings: projectWarnings(3), // The repository, the destination and the ClusterRole.
			WantOutput:   "fleet.git is not permitted by AppProject shop",
		},
		{
			Name:         "warns of a removed list",
			Files:        newApplicationIn(project{name: "default", spec: Removed("sourceRepos: ['*']")}),
			WantFindings: []string{"warning ProjectViolated"},
			WantMatch:    "project.yaml:.*warning: .*loses sourceRepos.*ProjectViolated",
		},
		{
			Name:         "warns of a removed list that was empty",
			Files:        newApplicationIn(project{name: "default", spec: Removed("sourceRepos: []")}),
			WantFindings: []string{"warning ProjectViolated"},
			WantOutput:   "AppProject argocd/default loses sourceRepos",
		},
		{
			Name: "warns of a list removed with server-side apply",
			Files: newApplicationIn(project{
				name:     "default",
				metadata: annotations(syncOptions("ServerSideApply=true")),
				spec:     Removed("sourceRepos: ['https://**']"),
			}),
			WantFindings: []string{"warning ProjectViolated"},
			WantOutput:   "AppProject argocd/default loses sourceRepos",
		},
		{
			// The manifest had the value that Argo CD set, so both own the field and it stays.
			Name: "accepts a list removed with server-side apply that Argo CD still owns",
			Files: newApplicationIn(project{
				name:     "default",
				metadata: annotations(syncOptions("ServerSideApply=true")),
				spec:     Removed("sourceRepos: ['*']"),
			}),
			WantNoMatch: "ProjectViolated",
		},
		{
			Name:        "accepts a removed description",
			Files:       newApplicationIn(project{name: "default", spec: Removed("description: all")}),
			WantNoMatch: "ProjectViolated",
		},
	})
}

// projectWarnings returns that many ProjectViolated warnings.
func projectWarnings(count int) []string {
	return slices.Repeat([]string{"warning ProjectViolated"}, count)
}
