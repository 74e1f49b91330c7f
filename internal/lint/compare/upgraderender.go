package compare

import (
	"context"
	"encoding/base64"
	"fmt"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Stage says in which renders of a release an object of the base appears. The files do not tell
// whether it has been upgraded before.
type Stage int

// The stages of an object.
const (
	everyRender Stage = iota
	InstallOnly
	upgradeOnly
)

// HelmUpgrade is how a release that Flux upgrades differs from its install.
type HelmUpgrade struct {
	// Installed is the render as an install; nil if that fails.
	Installed *render.Result
	// Err is why the render as an upgrade fails. The release then keeps the objects of its install.
	Err error
}

// renderChanged renders the changed releases as their appliers would now, and finds their random
// output. Flux upgrades a release that it has installed. Argo CD and Kustomize always render an
// install.
func renderChanged(ctx context.Context, base, head *Side) {
	var upgrades []*Upgrade
	keys := specificKeys{}
	match(base.changedFluxReleases(), head.changedFluxReleases(), func(before, after *ReleaseNode) {
		pairChanged(before, after)
		if upgradedByFlux(before, after) {
			upgrades = append(upgrades, &Upgrade{Before: before, After: after})
		}
	},
		func(r *ReleaseNode) string { return keys.withFile(r.Resource) },
		func(r *ReleaseNode) string { return keys.withOwner(r.Resource) },
		func(r *ReleaseNode) string { return r.Resource.key() })
	forEachParallel(ctx, upgrades, func(u *Upgrade) {
		moment := chartcheck.Moment{Revision: 2, Live: u.Before.LiveObjects()}
		if u.After.Resource.IsTrueAt("spec", "upgrade", "preserveValues") {
			moment.Reused = asValues(u.Before.defaults(), u.Before.Effective.Values()).Values()
		}
		if u.After.renderAsUpgrade(ctx, moment) {
			u.Before.renderAsUpgrade(ctx, moment)
		}
	})
	forEachParallel(ctx, slices.Concat(base.Releases, head.Releases), func(r *ReleaseNode) {
		if r.Check.Moment.Revision == 0 {
			r.findRandom(ctx)
		}
	})
	base.collectRendered()
	head.collectRendered()
}

func (s *Side) changedFluxReleases() []*ReleaseNode {
	return slices.DeleteFunc(slices.Clone(s.Releases), func(r *ReleaseNode) bool {
		return r.HasSameInputs || !r.Applier.RunsHelm()
	})
}

// upgradedByFlux reports whether helm-controller runs an upgrade. Other changes of a HelmRelease,
// such as its interval, start none.
func upgradedByFlux(before, after *ReleaseNode) bool {
	if before.Chart == nil || after.Chart == nil || after.Resource.IsTrueAt("spec", "suspend") ||
		before.ReinstallField() != "" {
		return false
	}
	if after.Applier == chartcheck.HelmCommand { // It upgrades whether or not anything differs.
		return true
	}
	return before.Chart.Digest != after.Chart.Digest || changedSetting(before, after) != "" ||
		!reflect.DeepEqual(before.Effective.Values(), after.Effective.Values())
}

// changedSetting returns a changed field of a HelmRelease that starts an upgrade without showing in
// its chart or its known values.
func changedSetting(before, after *ReleaseNode) string {
	for _, field := range []string{"postRenderers", "commonMetadata"} {
		if !reflect.DeepEqual(before.Resource.ValueAt("spec", field), after.Resource.ValueAt("spec", field)) {
			return "spec." + field
		}
	}
	if !slices.Equal(before.Missing, after.Missing) {
		return "spec.valuesFrom"
	}
	return ""
}

// renderAsUpgrade replaces the objects of a release with those of its upgrade, and reports whether that worked.
func (r *ReleaseNode) renderAsUpgrade(ctx context.Context, moment chartcheck.Moment) bool {
	why := r.RenderFailure()
	if r.Rendered == nil && why.Code != finding.RenderFailed && why.Unchecked != finding.NeedsLookup {
		return false
	}

	r.Upgrade = &HelmUpgrade{Installed: r.Rendered}
	next := *r.Release // The entry keeps its own.
	next.Check.Moment = moment
	next.Rendered, r.Upgrade.Err = next.Rerender(ctx, r.Chart, r.Effective)
	if r.Upgrade.Err != nil {
		return false
	}

	installed := r.Objects
	r.Release = &next
	r.Objects = r.nodesOf(r.Rendered)
	if r.Rendered.Volatile || !reflect.DeepEqual(r.Rendered, r.Upgrade.Installed) {
		r.findRandom(ctx)
	}
	if r.Upgrade.Installed != nil {
		r.mergeInstalled(installed)
	}

	return true
}

// mergeInstalled keeps the nodes of the install, to which others refer, and gives them the content of the upgrade.
// The base also keeps what only its install has, since the upgrade may be the first.
func (r *ReleaseNode) mergeInstalled(installed []*Node) {
	linked := map[*Node]*Node{}
	matched := map[*Node]bool{}
	r.matchRender(installed, func(own, first *Node) {
		linked[own], matched[first] = first, true
	}, (*Node).HasVolatileName)
	for i, own := range r.Objects {
		first := linked[own]
		if first == nil {
			own.Stage = upgradeOnly
			continue
		}
		if !reflect.DeepEqual(first.Object, own.Object) {
			first.InstallRender = first.Unstructured
		}
		first.Unstructured = own.Unstructured
		first.ID = own.ID
		first.Role = own.Role
		first.SecondRender = own.SecondRender
		r.Objects[i] = first
	}

	for _, n := range installed {
		deleted := r.Resource.Side.IsBase && n.Role == deploy.Regular && !object.Kept(n)
		needed := deleted || len(n.Releases) > 0
		if needed && !matched[n] {
			n.Stage, r.Objects = InstallOnly, append(r.Objects, n)
		}
	}
}

// collectRendered updates the lists of a side after its releases got other objects, or objects other names.
func (s *Side) collectRendered() {
	all := s.Nodes
	listed := map[*ReleaseNode]bool{}
	s.Nodes, s.NodesByID = make([]*Node, 0, len(all)), make(map[object.ID][]*Node, len(s.NodesByID))
	addObjects := func(r *ReleaseNode) {
		if !listed[r] {
			listed[r] = true
			for _, n := range r.Objects {
				s.add(n)
			}
		}
	}
	for _, n := range all {
		if n.Release == nil {
			s.add(n)
		} else {
			addObjects(n.Release)
		}
	}

	for _, r := range s.Releases {
		addObjects(r)
	}
}

// LiveObjects returns what lookup finds of a release once it is installed.
func (r *ReleaseNode) LiveObjects() map[render.LookupKey]map[string]any {
	live := map[render.LookupKey]map[string]any{}
	for _, n := range r.Objects {
		key := render.LookupKey{
			APIVersion: n.GetAPIVersion(),
			Kind:       n.GetKind(),
			Namespace:  n.ID.Namespace,
			Name:       n.GetName(),
		}
		if n.Kind == deploy.KindCRD && !slices.Contains(r.Rendered.Lookups, key) {
			continue // They are large, and each render copies what it may find.
		}

		h := helm.HookOf(n.Unstructured, r.Check.SkippedHooks)
		leftByInstall := h.OnInstall && h.PersistsBetweenRuns()
		if leftByInstall || n.Role != deploy.Hook {
			live[key] = n.stored()
		}
	}

	return live
}

// stored returns an object of a release with what Helm and the API server add to it, as far as
// charts commonly read that.
func (n *Node) stored() map[string]any {
	live := n.DeepCopy().Object
	set := func(value string, path ...string) {
		_ = unstructured.SetNestedField(live, value, path...)
	} // An invalid object stays as it is.
	o := n.DeployObject()
	o.Release.Namespace, o.Release.Name = n.Release.Check.Key.Namespace, n.Release.Check.Key.Name
	marks := helm.Release{}.Marks(o)
	for field, added := range map[string]map[string]string{"labels": marks.Labels, "annotations": marks.Annotations} {
		for key, value := range added {
			set(value, "metadata", field, key)
		}
	}

	if n.Kind == "Secret" && n.StringAt("type") == "" {
		set("Opaque", "type")
	}
	if plain, ok := live["stringData"].(map[string]any); ok && n.Kind == "Secret" {
		for key, value := range plain {
			set(base64.StdEncoding.EncodeToString(fmt.Append(nil, value)), "data", key)
		}
		delete(live, "stringData")
	}

	return live
}

// NeedsEarlierUpgrade reports whether an object of either side exists in the cluster only if its
// release was upgraded before.
func (n *Node) NeedsEarlierUpgrade() bool {
	if !n.Side.IsBase {
		n = n.InOtherRevision
	}
	return n != nil && n.Stage == upgradeOnly
}

// TriggeringEdit returns an edit that makes Flux upgrade the release.
func (u *Upgrade) TriggeringEdit() Edit {
	if written, _ := u.changedValues(); len(written) > 0 {
		return u.edits(written[0], diff.Field{})[0]
	}
	if u.ChartChanged() {
		return u.ChartEdit("", diff.Field{})
	}
	if field := changedSetting(u.Before, u.After); field != "" {
		return u.After.FieldEdit(field)
	}
	return EditAt(u.After.Entry.Locate(u.After.chartFault()), false)
}
