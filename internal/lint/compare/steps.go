package compare

import (
	"context"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// buildSteps builds the states that a cluster passes on its way to the new revision, for the resources that have or receive data,
// or whose files change. A controller reads a commit as soon as it arrives, and gets its own new spec from that commit only later.
func (c *Comparison) buildSteps(ctx context.Context) {
	concerned := map[*node]bool{}
	nodes := c.base.withSourced()
	for _, n := range nodes {
		if !n.holdsData() {
			continue
		}
		for at := range n.chain() {
			concerned[at] = concerned[at] || at != n
			if heir := at.heir(); heir != nil {
				concerned[heir.owner.twin] = true
			}
		}
	}
	files := &fileChanges{base: c.base.Snapshot.Files, head: c.head.Snapshot.Files}
	for _, ch := range c.changes {
		if n := ch.after; n != nil && n.owner != nil && !concerned[n.owner.twin] {
			concerned[n.owner.twin] = n.hasChangedFiles(files)
		}
	}
	for _, n := range nodes {
		if !concerned[n] && !n.appliesItself() && !n.leftBehind() || !n.known() || n.entry.Guessed() {
			continue
		}
		for _, s := range []*step{oldSpecStep(n), newValuesStep(n)} {
			if s != nil && s.build(ctx, false) == nil { // Run reports an interruption.
				n.steps = append(n.steps, s)
			}
		}
	}
}

// hasChangedFiles reports whether an object of the new revision may differ for its files, and not only for the spec of its owner.
func (n *node) hasChangedFiles(files *fileChanges) bool {
	if r := n.release; r != nil {
		_, inGit := r.folder()
		return inGit && r.twin != nil && r.twin.Chart != nil && r.Chart.Digest != r.twin.Chart.Digest || slices.ContainsFunc(r.Effective.Files(), files.changed)
	}
	if built := n.entry.Document.Built; built != nil {
		return slices.ContainsFunc(built.Inputs, files.changed)
	}
	return files.changed(n.asWritten().file)
}

// oldSpec returns the step in which a resource of the base reads the new files, or nil.
func (n *node) oldSpec() *step {
	if n != nil && len(n.steps) > 0 && n.steps[0].spec == n {
		return n.steps[0]
	}
	return nil
}

// oldSpecStep returns nil if a resource of the base cannot read the new files before it is updated or deleted.
func oldSpecStep(n *node) *step {
	if !n.reconciles() {
		return nil
	}
	s := &step{applier: n, spec: n}
	switch n.id.kind {
	case kindHelmRelease:
		if !n.chartArrivesAlone() {
			return nil
		}
		s.held, s.unless = n.referenced("spec", "valuesFrom"), "the new values arrive first"
		return s
	case kindKustomization:
		s.held = slices.DeleteFunc(n.referenced("spec", "postBuild", "substituteFrom"), func(source *node) bool {
			return source.unchanged() || source.owner.doneBefore(n)
		})
		if n.specChanged() && n.owner.doneBefore(n) {
			return nil
		}
	case kindApplication, kindApplicationSet:
	default:
		return nil
	}
	if !n.specChanged() && len(s.held) == 0 {
		return nil
	}
	s.unless = n.updatedFirst()
	return s
}

// updatedFirst returns a condition for a resource that may well get its new spec before it reads the commit.
func (n *node) updatedFirst() string {
	switch {
	case n.neverUpdated():
	case n.owner == nil && (n.implied || n.entry.Document.AppliedBy() == nil):
		return n.String() + " is updated before the merge"
	case n.delayed() && !n.doneBefore(n.owner):
		return n.String() + " is updated while it waits for its dependencies"
	case n.ownedBy(kindApplicationSet) && n.owner.text("spec", "strategy", "type") == "RollingSync":
		return "progressive syncs are enabled"
	}
	return ""
}

// newValuesStep returns the step in which a HelmRelease has its new spec, and still the chart or the referenced values of the base.
func newValuesStep(n *node) *step {
	if n.id.kind != kindHelmRelease || n.twin == nil || !n.twin.reconciles() || reinstalledFor(n.onlyRelease()) != "" {
		return nil
	}
	s, late := &step{applier: n, spec: n.twin}, (*node)(nil)
	for _, source := range n.twin.referenced("spec", "valuesFrom") {
		if source.twin == nil || source.unchanged() || source.owner == n.twin.owner || source.owner.doneBefore(n.twin.owner) {
			s.held = append(s.held, source)
		} else {
			late = source
		}
	}
	switch {
	case n.chartArrivesAlone():
		if n.value("spec", "chartRef") != nil || n.text("spec", "chart", "spec", "reconcileStrategy") == "Revision" || n.twin.owner.delayed() {
			s.unless = "the new chart arrives first"
		}
	case late != nil && n.specChanged():
		s.unless = late.String() + " is updated first"
	default:
		return nil
	}
	return s
}

// chartArrivesAlone reports whether a HelmRelease of the base gets other values, and another chart through its source and not its spec.
func (n *node) chartArrivesAlone() bool {
	r := n.onlyRelease()
	if r == nil || r.twin == nil || r.Rendered == nil || r.twin.Rendered == nil || r.Chart.Digest == r.twin.Chart.Digest {
		return false
	}
	if _, inGit := r.folder(); !inGit && n.value("spec", "chartRef") == nil {
		return false
	}
	same := func(field string) bool {
		return reflect.DeepEqual(n.value("spec", field), r.twin.resource.value("spec", field))
	}
	return same("chart") && same("chartRef") && (!same("postRenderers") || !reflect.DeepEqual(r.Effective.Values(), r.twin.Effective.Values()))
}

func (n *node) onlyRelease() *release {
	if len(n.installs) != 1 {
		return nil
	}
	return n.installs[0]
}

// reconciles reports whether a resource applies a commit without being told to.
func (n *node) reconciles() bool {
	if n.id.kind != kindApplication {
		return !n.enabled("spec", "suspend")
	}
	automated := n.value("spec", "syncPolicy", "automated")
	return automated != nil && values.At(automated, "enabled") != false && n.annotation("argocd.argoproj.io/skip-reconcile") != "true"
}

// specChanged reports whether a resource is missing from the other revision, or is there with another spec.
func (n *node) specChanged() bool {
	return n.twin == nil || !reflect.DeepEqual(n.Object["spec"], n.twin.Object["spec"])
}

func (n *node) unchanged() bool { return n.twin != nil && reflect.DeepEqual(n.Object, n.twin.Object) }

// neverUpdated reports whether a resource of the base keeps its spec, whatever the new revision says.
func (n *node) neverUpdated() bool {
	return n.twin != nil && n.twin.owner != nil && treat(n.twin.owner, n.twin).frozen && n.specChanged()
}

// referenced returns the written ConfigMaps and Secrets that a list of a Flux resource names.
func (n *node) referenced(path ...string) []*node {
	cluster := n.cluster()
	if children := n.children(); len(children) > 0 {
		cluster = children[0].cluster() // The first Kustomization of a cluster may be written outside of it.
	}
	var out []*node
	for _, ref := range values.MapsAt(n.Object, path...) {
		candidates := n.side.named[identity{values.StringAt(ref, "kind"), n.id.namespace, values.StringAt(ref, "name")}]
		if i := slices.IndexFunc(candidates, func(other *node) bool { return other.release == nil && other.cluster() == cluster }); i >= 0 {
			out = append(out, candidates[i])
		}
	}
	return out
}

// inGraph returns a written Kustomization as a part of the graph of owners, and nil for anything else. The node may be nil.
func (n *node) inGraph() *lint.Owner {
	if n == nil || n.id.kind != kindKustomization || n.implied || n.release != nil {
		return nil
	}
	return n.side.owners().DeclaredBy(n.entry)
}

// doneBefore reports whether a resource has applied and pruned a commit before another one of its side starts. Either may be nil.
func (n *node) doneBefore(other *node) bool {
	return other.delayed() && n.inGraph().DoneBefore(other.inGraph())
}

// delayed reports whether a Kustomization waits for others before it reads a commit. The node may be nil.
func (n *node) delayed() bool {
	if n == nil || n.id.kind != kindKustomization || n.value("spec", "dependsOn") == nil {
		return false
	}
	own := n.inGraph()
	return own == nil || slices.ContainsFunc(own.DependsOn, func(d lint.Dependency) bool { return d.Owner == nil || d.Owner.DoneBefore(own) })
}
