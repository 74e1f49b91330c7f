package changechecks

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	kindClaim     = "PersistentVolumeClaim"
	dataNotNeeded = "the data has been moved or is not needed"
	keepName      = "keep the old name and namespace"
)

// volumeUse finds the workloads whose claims stay, and that can no longer use the data on them.
func volumeUse(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, ch := range continuedWorkloads(c) {
		sameClaims := ch.After.ID.Namespace == ch.Before.ID.Namespace && ch.After.Beside(ch.Before)
		for _, h := range hazard.Hidden(ch.Before.Unstructured, ch.After.Unstructured, sameClaims) {
			if !hasOwnFinding(ch, h.Claim) {
				out = append(out, hiddenData(ctx, c, ch, h)...)
			}
		}

		if !sameClaims {
			continue
		}

		for _, u := range hazard.Unreadable(ch.Before.Unstructured, ch.After.Unstructured) {
			out = append(out, harm(ch.After, causeAt(ctx, c, ch, u.Path), finding.Fault{
				Code:    finding.DataFormatChanged,
				Message: ch.After.String() + " " + u.Message,
				Remedy:  u.Remedy,
				Object:  finding.Object{Field: u.Path.String()},
			}, compare.CertainUnless("the files are converted first")))
		}
	}

	return out
}

// continuedWorkloads returns the changed objects, and each removed workload with the added one that
// takes its place. Such a pair has no Fields.
func continuedWorkloads(c *compare.Comparison) []*compare.Change {
	var out []*compare.Change
	var added, removed []*compare.Node
	for _, ch := range c.Changes {
		switch n := cmp.Or(ch.After, ch.Before); {
		case n.Role != deploy.Regular:
		case ch.After == nil && n.RefusedWithoutNamespace(): // It never ran.
		case len(ch.Fields) > 0:
			out = append(out, ch)
		case n.Counterpart != nil || !hazard.IsWorkload(n.Unstructured):
		case ch.Before == nil:
			added = append(added, n)
		default:
			removed = append(removed, n)
		}
	}

	for _, old := range removed {
		candidates := slices.DeleteFunc(slices.Clone(added), func(n *compare.Node) bool {
			return !continues(old, n) || !hazard.SameApplication(old.Unstructured, n.Unstructured)
		})
		// The parts of an application often share an image.
		candidates = compare.Prefer(candidates, func(n *compare.Node) bool {
			return hazard.SameDirectories(old.Unstructured, n.Unstructured)
		})
		candidates = compare.Prefer(candidates, func(n *compare.Node) bool { return n.ID.Name == old.ID.Name })
		if len(candidates) > 0 {
			out = append(out, &compare.Change{Before: old, After: candidates[0]})
			added = slices.DeleteFunc(added, func(n *compare.Node) bool { return n == candidates[0] })
		}
	}

	return out
}

// continues reports whether an added object belongs to the same application as a removed one, going by their owners.
func continues(old, n *compare.Node) bool {
	switch {
	case !old.Beside(n):
		return old.Owner != nil && n.Owner != nil && old.Owner.Counterpart == n.Owner &&
			old.ID == n.ID // Its owner has another destination.
	case old.Release != nil && old.Release.Counterpart != nil:
		return old.Release.Counterpart == n.Release
	case old.Release != nil && n.Release != nil && old.Owner.Successor() == n.Owner:
		return true
	}
	return old.ID.Namespace == n.ID.Namespace || old.ID.Name == n.ID.Name
}

// hasOwnFinding reports whether the change deletes a claim of a workload, or edits its claim
// templates, which the API server refuses.
func hasOwnFinding(ch *compare.Change, name string) bool {
	if claim := claimOf(ch.Before, name); claim != nil {
		return claim.Deletion() != nil
	}
	if ch.After.Counterpart == nil {
		setDeletesClaims := ch.Before.HoldsData() && ch.Before.Deletion() != nil
		return setDeletesClaims || hazard.EmptyVolumes(ch.Before.Unstructured, ch.After.Unstructured) != ""
	}
	return diff.Touches(ch.Fields, "spec.volumeClaimTemplates") && !ch.After.Apply().RecreatesRefused
}

// claimOf returns the claim that a workload means by a name, or nil if its revision does not have it.
func claimOf(workload *compare.Node, name string) *compare.Node {
	claims := workload.Side.Find(kindClaim, workload.ID.Namespace, name)
	if i := slices.IndexFunc(claims, workload.Beside); i >= 0 {
		return claims[i]
	}
	return nil
}

// hiddenData returns nothing if a workload leaves its claim to another one, if the replacement is
// made from a copy, or if the change corrects its name to that of a claim of the base.
func hiddenData(ctx context.Context, c *compare.Comparison, ch *compare.Change, h hazard.HiddenData) []Finding {
	n := ch.After
	unless := dataNotNeeded
	f := finding.Fault{
		Code:    finding.DataLoss,
		Message: n.String() + " " + h.Message,
		Remedy:  h.Remedy,
		Object:  finding.Object{Field: h.Paths[0].String()},
	}
	if h.Unmounted {
		next := claimOf(n, h.Replacement)
		restored := next != nil && hasDataSource(next)
		old := claimOf(ch.Before, h.Claim)
		misspelled := old == nil && !hazard.HasVolumes(ch.Before.Unstructured) && next != nil &&
			predecessor(next) != nil
		shared := stillWritten(ch, h.Claim)
		empty := startsEmpty(next)
		handedOn := shared && (!empty || n.Counterpart == nil)
		if restored || misspelled || handedOn || sameVolume(old, next) {
			return nil
		}
		if old == nil && onlyElsewhere(ch.Before, h.Claim) {
			doubtful := harm(
				n,
				causeAt(ctx, c, ch, h.Paths...),
				f,
				compare.CertainUnless("it never started, as the files suggest: they have that claim only in another namespace"),
			)
			doubtful.StaysWarning = true
			return []Finding{doubtful}
		}
		if empty {
			f.Message += ", and " + next.String() + " is new and empty"
		}
		if empty && !shared {
			unless = cmp.Or(runsBeside(ch), doubt(c, next, nil))
		}
	}

	return []Finding{harm(n, causeAt(ctx, c, ch, h.Paths...), f, compare.CertainUnless(unless))}
}

