package crosscheck

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// minCreatedPerMissing is how many namespaces a repository must create for each missing namespace before it is
// expected to create them all.
const minCreatedPerMissing = 4

// checkNamespace reports an object whose Namespace no manifest creates. Namespaces are often created by hand,
// so this needs a sign of a mistake, such as a typo or a repository that creates all its other namespaces.
func (c *Cluster) checkNamespace(obj *node) []Problem {
	if problem, found := c.namespaceProblems()[obj]; found {
		return []Problem{problem}
	}
	return nil
}

// namespaceUsage summarizes how the objects of a cluster use namespaces.
type namespaceUsage struct {
	// used has the namespaces that contain objects.
	used map[string]bool
	// missing has the used namespaces that nothing creates.
	missing map[string]bool
	// affected lists objects in the missing namespaces. Of the objects that are applied together to one namespace,
	// it has only the first, so that a release gets a single warning.
	affected []*node
}

// findNamespaceProblems returns the problems about missing namespaces, keyed by the object to report them at.
func (c *Cluster) findNamespaceProblems() map[*node]Problem {
	usage := c.collectNamespaceUsage()
	expectAllCreated := c.input.IsWholeCluster && c.createsMostNamespaces(len(usage.missing))

	problems := map[*node]Problem{}
	for _, obj := range usage.affected {
		if problem, found := c.explainMissingNamespace(obj, usage, expectAllCreated); found {
			problems[obj] = problem
		}
	}
	return problems
}

func (c *Cluster) collectNamespaceUsage() namespaceUsage {
	type groupInNamespace struct{ group, namespace string }
	seen := map[groupInNamespace]bool{}

	usage := namespaceUsage{used: map[string]bool{}, missing: map[string]bool{}}
	for _, obj := range c.objects {
		name := obj.id.Namespace
		key := groupInNamespace{group: obj.ApplyGroup, namespace: name}
		if !obj.Namespaced || name == "" || seen[key] || hasPlaceholder(name) {
			continue
		}
		seen[key] = true

		usage.used[name] = true
		if !c.namespaceExists(name) {
			usage.missing[name] = true
			usage.affected = append(usage.affected, obj)
		}
	}
	return usage
}

func (c *Cluster) namespaceExists(name string) bool {
	if c.Has(references.NamespaceID(name)) {
		return true
	}

	// Argo CD runs before it applies anything, so the namespace of its Applications already exists.
	applications := c.namespace(name).byKind[string(argocd.KindApplication)]
	return len(applications) > 0
}

// createsMostNamespaces reports whether the missing namespaces are an exception in this repository.
func (c *Cluster) createsMostNamespaces(missingCount int) bool {
	created := map[string]bool{}
	for _, namespace := range c.index.FindInNamespace(schema.GroupKind{Kind: "Namespace"}, "") {
		created[namespace.Name] = true
	}

	if missingCount == 1 {
		return len(created) > 0
	}
	return len(created) >= missingCount*minCreatedPerMissing
}

// explainMissingNamespace returns the problem of an object whose namespace is missing.
// It returns false if nothing suggests a mistake.
func (c *Cluster) explainMissingNamespace(obj *node, usage namespaceUsage, expectAllCreated bool) (Problem, bool) {
	name := obj.id.Namespace
	id := references.NamespaceID(name)
	rule := fmt.Sprintf("is %q, but no file creates that Namespace, so applying fails unless the cluster has it", name)
	problem := Problem{
		Code:    finding.NamespaceMissing,
		Path:    values.Path{"metadata", "namespace"},
		Subject: name,
		Missing: id,
		Rule:    rule,
	}

	isTypo := func(match references.Match) bool { return match.Evidence == references.OneLetter }
	if match, found := c.index.FindClosestMatch(id, isTypo); found {
		problem.Remedy = match.Hint()
		problem.Suggestion = match.Suggestion()
		return problem, true
	}

	if c.operatorMayCreateNamespace(name) {
		return Problem{}, false
	}
	problem.Gap = c.input.Gaps.FindPossibleProvider(id, 0)

	// A release that creates a namespace and leaves it empty probably has one of the two names wrong.
	created := obj.CreatedNamespace
	if created != "" && !usage.used[created] && !hasPlaceholder(created) {
		problem.Remedy = fmt.Sprintf("check the name: the release or Application creates Namespace %q instead", created)
		return problem, true
	}

	// Manifests that were not built may create the other missing namespaces too, so the count proves nothing.
	hasUnbuiltManifests := c.input.IsWholeCluster && problem.Gap != nil && !problem.Gap.IsRelease()
	if !expectAllCreated && !hasUnbuiltManifests {
		return Problem{}, false
	}

	problem.Remedy = "add a Namespace"
	problem.Fixes = []finding.Fix{{Do: "declare it under providers in .portcullis.yaml"}}
	return problem, true
}

// operatorMayCreateNamespace reports whether a cluster-scoped custom resource mentions a namespace or has its name.
func (c *Cluster) operatorMayCreateNamespace(name string) bool {
	clusterScoped := c.clusterScoped()
	if clusterScoped.possiblyCreatedNames()[name] {
		return true
	}
	return slices.ContainsFunc(clusterScoped.operatorResources, func(obj *node) bool { return obj.id.Name == name })
}
