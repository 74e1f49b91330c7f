package changechecks

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// earlyNeeds finds the hooks and waves of an update that need an object or a key which the same update adds after them.
// Unlike a wrong order that the base has too, this stops the running cluster.
func earlyNeeds(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	var owners []*compare.Node
	changes := map[*compare.Node][]*compare.Change{}
	for _, ch := range c.Changes {
		n := ch.After
		if n == nil || n.Owner == nil || n.Owner.InOtherRevision == nil {
			continue
		}
		if n.IsAppliedByHelm() || n.OwnedBy(argocd.KindApplication) {
			changes[n.Owner] = append(changes[n.Owner], ch)
			if len(changes[n.Owner]) == 1 {
				owners = append(owners, n.Owner)
			}
		}
	}

	var tables memo.Map[string, *references.Table]
	for _, owner := range owners {
		table := tables.Get(owner.Cluster(), func() *references.Table {
			return c.Head.Options.Cluster(owner.Cluster()).References()
		})
		for _, ch := range changes[owner] {
			out = append(out, earlyNeedsOf(ctx, c, table, ch)...)
		}
	}

	return out
}

// rewordLateAdditions corrects the findings of a wrong order that the running cluster is not
// spared, because the change adds the object.
func rewordLateAdditions(c *compare.Comparison) {
	for _, e := range c.Head.Entries {
		for i, f := range e.Findings {
			if f.Late == nil {
				continue
			}
			isAdded := func(n *compare.Node) bool {
				return n.Entry.Cluster == e.Cluster && n.InOtherRevision == nil && n.IsCompared() && n.Owner != nil &&
					n.Owner.InOtherRevision != nil
			}
			if slices.ContainsFunc(c.Head.NodesByID[f.Late.Needed], isAdded) {
				e.Findings[i].Notes = []string{"this change adds it, so the running cluster stops too"}
				e.Findings[i].SharedCause += "\x00new" // It does not fold with those that spare the running cluster.
			}
		}
	}
}

// earlyNeedsOf returns the first object of an owner that needs what a change of another one adds.
func earlyNeedsOf(ctx context.Context, c *compare.Comparison, table *references.Table, ch *compare.Change) []Finding {
	n := ch.After
	var had []references.Provided
	if ch.Before != nil {
		had = table.Provides(ch.Before.Unstructured, n.ID.Namespace)
	}

	for _, provided := range table.Provides(n.Unstructured, n.ID.Namespace) {
		old := slices.DeleteFunc(slices.Clone(had), func(p references.Provided) bool { return p.ID != provided.ID })
		sameKeys := len(old) > 0 && slices.Equal(old[0].Keys, provided.Keys)
		moved := len(old) == 0 && provides(c.Base, table, n, provided.ID)
		if sameKeys || moved ||
			!slices.Contains(
				[]string{"ConfigMap", "Secret", "ServiceAccount", "PersistentVolumeClaim"},
				provided.Kind,
			) {
			continue
		}

		for _, user := range n.Owner.Children() {
			if !lint.RunsPods(user.Unstructured) || !updatedBefore(user, n) {
				continue
			}
			for _, need := range table.Needs(user.Unstructured, user.ID.Namespace) {
				if need.ID != provided.ID || need.Optional || need.Effect != references.PodsWait {
					continue
				}
				if found := earlyNeed(ctx, c, ch, user, need, old, provided); found != nil {
					return found
				}
			}
		}
	}

	return nil
}

func earlyNeed(
	ctx context.Context,
	c *compare.Comparison,
	ch *compare.Change,
	user *compare.Node,
	need references.Need,
	old []references.Provided,
	provided references.Provided,
) []Finding {
	n := ch.After
	what := need.String()
	unless := "the cluster has it already"
	var at compare.Edit
	if len(old) == 0 {
		at = c.CausingEdits(ctx, &compare.Change{After: n}, nil)[0]
	} else {
		keys := slices.DeleteFunc(need.MissingKeys(old), func(key references.Field) bool {
			return !slices.Contains(provided.Keys, key.Value)
		})
		if len(keys) == 0 || len(ch.Fields) == 0 {
			return nil
		}
		what = fmt.Sprintf("key %q of %s", keys[0].Value, need.ID)
		unless = "the cluster has the key already"
		at = c.CausingEdits(ctx, ch, changedFieldAt(ch, []string{"data", keys[0].Value}, []string{"stringData", keys[0].Value}))[0]
	}

	f := objectFinding(n, at, finding.Fault{
		Code: finding.AppliedTooLate,
		Message: fmt.Sprintf(
			"this change adds %s, but %s waits for %s first, which needs it, so the update never finishes",
			what,
			n.Owner,
			user,
		),
		Remedy: "add it in a change of its own first",
		Fixes:  []finding.Fix{{Do: "apply it in an earlier hook or wave"}},
	}, compare.CertainUnless(unknownInputCondition(c, n, nil), unless))
	f.Covers = []field{{user, need.Path}}
	return []Finding{f}
}

// updatedBefore reports whether the owner of two objects waits for one before it updates the other.
func updatedBefore(first, second *compare.Node) bool {
	if first.OwnedBy(argocd.KindApplication) {
		return argocd.SyncedBefore(first.Unstructured, second.Unstructured)
	}
	if first.Role != deploy.Hook || second.Role != deploy.Regular || first.Release == nil ||
		first.Owner.IsTrueAt("spec", "upgrade", "disableHooks") {
		return false
	}
	return slices.ContainsFunc(first.Release.Rendered.Hooks, func(h render.Hook) bool {
		kind := h.Object.GetKind()
		awaited := kind == "Job" || kind == "Pod"
		return awaited && kind == first.GetKind() && h.Object.GetName() == first.GetName() &&
			slices.Contains(h.Events, "pre-upgrade")
	})
}

// provides reports whether the revision has an object at the place of another one: by itself, or
// from what that one's owner applied.
func provides(s *compare.Side, table *references.Table, beside *compare.Node, id object.ID) bool {
	written := s.NodesByID[id]
	if slices.ContainsFunc(written, beside.SharesAPIServer) {
		return true
	}
	return slices.ContainsFunc(beside.Owner.InOtherRevision.Children(), func(n *compare.Node) bool {
		return n.InOtherRevision == nil &&
			slices.ContainsFunc(table.Provides(n.Unstructured, n.ID.Namespace), func(p references.Provided) bool {
				return p.ID == id
			})
	})
}