// onlyElsewhere reports whether a claim that the namespace of a workload does not have is in
// another one, where no pod of it could mount it.
func onlyElsewhere(workload *compare.Node, claim string) bool {
	return workload.ID.Namespace != "" && slices.ContainsFunc(workload.Side.Nodes, func(n *compare.Node) bool {
		return n.Kind == kindClaim && n.ID.Name == claim && n.ID.Namespace != "" && together(n, workload) && !isTaken(n)
	})
}

// isTaken reports whether a claim is the private one of a workload beside it. Its name then says
// nothing about other namespaces.
func isTaken(claim *compare.Node) bool {
	modes, _ := claim.Value("spec", "accessModes").([]any)
	return !slices.Contains(modes, any("ReadWriteMany")) &&
		slices.ContainsFunc(claim.Side.Nodes, func(n *compare.Node) bool {
			return n.ID.Namespace == claim.ID.Namespace && hazard.WritesTo(n.Unstructured, claim.ID.Name)
		})
}

// stillWritten reports whether any workload of the new revision writes to a claim that a changed one had.
func stillWritten(ch *compare.Change, claim string) bool {
	return slices.ContainsFunc(ch.After.Side.Nodes, func(n *compare.Node) bool {
		writes := n.ID.Namespace == ch.Before.ID.Namespace && n.Role == deploy.Regular &&
			hazard.WritesTo(n.Unstructured, claim)
		return writes && n.Beside(ch.Before) && together(n, ch.After)
	})
}

// together is stricter than Beside, which holds for the objects of all Argo CD roots. Another root
// may be for another cluster, and is not rendered unless it changes.
func together(a, b *compare.Node) bool { return a.Cluster() == b.Cluster() && a.Beside(b) }

// sameVolume reports whether two claims, which may be nil, name one PersistentVolume.
func sameVolume(a, b *compare.Node) bool {
	return a != nil && b != nil && a.Text("spec", "volumeName") != "" &&
		a.Text("spec", "volumeName") == b.Text("spec", "volumeName")
}

// startsEmpty reports whether a claim, which may be nil, is new and gets a new volume.
func startsEmpty(claim *compare.Node) bool {
	if claim == nil || predecessor(claim) != nil || !claim.Known() {
		return false
	}
	static := claim.Text("spec", "volumeName") != "" || claim.Value("spec", "selector") != nil ||
		claim.Value("spec", "storageClassName") == ""
	return !static && !slices.ContainsFunc(claim.Side.Nodes, func(volume *compare.Node) bool {
		if volume.Kind != "PersistentVolume" {
			return false
		}
		return volume.Text("spec", "claimRef", "name") == claim.ID.Name ||
			volume.Text("spec", "storageClassName") == claim.Text("spec", "storageClassName")
	})
}

// runsBeside returns the condition under which a new workload does not replace the one that it seems to continue.
func runsBeside(ch *compare.Change) string {
	switch d := ch.Before.Deletion(); {
	case !ch.After.ToolKnown():
		return "it is not deployed"
	case ch.After.Counterpart == nil && (d == nil || d.Manual):
		return "it is meant to run beside " + ch.Before.String() + ", which is not pruned"
	case !sharesIdentity(ch.Before, ch.After):
		return "it is another application than " + ch.Before.String()
	}
	return ""
}

// sharesIdentity reports whether two workloads have more in common than an image, which the
// databases of all applications have.
func sharesIdentity(old, n *compare.Node) bool {
	sameName := strings.Contains(n.ID.Name, old.ID.Name) || strings.Contains(old.ID.Name, n.ID.Name)
	sameFile := old.Entry.Document.Position("kind").File == n.Entry.Document.Position("kind").File
	if sameName || sameFile || reflect.DeepEqual(old.Value("spec", "selector"), n.Value("spec", "selector")) {
		return true
	}
	sameRelease := old.Release != nil && old.Release.Counterpart != nil
	renamedOwner := old.Owner != nil && n.Owner != nil && old.Owner.Counterpart == nil &&
		old.Owner.Successor() == n.Owner
	return sameRelease || renamedOwner
}

// causeAt returns the edit behind the first of some paths that differs, or behind the coming of an object.
func causeAt(ctx context.Context, c *compare.Comparison, ch *compare.Change, paths ...values.Path) compare.Edit {
	if len(ch.Fields) == 0 {
		return c.Causes(ctx, &compare.Change{After: ch.After}, nil)[0]
	}
	return c.Causes(ctx, ch, fieldAt(ch, paths...))[0]
}

// fieldAt returns the difference at the first of some paths of the new state that has one, or else
// the first difference.
func fieldAt(ch *compare.Change, paths ...values.Path) *diff.Field {
	for _, path := range paths {
		for i, f := range ch.Fields {
			if overlap := f.Path.Within(path) || path.Within(f.Path); overlap && len(path) > 0 {
				return &ch.Fields[i]
			}
		}
	}
	return &ch.Fields[0]
}

// hasDataSource reports whether a claim starts as a copy of a snapshot or of another claim.
func hasDataSource(claim *compare.Node) bool {
	return claim.Value("spec", "dataSource") != nil || claim.Value("spec", "dataSourceRef") != nil
}
