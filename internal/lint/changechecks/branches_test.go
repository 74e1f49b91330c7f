package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestASourceThatLeavesItsBranch(t *testing.T) {
	flux := func(before, after string) Files {
		files := fluxApps("prune: true", "")
		return files.With(Files{"clusters/prod/sync.yaml": strings.Replace(files["clusters/prod/sync.yaml"], "branch: main", "<<"+before+"|"+after+">>", 1)})
	}
	follows := func(name, folder, before, after string) string {
		return Application(name, folder+", targetRevision: <<"+before+"|"+after+">>", prune)
	}
	argo := func(before, after string) Files {
		return Files{"root.yaml": follows("root", "apps", before, after), "apps/all.yaml": filler("web")}
	}
	instance := Object("fluxcd.controlplane.io/v1", "FluxInstance", "flux, namespace: flux-system", "spec: {distribution: {version: 2.x, registry: ghcr.io/fluxcd}, "+
		"sync: {kind: GitRepository, url: 'https://git.example.com/fleet.git', path: clusters/prod, ref: refs/heads/<<main|basket>>}}")
	other := Object("source.toolkit.fluxcd.io/v1", "GitRepository", "vendor, namespace: web",
		"spec: {interval: 1m, url: 'https://git.example.com/vendor.git', ref: {branch: <<main|feature/basket>>}}")
	for name, c := range map[string]struct {
		files  Files
		warned bool
	}{
		"a feature branch":           {flux("branch: main", "branch: feature/basket"), true},
		"by its full name":           {flux("branch: main", "name: refs/heads/basket"), true},
		"another feature branch":     {flux("branch: feature/till", "branch: feature/basket"), true},
		"back to main":               {flux("branch: feature/basket", "branch: main"), false},
		"back to an unknown default": {flux("branch: feature/basket", "branch: trunk"), false},
		"a tag":                      {flux("branch: main", "tag: stable"), false},
		"a range":                    {flux("branch: main", "semver: 1.x"), false},
		"a commit on a branch":       {flux("branch: main", "branch: basket, commit: 363a6a8fe6a7f13e05d34c163b0ef02a777da20a"), false},
		"another source":             {fluxApps("prune: true", other), false},
		"a new cluster": {
			fluxApps("prune: true", "").With(Files{"clusters/test/sync.yaml": added(strings.Replace(Cluster("test"), "main", "feature/basket", 1))}), false,
		},
		"the Flux operator": {Files{"clusters/prod/flux.yaml": instance}, true},
		"a root":            {argo("HEAD", "feature/basket"), true},
		"a root that applies itself": {
			Files{"apps/root.yaml": follows("root", "apps", "main", "basket"), "apps/all.yaml": filler("web")}, true,
		},
		"a root's return":  {argo("feature/basket", "HEAD"), false},
		"a root's version": {argo("main", "v1.2.0"), false},
		"a root's commit":  {argo("main", "363a6a8"), false},
		"below the root": {
			Files{"root.yaml": Application("root", "apps", prune), "apps/web.yaml": follows("web", "web", "main", "feature/basket"), "web/all.yaml": filler("web")}, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, _ := Run(t, c.files.Write(t), "validate")
			if strings.Contains(Findings(out), "warning SourceLeavesBranch") != c.warned {
				t.Errorf("want a warning: %t\n%s", c.warned, out)
			}
		})
	}
}
