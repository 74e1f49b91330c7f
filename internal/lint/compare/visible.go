package compare

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
)

// isVisible reports whether the diff shows anything of a change.
func (c *Comparison) isVisible(ch *Change) bool {
	if ch.Before == nil || ch.After == nil {
		return true
	}
	applied := slices.DeleteFunc(slices.Clone(ch.Fields), IgnoredDifferences(ch.After))
	isShown := func(f diff.Field) bool { return !f.IsNoise() && !c.shownByRelease(ch.After, f) }
	return slices.ContainsFunc(applied, isShown) || restarts(ch, applied)
}

// addVisible adds the files of the builds and renders that lead to a visible change, in both revisions.
func (u *fileUses) addVisible(c *Comparison) {
	inputs := visibleInputs{
		uses:     u,
		nodes:    map[*Node]bool{},
		releases: map[*ReleaseNode]bool{},
		builds:   map[buildName]bool{},
	}
	c.eachDescribed(func(of *Comparison, ch *Change) {
		if of.isVisible(ch) {
			u.sourceIgnore = useVisible
			inputs.addNode(cmp.Or(ch.After, ch.Before))
		}
	})
	encrypted := c.Head.encryptedManifests()
	isEncrypted := func(name string) bool { return encrypted[name] }
	for _, s := range u.sides {
		var last []string
		for _, d := range s.Snapshot.Documents {
			b := d.Built
			if b != nil && inputs.builds[buildName{b.Cluster, b.BuiltBy}] && !slices.Equal(b.Inputs, last) {
				last = b.Inputs
				u.add(useVisible, slices.DeleteFunc(slices.Clone(last), isEncrypted)...)
			}
		}
	}
}

// encryptedManifests returns the changed SOPS files that hold a Secret. Only their own objects
// account for them: new recipients can stop a sync, whatever else the build shows.
func (s *Side) encryptedManifests() map[string]bool {
	out := map[string]bool{}
	for _, n := range s.Nodes {
		if n.Kind != "Secret" || n.Release != nil {
			continue
		}
		if name := n.ownFile(); s.files.changed(name) {
			before, _ := s.files.texts(name)
			out[name] = bytes.Contains(before, []byte("ENC["))
		}
	}
	return out
}

// buildName identifies a build in both revisions.
type buildName struct{ cluster, name string }

// visibleInputs follows changed objects back to their files, and visits each node and release once.
type visibleInputs struct {
	uses     *fileUses
	nodes    map[*Node]bool
	releases map[*ReleaseNode]bool
	builds   map[buildName]bool
}

func (v visibleInputs) addNode(n *Node) {
	if n == nil || v.nodes[n] {
		return
	}

	v.nodes[n] = true
	v.uses.add(useVisible, n.ownFile())
	if built := n.Entry.Document.Built; built != nil {
		v.builds[buildName{built.Cluster, built.BuiltBy}] = true
	} else {
		v.addReplacedBuild(n)
	}
	if n.Kind == argocd.KindApplicationSet {
		v.uses.add(useVisible, n.Expansion().Files...)
	}

	v.addRelease(n.Release)
	v.addNode(n.InOtherRevision)
	// An owner that is as it was has not caused the change, so the other files of its build are not accounted for.
	if n.Owner != nil && (n.Owner.Implied || n.Owner.Kind == argocd.KindApplicationSet || !n.Owner.IsUnchanged()) {
		v.addNode(n.Owner)
	}
}

// addReplacedBuild adds the build that the owner of a plain manifest has in the other revision, as
// when a kustomization file is deleted.
func (v visibleInputs) addReplacedBuild(n *Node) {
	if n.Release != nil || n.Owner == nil || n.Owner.InOtherRevision == nil {
		return
	}
	for _, other := range n.Owner.InOtherRevision.Children() {
		if built := other.Entry.Document.Built; built != nil {
			v.builds[buildName{built.Cluster, built.BuiltBy}] = true
		}
	}
}

func (v visibleInputs) addRelease(r *ReleaseNode) {
	if r == nil || v.releases[r] {
		return
	}
	v.releases[r] = true
	v.uses.addRelease(r, useVisible)
	v.addNode(r.Resource)
	v.addRelease(r.InOtherRevision)
}
