package compare

import (
	"context"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// firstUpgradeRevision is the value of .Release.Revision in the first upgrade after an install.
const firstUpgradeRevision = 2

// Stage says in which renders of a Helm release an object appears. It matters for the base revision, because the files
// do not tell whether the running release was only installed, or has been upgraded since.
type Stage int

const (
	// EveryRender is the stage of an object that both an install and an upgrade render.
	EveryRender Stage = iota
	// InstallOnly is the stage of an object that an upgrade does not render.
	InstallOnly
	// upgradeOnly is the stage of an object that an install does not render.
	upgradeOnly
)

// HelmUpgrade records the attempt to render a release as an upgrade.
type HelmUpgrade struct {
	// Installed is the earlier render as an install. It is nil if that render failed.
	Installed *render.Result
	// Err is the error of the render as an upgrade. If it is set, the release keeps the objects of its install.
	Err error
}

// renderChanged renders the changed releases as their controllers would for this change, and marks their random output.
//
// The checks have rendered each release as an install, as Argo CD and Kustomize always do. But Flux runs an upgrade, in
// which a chart can give other objects, for example because lookup finds the installed Secret.
func renderChanged(ctx context.Context, base, head *Side) {
	forEachParallel(ctx, pairHelmUpgrades(base, head), func(upgrade *Upgrade) {
		upgrade.renderBothRevisions(ctx)
	})

	forEachParallel(ctx, slices.Concat(base.Releases, head.Releases), func(release *ReleaseNode) {
		if !release.isRenderedAsUpgrade() { // renderAsUpgrade has marked the other releases.
			release.markRandomOutput(ctx)
		}
	})

	base.reindexNodes()
	head.reindexNodes()
}

// pairHelmUpgrades pairs the changed releases that Helm itself applies, and returns the pairs that start an upgrade.
func pairHelmUpgrades(base, head *Side) []*Upgrade {
	keys := nodeKeys{}
	byFile := func(r *ReleaseNode) string { return keys.withFile(r.Resource) }
	byOwners := func(r *ReleaseNode) string { return keys.withOwners(r.Resource) }
	byIdentity := func(r *ReleaseNode) string { return r.Resource.identityKey() }

	var upgrades []*Upgrade
	link := func(before, after *ReleaseNode) {
		pairReleases(before, after)
		if startsHelmUpgrade(before, after) {
			upgrades = append(upgrades, &Upgrade{Before: before, After: after})
		}
	}
	matchByKeys(base.changedHelmReleases(), head.changedHelmReleases(), link, byFile, byOwners, byIdentity)

	return upgrades
}

func (s *Side) changedHelmReleases() []*ReleaseNode {
	var changed []*ReleaseNode
	for _, release := range s.Releases {
		if !release.HasSameInputs && release.Applier.RunsHelm() {
			changed = append(changed, release)
		}
	}

	return changed
}

// startsHelmUpgrade reports whether the change of a release leads to a Helm upgrade. Some changes of a HelmRelease,
// such as a new interval, do not.
func startsHelmUpgrade(before, after *ReleaseNode) bool {
	if before.Chart == nil || after.Chart == nil {
		return false
	}
	if after.Resource.IsTrueAt("spec", "suspend") || before.ReinstallField() != "" {
		return false
	}
	if after.Applier == chartcheck.HelmCommand {
		return true // "helm upgrade" runs whether or not anything differs.
	}

	return before.Chart.Digest != after.Chart.Digest ||
		changedUpgradeSetting(before, after) != "" ||
		!reflect.DeepEqual(before.Effective.Values(), after.Effective.Values())
}

// changedUpgradeSetting returns a changed field of a HelmRelease that starts an upgrade without changing the chart or
// the known values. It returns "" if there is none.
func changedUpgradeSetting(before, after *ReleaseNode) string {
	for _, field := range []string{"postRenderers", "commonMetadata"} {
		if !haveSameSpecField(before.Resource, after.Resource, field) {
			return "spec." + field
		}
	}

	if !slices.Equal(before.Missing, after.Missing) {
		return "spec.valuesFrom"
	}

	return ""
}

// renderBothRevisions renders the head as an upgrade of the installed base. If that works, it renders the base in the
// same way, so that the two differ only by the change.
func (u *Upgrade) renderBothRevisions(ctx context.Context) {
	moment := chartcheck.Moment{Revision: firstUpgradeRevision, Live: u.Before.LiveObjects()}
	if u.After.Resource.IsTrueAt("spec", "upgrade", "preserveValues") {
		moment.Reused = u.Before.valuesWithDefaults()
	}

	if u.After.renderAsUpgrade(ctx, moment) {
		u.Before.renderAsUpgrade(ctx, moment)
	}
}

func (r *ReleaseNode) isRenderedAsUpgrade() bool { return r.Check.Moment.Revision != 0 }

// renderAsUpgrade replaces the objects of a release with those of its upgrade, and reports whether that worked.
func (r *ReleaseNode) renderAsUpgrade(ctx context.Context, moment chartcheck.Moment) bool {
	// A template that fails in an install may work in an upgrade. Other failures, such as missing values, remain.
	failure := r.RenderFailure()
	failedInTemplate := failure.Code == finding.RenderFailed || failure.Unchecked == finding.NeedsLookup
	if r.Rendered == nil && !failedInTemplate {
		return false
	}

	// Work on a copy, because the lint.Entry keeps the release as an install.
	upgraded := *r.Release
	upgraded.Check.Moment = moment

	rendered, err := upgraded.Rerender(ctx, r.Chart, r.Effective)
	r.Upgrade = &HelmUpgrade{Installed: r.Rendered, Err: err}
	if err != nil {
		return false
	}

	installedNodes := r.Objects
	upgraded.Rendered = rendered
	r.Release = &upgraded
	r.Objects = r.nodesOf(rendered)

	if rendered.Volatile || !reflect.DeepEqual(rendered, r.Upgrade.Installed) {
		r.markRandomOutput(ctx)
	}
	if r.Upgrade.Installed != nil {
		r.mergeInstalled(installedNodes)
	}
	r.selfInstaller = r.findSelfInstaller()

	return true
}

// mergeInstalled puts the nodes of the install back into r.Objects, with the content of the upgrade, because other
// nodes already point to them. It also sets the Stage of each object that is in only one render.
func (r *ReleaseNode) mergeInstalled(installedNodes []*Node) {
	installedNodeOf := map[*Node]*Node{}
	isInUpgrade := map[*Node]bool{}
	link := func(upgraded, installed *Node) {
		installedNodeOf[upgraded] = installed
		isInUpgrade[installed] = true
	}
	r.matchRender(installedNodes, link, (*Node).HasVolatileName)

	for i, upgraded := range r.Objects {
		installed := installedNodeOf[upgraded]
		if installed == nil {
			upgraded.Stage = upgradeOnly
			continue
		}

		installed.takeUpgradedContent(upgraded)
		r.Objects[i] = installed
	}

	for _, installed := range installedNodes {
		if isInUpgrade[installed] {
			continue
		}

		// If this upgrade is the first, it deletes the objects that only the install has rendered.
		mayBeDeleted := r.Resource.Side.IsBase && installed.Role == deploy.Regular && !object.Kept(installed)
		if mayBeDeleted || len(installed.Releases) > 0 {
			installed.Stage = InstallOnly
			r.Objects = append(r.Objects, installed)
		}
	}
}

func (n *Node) takeUpgradedContent(upgraded *Node) {
	if !reflect.DeepEqual(n.Object, upgraded.Object) {
		n.InstallRender = n.Unstructured
	}

	n.Unstructured = upgraded.Unstructured
	n.ID = upgraded.ID
	n.Role = upgraded.Role
	n.SecondRender = upgraded.SecondRender
}

// NeedsEarlierUpgrade reports whether an object of either revision exists in the cluster only if its release has been
// upgraded before this change.
func (n *Node) NeedsEarlierUpgrade() bool {
	inBase := n
	if !n.Side.IsBase {
		inBase = n.InOtherRevision
	}

	return inBase != nil && inBase.Stage == upgradeOnly
}

// reindexNodes rebuilds Nodes and NodesByID after releases got other objects, or objects got other names.
// The objects of each release keep their place in the list.
func (s *Side) reindexNodes() {
	oldNodes := s.Nodes
	s.Nodes = make([]*Node, 0, len(oldNodes))
	s.NodesByID = make(map[object.ID][]*Node, len(s.NodesByID))

	added := map[*ReleaseNode]bool{}
	for _, n := range oldNodes {
		if n.Release == nil {
			s.addNode(n)
		} else if !added[n.Release] {
			added[n.Release] = true
			s.addObjectsOf(n.Release)
		}
	}

	// A release may have had no objects as an install.
	for _, release := range s.Releases {
		if !added[release] {
			s.addObjectsOf(release)
		}
	}
}

func (s *Side) addObjectsOf(release *ReleaseNode) {
	for _, n := range release.Objects {
		s.addNode(n)
	}
}
