package compare

import (
	"context"
	"encoding/base64"
	"fmt"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// stage says in which renders of a release an object of the base appears. The files do not tell whether it has been upgraded before.
type stage int

const (
	everyRender stage = iota
	installOnly
	upgradeOnly
)

// helmUpgrade is how a release that Flux upgrades differs from its install.
type helmUpgrade struct {
	// installed is the render as an install; nil if that fails.
	installed *render.Result
	// err is why the render as an upgrade fails. The release then keeps the objects of its install.
	err error
}

// renderChanged renders the changed releases as their appliers would now, and finds their random output. Flux upgrades a release that
// it has installed. Argo CD and Kustomize always render an install.
func renderChanged(ctx context.Context, base, head *side) {
	var upgrades []*upgrade
	match(base.changedFluxReleases(), head.changedFluxReleases(), func(before, after *release) {
		if before.twin, after.twin = after, before; upgradedByFlux(before, after) {
			upgrades = append(upgrades, &upgrade{before: before, after: after})
		}
	},
		func(r *release) string { return r.resource.keyWithFile() },
		func(r *release) string { return r.resource.keyWithOwner() },
		func(r *release) string { return r.resource.key() })
	parallel(upgrades, func(u *upgrade) {
		moment := chartcheck.Moment{Revision: 2, Live: u.before.liveObjects()}
		if u.after.resource.enabled("spec", "upgrade", "preserveValues") {
			moment.Reused = asValues(u.before.defaults(), u.before.Effective.Values()).Values()
		}
		if u.after.renderAsUpgrade(ctx, moment) {
			u.before.renderAsUpgrade(ctx, moment)
		}
	})
	parallel(slices.Concat(base.releases, head.releases), func(r *release) {
		if r.Check.Moment.Revision == 0 {
			r.findRandom(ctx)
		}
	})
	base.collectRendered()
	head.collectRendered()
}

func (s *side) changedFluxReleases() []*release {
	return slices.DeleteFunc(slices.Clone(s.releases), func(r *release) bool { return r.same || r.Applier != chartcheck.Flux })
}

// upgradedByFlux reports whether helm-controller runs an upgrade. Other changes of a HelmRelease, such as its interval, start none.
func upgradedByFlux(before, after *release) bool {
	if before.Chart == nil || after.Chart == nil || after.resource.enabled("spec", "suspend") || reinstalledFor(before) != "" {
		return false
	}
	return before.Chart.Digest != after.Chart.Digest || changedSetting(before, after) != "" ||
		!reflect.DeepEqual(before.Effective.Values(), after.Effective.Values())
}

// changedSetting returns a changed field of a HelmRelease that starts an upgrade without showing in its chart or its known values.
func changedSetting(before, after *release) string {
	for _, field := range []string{"postRenderers", "commonMetadata"} {
		if !reflect.DeepEqual(before.resource.value("spec", field), after.resource.value("spec", field)) {
			return "spec." + field
		}
	}
	if !slices.Equal(before.Missing, after.Missing) {
		return "spec.valuesFrom"
	}
	return ""
}

// renderAsUpgrade replaces the objects of a release with those of its upgrade, and reports whether that worked.
func (r *release) renderAsUpgrade(ctx context.Context, moment chartcheck.Moment) bool {
	if why := r.obstacle(); r.Rendered == nil && why.Code != finding.RenderFailed && why.Unchecked != finding.NeedsLookup {
		return false
	}
	r.upgrade = &helmUpgrade{installed: r.Rendered}
	next := *r.Release // The entry keeps its own.
	next.Check.Moment = moment
	if next.Rendered, r.upgrade.err = next.Rerender(ctx, r.Chart, r.Effective); r.upgrade.err != nil {
		return false
	}
	installed := r.objects
	r.Release = &next
	r.objects = r.nodesOf(r.Rendered)
	if r.Rendered.Volatile || !reflect.DeepEqual(r.Rendered, r.upgrade.installed) {
		r.findRandom(ctx)
	}
	if r.upgrade.installed != nil {
		r.mergeInstalled(installed)
	}
	return true
}

// mergeInstalled keeps the nodes of the install, to which others refer, and gives them the content of the upgrade.
// The base also keeps what only its install has, since the upgrade may be the first.
func (r *release) mergeInstalled(installed []*node) {
	linked, matched := map[*node]*node{}, map[*node]bool{}
	r.matchRender(installed, func(own, first *node) { linked[own], matched[first] = first, true }, (*node).namedPerRender)
	for i, own := range r.objects {
		first := linked[own]
		if first == nil {
			own.stage = upgradeOnly
			continue
		}
		if !reflect.DeepEqual(first.Object, own.Object) {
			first.installed = first.Unstructured
		}
		first.Unstructured, first.id, first.role, first.again = own.Unstructured, own.id, own.role, own.again
		r.objects[i] = first
	}
	for _, n := range installed {
		deleted := r.resource.side.isBase && n.role == regular && !object.Kept(n)
		if !matched[n] && (deleted || len(n.installs) > 0) {
			n.stage, r.objects = installOnly, append(r.objects, n)
		}
	}
}

// collectRendered updates the lists of a side after its releases got other objects, or objects other names.
func (s *side) collectRendered() {
	all, listed := s.nodes, map[*release]bool{}
	s.nodes, s.named = make([]*node, 0, len(all)), make(map[identity][]*node, len(s.named))
	addObjects := func(r *release) {
		if !listed[r] {
			listed[r] = true
			for _, n := range r.objects {
				s.add(n)
			}
		}
	}
	for _, n := range all {
		if n.release == nil {
			s.add(n)
		} else {
			addObjects(n.release)
		}
	}
	for _, r := range s.releases {
		addObjects(r)
	}
}

// liveObjects returns what lookup finds of a release once it is installed.
func (r *release) liveObjects() map[render.LookupKey]map[string]any {
	live := map[render.LookupKey]map[string]any{}
	for _, n := range r.objects {
		key := render.LookupKey{APIVersion: n.GetAPIVersion(), Kind: n.GetKind(), Namespace: n.id.namespace, Name: n.GetName()}
		if n.id.kind == kindCRD && !slices.Contains(r.Rendered.Lookups, key) {
			continue // They are large, and each render copies what it may find.
		}
		if h := helm.HookOf(n.Unstructured, r.Check.SkippedHooks); n.role != hook || h.OnInstall && h.Stays() {
			live[key] = n.stored()
		}
	}
	return live
}

// stored returns an object of a release with what Helm and the API server add to it, as far as charts commonly read that.
func (n *node) stored() map[string]any {
	live := n.DeepCopy().Object
	set := func(value string, path ...string) { _ = unstructured.SetNestedField(live, value, path...) } // An invalid object stays as it is.
	if n.role == regular {
		set("Helm", "metadata", "labels", "app.kubernetes.io/managed-by")
		set(n.release.Check.Key.Name, "metadata", "annotations", "meta.helm.sh/release-name")
		set(n.release.Check.Key.Namespace, "metadata", "annotations", "meta.helm.sh/release-namespace")
	}
	if plain, ok := live["stringData"].(map[string]any); ok && n.id.kind == "Secret" {
		for key, value := range plain {
			set(base64.StdEncoding.EncodeToString(fmt.Append(nil, value)), "data", key)
		}
		delete(live, "stringData")
	}
	return live
}

// firstUpgrade is the condition under which the base does not have what only its upgrades render.
const firstUpgrade = "this is the first upgrade of the release"

// needsEarlierUpgrade reports whether an object of either side exists in the cluster only if its release was upgraded before.
func (n *node) needsEarlierUpgrade() bool {
	if !n.side.isBase {
		n = n.twin
	}
	return n != nil && n.stage == upgradeOnly
}
