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

// unlessInGap returns the finding of a missing object that a change refers to, unless a part of the
// cluster that is not known is likely to provide it. The finding names such a part if there is any.
func (p *placeChange) unlessInGap(
	ctx context.Context,
	c *compare.Comparison,
	ch *compare.Change,
	problem crosscheck.Problem,
) []Finding {
	id := problem.Missing
	if p.unchangedGaps.FindPossibleProvider(id, references.Similar) != nil {
		return nil
	}

	gaps := slices.DeleteFunc(slices.Clone(c.Head.Snapshot.Gaps()), func(g build.Gap) bool {
		return g.Cluster != ch.After.Entry.Cluster || !reaches(g, id.Namespace)
	})
	if len(gaps) > 0 {
		likely := func(g build.Gap) bool { return isChangedGap(c, g) || references.DescriptionHintsAt(describeGap(g), id) }
		if slices.ContainsFunc(gaps, likely) || p.before.NeedsExternalObject(id.GroupKind) {
			return nil
		}
		problem.Rule += ", unless it comes from a part of the cluster that was not built"
	}

	return []Finding{writtenProblem(ctx, c, ch, problem, id.Name)}
}

// reaches reports whether manifests that were not built may have objects in a namespace.
func reaches(g build.Gap, namespace string) bool {
	return g.Owner == nil ||
		(&references.Gap{Namespace: flux.TargetNamespace(g.Owner.Unstructured())}).MayCoverNamespace(namespace)
}

func hasChangedGap(c *compare.Comparison) bool {
	return slices.ContainsFunc(c.Head.Snapshot.Gaps(), func(g build.Gap) bool { return isChangedGap(c, g) })
}

// isChangedGap reports whether the change adds or edits what was not built, or breaks its build.
func isChangedGap(c *compare.Comparison, g build.Gap) bool {
	return !slices.ContainsFunc(c.Base.Snapshot.Gaps(), func(old build.Gap) bool {
		if old.Name != g.Name || old.Inputs != g.Inputs || (old.Owner == nil) != (g.Owner == nil) {
			return false
		}
		return g.Owner == nil || reflect.DeepEqual(old.Owner.Object["spec"], g.Owner.Object["spec"])
	})
}

// describeGap returns the names that tell what a gap is for.
func describeGap(g build.Gap) string {
	if g.Owner == nil {
		return g.Name
	}
	owner := g.Owner.Unstructured()
	spec := owner.Object["spec"]
	names := []string{
		owner.GetName(),
		tools.ForOwner(owner).Destination().Namespace,
		flux.TargetNamespace(owner),
		values.StringAt(
			spec,
			"sourceRef",
			"name",
		),
		values.StringAt(spec, "path"),
		values.StringAt(spec, "source", "path"),
	}
	if g.Name != object.RefOf(owner).String() { // It is a part of the build, such as a remote base.
		names = append(names, g.Name)
	}
	return strings.Join(names, " ")
}
