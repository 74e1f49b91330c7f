package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// breakage is a problem of an object of the new revision that the change of another object causes.
type breakage struct {
	crosscheck.Problem
	user  *compare.Node
	cause *compare.Change
	// blocks says that the user is certain to fail once the other object is deleted.
	blocks bool
	// renamed says that the reference gets another name with the change, so that it does not help
	// if the old object stays.
	renamed bool
}

// brokenReferences moves what the change breaks in other objects to the changed line, with one
// finding for all who need a thing.
func brokenReferences(ctx context.Context, c *compare.Comparison) []Finding {
	type topic struct {
		cause   *compare.Change
		code    finding.Code
		subject string
	}
	var topics []topic
	var out []Finding
	found := map[topic][]breakage{}
	for _, p := range changedPlaces(ctx, c) {
		out = slices.Concat(
			out,
			p.writtenReferences(ctx, c),
			p.retargetedInputs(ctx, c),
			p.retargetedPorts(ctx, c),
			p.blockedRollouts(ctx, c),
		)
		for _, n := range p.nodes {
			for _, b := range slices.Concat(p.newProblems(n), p.lostInputs(n), p.lostDefinition(c, n), p.lostPods(n)) {
				key := topic{b.cause, b.Code, b.Subject}
				if b.reportedAtItsValue(c) {
					continue
				}
				if b.keptOnPurpose() {
					out = append(out, Finding{
						Fault:  finding.Fault{Code: b.Code},
						Entry:  n.Entry,
						Covers: []field{{n, b.Path}},
					})
					continue
				}
				if found[key] == nil {
					topics = append(topics, key)
				}

				found[key] = append(found[key], b)
			}
		}
	}

	for _, key := range topics {
		out = append(out, breakages(ctx, c, found[key]))
	}

	return out
}

// newProblems returns the problems of an object that it has because another one is removed or changed.
func (p *placeChange) newProblems(n *compare.Node) []breakage {
	var out []breakage
	for _, problem := range p.after.Check(n.Unstructured) {
		cause := p.changes[problem.Other]
		renamed := false
		switch {
		case problem.Missing.Name != "":
			cause, renamed = p.changeRemovingTarget(n, p.needs, problem.Missing)
		case cause == nil || n.InOtherRevision == nil || !reflect.DeepEqual(n.ValueAt(problem.Path...), n.InOtherRevision.ValueAt(problem.Path...)):
			continue
		case slices.ContainsFunc(p.before.Check(n.InOtherRevision.Unstructured), func(old crosscheck.Problem) bool {
			return old.Code == problem.Code && old.Subject == problem.Subject
		}):
			continue
		}

		if problem.Code == finding.SelectorUnmatched && n.Kind == "Service" && len(p.lostPods(n)) > 0 {
			continue
		}
		if cause != nil && cause.After != n {
			out = append(out, breakage{Problem: problem, user: n, cause: cause, renamed: renamed})
		}
	}

	return out
}

// lostPods returns the problem of a Service whose last pods are removed or get other labels.
func (p *placeChange) lostPods(n *compare.Node) []breakage {
	selector := labels.Set(references.Labels(n.ValueAt("spec", "selector")))
	if n.Kind != "Service" || len(selector) == 0 || !p.namespaces[n.ID.Namespace] || n.InOtherRevision == nil ||
		!reflect.DeepEqual(n.ValueAt("spec", "selector"), n.InOtherRevision.ValueAt("spec", "selector")) {
		return nil
	}

	selects := func(other *compare.Node) bool {
		if other == nil || other.ID.Namespace != n.ID.Namespace {
			return false
		}
		pod, found := references.PodOf(other.Unstructured)
		return found && labels.SelectorFromValidatedSet(selector).Matches(labels.Set(pod.Labels))
	}
	i := slices.IndexFunc(p.left, func(ch *compare.Change) bool { return selects(ch.Before) && !selects(ch.After) })
	if i < 0 || slices.ContainsFunc(p.nodes, selects) {
		return nil
	}

	return []breakage{{
		user:  n,
		cause: p.left[i],
		Problem: crosscheck.Problem{
			Code:    finding.SelectorUnmatched,
			Path:    values.Path{"spec", "selector"},
			Subject: "pods",
			Rule:    "selects no other pod, so the Service has no endpoints",
			Remedy:  "keep the labels of the pods",
			Fixes:   []finding.Fix{{Do: "change or remove the Service too"}},
		},
	}}
}

// keptOnPurpose reports whether a removed object is marked to stay in the cluster, as one is that
// is managed elsewhere from now on.
func (b breakage) keptOnPurpose() bool {
	n := b.cause.Before
	if b.cause.After != nil || b.renamed || n.Deletion() != nil {
		return false
	}
	markedForAnyTool := !tools.ForOwner(nil).Delete(n.DeployObject(), deploy.OwnerState{}).Prunes
	return n.Kind == "PersistentVolumeClaim" || markedForAnyTool
}

