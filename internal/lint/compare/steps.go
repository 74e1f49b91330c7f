package compare

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// buildSteps builds the states that a cluster passes on its way to the new revision, for the
// resources that have or receive data, or whose files change. A controller reads a commit as soon
// as it arrives, and gets its own new spec from that commit only later.
func (c *Comparison) buildSteps(ctx context.Context) {
	concerned := map[*Node]bool{}
	nodes := c.Base.Nodes
	for _, n := range nodes {
		isHookWithData := n.Role == deploy.Hook && n.SyncedByArgo() && hazard.DescribeData(n.Unstructured) != ""
		if !n.HoldsData() && !isHookWithData {
			continue
		}
		for at := range n.SelfAndOwners() {
			concerned[at] = concerned[at] || at != n
			if heir := at.AppliedInHead(); heir != nil {
				concerned[heir.Owner.InOtherRevision] = true
			}
		}
	}

	for _, ch := range c.Changes {
		if n := ch.After; n != nil && n.Owner != nil && !concerned[n.Owner.InOtherRevision] {
			concerned[n.Owner.InOtherRevision] = n.hasChangedFiles()
		}
	}

	for _, n := range nodes {
		matters := concerned[n] || n.AppliesItself() || n.IsOrphaned()
		if !matters || n.ofDroppedCopy || !n.IsKnownInBothRevisions() || n.Entry.UsesGuessedValues() {
			continue
		}
		for _, s := range append([]*Step{oldSpecStep(n), newValuesStep(n)}, mixedSteps(n)...) {
			if s != nil && s.build(ctx, false) == nil { // Run reports an interruption.
				n.Steps = append(n.Steps, s)
			}
		}
	}
}

// hasChangedFiles reports whether an object of the new revision may differ for its files, and not
// only for the spec of its owner.
func (n *Node) hasChangedFiles() bool {
	files := n.Side.files
	if r := n.Release; r != nil {
		_, inGit := r.ChartFolder()
		chartEdited := inGit && r.InOtherRevision != nil && r.InOtherRevision.Chart != nil &&
			r.Chart.Digest != r.InOtherRevision.Chart.Digest
		return chartEdited || slices.ContainsFunc(r.Effective.Files(), files.changed)
	}
	if built := n.Entry.Document.Built; built != nil {
		return slices.ContainsFunc(built.Inputs, files.changed)
	}
	file, _ := n.Side.Snapshot.Inside(n.Entry.Document.File)
	return files.changed(file)
}

// OldSpecStep returns the step in which a resource of the base reads the new files, or nil.
func (n *Node) OldSpecStep() *Step {
	if n != nil && len(n.Steps) > 0 && n.Steps[0].Spec == n && n.Steps[0].EarlyInput == nil {
		return n.Steps[0]
	}
	return nil
}

// oldSpecStep returns nil if a resource of the base cannot read the new files before it is updated or deleted.
func oldSpecStep(n *Node) *Step {
	if !n.ReconcilesAutomatically() {
		return nil
	}

	s := &Step{Applier: n, Spec: n}
	switch n.Kind { //nolint:exhaustive // any kind may occur
	case flux.KindHelmRelease:
		if !n.ChartArrivesAlone() {
			return nil
		}
		s.PinnedInputs = n.referencedInputs(n.inputListField()...)
		s.Certainty.Race = "the new values arrive first"
		if source := n.ChartSource(); source != nil && source.Owner == n.Owner {
			s.Certainty.Unless = s.Certainty.Race // One apply brings both, and the chart still has to be fetched.
		}
		return s
	case flux.KindKustomization:
		s.PinnedInputs = slices.DeleteFunc(n.referencedInputs(n.inputListField()...), func(source *Node) bool {
			return source.IsUnchanged() || source.Owner.finishesBefore(n)
		})
		if n.SpecChanged() && n.Owner.finishesBefore(n) {
			return nil
		}
	case argocd.KindApplication, argocd.KindApplicationSet:
	default:
		return nil
	}

	if !n.SpecChanged() && len(s.PinnedInputs) == 0 && !n.stopsApplyingItself() {
		return nil
	}

	s.Certainty = n.oldSpecCertainty()
	return s
}

// oldSpecCertainty returns a condition for a resource that may well get its new spec before it reads the commit.
func (n *Node) oldSpecCertainty() Certainty {
	byHand := n.Implied || n.Entry.Document.AppliedBy() == nil
	switch {
	case n.IsNeverUpdated():
	case n.Owner == nil && byHand:
		return Certainty{Unless: n.String() + " is updated before the merge"}
	case n.waitsForDependencies() && !n.finishesBefore(n.Owner):
		return Certainty{Race: n.String() + " is updated while it waits for its dependencies"}
	case n.OwnedBy(argocd.KindApplicationSet) && n.Owner.StringAt("spec", "strategy", "type") == "RollingSync":
		return Certainty{Unless: "progressive syncs are enabled"}
	}
	return Certainty{}
}

