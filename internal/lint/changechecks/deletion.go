package changechecks

import (
	"cmp"
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// deletions returns the data that is deleted with an object which the change removes, at once or on
// the way to the new revision.
func deletions(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	k := newKeepAdvisor(c)
	for _, n := range c.Base.Nodes {
		if n.HoldsData() && n.IsKnownInBothRevisions() && !hasInvalidName(n) && !n.RefusedWithoutNamespace() {
			out = append(out, deletion(ctx, c, k, n)...)
		}
	}
	return oneForEachLeftover(out)
}

// hasInvalidName reports whether no API server can have created an object.
func hasInvalidName(n *compare.Node) bool {
	namespace := n.ID.Namespace
	switch {
	case n.ID.Name == "" || values.Unknown(n.ID.Name+namespace) || strings.ContainsAny(n.ID.Name+namespace, "<${"):
		return false // A controller or a plugin may fill it in.
	case n.Kind == "Namespace":
		namespace = n.ID.Name
	case n.Kind == kindClaim && len(validation.IsDNS1123Subdomain(n.ID.Name)) > 0:
		return true
	}
	return namespace != "" && len(validation.IsDNS1123Label(namespace)) > 0
}

// deletion returns the most certain way in which an object of the base is lost, if there is one.
func deletion(ctx context.Context, c *compare.Comparison, k keepAdvisor, n *compare.Node) []Finding {
	d := n.Deletion()
	if d == nil || !d.Certainty.IsCertain() {
		early := lossInSteps(ctx, n, d)
		if early != nil && early.isMoreCertainThan(d) {
			return []Finding{early.finding(ctx, c, k, n)}
		}
	}
	if d == nil {
		return unappliedKeepAnnotation(ctx, c, k, n)
	}

	at, why := explainDeletion(ctx, c, n, d)
	f := dataLossFault(n, why).WithFix(k.fixesFor(n, d)...)
	if h, moves := compare.HandoverOf(d.Trigger); moves {
		f = f.WithNote(h.BlockingReason())
	}

	hook := n.AppliedInHead()
	if hook != nil && d.Trigger == n && hook.IsAppliedByHelm() &&
		hook.Hook().DeletedOnUpdate() { // No annotation keeps a hook.
		at = editCausingPaths(ctx, c, &compare.Change{Before: n, After: hook, Fields: diff.Fields(n.Object, hook.Object)})
		f = dataLossFault(n, "it becomes a hook, which Helm deletes in every upgrade").Advise(revert)
	}
	if unless := neverAppliedCondition(c, n, d); unless != "" {
		unapplied := objectFinding(n, at, f, compare.CertainUnless(unless))
		unapplied.StaysWarning = true
		return []Finding{unapplied}
	}

	ofObject := compare.CertainUnless(dataRetainedCondition(n), correctedNamespaceCondition(n), unknownInputCondition(c, d.Trigger, nil))
	return []Finding{objectFinding(n, at, f, d.Certainty.Merge(ofObject))}
}

// neverAppliedCondition returns the evidence that no cluster has an object of the base, as a condition. It is empty without any.
func neverAppliedCondition(c *compare.Comparison, n *compare.Node, d *compare.Deletion) string {
	u := c.UpgradeOf(n)
	switch {
	case d.IsOfUnappliedObject():
		return cmp.Or(d.Certainty.Unless, "it is not applied, as the files suggest")
	case u != nil && u.RepairsValues():
		return "the base was never installed, because " + u.Before.Missing[0] + " was missing"
	case c.InRepairedBuild(n):
		return "it was added after its build began to fail"
	}
	return ""
}

// explainDeletion returns the edit behind a deletion, and the reason in words.
func explainDeletion(
	ctx context.Context,
	c *compare.Comparison,
	n *compare.Node,
	d *compare.Deletion,
) (at compare.Edit, why string) {
	t := d.Trigger
	if d.ReinstallField != "" {
		return t.InOtherRevision.Releases[0].FieldEdit(
			d.ReinstallField,
		), "Flux uninstalls the release when " + d.ReinstallField + " changes"
	}

	subject := "it"
	if t != n {
		subject = t.String()
	}
	if t.AppliesItself() {
		return t.WholeObjectEdit(), subject + " applies itself and is no longer in its own source, so it prunes itself"
	}
	if h, moves := compare.HandoverOf(t); moves && t.Release == nil && t.AppliedInHead().Release == nil {
		return t.AppliedInHead().
				WholeObjectEdit(),
			subject + " moves from " + t.Owner.String() + ", which prunes it, to " + h.NewOwner.String()
	}
	if t.Stage == compare.InstallOnly {
		return c.CausingEdits(ctx, &compare.Change{Before: t}, nil)[0], "the chart renders " + subject + " only at install, and this change upgrades the release"
	}
	if t.Release != nil {
		return c.CausingEdits(ctx, &compare.Change{Before: t}, nil)[0], "the release no longer renders " + subject
	}
	if t.InOtherRevision != nil {
		return t.InOtherRevision.WholeObjectEdit(), subject + " moves out of " + t.Owner.String() + ", which prunes it"
	}
	if next := t.ReplacementResource(); next != nil && !next.Entry.UsesGuessedValues() {
		return next.WholeObjectEdit(), subject + " is replaced by " + next.String()
	}

	return t.WholeObjectEdit(), subject + " is removed"
}

const kindStorageClass = "StorageClass.storage.k8s.io"

// dataDeletedWith returns the objects of the base that hold data and go when one is deleted: itself, and
// those that it applies and takes along.
func dataDeletedWith(deleted *compare.Node) []*compare.Node {
	if hazard.DescribeData(deleted.Unstructured) != "" {
		return []*compare.Node{deleted}
	}
	var out []*compare.Node
	for _, n := range deleted.Children() {
		if n.Role == deploy.Regular && n.DeleteRule().Cascades {
			out = append(out, dataDeletedWith(n)...)
		}
	}
	return out
}
