package fluxchecks

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// HealthCheckTargets reports the health checks of objects that nothing makes. Operators make objects too, so it takes evidence.
func HealthCheckTargets(_ context.Context, c *lint.Cluster) error {
	targets := map[*lint.Site]*healthTargets{}
	for _, k := range c.Owners.All {
		checks, site := HealthChecks(k), c.SiteOfOwned(k)
		if len(checks) == 0 || k.Object.Entry == nil || site == nil {
			continue
		}
		if targets[site] == nil {
			targets[site] = healthTargetsOf(c, site)
		}
		for _, check := range checks {
			if hint, missing := targets[site].missing(k, check.ID, checks); missing {
				k.Object.Report(objectcheck.Problem{
					Severity: finding.Warning, Code: finding.DependencyMissing, Path: check.Path, Note: hint,
					Rule: fmt.Sprintf("waits for %s, which nothing in this cluster makes, so the Kustomization never becomes ready", check.ID),
				})
			}
		}
	}
	return nil
}

// healthTargets are the objects of one site.
type healthTargets struct {
	complete bool
	index    *references.Index
	named    map[string][]references.ID
	// unrendered are the namespaces of the releases whose objects are not known for certain.
	unrendered map[string]bool
}

func healthTargetsOf(c *lint.Cluster, site *lint.Site) *healthTargets {
	t := &healthTargets{complete: c.Complete, index: c.References().NewIndex(), named: map[string][]references.ID{}, unrendered: map[string]bool{}}
	for _, o := range site.Objects {
		id := references.IDOf(o.Unstructured, o.AppliedNamespace())
		if namespaced, _ := c.Namespaced(o.Unstructured, site); !namespaced {
			t.index.Insert(references.Provided{ID: references.ID{GroupKind: id.GroupKind, Name: id.Name}})
		}
		t.index.Add(o.Unstructured, o.AppliedNamespace())
		t.named[id.Name] = append(t.named[id.Name], id)
	}
	for _, e := range c.Releases() {
		if e.Release.Rendered == nil || len(e.Release.Missing) > 0 {
			t.unrendered[e.Release.Key.Namespace] = true
		}
	}
	return t
}

// missing reports whether a checked object is never made, with a hint at what was meant.
func (t *healthTargets) missing(k *lint.Owner, id references.ID, checks []references.Need) (hint string, missing bool) {
	anywhere := references.ID{GroupKind: id.GroupKind, Name: id.Name}
	if id.Name == "" || values.Unknown(id.String()) || len(t.index.Find(id))+len(t.index.Find(anywhere)) > 0 {
		return "", false
	}
	own, known := appliedBelow(k)
	isFlux := id.Kind == "HelmRelease" || id.Kind == "Kustomization"
	if !isFlux && t.unrendered[id.Namespace] {
		return "", false
	}
	for _, other := range t.named[id.Name] {
		if other.GroupKind == id.GroupKind && (slices.Contains(own, other) || id.Namespace == "") {
			return "there is one in namespace " + other.Namespace, true
		}
	}
	var unchecked []string
	for _, other := range own {
		if other.GroupKind == id.GroupKind && other.Namespace == id.Namespace && !slices.ContainsFunc(checks, func(c references.Need) bool { return c.ID == other }) {
			unchecked = append(unchecked, other.Name)
		}
	}
	if near := definition.Suggest(id.Name, unchecked); near != "" {
		return finding.DidYouMean(near), true
	}
	// An operator that it installs may make a CRD or a custom resource, and a custom resource may stand for a workload.
	isWorkload := id.Group == "apps" || id.Group == "batch"
	if !t.complete || !isFlux && (!known || !isWorkload) {
		return "", false
	}
	for _, other := range t.named[id.Name] {
		if other.Namespace == id.Namespace && other.Group == id.Group {
			return "the object of that name is a " + other.Kind, true
		}
	}
	if len(unchecked) > 0 {
		return "it applies " + id.Kind + " " + finding.List(unchecked, 3), true
	}
	// Another repository or the distribution may bring what is in a namespace that the Kustomization does not use.
	return "", slices.ContainsFunc(own, func(other references.ID) bool {
		return other.Namespace == id.Namespace && id.Namespace != "kube-system"
	})
}

// appliedBelow returns what an owner and those below it apply, and whether that is all that comes of them.
func appliedBelow(o *lint.Owner) (ids []references.ID, known bool) {
	known = !slices.ContainsFunc(o.Releases, func(e *lint.Entry) bool { return e.Release.Rendered == nil })
	for _, applied := range o.Objects {
		ids = append(ids, references.IDOf(applied.Unstructured, applied.AppliedNamespace()))
		known = known && !mayMakeWorkloads(applied.GroupVersionKind())
	}
	for _, child := range o.Children {
		more, all := appliedBelow(child)
		ids, known = append(ids, more...), known && all
	}
	return ids, known
}

func mayMakeWorkloads(kind schema.GroupVersionKind) bool {
	passive := []string{
		"helm.toolkit.fluxcd.io", "kustomize.toolkit.fluxcd.io", "source.toolkit.fluxcd.io", "cert-manager.io", "external-secrets.io", "bitnami.com", "traefik.io",
	}
	monitors := []string{"ServiceMonitor", "PodMonitor", "PrometheusRule", "HTTPRoute"}
	return !objectcheck.BuiltIn(kind) && !slices.Contains(passive, kind.Group) && !slices.Contains(monitors, kind.Kind)
}
