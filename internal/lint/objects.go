package lint

import (
	"context"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/gitopscrds"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// ObjectChecks are the checks of objects that need their whole cluster. Built-in objects of a release are checked when it is rendered.
type ObjectChecks struct {
	given   *definition.Catalog
	bundled *gitopscrds.Bundle
	passed  *objectcheck.Passed
	// chartSizes holds the compressed size of each chart by its digest.
	chartSizes sync.Map
}

// NewObjectChecks returns the checks with CRDs that every cluster has besides those it installs.
func NewObjectChecks(crds []*unstructured.Unstructured) (*ObjectChecks, error) {
	bundled, err := gitopscrds.Open()
	return &ObjectChecks{given: definition.NewCatalog(crds...), bundled: bundled, passed: objectcheck.NewPassed()}, err
}

// Step checks one cluster.
func (o *ObjectChecks) Step(ctx context.Context, c *Cluster) error {
	inv := newInventory(c)
	unchecked := make([][]string, len(c.Entries))
	err := onAllCores(ctx, len(c.Entries), func(ctx context.Context, i int) error {
		check := entryCheck{ObjectChecks: o, inv: inv, entry: c.Entries[i]}
		check.manifest(ctx)
		if r := check.entry.Release; r != nil && r.Rendered != nil {
			check.rendered(ctx)
			check.applier(ctx)
		}
		unchecked[i] = check.withoutCRD
		return check.err
	})
	inv.checkOwners()
	inv.checkDependencies()
	inv.checkProjects()
	c.WithoutCRD = slices.Concat(unchecked...)
	return err
}

// entryCheck checks the objects of one entry.
type entryCheck struct {
	*ObjectChecks
	inv        *inventory
	entry      *Entry
	withoutCRD []string
	err        error
}

// schema prefers the CRDs that the cluster installs, then the given ones, then the bundled ones.
func (c *entryCheck) schema(u *unstructured.Unstructured, at *site) objectcheck.Schema {
	kind := u.GroupVersionKind().GroupKind()
	s := objectcheck.Schema{CRDs: at.crds.Lookup(kind), Mutated: at.mutated[kind.Group]}
	if len(s.CRDs) == 0 {
		s.CRDs = c.given.Lookup(kind)
	}
	if len(s.CRDs) > 0 {
		return s
	}
	crd, err := c.bundled.Lookup(kind)
	if err != nil {
		c.err = err
	} else if crd != nil {
		if _, served := crd.Version(u.GroupVersionKind().Version); served {
			s.CRDs, s.Bundled = []*definition.CRD{crd}, true
		}
	}
	return s
}

func (c *entryCheck) described(u *unstructured.Unstructured, at *site) bool {
	return objectcheck.BuiltIn(u.GroupVersionKind()) || len(c.schema(u, at).CRDs) > 0
}

// count notes an object that nothing describes, and reports whether something does.
func (c *entryCheck) count(u *unstructured.Unstructured, at *site) bool {
	known := c.described(u, at)
	if !known && strings.Contains(u.GroupVersionKind().Group, ".") {
		c.withoutCRD = append(c.withoutCRD, u.GetKind())
	}
	return known
}

// inCluster returns what the CRDs and Namespaces of a cluster say about an object.
func (c *entryCheck) inCluster(ctx context.Context, u *unstructured.Unstructured, namespace string, at *site, t objectcheck.Target) []objectcheck.Problem {
	if objectcheck.BuiltIn(u.GroupVersionKind()) {
		return objectcheck.PodSecurity(u, at.labels(namespaceOf(u, namespace)), t)
	}
	return c.passed.CheckCustom(ctx, u, c.schema(u, at), t)
}

func (c *entryCheck) rendered(ctx context.Context) {
	r, at := c.entry.Release, c.inv.sites[releaseSite(c.entry)]
	for _, u := range r.Check.Applied(*r.Rendered) {
		c.count(u, at)
	}
	faults := r.Check.CheckObjects(ctx, r.Tools, *r.Rendered, func(u *unstructured.Unstructured) []objectcheck.Problem {
		if repo.IsOperatorGroup(u.GroupVersionKind().Group) && repo.IsOperatorGroup(c.entry.Document.GroupVersionKind().Group) {
			return nil // The check of the resource has covered it.
		}
		return c.inCluster(ctx, u, r.Key.Namespace, at, r.Check.ObjectTarget())
	})
	c.entry.addRendered(finding.Soften(faults, "; the chart may choose another one given --api-versions", func(f finding.Fault) bool {
		return f.Code == finding.APINotServed && c.inv.Assumed
	})...)
}

// addRendered adds findings about the rendered objects of an entry, without secrets and without guesses about unknown values.
func (e *Entry) addRendered(faults ...finding.Fault) {
	if len(faults) == 0 {
		return
	}
	r := e.Release
	var unresolved []string
	for _, leaf := range r.Effective.Leaves() {
		if text, ok := leaf.Value.(string); ok && r.Check.Target.Unresolved(text) {
			unresolved = append(unresolved, leaf.Origin.Field)
		}
	}
	finding.Soften(faults, "; this may change once all values are known", func(f finding.Fault) bool {
		return (len(r.Missing) > 0 && f.NeedsMoreValues()) || slices.Contains(unresolved, f.Field)
	})
	e.Add(chartcheck.Masked(faults, r.Effective, r.Key.Name, r.Key.Namespace, r.Chart.Ref.Name)...)
}

// manifest checks the document of an entry itself: a plain manifest, or the resource that installs a chart.
func (c *entryCheck) manifest(ctx context.Context) {
	e, d := c.entry, c.entry.Document
	if !c.inv.applies(e) || repo.IsOperatorGroup(d.GroupVersionKind().Group) {
		return
	}
	u, at, by := &d.Unstructured, c.inv.sites[documentSite(e)], applierOf(d)
	problems := c.inv.once(d, func() []objectcheck.Problem {
		t := gitops.TargetOf(by)
		t.KubeVersion, t.VersionAssumed = c.inv.Capabilities.KubeVersion, c.inv.KubeVersionAssumed
		t.Literal = literal(d)
		t.Fragment = t.Fragment || (by == nil && (isGitOps(u) || !c.described(u, at)))
		found := slices.Concat(objectcheck.Served(u, t), c.passed.Check(ctx, u, t), c.inCluster(ctx, u, destinationOf(by).Namespace, at, t))
		if by == nil && d.Built == nil && !c.described(u, at) { // Backstage and other tools use the same form with more metadata.
			found = slices.DeleteFunc(found, func(p objectcheck.Problem) bool { return p.Code == finding.FieldUnknown })
		}
		if c.count(u, at) || len(found) > 0 {
			e.Skipped = false
		}
		return c.inv.withoutGuesses(d, found)
	})
	for _, p := range problems {
		f := p.Fault(u)
		at := e.Locate(f)
		if !slices.ContainsFunc(e.Findings, func(old Finding) bool {
			return old.Severity == finding.Error && old.Position == at && len(p.Path) > 0 && !p.Missing
		}) {
			e.Add(f)
		}
	}
}