// reportedAtItsValue reports whether one release holds both objects, and has a finding of the problem.
func (b breakage) reportedAtItsValue(c *compare.Comparison) bool {
	own := b.cause.Before.Release != nil && b.user.Release != nil &&
		b.cause.Before.Release.InOtherRevision == b.user.Release
	return own && slices.ContainsFunc(c.NewFindings(b.user.Entry), func(f lint.Finding) bool {
		return f.Code == b.Code && field{b.user, b.Path}.concerns(f)
	})
}

// breakages returns one finding for those with one cause and subject.
func breakages(ctx context.Context, c *compare.Comparison, all []breakage) Finding {
	b := all[0]
	n := all[0].cause.Before
	f := finding.Fault{
		Severity: finding.Warning,
		Code:     b.Code,
		Object:   finding.Object{Field: b.Subject},
		Remedy:   b.Remedy,
	}
	f = f.WithFix(b.Fixes...)
	var at compare.Edit
	var lead, unless string
	switch d := n.Deletion(); {
	case b.cause.After != nil:
		at, lead = c.CausingEdits(ctx, b.cause, b.difference())[0], "this change of "+n.String()
	case d == nil && b.renamed:
		at, lead = c.CausingEdits(ctx, b.cause, nil)[0], "the removal of "+n.String()
	case d == nil:
		at, lead = c.CausingEdits(ctx, b.cause, nil)[0], "on a new cluster, the removal of "+n.String()
	default:
		at, _ = explainDeletion(ctx, c, n, d)
		lead, unless = "the deletion of "+n.String(), cmp.Or(d.Certainty.Unless, unknownInputCondition(c, d.Trigger, nil))
		if slices.ContainsFunc(all, func(b breakage) bool { return b.blocks }) {
			f.Severity, unless = finding.Error, cmp.Or(unless, unknownAddition(c, b.user))
		}
	}

	f.Message = fmt.Sprintf("%s breaks %s, whose %s %s", lead, b.userWithOrigin(), b.Path, b.Rule)
	if b.Effect != "" && n.Deletion() != nil && b.cause.After == nil && b.Missing.Kind == n.ID.Kind &&
		b.Missing.Name == n.ID.Name {
		f.Message = fmt.Sprintf("this change deletes %s, but %s still uses it, so %s", n, b.userWithOrigin(), b.Effect)
		if f.RemedyText() == "" {
			f = f.Advise("keep it").Advise(fmt.Sprintf("also change %s of the %s", b.Path, b.user.ID.Kind))
		}
	}

	others := slices.CompactFunc(slices.Clone(all), func(a, b breakage) bool { return a.user == b.user })[1:]
	if len(others) > 0 {
		names := make([]string, len(others))
		for i, other := range others {
			names[i] = other.userWithOrigin()
		}
		f = f.WithNote("it also breaks " + finding.List(names, 3))
	}
	if f.RemedyText() == "" {
		f = f.Advise("keep it").Advise("also change the reference to it")
	} else if b.Suggestion != "" {
		f.Remedy = "change the reference too: " + f.Remedy
	}

	out := objectFinding(cmp.Or(b.cause.After, n), c.MoveToReplacementLine(at), f, compare.CertainUnless(unless))
	for _, b := range all {
		out.Covers = append(out.Covers, field{b.user, b.Path})
	}

	return out
}

// unknownAddition names a part of the new revision that is not known, and so may apply an object that seems to go.
func unknownAddition(c *compare.Comparison, beside *compare.Node) string {
	for _, r := range c.Head.Releases {
		if !r.HasSameInputs && r.Rendered == nil && r.Resource.RootCluster() == beside.RootCluster() {
			return r.Resource.String() + " renders it"
		}
	}
	if len(c.Head.FailuresOnlyInRevision()) > 0 {
		return "a part that was not built applies it"
	}
	return ""
}

func (b breakage) userWithOrigin() string {
	if n := b.user; n.Release != nil {
		return fmt.Sprintf("%s (of %s)", n, n.Owner)
	}
	at := b.user.Entry.Document.PositionAt(b.Path)
	return fmt.Sprintf("%s (%s:%d)", b.user, at.File, at.Line)
}

// difference returns the difference of the cause that takes away what the user refers to.
func (b breakage) difference() *diff.Field {
	var wanted []string
	for _, text := range values.All[any](b.user.ValueAt(b.Path...), nil) {
		if values.IsScalar(text) {
			wanted = append(wanted, fmt.Sprint(text))
		}
	}

	fields := compare.FilterOrAll(compare.FilterOrAll(b.cause.Fields, mayBeReferredTo), func(f diff.Field) bool {
		return f.Before != nil
	})
	if b.Code == finding.SelectorUnmatched {
		fields = compare.FilterOrAll(fields, func(f diff.Field) bool { return strings.Contains(f.Name, "metadata.labels") })
		fields = compare.FilterOrAll(fields, func(f diff.Field) bool { return strings.Contains(f.Name, "template") })
	}

	exact := func(f diff.Field) bool {
		return slices.Contains(wanted, f.Key()) || slices.Contains(wanted, fmt.Sprint(f.Before))
	}
	fields = compare.FilterOrAll(fields, func(f diff.Field) bool {
		return exact(f) || slices.ContainsFunc(wanted, func(text string) bool {
			return strings.Contains(fmt.Sprint(f.Before), text)
		})
	})
	return &compare.FilterOrAll(fields, exact)[0]
}
