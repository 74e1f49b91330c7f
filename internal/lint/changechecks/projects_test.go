package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestTheDefaultProjectKeepsWhatItsManifestOmits(t *testing.T) {
	const violated = `ProjectViolated`
	// The Application is new, so that all its findings are reported.
	project := func(metadata, spec string) Files {
		return Files{
			"argo/root.yaml":    Application("root", "argo", prune),
			"argo/project.yaml": Object("argoproj.io/v1alpha1", "AppProject", metadata+", namespace: argocd", "spec: {"+spec+"}"),
			"argo/web.yaml":     "<<|" + Application("web", "web", prune) + ">>",
			"web/role.yaml":     "<<|" + Object("rbac.authorization.k8s.io/v1", "ClusterRole", "web", "rules: []") + ">>",
		}
	}
	serverSide := "default" + SyncOptions("ServerSideApply=true")
	other := project("shop", "").With(Files{"argo/web.yaml": "<<|" + Object("argoproj.io/v1alpha1", "Application", "web, namespace: argocd",
		"spec: {project: shop, destination: {name: in-cluster}, source: {repoURL: https://git.example.com/fleet.git, path: web}}") + ">>"})
	for name, v := range map[string]verdict{
		"an empty spec":            {project("default", ""), 0, "", violated},
		"only a description":       {project("default", "description: all"), 0, "", violated},
		"other repositories":       {project("default", "sourceRepos: [other]"), 0, `fleet.git is not permitted`, `(in-cluster|k8s.io) is not permitted`},
		"no destinations":          {project("default", "destinations: []"), 0, `in-cluster is not permitted`, `(git|k8s.io) is not permitted`},
		"null for the kinds":       {project("default", "clusterResourceWhitelist: null"), 0, `k8s.io is not permitted`, `(git|in-cluster) is not permitted`},
		"a blacklist":              {project("default", "clusterResourceBlacklist: [{group: '*', kind: '*'}]"), 0, `k8s.io is not permitted`, ""},
		"replaced":                 {project("default"+SyncOptions("Replace=true"), ""), 0, `fleet.git is not permitted`, ""},
		"another project":          {other, 0, `fleet.git is not permitted by AppProject shop`, ""},
		"a list is removed":        {project("default", "<<sourceRepos: ['*']|>>"), 0, `project.yaml:.*warning: .*loses sourceRepos.*` + violated, ""},
		"an empty list is removed": {project("default", "<<sourceRepos: []|>>"), 0, `loses sourceRepos`, ""},
		"removed on the server":    {project(serverSide, "<<sourceRepos: ['https://**']|>>"), 0, `loses sourceRepos`, ""},
		"still owned by Argo CD":   {project(serverSide, "<<sourceRepos: ['*']|>>"), 0, "", violated},
		"another field is removed": {project("default", "<<description: all|>>"), 0, "", violated},
	} {
		t.Run(name, v.check)
	}
}
