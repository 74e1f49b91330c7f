package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestASuspendedOwnerMayNotHaveAppliedAKeepAnnotation(t *testing.T) {
	const (
		noPrune       = "kustomize.toolkit.fluxcd.io/prune: disabled"
		resumed       = "suspend: <<true|false>>"
		resumeApps    = "first deploy spec.suspend: false on Kustomization flux-system/apps"
		resumeRelease = "first deploy spec.suspend: false on HelmRelease web/web"
	)
	claim := dataClaim(annotations(noPrune))
	release := HelmRelease("web", "")
	keptRelease := strings.Replace(release, "namespace: web", "namespace: web"+annotations(noPrune), 1)

	resumedApps := func(manifests string) Files { return fluxApps("prune: true, "+resumed, manifests) }
	uninstall := func(release, template string) Files {
		return resumedApps(removed("---\n" + release)).With(Chart(template))
	}

	runStepCases(t, map[string]outcome{
		"annotation":              {resumedApps(removed(claim)), atRisk, resumeApps},
		"label":                   {resumedApps(removed(dataClaim(", labels: {" + noPrune + "}"))), atRisk, resumeApps},
		"commonMetadata":          {fluxApps("prune: true, "+resumed+", "+common("annotations", noPrune), removed(dataClaim(""))), atRisk, resumeApps},
		"stays suspended":         {fluxApps("prune: true, suspend: true", removed(claim)), atRisk, resumeApps},
		"HelmRelease":             {ChartInCluster(filler("web")+removed(dataClaim(keep)), resumed), atRisk, resumeRelease},
		"owner of the release":    {uninstall(release, dataClaim(keep)), atRisk, resumeApps},
		"annotated release":       {uninstall(keptRelease, dataClaim("")), atRisk, resumeApps},
		"release is handed over":  {uninstall(HelmRelease("web", "suspend: true"), dataClaim(keep)), "", ""},
		"nothing prunes":          {fluxApps("prune: false, "+resumed, removed(claim)), "", ""},
		"suspended by the change": {fluxApps("prune: true, suspend: <<false|true>>", removed(claim)), "", ""},
		"advice, first commit":    {resumedApps(claim), "", ""},
		"advice, second commit":   {fluxApps("prune: true", removed(claim)), "", ""},
	})
}
