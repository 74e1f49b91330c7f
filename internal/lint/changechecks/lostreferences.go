package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/fluxchecks"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// needsOf lists one sort of references of an object of either revision.
type needsOf func(*compare.Node) []references.Need

// needs returns the references that package crosscheck checks.
func (p *placeChange) needs(n *compare.Node) []references.Need {
	return p.table.Needs(n.Unstructured, n.ID.Namespace)
}

// input is a reference that package crosscheck leaves out.
type input struct {
	references.Need
	code finding.Code
	// blocks says that the object is certain to fail without it.
	blocks bool
}

// inputs returns the weak references of an object, and the dependencies, sources, values and
// checked objects of a Flux resource.
func (p *placeChange) inputs(n *compare.Node) []input {
	var out []input
	for _, need := range p.table.WeakNeeds(n.Unstructured, n.ID.Namespace) {
		out = append(out, input{Need: need, code: finding.ReferenceMissing})
	}

	if n.Kind != flux.KindKustomization && n.Kind != flux.KindHelmRelease {
		return out
	}

	owner := &lint.Owner{
		Object:    lint.Object{Unstructured: n.Unstructured},
		Kind:      n.Kind,
		Namespace: n.ID.Namespace,
		Name:      n.ID.Name,
	}
	active := !n.IsTrueAt("spec", "suspend")
	for _, need := range fluxchecks.Inputs(owner) {
		// A Secret or a source that leaves the repository is often made elsewhere from then on.
		out = append(out, input{need, finding.ReferenceMissing, active && need.Kind == "ConfigMap"})
	}

	for _, need := range fluxchecks.HealthChecks(owner) {
		out = append(out, input{Need: need, code: finding.DependencyMissing})
	}

	for i, ref := range values.MapsAt(n.Object, "spec", "dependsOn") {
		need := references.Need{
			ID:     references.IDOf(n.Unstructured, ""),
			Path:   values.Path{"spec", "dependsOn", strconv.Itoa(i), "name"},
			Effect: references.NotReady,
		}
		need.Namespace, need.Name = cmp.Or(
			values.StringAt(ref, "namespace"),
			need.Namespace,
		), values.StringAt(
			ref,
			"name",
		)
		out = append(out, input{need, finding.DependencyMissing, active})
	}

	return out
}

func (p *placeChange) inputNeeds(n *compare.Node) []references.Need {
	inputs := p.inputs(n)
	out := make([]references.Need, len(inputs))
	for i, in := range inputs {
		out[i] = in.Need
	}
	return out
}

func (in input) problem() crosscheck.Problem {
	return crosscheck.Problem{
		Code:    in.code,
		Path:    in.Path,
		Rule:    fmt.Sprintf("names %s, so %s", in.ID, in.Effect),
		Subject: in.String(),
		Missing: in.ID,
	}
}

// lostInputs returns the inputs of an object that the change removes.
func (p *placeChange) lostInputs(n *compare.Node) []breakage {
	var out []breakage
	for _, in := range p.inputs(n) {
		if cause, renamed := p.changeRemovingTarget(n, p.inputNeeds, in.ID); cause != nil {
			out = append(out, breakage{
				Problem: in.problem(),
				user:    n,
				cause:   cause,
				blocks:  in.blocks,
				renamed: renamed,
			})
		}
	}
	return out
}

// lostDefinition returns the problem of a custom resource whose CRD leaves the files and stays in
// the cluster. A CRD that is deleted is reported as a loss of data.
func (p *placeChange) lostDefinition(c *compare.Comparison, n *compare.Node) []breakage {
	if !references.IsCustom(n.ID.GroupKind) {
		return nil
	}

	id := references.CRDID(n.ID.GroupKind)
	cause := p.changeRemoving(id)
	if cause == nil || cause.After != nil || cause.Before.Deletion() != nil || !cause.Before.IsKnownInBothRevisions() {
		return nil
	}
	if unknownAddition(c, n) != "" || p.unchangedGaps.FindPossibleProvider(id, 0) != nil || hasChangedGap(c) {
		return nil
	}

	return []breakage{{
		user:  n,
		cause: cause,
		Problem: crosscheck.Problem{
			Code:    finding.ReferenceMissing,
			Path:    values.Path{"kind"},
			Subject: id.String(),
			Rule:    "then has no CRD, so it cannot be applied",
			Remedy:  "keep the CRD",
			Fixes:   []finding.Fix{{Do: "also remove its resources"}},
		},
	}}
}

