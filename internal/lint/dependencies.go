package lint

import (
	"cmp"
	"io/fs"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// DependencyName identifies an item of a Flux resource's spec.dependsOn within a cluster.
// It has no namespace, because a Kustomize overlay may still set the namespace of the named resource.
type DependencyName struct {
	Cluster string
	Kind    deploy.Kind
	Name    string
}

// IsDependencyUndefined reports whether a Flux resource depends on a resource that its repository defines nowhere.
// It is false for a resource from outside the repository, whose dependencies may be outside too.
func (c *Cluster) IsDependencyUndefined(owner *Owner, dependency Dependency) bool {
	name := DependencyName{Cluster: c.Name, Kind: dependency.Kind, Name: dependency.Name}
	if !c.Layout.UndefinedDependencies[name] {
		return false
	}

	// Standard input has a file name too, so make sure that the file exists.
	doc := owner.Object.Entry.Document
	file, inRepository := c.Snapshot.Inside(doc.File)
	_, err := fs.Stat(c.Snapshot.Files, file)
	isRepositoryFile := inRepository && err == nil

	return doc.Built != nil || isRepositoryFile
}

// resolveDependsOn fills owner.DependsOn with the resources that must exist or be ready before a Flux resource
// applies its objects.
func (g *Owners) resolveDependsOn(owner *Owner) {
	for _, item := range values.MapsAt(owner.Object.Object, "spec", "dependsOn") {
		kind := dependencyKind(owner, item)
		namespace := cmp.Or(values.StringAt(item, "namespace"), owner.Namespace)
		name := values.StringAt(item, "name")

		owner.DependsOn = append(owner.DependsOn, Dependency{
			Kind:      kind,
			Namespace: namespace,
			Name:      name,
			Owner:     g.Find(owner, kind, namespace, name),
			Ready:     waitsForReadyCondition(owner, item),
		})
	}
}

// dependencyKind returns the kind that an item of dependsOn names, which defaults to the owner's kind.
// It returns "" unless that is a Flux kind which applies objects.
func dependencyKind(owner *Owner, item map[string]any) deploy.Kind {
	kind := owner.Kind
	if item["kind"] != nil {
		kind = deploy.KindIn(item)
	}
	if !flux.IsOwner(kind) {
		return ""
	}

	return kind
}

// waitsForReadyCondition reports whether an item of dependsOn waits for the Ready condition of the dependency.
func waitsForReadyCondition(owner *Owner, item map[string]any) bool {
	if item["readyExpr"] != nil {
		return false
	}

	// By default, a ResourceSet only waits for its dependencies to exist.
	return owner.Kind != flux.KindResourceSet || item["ready"] == true
}

// resolveAwaited fills owner.Awaits with the Flux resources that must be ready before the owner is ready.
func (g *Owners) resolveAwaited(owner *Owner) {
	if owner.Kind == flux.KindHelmRelease {
		return
	}

	for _, target := range g.healthCheckTargets(owner) {
		if target == owner || !flux.IsOwner(target.Kind) {
			continue
		}

		// An expression in spec.healthCheckExprs replaces the wait for the Ready condition.
		if !flux.HasHealthExpression(owner.Object.Unstructured, target.Object.GetKind()) {
			owner.Awaits = append(owner.Awaits, target)
		}
	}
}

// healthCheckTargets returns the owners that spec.wait or spec.healthChecks of a Flux resource selects.
func (g *Owners) healthCheckTargets(owner *Owner) []*Owner {
	if owner.Spec("wait") == true {
		return owner.Children
	}

	// With a remote API server, the health checks name objects on that server, which Find does not search.
	if tools.APIServerOf(owner.Object.Unstructured) != "" {
		return nil
	}

	var targets []*Owner
	for _, ref := range values.MapsAt(owner.Object.Object, "spec", "healthChecks") {
		target := g.Find(owner, deploy.KindIn(ref), values.StringAt(ref, "namespace"), values.StringAt(ref, "name"))
		if target != nil {
			targets = append(targets, target)
		}
	}

	return targets
}
