package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// patchKey identifies a patch in both revisions, and in all builds that share its file.
type patchKey struct{ holder, kind, name string }

// patchUse is a patch in one build, with the objects of that build.
type patchUse struct {
	build.NamedPatch
	objects []*compare.Node
}

func (u patchUse) idle() bool { return !anySelected(u.objects, u.Kind, u.Name) && u.SelectsNothing() }

// idlePatches reports the patches whose named target the change removes or renames, and new ones
// that select nothing. A patch that several builds share need not select something in each of them.
func idlePatches(_ context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	keys, after := patchUses(c.Head)
	_, before := patchUses(c.Base)
	removed := removedObjects(c)
	for _, key := range keys {
		uses := after[key]
		old := before[key]
		lostObjects := slices.ContainsFunc(old, func(u patchUse) bool {
			return slices.ContainsFunc(u.objects, func(n *compare.Node) bool { return removed[n] })
		})
		touched := lostObjects || len(old) == 0
		if !touched || !allIdle(uses) || wasIdle(before, key) {
			continue
		}

		at := repo.Position(uses[0].Position())
		objects := uses[0].objects
		at.File = c.Head.Snapshot.DisplayPath(at.File)
		// A patch is no resource, so an object of its build stands in: one of the target's kind, if there is one.
		subject := objects[max(0, slices.IndexFunc(objects, func(n *compare.Node) bool {
			return n.GetKind() == key.kind
		}))]
		out = append(out, findingAtEdit(subject.Entry, compare.EditAt(at, false), idlePatch(key.kind, key.name, objects)))
	}

	return out
}

func allIdle(uses []patchUse) bool {
	return !slices.ContainsFunc(uses, func(u patchUse) bool { return !u.idle() })
}

// wasIdle goes by the target alone, since the file of a patch may have moved.
func wasIdle(before map[patchKey][]patchUse, key patchKey) bool {
	for old, uses := range before {
		if old.kind == key.kind && old.name == key.name && allIdle(uses) {
			return true
		}
	}
	return false
}

func removedObjects(c *compare.Comparison) map[*compare.Node]bool {
	out := map[*compare.Node]bool{}
	for _, ch := range c.Changes {
		if ch.After == nil {
			out[ch.Before] = true
		}
	}
	return out
}

// patchUses returns the named patches of a revision in a stable order, and the builds that have each.
func patchUses(s *compare.Side) ([]patchKey, map[patchKey][]patchUse) {
	type buildKey struct {
		cluster, name string
		source        int
	}
	var builds []buildKey
	objects := map[buildKey][]*compare.Node{}
	for _, n := range s.Nodes {
		built := n.Entry.Document.Built
		if built == nil || n.Release != nil || !n.MayBeApplied() {
			continue
		}
		key := buildKey{built.Cluster, built.BuiltBy, built.Source}
		if objects[key] == nil {
			builds = append(builds, key)
		}
		objects[key] = append(objects[key], n)
	}

	var keys []patchKey
	uses := map[patchKey][]patchUse{}
	for _, b := range builds {
		for _, patch := range objects[b][0].Entry.Document.Built.NamedPatches() {
			key := patchKey{patch.Holder, patch.Kind, patch.Name}
			if uses[key] == nil {
				keys = append(keys, key)
			}
			uses[key] = append(uses[key], patchUse{patch, objects[b]})
		}
	}

	return keys, uses
}

// idlePostRenderers reports the patches of a HelmRelease whose target the chart no longer renders.
func idlePostRenderers(_ context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, r := range c.Head.Releases {
		u := c.Upgrades[r]
		if u == nil || r.Resource.Kind != flux.KindHelmRelease || len(r.DecisiveSources) > 0 {
			continue
		}
		// A new patch may be the one that deletes or renames the object.
		if !reflect.DeepEqual(
			u.Before.Resource.ValueAt("spec", "postRenderers"),
			r.Resource.ValueAt("spec", "postRenderers"),
		) {
			continue
		}

		for _, target := range (flux.HelmRelease{Resource: r.Resource.Unstructured}).PatchTargets() {
			if anySelected(u.Before.Objects, target.Kind, target.Name) &&
				!anySelected(r.Objects, target.Kind, target.Name) {
				at := compare.EditAt(r.Entry.Locate(finding.Fault{Field: target.Field}), false)
				out = append(out, findingAtEdit(r.Entry, at, idlePatch(target.Kind, target.Name, r.Objects)))
			}
		}
	}

	return out
}

// anySelected matches as Kustomize does, with anchored regular expressions.
func anySelected(objects []*compare.Node, kind, name string) bool {
	selector, err := regexp.Compile("^(?:" + cmp.Or(kind, ".*") + ")/(?:" + name + ")$")
	return err != nil || slices.ContainsFunc(objects, func(n *compare.Node) bool {
		return selector.MatchString(n.GetKind() + "/" + n.GetName())
	})
}

func idlePatch(kind, name string, objects []*compare.Node) finding.Fault {
	f := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.ReferenceMissing,
		Object:   finding.Object{Field: "patch of " + kind + " " + name},
		Message: fmt.Sprintf(
			"the target of this patch, %s %q, selects nothing, so Kustomize skips the patch",
			cmp.Or(kind, "object"),
			name,
		),
		Remedy: "correct the target",
		Fixes:  []finding.Fix{{Do: "remove the patch"}},
	}
	var added []string
	for _, n := range objects {
		sameKindOrName := n.GetKind() == kind || n.GetName() == name
		if n.InOtherRevision == nil && sameKindOrName {
			added = append(added, fmt.Sprintf("%s %q", n.GetKind(), n.GetName()))
		}
	}

	if len(added) > 0 {
		f = f.WithNote("the change adds " + finding.List(added, 3))
	}

	return f
}
