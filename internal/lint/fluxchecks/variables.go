package fluxchecks

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var variableName = regexp.MustCompile(`^[_[:alpha:]][_[:alpha:][:digit:]]*$`)

// Variables reports what keeps a Kustomization from replacing its postBuild variables, which fails its build.
func Variables(_ context.Context, c *lint.Cluster) error {
	check := &variableCheck{cluster: c, reported: map[string]bool{}}
	for _, k := range c.Owners.All {
		if k.Kind == flux.KindKustomization && k.Spec("postBuild") != nil {
			check.undefined(k, check.sources(k))
		}
	}
	return nil
}

type variableCheck struct {
	cluster *lint.Cluster
	// reported keeps a source or a patch that many Kustomizations share from giving a finding for each.
	reported map[string]bool
}

func (v *variableCheck) first(parts ...any) bool {
	key := fmt.Sprintln(parts...)
	seen := v.reported[key]
	v.reported[key] = true
	return !seen
}

// sources checks where a Kustomization takes its variables from, and reports whether all their names are known.
func (v *variableCheck) sources(k *lint.Owner) (known bool) {
	if k.Object.Entry == nil {
		return k.Spec("postBuild", "substituteFrom") == nil
	}

	v.names(k, k.Object, values.Path{"spec", "postBuild", "substitute"})
	known = true
	index := v.cluster.ProviderIndex(v.cluster.APIServerOf(k.Object))
	for i, ref := range values.MapsAt(k.Object.Object, "spec", "postBuild", "substituteFrom") {
		id := sourceID(k, ref)
		provided := index.Find(id)
		known = known && len(provided) == 1 && provided[0].Itself && provided[0].Keys != nil
		if written := slices.IndexFunc(provided, func(p references.Provided) bool { return p.Itself }); written >= 0 {
			source := index.ProvidingObjects(provided[written])[0]
			v.names(k, source, values.Path{"data"})
			v.names(k, source, values.Path{"stringData"})
		}
		if len(provided) > 0 || ref["optional"] == true || values.Unknown(id.String()) ||
			k.Object.GetNamespace() == "" {
			continue
		}

		// A bootstrap script often creates such a Secret, so its absence from the files says nothing by itself.
		meant, found := index.FindClosestMatch(id, references.IsExactMatch)
		if found && v.first("source", id) && !index.GapMayProvide(id, meant.Evidence) {
			k.Object.Report(objectcheck.Problem{
				Severity: finding.Warning,
				Code:     finding.ReferenceMissing,
				Path:     values.Path{"spec", "postBuild", "substituteFrom", strconv.Itoa(i), "name"},
				Rule:     fmt.Sprintf("names %s, which is not applied to this cluster, so the build fails", id),
				Note:     meant.Hint(),
			})
		}
	}

	return known
}

// names reports the keys of a map that are not names of variables. Flux refuses them even if nothing uses them.
func (v *variableCheck) names(k *lint.Owner, holder lint.Object, field values.Path) {
	table, _ := values.At(holder.Object, field...).(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(table)) {
		if variableName.MatchString(name) || values.Unknown(name) {
			continue
		}

		i := slices.IndexFunc(k.Objects, func(o lint.Object) bool { return flux.Substitutes(o.Unstructured) })
		if (i < 0 && len(k.Objects) > 0) ||
			!v.first("name", holder.GetKind(), holder.GetNamespace(), holder.GetName(), name) {
			continue
		}

		p := objectcheck.Problem{
			Code:   finding.FieldInvalid,
			Path:   append(slices.Clip(field), name),
			Rule:   fmt.Sprintf("is not a valid name of a variable, so %s applies nothing", k),
			Remedy: "use only letters, digits and _, and no digit first",
		}
		if slices.ContainsFunc(holder.Entry.Findings, func(f lint.Finding) bool {
			return f.Severity == finding.Error && f.Field == p.Path.String()
		}) {
			continue // It is not a valid key either.
		}
		if i < 0 {
			p = p.Warn("this matters only if its path has a manifest")
		} else {
			p = whenApplied(k, k.Objects[i], p)
		}

		holder.Report(p)
	}
}

