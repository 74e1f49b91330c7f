package compare

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/fluxchecks"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// breakage is a problem of an object of the new revision that the change of another object causes.
type breakage struct {
	crosscheck.Problem
	user  *node
	cause *change
	// blocks says that the user is certain to fail once the other object is deleted.
	blocks bool
	// replaced is the fingerprint of the finding that the user had of it.
	replaced string
}

// reportBrokenReferences moves what the change breaks in other objects to the changed line, with one finding for all who need a thing.
func (c *Comparison) reportBrokenReferences(ctx context.Context) {
	type topic struct {
		cause   *change
		code    finding.Code
		subject string
	}
	var topics []topic
	found := map[topic][]breakage{}
	for _, p := range c.changedPlaces(ctx) {
		for _, n := range p.nodes {
			for _, b := range slices.Concat(p.misfits(n), p.lostInputs(n), p.lostPods(n)) {
				key := topic{b.cause, b.Code, b.Subject}
				if !b.replacesFinding() || b.keptOnPurpose() || slices.ContainsFunc(found[key], func(other breakage) bool { return other.user == n }) {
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
		c.reportBreakages(ctx, found[key])
	}
}

// misfits returns the problems of an object that it has because another one is removed or changed.
func (p *placeChange) misfits(n *node) []breakage {
	var out []breakage
	for _, problem := range p.after.Check(n.Unstructured) {
		cause := p.changes[problem.Other]
		switch {
		case problem.Missing.Name != "":
			cause = p.loser(problem.Missing)
		case cause == nil || n.twin == nil || !reflect.DeepEqual(n.value(problem.Path...), n.twin.value(problem.Path...)):
			continue
		case slices.ContainsFunc(p.before.Check(n.twin.Unstructured), func(old crosscheck.Problem) bool {
			return old.Code == problem.Code && old.Subject == problem.Subject
		}):
			continue
		}
		if problem.Code == finding.SelectorUnmatched && n.id.kind == "Service" && len(p.lostPods(n)) > 0 {
			continue
		}
		if cause != nil && cause.after != n {
			out = append(out, breakage{Problem: problem, user: n, cause: cause})
		}
	}
	return out
}

// lostInputs returns the dependencies, sources, values and checked objects of a Flux resource that the change removes.
func (p *placeChange) lostInputs(n *node) []breakage {
	if n.id.kind != kindKustomization && n.id.kind != kindHelmRelease {
		return nil
	}
	owner := &lint.Owner{Object: lint.Object{Unstructured: n.Unstructured}, Kind: deploy.Kind(n.id.kind), Namespace: n.id.namespace, Name: n.id.name}
	var out []breakage
	add := func(code finding.Code, need references.Need, blocks bool) {
		if cause := p.loser(need.ID); cause != nil {
			rule := fmt.Sprintf("names %s, so it never becomes ready", need.ID)
			problem := crosscheck.Problem{Code: code, Path: need.Path, Rule: rule, Subject: need.String(), Missing: need.ID}
			out = append(out, breakage{Problem: problem, user: n, cause: cause, blocks: blocks})
		}
	}
	for _, need := range fluxchecks.Inputs(owner) {
		add(finding.ReferenceMissing, need, false)
	}
	for _, need := range fluxchecks.HealthChecks(owner) {
		add(finding.DependencyMissing, need, false)
	}
	for i, ref := range values.MapsAt(n.Object, "spec", "dependsOn") {
		id := references.IDOf(n.Unstructured, "")
		id.Namespace, id.Name = cmp.Or(values.StringAt(ref, "namespace"), id.Namespace), values.StringAt(ref, "name")
		add(finding.DependencyMissing, references.Need{ID: id, Path: values.Path{"spec", "dependsOn", strconv.Itoa(i), "name"}}, !n.enabled("spec", "suspend"))
	}
	return out
}

// lostPods returns the problem of a Service whose last pods are removed or get other labels.
func (p *placeChange) lostPods(n *node) []breakage {
	selector := labels.Set(references.Labels(n.value("spec", "selector")))
	if n.id.kind != "Service" || len(selector) == 0 || !p.namespaces[n.id.namespace] || n.twin == nil ||
		!reflect.DeepEqual(n.value("spec", "selector"), n.twin.value("spec", "selector")) {
		return nil
	}
	selects := func(other *node) bool {
		if other.id.namespace != n.id.namespace {
			return false
		}
		pod, found := references.PodOf(other.Unstructured)
		return found && labels.SelectorFromValidatedSet(selector).Matches(labels.Set(pod.Labels))
	}
	i := slices.IndexFunc(p.left, func(ch *change) bool { return selects(ch.before) && (ch.after == nil || !selects(ch.after)) })
	if i < 0 || slices.ContainsFunc(p.nodes, selects) {
		return nil
	}
	return []breakage{{user: n, cause: p.left[i], Problem: crosscheck.Problem{
		Code: finding.SelectorUnmatched, Path: values.Path{"spec", "selector"}, Subject: "pods",
		Rule: "selects no other pod, so the Service has no endpoints", Remedy: "keep the labels of the pods, or change or remove the Service too",
	}}}
}

// keptOnPurpose reports whether a removed object is marked to stay in the cluster, as one is that is managed elsewhere from now on.
func (b breakage) keptOnPurpose() bool {
	n := b.cause.before
	if b.cause.after != nil || deletionOf(n) != nil {
		return false
	}
	return n.id.kind == "PersistentVolumeClaim" || object.Kept(n) || n.marked(fluxPrefix+"prune", "disabled") || syncOption(nil, n, "Prune") == "false"
}

// replacesFinding removes the finding that the user has of the problem. It is false, and removes nothing, if one release holds both objects:
// that finding stands at its value already.
func (b *breakage) replacesFinding() bool {
	own := b.cause.before.release != nil && b.user.release != nil && b.cause.before.release.twin == b.user.release
	reported := func(f lint.Finding) bool { return f.Code == b.Code && b.user.hasFinding(f, b.Path) }
	if own && slices.ContainsFunc(b.user.entry.Findings, reported) {
		return false
	}
	b.replaced = b.user.dropFindings(reported)
	return true
}

// hasFinding reports whether a finding of the object's entry is about a field of it, or about the reference that the field is a part of.
func (n *node) hasFinding(f lint.Finding, path values.Path) bool {
	field, about := f.Reported().Field, f.Reported().Object
	if n.release != nil && about.Name != "" {
		if field = about.Field; about.Kind != n.GetKind() || about.Name != n.GetName() {
			return false
		}
	}
	return !f.Transition && f.Unchecked == "" && (field == path.String() || field == path[:max(0, len(path)-1)].String())
}

// dropFindings returns the fingerprint of the first finding that it removes.
func (n *node) dropFindings(drop func(lint.Finding) bool) (fingerprint string) {
	for _, e := range slices.Concat(n.checks, []*lint.Entry{n.entry}) {
		if i := slices.IndexFunc(e.Findings, drop); i >= 0 {
			fingerprint = cmp.Or(fingerprint, e.Findings[i].Fingerprint)
			e.Findings = slices.DeleteFunc(e.Findings, drop)
		}
	}
	return fingerprint
}

// reportBreakages reports those with one cause and subject.
func (c *Comparison) reportBreakages(ctx context.Context, all []breakage) {
	b, n := all[0], all[0].cause.before
	f := finding.Fault{Severity: finding.Warning, Code: b.Code, Object: finding.Object{Field: b.Subject}, Remedy: b.Remedy}
	var at edit
	var lead, unless string
	switch d := deletionOf(n); {
	case b.cause.after != nil:
		at, lead = c.causes(ctx, b.cause, b.field())[0], "this change of "+n.String()
	case d == nil:
		at, lead = c.causes(ctx, b.cause, nil)[0], "on a new cluster, the removal of "+n.String()
	default:
		at, _ = c.explain(ctx, n, d)
		lead, unless = "the deletion of "+n.String(), cmp.Or(d.unless, c.doubt(d.trigger, nil))
		if slices.ContainsFunc(all, func(b breakage) bool { return b.blocks }) {
			f.Severity, unless = finding.Error, cmp.Or(unless, c.unknownAddition(b.user))
		}
	}
	f.Message = fmt.Sprintf("%s breaks %s, whose %s %s", lead, b.userWithOrigin(), b.Path, b.Rule)
	if others := all[1:]; len(others) > 0 {
		names := make([]string, len(others))
		for i, other := range others {
			names[i] = other.userWithOrigin()
		}
		f.Message += "; it also breaks " + finding.List(names, 3)
	}
	if f.Remedy == "" {
		f.Remedy = "keep it, or change what refers to it too"
	} else if strings.HasPrefix(f.Remedy, "did you mean") {
		f.Remedy = "change the reference too: " + f.Remedy
	}
	c.reportInstead(b.replaced, cmp.Or(b.cause.after, n), c.atReplacement(at), f, unless)
}

// atReplacement moves an edit that removes a line of a chart in the repository to the line that takes its place, if there is one.
func (c *Comparison) atReplacement(at edit) edit {
	if !at.inChart || !at.cause.Removed {
		return at
	}
	name, _ := c.base.Snapshot.Inside(at.cause.File)
	if lines := c.head.editedLines(c.head.Snapshot.Display(name)); len(lines) > 0 {
		distance := func(line editedLine) int { return max(line.Line-at.cause.Line, at.cause.Line-line.Line) }
		at.position = slices.MinFunc(lines, func(a, b editedLine) int { return distance(a) - distance(b) }).Position
	}
	return at
}

// unknownAddition names a part of the new revision that is not known, and so may apply an object that seems to go.
func (c *Comparison) unknownAddition(beside *node) string {
	for _, r := range c.head.releases {
		if !r.same && r.Rendered == nil && r.resource.scope() == beside.scope() {
			return r.resource.String() + " renders it"
		}
	}
	if len(c.head.ownProblems()) > 0 {
		return "a part that was not built applies it"
	}
	return ""
}

func (b breakage) userWithOrigin() string {
	if n := b.user; n.release != nil {
		return fmt.Sprintf("%s (of %s)", n, n.owner)
	}
	at := b.user.entry.Document.At(b.Path)
	return fmt.Sprintf("%s (%s:%d)", b.user, at.File, at.Line)
}

// field returns the difference of the cause that takes away what the user refers to.
func (b breakage) field() *diff.Field {
	var wanted []string
	for _, text := range values.All[any](b.user.value(b.Path...), nil) {
		if values.IsScalar(text) {
			wanted = append(wanted, fmt.Sprint(text))
		}
	}
	fields := prefer(prefer(b.cause.fields, mayBeReferredTo), func(f diff.Field) bool { return f.Before != nil })
	if b.Code == finding.SelectorUnmatched {
		fields = prefer(fields, func(f diff.Field) bool { return strings.Contains(f.Name, "metadata.labels") })
		fields = prefer(fields, func(f diff.Field) bool { return strings.Contains(f.Name, "template") })
	}
	exact := func(f diff.Field) bool {
		return slices.Contains(wanted, f.Key()) || slices.Contains(wanted, fmt.Sprint(f.Before))
	}
	fields = prefer(fields, func(f diff.Field) bool {
		return exact(f) || slices.ContainsFunc(wanted, func(text string) bool { return strings.Contains(fmt.Sprint(f.Before), text) })
	})
	return &prefer(fields, exact)[0]
}
