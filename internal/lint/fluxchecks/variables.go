package fluxchecks

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// variableNamePattern matches the variable names that Flux accepts, such as cluster_name but not cluster-name.
var variableNamePattern = regexp.MustCompile(`^[_[:alpha:]][_[:alpha:][:digit:]]*$`)

// Variables reports the mistakes that make the postBuild substitution of a Kustomization fail: an invalid variable
// name, a missing ConfigMap or Secret in substituteFrom, or a variable that is used but not defined.
func Variables(_ context.Context, cluster *lint.Cluster) error {
	checker := &variableChecker{cluster: cluster, reported: map[string]bool{}}

	for _, owner := range cluster.Owners.All {
		if owner.Kind != flux.KindKustomization || owner.Spec("postBuild") == nil {
			continue
		}

		allNamesKnown := checker.checkDefinitions(owner)
		checker.checkUndefinedVariables(owner, allNamesKnown)
	}

	return nil
}

// variableChecker checks the postBuild variables of all Kustomizations of a cluster.
type variableChecker struct {
	cluster *lint.Cluster
	// reported prevents repeated findings for a ConfigMap or a patch that many Kustomizations share.
	reported map[string]bool
}

// markReported records the finding that the arguments identify, and returns false if it was already recorded.
func (c *variableChecker) markReported(keyParts ...any) bool {
	key := fmt.Sprintln(keyParts...)
	if c.reported[key] {
		return false
	}

	c.reported[key] = true
	return true
}

// checkDefinitions checks spec.postBuild.substitute of a Kustomization and the objects in its substituteFrom.
// It returns whether the repository shows the names of all variables that the Kustomization has.
func (c *variableChecker) checkDefinitions(kustomization *lint.Owner) (allNamesKnown bool) {
	resource := kustomization.Object
	if resource.Entry == nil { // The Kustomization has no manifest in this cluster.
		return kustomization.Spec("postBuild", "substituteFrom") == nil
	}

	c.checkNames(kustomization, resource, values.Path{"spec", "postBuild", "substitute"})

	allNamesKnown = true
	index := c.cluster.ProviderIndex(c.cluster.APIServerOf(resource))
	for i, ref := range values.MapsAt(resource.Object, "spec", "postBuild", "substituteFrom") {
		source := variableSourceID(kustomization, ref)
		providers := index.Find(source)

		isSingleReadableManifest := len(providers) == 1 && providers[0].Itself && providers[0].Keys != nil
		if !isSingleReadableManifest {
			allNamesKnown = false
		}

		if manifest, found := findManifest(index, providers); found {
			c.checkNames(kustomization, manifest, values.Path{"data"})
			c.checkNames(kustomization, manifest, values.Path{"stringData"})
		}

		if len(providers) == 0 && ref["optional"] != true {
			path := values.Path{"spec", "postBuild", "substituteFrom", strconv.Itoa(i), "name"}
			c.reportMissingVariableSource(index, resource, source, path)
		}
	}

	return allNamesKnown
}

// findManifest returns the first provider that is the object itself, and not a resource that generates it.
func findManifest(index *lint.Index, providers []references.Provided) (lint.Object, bool) {
	for _, provided := range providers {
		if provided.Itself {
			return index.ProvidingObjects(provided)[0], true
		}
	}
	return lint.Object{}, false
}

// reportMissingVariableSource warns of a missing ConfigMap or Secret if a close match shows a mistake, such as a typo.
// The absence alone proves nothing, because a bootstrap script often creates such a Secret.
func (c *variableChecker) reportMissingVariableSource(
	index *lint.Index,
	kustomization lint.Object,
	source object.ID,
	path values.Path,
) {
	if values.Unknown(source.String()) || kustomization.GetNamespace() == "" {
		return
	}

	closest, found := index.FindClosestMatch(source, references.IsExactMatch)
	if !found || !c.markReported("source", source) {
		return
	}
	if index.GapMayProvide(source, closest.Evidence) {
		return
	}

	kustomization.Report(objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.ReferenceMissing,
		Path:     path,
		Rule:     fmt.Sprintf("names %s, which is not applied to this cluster, so the build fails", source),
		Note:     closest.Hint(),
	})
}

// checkNames reports the keys of a map in the source object that are not valid variable names.
// Flux refuses such a key even if no manifest uses it.
func (c *variableChecker) checkNames(kustomization *lint.Owner, source lint.Object, mapPath values.Path) {
	variables, _ := values.At(source.Object, mapPath...).(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		if !variableNamePattern.MatchString(name) && !values.Unknown(name) {
			c.reportInvalidName(kustomization, source, mapPath, name)
		}
	}
}

func (c *variableChecker) reportInvalidName(
	kustomization *lint.Owner,
	source lint.Object,
	mapPath values.Path,
	name string,
) {
	// Flux validates the names when it substitutes an object, so nothing fails if every object opts out.
	objects := kustomization.Objects
	substituted := slices.IndexFunc(objects, func(obj lint.Object) bool { return flux.Substitutes(obj.Unstructured) })
	if len(objects) > 0 && substituted < 0 {
		return
	}
	if !c.markReported("name", source.GetKind(), source.GetNamespace(), source.GetName(), name) {
		return
	}

	path := slices.Concat(mapPath, values.Path{name})
	hasError := slices.ContainsFunc(source.Entry.Findings, func(existing lint.Finding) bool {
		return existing.Severity == finding.Error && existing.Field == path.String()
	})
	if hasError {
		return // The name is not a valid key of its object either.
	}

	problem := objectcheck.Problem{
		Code:   finding.FieldInvalid,
		Path:   path,
		Rule:   fmt.Sprintf("is not a valid name of a variable, so %s applies nothing", kustomization),
		Remedy: "use only letters, digits and _, and no digit first",
	}
	if len(objects) == 0 {
		problem = problem.Warn("this matters only if its path has a manifest")
	} else {
		problem = lowerIfUncertain(kustomization, objects[substituted], problem)
	}

	source.Report(problem)
}