// undefined reports the variables that have neither a value nor a default.
func (v *variableCheck) undefined(k *lint.Owner, sourcesKnown bool) {
	for _, o := range k.Objects {
		if o.Rendered || o.Entry.Document.Built == nil {
			continue
		}
		for _, variable := range o.Entry.Document.Built.Undefined {
			if v.isReplacedByParent(k, o, variable) || v.isSetByController(k, variable.Name) {
				continue
			}
			if v.first("variable", variable.Name, variable.Field) {
				v.reportUndefined(k, o, variable, sourcesKnown)
			}
		}
	}
}

// isReplacedByParent reports whether a variable stands unescaped in a patch of a Kustomization
// whose own variables are replaced. It is left there only because its value is not known.
func (v *variableCheck) isReplacedByParent(k *lint.Owner, o lint.Object, variable build.Variable) bool {
	own := k.Object.Entry
	if own == nil || own.Document.Built == nil || !own.Document.Built.Substituted ||
		!flux.Substitutes(k.Object.Unstructured) {
		return false
	}
	at := o.Entry.Document.VariablePosition(variable)
	lines := v.cluster.LinesFrom(at)
	inOwnFile := at.File == own.Locate(finding.Fault{Field: "spec.patches"}).File
	return inOwnFile && len(lines) > 0 && strings.Contains(lines[0], "${"+variable.Name) &&
		!strings.Contains(lines[0], "$${"+variable.Name)
}

func (v *variableCheck) reportUndefined(k *lint.Owner, o lint.Object, variable build.Variable, sourcesKnown bool) {
	e := o.Entry
	faultIn := func(version flux.Version) finding.Fault {
		p := whenApplied(k, o, undefinedProblem(k, variable.Name, version))
		if !sourcesKnown {
			p = p.Warn("this matters unless the cluster has more variables than the files")
		}

		p.Path = variable.Field
		p.Remedy = "set it in spec.postBuild of the Kustomization"

		escape := fmt.Sprintf("write $${%s} to keep the text", variable.Name)
		switch sets, maySet := e.Document.IsVariableSetElsewhere(variable); {
		case sets:
			p.Remedy = "set it, as another Kustomization does for this file"
		case maySet:
			const unless = ", unless another Kustomization sets it for this file from a source outside the repository"
			p.Fixes = []finding.Fix{{Do: escape + unless}}
		default:
			p.Fixes = []finding.Fix{{Do: escape}}
		}

		return p.Fault(&unstructured.Unstructured{})
	}
	f := faultIn(v.cluster.Flux)
	f.Value = finding.Digest(variable.Name)
	e.State = lint.Checked
	e.AddAt(repo.Located{Position: e.Document.VariablePosition(variable), Fault: f})
	// Clusters share the warning, whatever is known of their versions of Flux.
	e.Findings[len(e.Findings)-1].Topic = f.Field + "\x00" + faultIn(flux.Version{}).Text()
}

func undefinedProblem(k *lint.Owner, name string, version flux.Version) objectcheck.Problem {
	p := objectcheck.Problem{
		Code: finding.ManifestInvalid,
		Rule: fmt.Sprintf("variable %q is not set and has no default", name),
	}
	switch version.StrictVariables() {
	case flux.Yes:
		p.Rule += fmt.Sprintf(", so %s applies nothing", k)
	case flux.No:
		const onlyEffect = "Flux replaces it with nothing"
		p.Rule += fmt.Sprintf(", so %s; from Flux 2.9 on %s applies nothing", onlyEffect, k)
		p = p.Warn(onlyEffect)
	case flux.Unknown:
		p = p.Warn(
			fmt.Sprintf(
				"from Flux 2.9 on %s applies nothing, and before that the variable is empty (%s)",
				k,
				flux.VersionRemedy,
			),
		)
	}

	return p
}
