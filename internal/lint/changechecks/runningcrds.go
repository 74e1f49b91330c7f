package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// definitions are the CRDs that a revision applies, by the kind that they define.
type definitions map[schema.GroupKind][]appliedCRD

type appliedCRD struct {
	*definition.CRD
	node *compare.Node
}

func definitionsOf(s *compare.Side) definitions {
	out := definitions{}
	for _, n := range s.Nodes {
		if n.Kind != deploy.KindCRD || !n.MayBeApplied() {
			continue
		}
		if crd := definition.ReadCRD(n.Unstructured); crd != nil {
			out[crd.Kind] = append(out[crd.Kind], appliedCRD{crd, n})
		}
	}
	return out
}

// of returns the CRDs of a resource on its API server. There are several if more than one chart ships it.
func (d definitions) of(n *compare.Node) []appliedCRD {
	beside := slices.DeleteFunc(slices.Clone(d[n.ID.GroupKind]), func(crd appliedCRD) bool {
		return !crd.node.SharesAPIServer(n)
	})
	return compare.FilterOrAll(beside, func(crd appliedCRD) bool { return crd.node.Cluster() == n.Cluster() })
}

// schemaFor returns nil if the CRD does not serve a version, or if that cannot be compiled.
func (crd appliedCRD) schemaFor(name string) *definition.Set {
	served, found := crd.Version(name)
	if !found {
		return nil
	}
	set, _ := served.Compiled() // The check of the CRD itself reports the error.
	return set
}

// runningCRDs judges custom resources by what the running cluster has: the CRDs of the base, and the stored resources.
func runningCRDs(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	before := definitionsOf(c.Base)
	after := definitionsOf(c.Head)
	// An owner has one finding for all its resources of a kind.
	type user struct {
		owner *compare.Node
		kind  deploy.Kind
	}
	reported := map[user]int{}
	for _, n := range c.Head.Nodes {
		crds := after.of(n)
		if len(crds) == 0 || !inSameClusterAndServer(crds[0].node, n) || !n.IsKnownInBothRevisions() || !n.MayBeApplied() {
			continue
		}

		out = append(out, unconvertible(ctx, c, n, crds)...)
		if slices.ContainsFunc(crds, func(crd appliedCRD) bool { return !crd.node.SpecChanged() }) {
			continue
		}

		out = append(out, ratchetFindings(ctx, c, n, crds)...)
		f, found := lateCRD(ctx, c, n, before.of(n), crds)
		if i, seen := reported[user{n.Owner, n.Kind}]; found && seen {
			out[i].Covers = append(out[i].Covers, f.Covers...)
		} else if found {
			reported[user{n.Owner, n.Kind}], out = len(out), append(out, f)
		}
	}

	return out
}

// lateCRD returns the deadlock of a resource that needs its new CRD, and whose refusal keeps that CRD from arriving.
func lateCRD(ctx context.Context, c *compare.Comparison, n *compare.Node, running, next []appliedCRD) (Finding, bool) {
	if n.IsUnchanged() || n.Owner == nil || !runsAlready(n) {
		return Finding{}, false
	}

	arrives := func(crd appliedCRD) bool {
		return compare.RefusedObject{Node: n, UnknownKind: true}.BlockedNode(crd.node) == nil
	}
	if slices.ContainsFunc(next, arrives) { // Even after the earliest refusal. This saves compiling the schemas.
		return Finding{}, false
	}

	path, problem := refusedByRunning(ctx, n, running, next)
	if problem == "" || (len(running) == 0 && servedFromElsewhere(c, n)) {
		return Finding{}, false
	}

	var held *compare.Node
	for _, crd := range next {
		held = (compare.RefusedObject{Node: n, UnknownKind: len(path) == 1}).BlockedNode(crd.node)
		if held == nil {
			return Finding{}, false
		}
	}

	ch := compare.ChangeOf(n)
	unless := ""
	if len(running) == 0 {
		unless = unrenderedProvider(c, n)
	}

	f := objectFinding(n, editCausingPaths(ctx, c, ch, path), finding.Fault{
		Code:    finding.AppliedTooLate,
		Object:  finding.Object{Field: path.String()},
		Message: fmt.Sprintf("%s needs the CRD that this change brings: %s", n, problem),
		Notes:   []string{fmt.Sprintf("%s therefore fails, and %s is never applied", n.Owner, held)},
		Remedy:  "commit the change to " + held.String() + " first, and the rest once that is applied",
	}, compare.CertainUnless(unless, unknownInputCondition(c, n, ch.Fields)))
	if isUpgradedByHelmCommand(n.Release) {
		f.Remedy = "upgrade without " + n.String() + " first"
		if n.InOtherRevision != nil { // Helm would delete it.
			f.Remedy = "upgrade with " + n.String() + " unchanged first"
			f.Fault = f.Advise("first upgrade to a version of the chart that changes only the CRD")
		}
	}

	f.Covers = []field{{n, values.Path{"kind"}}}
	return f, true
}

// runsAlready is false for an object of a new cluster, which another tool may bootstrap.
func runsAlready(n *compare.Node) bool {
	return slices.ContainsFunc(slices.Collect(n.Owner.SelfAndOwners()), func(owner *compare.Node) bool {
		return owner.InOtherRevision != nil
	})
}

