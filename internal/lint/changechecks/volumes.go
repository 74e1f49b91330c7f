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
		sameClaims := ch.After.ID.Namespace == ch.Before.ID.Namespace && ch.After.SharesAPIServer(ch.Before)
		for _, h := range hazard.FindHiddenData(ch.Before.Unstructured, ch.After.Unstructured, sameClaims) {
			if !hasOwnFinding(ch, h.Claim) {
				out = append(out, hiddenData(ctx, c, ch, h)...)
			}
		}

		if !sameClaims {
			continue
		}

		for _, u := range hazard.FindUnreadableFiles(ch.Before.Unstructured, ch.After.Unstructured) {
			out = append(out, objectFinding(ch.After, editCausingPaths(ctx, c, ch, u.Path), finding.Fault{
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
		case n.InOtherRevision != nil || !hazard.IsWorkload(n.Unstructured):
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
		candidates = compare.FilterOrAll(candidates, func(n *compare.Node) bool {
			return hazard.SameDirectories(old.Unstructured, n.Unstructured)
		})
		candidates = compare.FilterOrAll(candidates, func(n *compare.Node) bool { return n.ID.Name == old.ID.Name })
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
	case !old.SharesAPIServer(n):
		return old.Owner != nil && n.Owner != nil && old.Owner.InOtherRevision == n.Owner &&
			old.ID == n.ID // Its owner has another destination.
	case old.Release != nil && old.Release.InOtherRevision != nil:
		return old.Release.InOtherRevision == n.Release
	case old.Release != nil && n.Release != nil && old.Owner.ReplacementResource() == n.Owner:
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
	if ch.After.InOtherRevision == nil {
		setDeletesClaims := ch.Before.HoldsData() && ch.Before.Deletion() != nil
		return setDeletesClaims || hazard.EmptyVolumes(ch.Before.Unstructured, ch.After.Unstructured) != ""
	}
	return diff.Touches(ch.Fields, "spec.volumeClaimTemplates") && !ch.After.ApplyRule().RecreatesRefused
}

// claimOf returns the claim that a workload means by a name, or nil if its revision does not have it.
func claimOf(workload *compare.Node, name string) *compare.Node {
	claims := workload.Side.Find(kindClaim, workload.ID.Namespace, name)
	if i := slices.IndexFunc(claims, workload.SharesAPIServer); i >= 0 {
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
			liveObjectInBase(next) != nil
		shared := isClaimStillWritten(ch, h.Claim)
		empty := startsEmpty(next)
		handedOn := shared && (!empty || n.InOtherRevision == nil)
		if restored || misspelled || handedOn || sameVolume(old, next) {
			return nil
		}
		if old == nil && onlyElsewhere(ch.Before, h.Claim) {
			doubtful := objectFinding(
				n,
				editCausingPaths(ctx, c, ch, h.Paths...),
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
			unless = cmp.Or(coexistenceCondition(ch), unknownInputCondition(c, next, nil))
		}
	}

	return []Finding{objectFinding(n, editCausingPaths(ctx, c, ch, h.Paths...), f, compare.CertainUnless(unless))}
}

// onlyElsewhere reports whether a claim that the namespace of a workload does not have is in
// another one, where no pod of it could mount it.
func onlyElsewhere(workload *compare.Node, claim string) bool {
	return workload.ID.Namespace != "" && slices.ContainsFunc(workload.Side.Nodes, func(n *compare.Node) bool {
		return n.Kind == kindClaim && n.ID.Name == claim && n.ID.Namespace != "" && inSameClusterAndServer(n, workload) && !isTaken(n)
	})
}

// isTaken reports whether a claim is the private one of a workload beside it. Its name then says
// nothing about other namespaces.
func isTaken(claim *compare.Node) bool {
	modes, _ := claim.ValueAt("spec", "accessModes").([]any)
	return !slices.Contains(modes, any("ReadWriteMany")) &&
		slices.ContainsFunc(claim.Side.Nodes, func(n *compare.Node) bool {
			return n.ID.Namespace == claim.ID.Namespace && hazard.WritesTo(n.Unstructured, claim.ID.Name)
		})
}

// isClaimStillWritten reports whether any workload of the new revision writes to a claim that a changed one had.
func isClaimStillWritten(ch *compare.Change, claim string) bool {
	return slices.ContainsFunc(ch.After.Side.Nodes, func(n *compare.Node) bool {
		writes := n.ID.Namespace == ch.Before.ID.Namespace && n.Role == deploy.Regular &&
			hazard.WritesTo(n.Unstructured, claim)
		return writes && n.SharesAPIServer(ch.Before) && inSameClusterAndServer(n, ch.After)
	})
}

// inSameClusterAndServer is stricter than Beside, which holds for the objects of all Argo CD roots. Another root
// may be for another cluster, and is not rendered unless it changes.
func inSameClusterAndServer(a, b *compare.Node) bool {
	return a.Cluster() == b.Cluster() && a.SharesAPIServer(b)
}

// sameVolume reports whether two claims, which may be nil, name one PersistentVolume.
func sameVolume(a, b *compare.Node) bool {
	return a != nil && b != nil && a.StringAt("spec", "volumeName") != "" &&
		a.StringAt("spec", "volumeName") == b.StringAt("spec", "volumeName")
}

// startsEmpty reports whether a claim, which may be nil, is new and gets a new volume.
func startsEmpty(claim *compare.Node) bool {
	if claim == nil || liveObjectInBase(claim) != nil || !claim.IsKnownInBothRevisions() {
		return false
	}
	static := claim.StringAt("spec", "volumeName") != "" || claim.ValueAt("spec", "selector") != nil ||
		claim.ValueAt("spec", "storageClassName") == ""
	return !static && !slices.ContainsFunc(claim.Side.Nodes, func(volume *compare.Node) bool {
		if volume.Kind != "PersistentVolume" {
			return false
		}
		return volume.StringAt("spec", "claimRef", "name") == claim.ID.Name ||
			volume.StringAt("spec", "storageClassName") == claim.StringAt("spec", "storageClassName")
	})
}

// coexistenceCondition returns the condition under which a new workload does not replace the one that it seems to continue.
func coexistenceCondition(ch *compare.Change) string {
	switch d := ch.Before.Deletion(); {
	case !ch.After.HasKnownTool():
		return "it is not deployed"
	case ch.After.InOtherRevision == nil && (d == nil || d.Manual):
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
	if sameName || sameFile || reflect.DeepEqual(old.ValueAt("spec", "selector"), n.ValueAt("spec", "selector")) {
		return true
	}
	sameRelease := old.Release != nil && old.Release.InOtherRevision != nil
	renamedOwner := old.Owner != nil && n.Owner != nil && old.Owner.InOtherRevision == nil &&
		old.Owner.ReplacementResource() == n.Owner
	return sameRelease || renamedOwner
}

// editCausingPaths returns the edit behind the first of some paths that differs, or behind the coming of an object.
func editCausingPaths(ctx context.Context, c *compare.Comparison, ch *compare.Change, paths ...values.Path) compare.Edit {
	if len(ch.Fields) == 0 {
		return c.CausingEdits(ctx, &compare.Change{After: ch.After}, nil)[0]
	}
	return c.CausingEdits(ctx, ch, changedFieldAt(ch, paths...))[0]
}

// changedFieldAt returns the difference at the first of some paths of the new state that has one, or else
// the first difference.
func changedFieldAt(ch *compare.Change, paths ...values.Path) *diff.Field {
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
	return claim.ValueAt("spec", "dataSource") != nil || claim.ValueAt("spec", "dataSourceRef") != nil
}