// newValuesStep returns the step in which a HelmRelease has its new values, and still the chart of the base.
func newValuesStep(n *Node) *Step {
	if n.Kind != flux.KindHelmRelease || !n.ChartArrivesAlone() || !n.InOtherRevision.ReconcilesAutomatically() ||
		n.OnlyRelease().ReinstallField() != "" {
		return nil
	}
	s := &Step{Applier: n, Spec: n.InOtherRevision, PinnedInputs: n.InOtherRevision.referencedInputs(n.inputListField()...)}
	if n.ValueAt("spec", "chartRef") != nil || n.StringAt("spec", "chart", "spec", "reconcileStrategy") == "Revision" ||
		n.InOtherRevision.Owner.waitsForDependencies() {
		s.Certainty.Race = "the new chart arrives first"
	}
	return s
}

// ChartArrivesAlone reports whether a HelmRelease of the base gets other values, and another chart
// through its source and not its spec.
func (n *Node) ChartArrivesAlone() bool {
	r := n.OnlyRelease()
	if r == nil || r.InOtherRevision == nil || r.Rendered == nil || r.InOtherRevision.Rendered == nil ||
		r.Chart.Digest == r.InOtherRevision.Chart.Digest {
		return false
	}
	if _, inGit := r.ChartFolder(); !inGit && n.ValueAt("spec", "chartRef") == nil {
		return false
	}
	same := func(field string) bool {
		return reflect.DeepEqual(n.ValueAt("spec", field), r.InOtherRevision.Resource.ValueAt("spec", field))
	}
	otherValues := !same("postRenderers") || !reflect.DeepEqual(r.Effective.Values(), r.InOtherRevision.Effective.Values())
	return same("chart") && same("chartRef") && otherValues
}

// source returns the source of Flux that a field of the spec names, or nil.
func (n *Node) source(field string) *Node {
	ref := n.ValueAt("spec", field)
	kind := deploy.Kind(values.StringAt(ref, "kind") + "." + flux.GroupSource)
	sources := n.Side.Find(
		kind,
		cmp.Or(values.StringAt(ref, "namespace"), n.ID.Namespace),
		values.StringAt(ref, "name"),
	)
	if i := slices.IndexFunc(sources, n.SharesAPIServer); i >= 0 {
		return sources[i]
	}
	return nil
}

// ChartSource returns the resource that spec.chartRef of a HelmRelease names, or nil.
func (n *Node) ChartSource() *Node { return n.source("chartRef") }

// OnlyRelease returns the release of a resource that has exactly one, or nil.
func (n *Node) OnlyRelease() *ReleaseNode {
	if len(n.Releases) != 1 {
		return nil
	}
	return n.Releases[0]
}

// SpecChanged reports whether a resource is missing from the other revision, or is there with another spec.
func (n *Node) SpecChanged() bool {
	return n.InOtherRevision == nil || !reflect.DeepEqual(n.Object["spec"], n.InOtherRevision.Object["spec"])
}

// IsUnchanged reports whether the other revision has the object with the same content.
func (n *Node) IsUnchanged() bool {
	return n.InOtherRevision != nil && reflect.DeepEqual(n.Object, n.InOtherRevision.Object)
}

// IsNeverUpdated reports whether a resource of the base keeps its spec, whatever the new revision says.
func (n *Node) IsNeverUpdated() bool {
	return n.InOtherRevision != nil && n.InOtherRevision.Owner != nil && n.InOtherRevision.ApplyRule().CreateOnly && n.SpecChanged()
}

// referencedInputs returns the written ConfigMaps and Secrets that a list of a Flux resource names.
func (n *Node) referencedInputs(path ...string) []*Node {
	cluster := n.Cluster()
	if children := n.Children(); len(children) > 0 {
		cluster = children[0].Cluster() // The first Kustomization of a cluster may be written outside of it.
	}

	var out []*Node
	for _, ref := range values.MapsAt(n.Object, path...) {
		candidates := n.Side.Find(
			deploy.Kind(values.StringAt(ref, "kind")),
			n.ID.Namespace,
			values.StringAt(ref, "name"),
		)
		i := slices.IndexFunc(candidates, func(other *Node) bool {
			return other.Release == nil && other.Cluster() == cluster
		})
		if i >= 0 {
			out = append(out, candidates[i])
		}
	}

	return out
}

// finishesBefore reports whether a resource has applied and pruned a commit before another one of its
// side starts. Either may be nil.
func (n *Node) finishesBefore(other *Node) bool {
	return n != nil && other.waitsForDependencies() && n.inGraph.FinishesBefore(other.inGraph)
}

// waitsForDependencies reports whether a Kustomization waits for others before it reads a commit. The node may be nil.
func (n *Node) waitsForDependencies() bool {
	if n == nil || n.Kind != flux.KindKustomization || n.ValueAt("spec", "dependsOn") == nil {
		return false
	}
	own := n.inGraph
	return own == nil || slices.ContainsFunc(own.DependsOn, func(d lint.Dependency) bool {
		return d.Owner == nil || d.Owner.FinishesBefore(own)
	})
}
