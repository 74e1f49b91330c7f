package changechecks

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reportMissingTarget warns of a reference that the change points at a missing object. The object may still come
// from a gap: a part of the cluster that was not built or rendered, such as a remote base. There is no finding if a
// gap is likely to provide the object. If an unbuilt part merely could provide it, the message says so.
func (s *serverChange) reportMissingTarget(
	ctx context.Context,
	comparison *compare.Comparison,
	change *compare.Change,
	problem crosscheck.Problem,
) []Finding {
	target := problem.Missing
	if s.unchangedGaps.FindPossibleProvider(target, references.Similar) != nil {
		return nil
	}

	gaps := gapsInNamespace(comparison.Head, change.After.Entry.Cluster, target.Namespace)
	if len(gaps) > 0 {
		if s.isLikelyProvided(comparison, gaps, target) {
			return nil
		}
		problem.Rule += ", unless it comes from a part of the cluster that was not built"
	}

	return []Finding{reportWrittenValue(ctx, comparison, change, problem, target.Name)}
}

// gapsInNamespace returns the unbuilt parts of a cluster that may have objects in a namespace.
func gapsInNamespace(revision *compare.Side, cluster, namespace string) []build.Gap {
	var gaps []build.Gap
	for _, gap := range revision.Snapshot.Gaps() {
		if gap.Cluster == cluster && mayCoverNamespace(gap, namespace) {
			gaps = append(gaps, gap)
		}
	}

	return gaps
}

// mayCoverNamespace reports whether a gap may have objects in a namespace. Only a targetNamespace rules that out.
func mayCoverNamespace(gap build.Gap, namespace string) bool {
	if gap.Owner == nil {
		return true
	}

	scope := references.Gap{Namespace: flux.TargetNamespace(gap.Owner.Unstructured())}
	return scope.MayCoverNamespace(namespace)
}

// isLikelyProvided guesses whether one of the gaps has the target. That is likely if the same change edits the gap,
// if the gap is named after the target or its kind, or if the base already needs such objects from outside the files.
func (s *serverChange) isLikelyProvided(comparison *compare.Comparison, gaps []build.Gap, target object.ID) bool {
	for _, gap := range gaps {
		if isChangedGap(comparison, gap) || references.DescriptionHintsAt(describeGap(gap), target) {
			return true
		}
	}

	return s.before.NeedsExternalObject(target.GroupKind)
}

// describeGap joins the names and paths that hint at the content of a gap.
func describeGap(gap build.Gap) string {
	if gap.Owner == nil {
		return gap.Name
	}

	owner := gap.Owner.Unstructured()
	spec := owner.Object["spec"]
	names := []string{
		owner.GetName(),
		tools.ForOwner(owner).Destination().Namespace,
		flux.TargetNamespace(owner),
		values.StringAt(spec, "sourceRef", "name"),
		values.StringAt(spec, "path"),
		values.StringAt(spec, "source", "path"),
	}

	// A gap that is only a part of a build, such as a remote base, has a name of its own.
	if gap.Name != object.RefOf(owner).String() {
		names = append(names, gap.Name)
	}

	return strings.Join(names, " ")
}

// hasChangedGap reports whether the change adds or edits any part that was not built.
func hasChangedGap(comparison *compare.Comparison) bool {
	gaps := comparison.Head.Snapshot.Gaps()
	return slices.ContainsFunc(gaps, func(gap build.Gap) bool { return isChangedGap(comparison, gap) })
}

// isChangedGap reports whether the change adds or edits a gap of the new revision, or causes it by breaking a build.
func isChangedGap(comparison *compare.Comparison, gap build.Gap) bool {
	oldGaps := comparison.Base.Snapshot.Gaps()
	return !slices.ContainsFunc(oldGaps, func(old build.Gap) bool { return isSameGap(old, gap) })
}

func isSameGap(a, b build.Gap) bool {
	if a.Name != b.Name || a.Inputs != b.Inputs {
		return false
	}
	if a.Owner == nil || b.Owner == nil {
		return a.Owner == b.Owner
	}

	return reflect.DeepEqual(a.Owner.Object["spec"], b.Owner.Object["spec"])
}

// unknownAdditionCondition returns an "unless" clause if a changed part that was not rendered or built may provide
// an object that the referrer needs. Otherwise it returns "".
func unknownAdditionCondition(comparison *compare.Comparison, referrer *compare.Node) string {
	for _, release := range comparison.Head.Releases {
		hasUnknownChange := !release.HasSameInputs && release.Rendered == nil
		if hasUnknownChange && release.Resource.RootCluster() == referrer.RootCluster() {
			return release.Resource.String() + " renders it"
		}
	}

	if len(comparison.Head.FailuresOnlyInRevision()) > 0 {
		return "a part that was not built applies it"
	}

	return ""
}