// refusedByRunning returns why all running CRDs refuse a resource that a new one accepts. The path
// is kind or apiVersion if they do not serve it at all.
func refusedByRunning(
	ctx context.Context,
	n *compare.Node,
	running, next []appliedCRD,
) (path values.Path, problem string) {
	name := n.GroupVersionKind().Version
	if !slices.ContainsFunc(next, func(crd appliedCRD) bool { return crd.schemaFor(name) != nil }) {
		return nil, ""
	}

	path, problem = values.Path{"kind"}, "the running cluster does not have the kind "+string(n.Kind)
	for _, crd := range running {
		if _, served := crd.Version(name); !served {
			path, problem = values.Path{"apiVersion"}, "the running CRD does not serve "+n.GetAPIVersion()
			continue
		}
		remaining := schemaErrors(ctx, n, next[0].schemaFor(name))
		cured := slices.DeleteFunc(schemaErrors(ctx, n, crd.schemaFor(name)), func(f finding.Fault) bool {
			return slices.ContainsFunc(remaining, func(other finding.Fault) bool { return other.Field == f.Field })
		})
		if len(cured) == 0 {
			return nil, ""
		}
		path, problem = values.PathOf(n.Object, cured[0].Field), "the running CRD refuses "+cmp.Or(cured[0].Field, "it")
	}

	return path, problem
}

// schemaErrors returns why a schema, which may be nil, refuses a resource as its tool sends it.
func schemaErrors(ctx context.Context, n *compare.Node, set *definition.Set) []finding.Fault {
	if set == nil {
		return nil
	}

	var stored *unstructured.Unstructured
	if n.InOtherRevision != nil {
		stored = n.InOtherRevision.Unstructured
	}

	out := slices.DeleteFunc(set.Check(ctx, n.Unstructured, stored), func(f finding.Fault) bool {
		value, _ := values.LookupField(n.Object, f.Field)
		return f.Severity != finding.Error || n.HasPlaceholder(value)
	})
	if n.ApplyRule().OnlyServerSide { // Otherwise the API server drops them.
		out = append(out, set.Unknown(n.Unstructured)...)
	}

	return out
}

// servedFromElsewhere reports whether the running cluster has the kind of a resource, although the
// base applies no CRD for it.
func servedFromElsewhere(c *compare.Comparison, n *compare.Node) bool {
	target := c.Base.Options.Cluster(n.Entry.Cluster)
	declared := slices.Contains(target.Capabilities.APIVersions, n.GetAPIVersion()) ||
		slices.Contains(target.Capabilities.APIVersions, n.GetAPIVersion()+"/"+n.GetKind())
	if declared || len(definition.NewCatalog(c.Base.CRDs...).Lookup(n.ID.GroupKind)) > 0 {
		return true
	}
	return slices.ContainsFunc(c.Base.Nodes, func(old *compare.Node) bool {
		return old.Kind == n.Kind && old.SharesAPIServer(n)
	})
}

// unrenderedProvider returns a condition if the base has a part that is not known, and so may bring a CRD.
func unrenderedProvider(c *compare.Comparison, n *compare.Node) string {
	for _, r := range c.Base.Releases {
		if r.Rendered == nil && r.Resource.RootCluster() == n.RootCluster() {
			return "a release that was not rendered has installed it, such as " + r.Resource.String()
		}
	}
	if slices.ContainsFunc(c.Base.Entries, func(e *lint.Entry) bool { return e.Document.Problem != nil }) {
		return "a part that was not built has installed it"
	}
	return ""
}

// unconvertible returns the refusal of a resource that moves to another version and gets a field
// that the old version does not have. Server-side apply converts it to the version that was applied
// last, which without a webhook only renames it.
func unconvertible(ctx context.Context, c *compare.Comparison, n *compare.Node, crds []appliedCRD) []Finding {
	old := n.InOtherRevision
	if old == nil || old.GetAPIVersion() == n.GetAPIVersion() || old.Deletion() != nil {
		return nil
	}
	if apply := n.ApplyRule(); !apply.OnlyServerSide || !old.ApplyRule().OnlyServerSide || apply.CreateOnly {
		return nil
	}

	renamed := n.DeepCopy()
	from := old.GroupVersionKind().Version
	renamed.SetAPIVersion(old.GetAPIVersion())
	var unknown []finding.Fault
	for _, crd := range crds {
		previous := crd.schemaFor(from)
		current := crd.schemaFor(n.GroupVersionKind().Version)
		if previous == nil || current == nil || crd.node.StringAt("spec", "conversion", "strategy") == "Webhook" ||
			len(current.Unknown(n.Unstructured)) > 0 {
			return nil
		}
		unknown = previous.Unknown(renamed)
		if len(unknown) == 0 {
			return nil
		}
	}

	ch := compare.ChangeOf(n)
	name := unknown[0].Field
	return []Finding{objectFinding(n, editCausingPaths(ctx, c, ch, values.PathOf(n.Object, name)), finding.Fault{
		Code:   finding.UpdateRefused,
		Object: finding.Object{Field: name},
		Message: fmt.Sprintf(
			"%s cannot be updated: server-side apply converts it to %s, in which it was last applied, and that version has no field %s",
			n,
			from,
			name,
		),
		Remedy: "keep " + name + " for a later commit, after the new apiVersion is applied",
	}, compare.CertainUnless(unknownInputCondition(c, n, ch.Fields)))}
}
