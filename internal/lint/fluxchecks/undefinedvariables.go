package fluxchecks

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// undefinedVariable is a use of a postBuild variable, such as ${DOMAIN}, that has neither a value nor a default.
// By default it fails the Kustomization from Flux 2.9 on, and earlier versions replace it with an empty string.
type undefinedVariable struct {
	build.Variable

	// usedBy is the manifest that contains the variable.
	usedBy        lint.Object
	kustomization *lint.Owner
	// allNamesKnown is false if the cluster may define variables that the repository does not show.
	allNamesKnown bool
}

// checkUndefinedVariables reports the undefined variables in the manifests of a Kustomization.
func (c *variableChecker) checkUndefinedVariables(kustomization *lint.Owner, allNamesKnown bool) {
	for _, obj := range kustomization.Objects {
		if !isBuiltManifest(obj) {
			continue
		}

		for _, variable := range obj.Entry.Document.Built.Undefined {
			undefined := undefinedVariable{
				Variable:      variable,
				usedBy:        obj,
				kustomization: kustomization,
				allNamesKnown: allNamesKnown,
			}
			if undefined.isReplacedByParent(c.cluster) || c.acceptRuntimeVariable(kustomization, variable.Name) {
				continue
			}

			if c.markReported("variable", variable.Name, variable.Field) {
				undefined.report(c.cluster.Flux)
			}
		}
	}
}

// isReplacedByParent reports whether the variable comes from spec.patches of the Kustomization, where the parent
// Kustomization replaces it first. Such a variable is left in our build only because its value is not known.
func (v undefinedVariable) isReplacedByParent(cluster *lint.Cluster) bool {
	resource := v.kustomization.Object
	if resource.Entry == nil {
		return false
	}

	built := resource.Entry.Document.Built
	parentSubstitutes := built != nil && built.Substituted && flux.Substitutes(resource.Unstructured)
	if !parentSubstitutes {
		return false
	}

	position := v.usedBy.Entry.Document.VariablePosition(v.Variable)
	lines := cluster.LinesFrom(position)
	patchesFile := resource.Entry.Locate(finding.Fault{Field: "spec.patches"}).File
	if position.File != patchesFile || len(lines) == 0 {
		return false
	}

	// The parent turns $${NAME} into ${NAME}, which this Kustomization then has to replace itself.
	isEscaped := strings.Contains(lines[0], "$${"+v.Name)
	return !isEscaped && strings.Contains(lines[0], "${"+v.Name)
}

// report adds a finding at the line that uses the variable.
func (v undefinedVariable) report(version flux.Version) {
	fault := v.fault(version)
	fault.Value = finding.Digest(v.Name)

	entry := v.usedBy.Entry
	entry.State = lint.Checked
	entry.AddAt(repo.Located{Position: entry.Document.VariablePosition(v.Variable), Fault: fault})

	// The topic leaves out the Flux version, so that clusters with different versions share one warning.
	added := &entry.Findings[len(entry.Findings)-1]
	added.Topic = fault.Field + "\x00" + v.fault(flux.Version{}).Text()
}

// fault describes the variable with its remedies. It is an error only if the Kustomization certainly fails.
func (v undefinedVariable) fault(version flux.Version) finding.Fault {
	problem := lowerIfUncertain(v.kustomization, v.usedBy, v.describeEffect(version))
	if !v.allNamesKnown {
		problem = problem.Warn("this matters unless the cluster has more variables than the files")
	}

	problem.Remedy = "set it in spec.postBuild of the Kustomization"
	escapeAdvice := fmt.Sprintf("write $${%s} to keep the text", v.Name)

	// Escaping the variable would break another Kustomization that sets it for the same file.
	isSetElsewhere, mayBeSetElsewhere := v.usedBy.Entry.Document.IsVariableSetElsewhere(v.Variable)
	switch {
	case isSetElsewhere:
		problem.Remedy = "set it, as another Kustomization does for this file"
	case mayBeSetElsewhere:
		const caution = ", unless another Kustomization sets it for this file from a source outside the repository"
		problem.Fixes = []finding.Fix{{Do: escapeAdvice + caution}}
	default:
		problem.Fixes = []finding.Fix{{Do: escapeAdvice}}
	}

	return problem.Fault(&unstructured.Unstructured{})
}

// describeEffect says how the given version of Flux treats the variable.
func (v undefinedVariable) describeEffect(version flux.Version) objectcheck.Problem {
	problem := objectcheck.Problem{
		Code: finding.ManifestInvalid,
		Path: v.Field,
		Rule: fmt.Sprintf("variable %q is not set and has no default", v.Name),
	}

	switch version.StrictVariables() {
	case flux.Yes:
		problem.Rule += fmt.Sprintf(", so %s applies nothing", v.kustomization)
	case flux.No:
		const effect = "Flux replaces it with nothing"
		problem.Rule += fmt.Sprintf(", so %s; from Flux 2.9 on %s applies nothing", effect, v.kustomization)
		problem = problem.Warn(effect)
	case flux.Unknown:
		reason := fmt.Sprintf("from Flux 2.9 on %s applies nothing, and before that the variable is empty (%s)",
			v.kustomization, flux.VersionRemedy)
		problem = problem.Warn(reason)
	}

	return problem
}
