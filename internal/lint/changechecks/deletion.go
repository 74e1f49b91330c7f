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
	k := newKeeper(c)
	for _, n := range c.Base.Nodes {
		if n.HoldsData() && n.Known() && !hasInvalidName(n) && !n.RefusedWithoutNamespace() {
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
func deletion(ctx context.Context, c *compare.Comparison, k keeper, n *compare.Node) []Finding {
	d := n.Deletion()
	if d == nil || !d.Certainty.IsCertain() {
		early := lossInSteps(ctx, n, d)
		if early != nil && early.outweighs(d) {
			return []Finding{early.finding(ctx, c, k, n)}
		}
	}
	if d == nil {
		return unappliedKeepAnnotation(ctx, c, k, n)
	}

	at, why := explain(ctx, c, n, d)
	f := loss(n, why).WithFix(k.fixesFor(n, d)...)
	if h, moves := compare.HandoverOf(d.Trigger); moves {
		f = f.WithNote(h.Obstacle())
	}

	hook := n.Heir()
	if hook != nil && d.Trigger == n && hook.OfHelmRelease() &&
		hook.Hook().DeletedOnUpdate() { // No annotation keeps a hook.
		at = causeAt(ctx, c, &compare.Change{Before: n, After: hook, Fields: diff.Fields(n.Object, hook.Object)})
		f = loss(n, "it becomes a hook, which Helm deletes in every upgrade").Advise(revert)
	}
	if unless := neverApplied(c, n, d); unless != "" {
		unapplied := harm(n, at, f, compare.CertainUnless(unless))
		unapplied.StaysWarning = true
		return []Finding{unapplied}
	}

	ofObject := compare.CertainUnless(retained(n), correctedNamespace(n), doubt(c, d.Trigger, nil))
	return []Finding{harm(n, at, f, d.Certainty.Merge(ofObject))}
}

// neverApplied returns the evidence that no cluster has an object of the base, as a condition. It is empty without any.
func neverApplied(c *compare.Comparison, n *compare.Node, d *compare.Deletion) string {
	u := c.UpgradeOf(n)
	switch {
	case d.LeftOver():
		return cmp.Or(d.Certainty.Unless, "it is not applied, as the files suggest")
	case u != nil && u.RepairsValues():
		return "the base was never installed, because " + u.Before.Missing[0] + " was missing"
	case c.InRepairedBuild(n):
		return "it was added after its build began to fail"
	}
	return ""
}

// explain returns the edit behind a deletion, and the reason in words.
func explain(
	ctx context.Context,
	c *compare.Comparison,
	n *compare.Node,
	d *compare.Deletion,
) (at compare.Edit, why string) {
	t := d.Trigger
	if d.Reinstall != "" {
		return t.Counterpart.Installs[0].FieldEdit(
			d.Reinstall,
		), "Flux uninstalls the release when " + d.Reinstall + " changes"
	}

	subject := "it"
	if t != n {
		subject = t.String()
	}
	if t.AppliesItself() {
		return t.Whole(), subject + " applies itself and is no longer in its own source, so it prunes itself"
	}
	if h, moves := compare.HandoverOf(t); moves && t.Release == nil && t.Heir().Release == nil {
		return t.Heir().
				Whole(),
			subject + " moves from " + t.Owner.String() + ", which prunes it, to " + h.Receiver.String()
	}
	if t.Stage == compare.InstallOnly {
		return c.Causes(ctx, &compare.Change{Before: t}, nil)[0], "the chart renders " + subject + " only at install, and this change upgrades the release"
	}
	if t.Release != nil {
		return c.Causes(ctx, &compare.Change{Before: t}, nil)[0], "the release no longer renders " + subject
	}
	if t.Counterpart != nil {
		return t.Counterpart.Whole(), subject + " moves out of " + t.Owner.String() + ", which prunes it"
	}
	if next := t.Successor(); next != nil && !next.Entry.Guessed() {
		return next.Whole(), subject + " is replaced by " + next.String()
	}

	return t.Whole(), subject + " is removed"
}

const kindStorageClass = "StorageClass.storage.k8s.io"

// lostWith returns the objects of the base that hold data and go when one is deleted: itself, and
// those that it applies and takes along.
func lostWith(deleted *compare.Node) []*compare.Node {
	if hazard.Data(deleted.Unstructured) != "" {
		return []*compare.Node{deleted}
	}
	var out []*compare.Node
	for _, n := range deleted.Children() {
		if n.Role == deploy.Regular && n.Delete().Cascades {
			out = append(out, lostWith(n)...)
		}
	}
	return out
}