// retargetedInputs reports the inputs that resolved, and that the change points at a missing object.
func (p *placeChange) retargetedInputs(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, ch := range p.left {
		n := ch.After
		if n == nil || !n.MayBeApplied() {
			continue
		}

		for _, in := range p.inputs(n) {
			former, retargeted := p.retargeted(n, p.inputNeeds, in.ID)
			if !retargeted || hasNewFinding(c, field{n, in.Path}) || unknownAddition(c, n) != "" {
				continue
			}
			if cause, _ := p.changeRemovingTarget(n, p.inputNeeds, in.ID); cause == nil {
				problem := in.problem()
				problem.Rule = fmt.Sprintf("names %s, which is not defined, so %s", in.ID, in.Effect)
				problem.Remedy = retargetRemedy(former)
				out = append(out, p.unlessInGap(ctx, c, ch, problem)...)
			}
		}
	}

	return out
}

// hasNewFinding reports whether the check of the new revision has something to say about a reference.
func hasNewFinding(c *compare.Comparison, at field) bool {
	return slices.ContainsFunc(at.entries(Finding{}), func(e *lint.Entry) bool {
		return slices.ContainsFunc(c.NewFindings(e), func(f lint.Finding) bool {
			return f.Unchecked != "" || at.concerns(f)
		})
	})
}

func retargetRemedy(former object.ID) string {
	return fmt.Sprintf("correct the name (it named %q before), add the object, "+
		"or declare it under providers in .portcullis.yaml", former.Name)
}

// changeRemovingTarget returns the change that takes away what an object refers to, or nil. Kustomize gives a
// reference the prefix, suffix and hash of its target only while the build has that target. The
// reference is then renamed, although its line stays.
func (p *placeChange) changeRemovingTarget(n *compare.Node, list needsOf, id object.ID) (cause *compare.Change, renamed bool) {
	cause = p.changeRemoving(id)
	if cause != nil {
		return cause, false
	}
	former, found := p.formerTarget(n, list, id)
	if !found || n.Entry.Document.Built == nil || !strings.Contains(former.Name, id.Name) || p.after.Generates(id) {
		return nil, false
	}
	cause = p.changeRemoving(former)
	if cause == nil || cause.Before.Release != nil {
		return nil, false
	}
	return cause, true
}

// retargeted is formerTarget without the usual ways to switch to an object from outside the files:
// a class that comes with the cluster, and a value such as existingSecret, for which a chart drops
// its own object.
func (p *placeChange) retargeted(n *compare.Node, list needsOf, id object.ID) (former object.ID, found bool) {
	former, found = p.formerTarget(n, list, id)
	if !found || references.ComesWithCluster(id.Kind) {
		return former, false
	}
	lost := p.changeRemoving(former)
	dropped := lost != nil && n.Release != nil && lost.Before.Release == n.Release.InOtherRevision
	return former, !dropped
}

// formerTarget returns the object that a reference to a missing one named in the base, if the base provided it.
func (p *placeChange) formerTarget(n *compare.Node, list needsOf, id object.ID) (object.ID, bool) {
	if n.InOtherRevision == nil || p.after.Has(id) || references.HasPlaceholder(id.Name+id.Namespace) {
		return object.ID{}, false
	}

	before := list(n.InOtherRevision)
	after := list(n)
	names := func(id object.ID) func(references.Need) bool {
		return func(need references.Need) bool { return need.ID == id }
	}
	i := slices.IndexFunc(after, names(id))
	if i < 0 || slices.ContainsFunc(before, names(id)) {
		return object.ID{}, false
	}

	for _, old := range before {
		dropped := !slices.ContainsFunc(after, names(old.ID))
		// The position in a list shifts when an item is added.
		inPlace := slices.Equal(old.Path, after[i].Path) && (dropped || len(before) == len(after))
		shortened := dropped && old.GroupKind == id.GroupKind && strings.Contains(old.Name, id.Name)
		if (inPlace || shortened) && p.before.Provider(old.ID) != nil {
			return old.ID, true
		}
	}

	return object.ID{}, false
}
