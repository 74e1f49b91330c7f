package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

// removableChart is a chart in Git with a claim, which the change removes or leaves.
func removableChart(remove bool) Files {
	files := Files{}
	for name, text := range Chart(dataClaim("")) {
		if files[name] = text; remove {
			files[name] = removed(text)
		}
	}
	return files
}

func TestAResourceThatStaysWithoutItsFiles(t *testing.T) {
	const stays = "warning SpecNotApplied"
	release := func(spec string, withChart bool) Files {
		return fluxApps(spec, removed("---\n"+HelmRelease("web", ""))).With(removableChart(withChart))
	}
	runStepCases(t, map[string]outcome{
		"only root of Flux": {Files{"clusters/<<prod|gone>>/sync.yaml": removed(Cluster("prod") + dataClaim("")), "apps/all.yaml": filler("a")}, stays, "unless the cluster is retired"},
		"only root of Argo CD": {Files{
			"<<apps|gone>>/all.yaml": removed(Application("root"+finalizer, "apps", prune) + dataClaim("")), "rest/all.yaml": filler("a"),
		}, stays, "unless the cluster is retired"},
		"release that is not pruned": {release("prune: false", true), stays, "no longer finds its chart"},
		"its chart stays":            {release("prune: false", false), "", ""},
		"release that is pruned":     {release("prune: true", true), lost, ""},
	})
}

func TestChildrenGoOnWhileTheirRootFails(t *testing.T) {
	moved := func(spec, manifests string) Files {
		return Files{
			"clusters/<<prod|live>>/sync.yaml": Cluster("prod"), "clusters/<<prod|live>>/apps.yaml": Kustomization("apps", "./apps", spec),
			"apps/all.yaml": filler("apps") + manifests,
		}
	}
	runStepCases(t, map[string]outcome{
		"prunes":         {moved("prune: true", removed(dataClaim(""))), lost, `"clusters/prod" not found`},
		"keeps":          {moved("prune: true", dataClaim("")), "", `"clusters/prod" not found`},
		"does not prune": {moved("prune: false", removed(dataClaim(""))), "", `"clusters/prod" not found`},
	})
}

func TestTwoRootsThatApplyEachOtherPruneNothing(t *testing.T) {
	files := fluxApps("prune: true", dataClaim("")).With(Files{
		"clusters/prod/blog.yaml": Kustomization("blog", "./<<blog|>>", "prune: true, targetNamespace: web"), "blog/all.yaml": filler("blog"),
	})
	runStepCases(t, map[string]outcome{"a child gets the whole repository": {files, "", ""}})
}
