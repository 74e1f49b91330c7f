package compare

import (
	"bytes"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// addVisible gives useVisible to the files of every build and render that has a change in the diff, in both revisions.
// The diff accounts for edits of these files. The report lists other compared files as edited without an effect.
func (u *fileUses) addVisible(c *Comparison) {
	tracer := inputTracer{
		uses:         u,
		seenNodes:    map[*Node]bool{},
		seenReleases: map[*ReleaseNode]bool{},
		builds:       map[buildID]bool{},
	}

	c.forEachDescribedChange(func(source *Comparison, change *Change) {
		if source.isVisible(change) {
			u.sourceIgnore = useVisible // A .sourceignore file can be the cause of any change.
			tracer.traceNode(change.node())
		}
	})

	// Only its own Secret accounts for a SOPS file. New recipients can stop a sync, whatever else the build shows.
	encrypted := c.Head.changedEncryptedManifests()
	for _, side := range u.sides() {
		tracer.addBuildInputs(side, encrypted)
	}
}

// isVisible reports whether the diff shows any part of a change.
func (c *Comparison) isVisible(change *Change) bool {
	if change.isAddedOrRemoved() {
		return true
	}

	applied := slices.DeleteFunc(slices.Clone(change.Fields), IgnoredDifferences(change.After))
	isShown := func(field diff.Field) bool { return !field.IsNoise() && !c.isShownByRelease(change.After, field) }

	return slices.ContainsFunc(applied, isShown) || restartsPods(change, applied)
}

// changedEncryptedManifests returns the changed files that hold a Secret, and that SOPS has encrypted in the base.
func (s *Side) changedEncryptedManifests() map[string]bool {
	const sopsValuePrefix = "ENC["

	encrypted := map[string]bool{}
	for _, n := range s.Nodes {
		if n.Kind != "Secret" || n.Release != nil {
			continue
		}

		if name := n.ownFile(); s.files.isChanged(name) {
			oldText, _ := s.files.readBoth(name)
			encrypted[name] = bytes.Contains(oldText, []byte(sopsValuePrefix))
		}
	}

	return encrypted
}

// buildID identifies a Kustomize build in both revisions.
type buildID struct {
	cluster string
	name    string
}

func buildIDOf(built *build.Resource) buildID {
	return buildID{cluster: built.Cluster, name: built.BuiltBy}
}

// inputTracer follows changed objects back to their files, and marks those files as useVisible.
// It visits each node and each release once.
type inputTracer struct {
	uses         *fileUses
	seenNodes    map[*Node]bool
	seenReleases map[*ReleaseNode]bool
	// builds collects the builds of the traced objects. addBuildInputs marks their files at the end.
	builds map[buildID]bool
}

// traceNode traces an object in both revisions, with its release and the owners that may have caused its change.
func (t inputTracer) traceNode(n *Node) {
	if n == nil || t.seenNodes[n] {
		return
	}
	t.seenNodes[n] = true

	t.uses.add(useVisible, n.ownFile())
	if n.Kind == argocd.KindApplicationSet {
		t.uses.add(useVisible, n.Expansion().Files...)
	}

	if built := n.Entry.Document.Built; built != nil {
		t.builds[buildIDOf(built)] = true
	} else {
		t.traceReplacedBuild(n)
	}

	t.traceRelease(n.Release)
	t.traceNode(n.InOtherRevision)
	if n.Owner != nil && mayCauseChanges(n.Owner) {
		t.traceNode(n.Owner)
	}
}

// mayCauseChanges reports whether an owner may be the reason why its objects change. An unchanged manifest is not, so
// the diff does not account for the other files of its build. An ApplicationSet also depends on its generators' files.
func mayCauseChanges(owner *Node) bool {
	return owner.Implied || owner.Kind == argocd.KindApplicationSet || !owner.IsUnchanged()
}

// traceReplacedBuild collects the builds that the owner of a plain manifest has in the other revision. This accounts
// for a kustomization file that the change deletes.
func (t inputTracer) traceReplacedBuild(n *Node) {
	if n.Release != nil || n.Owner == nil || n.Owner.InOtherRevision == nil {
		return
	}

	for _, sibling := range n.Owner.InOtherRevision.Children() {
		if built := sibling.Entry.Document.Built; built != nil {
			t.builds[buildIDOf(built)] = true
		}
	}
}

// traceRelease traces the chart, the values and the resource of a release in both revisions.
func (t inputTracer) traceRelease(release *ReleaseNode) {
	if release == nil || t.seenReleases[release] {
		return
	}
	t.seenReleases[release] = true

	t.uses.addRelease(release, useVisible)
	t.traceNode(release.Resource)
	t.traceRelease(release.InOtherRevision)
}

// addBuildInputs marks the files that the collected builds read in one revision, except the skipped files.
func (t inputTracer) addBuildInputs(side *Side, skipped map[string]bool) {
	// The documents of one build follow each other, and share their inputs.
	var previousInputs []string

	for _, document := range side.Snapshot.Documents {
		built := document.Built
		if built == nil || !t.builds[buildIDOf(built)] || slices.Equal(built.Inputs, previousInputs) {
			continue
		}
		previousInputs = built.Inputs

		for _, name := range built.Inputs {
			if !skipped[name] {
				t.uses.add(useVisible, name)
			}
		}
	}
}
