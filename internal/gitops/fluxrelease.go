package gitops

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// underFlux are the facts of a HelmRelease in a cluster whose Flux may be known.
type underFlux struct {
	Facts
	version flux.Version
}

func fluxOf(facts Facts) flux.Version {
	known, _ := facts.(underFlux)
	return known.version
}

// asFluxFails adjusts the findings of a rendered HelmRelease to what helm-controller and source-controller add to Helm.
func (r Release) asFluxFails(c *chart.Chart, checked Checked) []finding.Fault {
	faults := checked.Faults
	version, _, _ := strings.Cut(c.Ref.Version, "+")
	for i, f := range faults {
		switch {
		case f.Code == finding.FieldDuplicate && f.Template != "" && len(checked.DecisiveSources()) == 0:
			if w, refused := r.refusedDuplicate(c, *checked.Rendered, f); refused {
				f.Severity = finding.Error
				f.Remedy = "set it only once"
				f.Message = chartcheck.DuplicateMessage(c.Ref, w.WithEffect("which Flux refuses"))
				faults[i] = chartcheck.Masked([]finding.Fault{f.AndOthers(f.Others)}, checked.Effective, r.Key.Name, r.Key.Namespace, c.Ref.Name)[0]
			}
		case f.Code == finding.ObjectInvalid && len(r.Chart.ValuesFiles) > 0 && strings.Contains(f.Statement(), version+valuesFilesSuffix):
			f.Field = r.Fields.Chart + ".spec.valuesFiles"
			f = f.WithNote("with valuesFiles, Flux appends " + valuesFilesSuffix + " to the chart version")
			faults[i] = f.WithoutFixes().Advise(VersionSuffixRemedy(f.Object.Field))
		}
	}

	return faults
}

// VersionSuffixRemedy is the advice for a field that breaks when Flux appends a suffix to the
// chart's version. Only labels and annotations keep the suffix. An image with it does not exist,
// and a name may have no "_".
func VersionSuffixRemedy(field string) string {
	if strings.Contains(strings.ToLower(field), "labels") || strings.Contains(field, "annotations") {
		return `the template needs | replace "+" "_"`
	}
	return `the template needs the version without it: {{ splitList "+" .Chart.Version | first }}`
}

// refusedDuplicate returns the warning behind a finding, if its object certainly fails in the
// Kustomize step with which helm-controller labels every object. A patch may remove the key first,
// and a key that overrides one of a YAML merge is no duplicate there.
func (r Release) refusedDuplicate(c *chart.Chart, rendered render.Result, f finding.Fault) (render.Warning, bool) {
	i := slices.IndexFunc(rendered.Warnings, func(w render.Warning) bool {
		return w.Reason == render.DuplicateKey && w.Template == f.Template && w.Object.String() == f.Subject
	})
	if i < 0 || len(r.PostRender.Steps) > 0 {
		return render.Warning{}, false
	}
	isHook := slices.ContainsFunc(rendered.Hooks, func(h render.Hook) bool {
		return object.RefOf(h.Object) == rendered.Warnings[i].Object
	})
	merges := slices.ContainsFunc(c.AllFiles(), func(file chart.File) bool {
		return strings.Contains(file.Name, "templates/") && strings.Contains(string(file.Data), "<<:")
	})
	return rendered.Warnings[i], !merges && (!isHook || r.PostRender.HooksForCertain)
}
