package compare

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reportHazard adds a finding about an object of either side. It is an error unless a condition can prevent the harm.
func (c *Comparison) reportHazard(n *node, at edit, f finding.Fault, unless string) {
	e := c.entryFor(n)
	if unless != "" {
		f.Severity, f.Message = finding.Warning, f.Message+", unless "+unless
	}
	if f.Code == finding.DataLoss {
		f.Remedy += "; to accept the loss, " + acceptance(n, at)
	}
	f.Object = finding.Object{APIVersion: n.GetAPIVersion(), Kind: n.GetKind(), Namespace: n.id.namespace, Name: c.masker().Known(n.id.name), Field: f.Object.Field}
	c.report(e, at, f)
	if n.release == nil && e.Object.GetKind() == n.GetKind() && e.Object.GetNamespace() == "" && n.id.namespace != "" {
		e.Resource.Namespace = n.id.namespace // Its Application puts it there.
	}
}

// entryFor returns the entry that gets the findings about an object: one of the new revision, if that still has its resource.
func (c *Comparison) entryFor(n *node) *lint.Entry {
	switch {
	case n.side == c.head:
	case n.release != nil && n.release.twin != nil:
		return n.release.twin.entry
	case n.twin != nil:
		return n.twin.entry
	}
	return n.entry
}

// reportInstead is reportHazard for a finding that replaces one of a run without a base. It keeps that one's fingerprint, if there is
// one, so that code scanning sees the same finding before and after the merge.
func (c *Comparison) reportInstead(fingerprint string, n *node, at edit, f finding.Fault, unless string) {
	c.reportHazard(n, at, f, unless)
	if found := c.entryFor(n).Findings; fingerprint != "" {
		found[len(found)-1].Fingerprint = fingerprint
	}
}

func acceptance(n *node, at edit) string {
	if !at.cause.Removed && !at.inChart {
		return `add "# portcullis:ignore DataLoss REASON" to this line`
	}
	return fmt.Sprintf(`add {code: DataLoss, resource: %q, reason: REASON} to "ignores" in .portcullis.yaml`, n)
}

// report adds a finding at an edit. An entry of the base joins the result, without the findings that it had.
func (c *Comparison) report(e *lint.Entry, at edit, f finding.Fault) {
	if !slices.Contains(c.Result.Entries, e) {
		e.Findings, e.Failure, c.Result.Entries = nil, nil, append(c.Result.Entries, e)
	}
	e.Skipped, e.Unchanged = false, false
	f.Transition, f.Message, f.Remedy = true, c.masker().Known(f.Message), c.masker().Known(f.Remedy)
	e.AddAt(repo.Located{Position: at.position, Fault: f.At(at.origin)})
}

// doubt names what the files do not tell and could change an object or some of its fields.
func (c *Comparison) doubt(n *node, fields []diff.Field) string {
	if n.entry.Guessed() {
		return "the root chart is installed with other values"
	}
	if n.needsEarlierUpgrade() {
		return firstUpgrade
	}
	if u := c.upgradeOf(n); u != nil {
		if u.after.GitOps == nil && (u.before.resource.enabled("spec", "suspend") || u.after.resource.enabled("spec", "suspend")) {
			return "it is replaced while the resource is suspended"
		}
		if missing := slices.Concat(u.after.Missing, u.before.Missing); len(missing) > 0 {
			return "the values of " + missing[0] + " prevent it"
		}
		if slices.ContainsFunc(u.after.Rendered.Lookups, func(key render.LookupKey) bool { return key.Kind == n.GetKind() }) {
			return "the chart's lookup of the live object prevents it"
		}
	}
	const unknown = "a value that only the cluster knows prevents it"
	if len(fields) > 0 && !slices.ContainsFunc(fields, func(f diff.Field) bool { return !n.placeholder(f.Before) && !n.placeholder(f.After) }) {
		return unknown
	}
	// A name that is not known may be that of an object that seems to come or go.
	for _, ch := range c.changes {
		for _, other := range []*node{ch.before, ch.after} {
			if len(fields) == 0 && other != nil && other.twin == nil && other.id.kind == n.id.kind && other.cluster() == n.cluster() && other.placeholder(other.id) {
				return unknown
			}
		}
	}
	return ""
}

// placeholder reports whether a value has an unresolved variable or is encrypted.
func (n *node) placeholder(value any) bool {
	text, d := fmt.Sprint(value), n.entry.Document
	substituted := d.AppliedBy() == nil || d.Built != nil && d.Built.Substituted
	return values.Placeholders{Variables: substituted, Marks: true}.In(text)
}
