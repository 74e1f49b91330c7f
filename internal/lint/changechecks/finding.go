package changechecks

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Finding is what a check returns.
type Finding struct {
	finding.Fault
	// Entry gets it, and may be one of the base.
	Entry *lint.Entry
	// At is the edit behind it. Without one, it stands at its field, like a finding of a single revision.
	At *compare.Edit
	// Rendered says that it is about what the entry renders from values that may be unknown.
	Rendered bool
	// Subject is the object that is harmed, if it is about one.
	Subject *compare.Node
	// Covers are the objects and fields whose findings may say the same. A Finding without a
	// Message only replaces those.
	Covers []field
	// FormerCode is the code that an earlier release gave it. Its ignores and its fingerprint stay valid.
	FormerCode finding.Code
	// StaysWarning is that of lint.Finding.
	StaysWarning bool
	// Failure says why the check could not finish. The Finding then has nothing else but its Entry.
	Failure error
}

// field is a field of an object of the new revision, or without a path the whole object.
type field struct {
	of   *compare.Node
	path values.Path
}

// covering returns the finding as one that stands for those of an object.
func (f Finding) covering(n *compare.Node) Finding {
	f.Covers = []field{{of: n}}
	return f
}

// findingAtEdit returns a finding of an entry.
func findingAtEdit(e *lint.Entry, at compare.Edit, f finding.Fault) Finding {
	return Finding{Fault: f, Entry: e, At: &at}
}

// objectFinding returns a finding about an object of either side.
// It is lowered to a warning if a fact outside the files may prevent it.
func objectFinding(n *compare.Node, at compare.Edit, f finding.Fault, certainty compare.Certainty) Finding {
	if certainty.DependsOnlyOnOrder() {
		f = f.WithNote("nothing ensures that " + certainty.Race)
	}
	if certainty.DependsOnCluster() {
		f = f.Lower(finding.Unless(certainty.Unless))
	}
	if f.Code == finding.DataLoss {
		f = f.WithFix(acceptLossFix(n, at))
	}
	return Finding{Fault: f, Entry: entryFor(n), At: &at, Subject: n}
}

// dataLossFault returns the fault of an object that is deleted with its data.
func dataLossFault(n *compare.Node, why string) finding.Fault {
	message := n.String() + " is deleted with " + hazard.DescribeData(n.Unstructured) + ": " + why

	return finding.Fault{Code: finding.DataLoss, Message: message}
}

// acceptLossFix is the last fix of each loss.
func acceptLossFix(n *compare.Node, at compare.Edit) finding.Fix {
	return fixWithSteps("to accept the loss", ignoreFindingStep(finding.DataLoss, n, at))
}

// updateRefusedFault returns the fault of an object that cannot be updated.
func updateRefusedFault(n *compare.Node, r hazard.Refusal) finding.Fault {
	return finding.Fault{
		Code:    finding.UpdateRefused,
		Message: r.Message(n.String()),
		Remedy:  r.Remedy,
		Object:  finding.Object{Field: r.Field},
	}
}

// entryFor returns the entry that gets the findings about an object: one of the new revision, if
// that still has its resource.
func entryFor(n *compare.Node) *lint.Entry {
	switch {
	case !n.Side.IsBase:
	case n.Release != nil && n.Release.InOtherRevision != nil:
		return n.Release.InOtherRevision.Entry
	case n.InOtherRevision != nil:
		return n.InOtherRevision.Entry
	}
	return n.Entry
}

// ignoreFindingStep is the step that ignores a finding about an object.
func ignoreFindingStep(code finding.Code, n *compare.Node, at compare.Edit) finding.Step {
	hasLine := !isUpgradedByHelmCommand(n.Release) || isEditedFile(n.Side, at.Position.File)
	if hasLine && !at.Cause.Removed && !at.InChart {
		return finding.Step{
			Do:   "add this comment to the reported line:",
			Copy: fmt.Sprintf("# portcullis:ignore %s REASON", code),
		}
	}

	return addIgnoreStep(code, "resource", n.String())
}

// unknownInputCondition names what the files do not tell and could change an object or some of its fields.
func unknownInputCondition(c *compare.Comparison, n *compare.Node, fields []diff.Field) string {
	if n.Entry.UsesGuessedValues() {
		return "the root chart is installed with other values"
	}
	if n.NeedsEarlierUpgrade() {
		return firstUpgradeCondition
	}
	if source := n.RemovedVariableSource(); source != nil {
		return "the removal of " + source.String() + " stops " + n.Owner.String()
	}
	if n.InferredApplication() != nil { // Without the name, one edit that reaches several Applications is one finding.
		return "the set does not generate its Application"
	}
	if u := c.UpgradeOf(n); u != nil {
		suspended := !u.Before.Resource.ReconcilesAutomatically() || !u.After.Resource.ReconcilesAutomatically()
		if suspended && u.After.GitOps == nil {
			return "it is replaced while the resource is suspended"
		}
		if u.RendererIsGuessed() {
			return "the change upgrades the Argo CD of another cluster"
		}
		if source := u.SourceThatMayPrevent(n, fields); source != "" {
			return "the values of " + source + " prevent it"
		}
		if slices.ContainsFunc(u.After.Rendered.Lookups, func(key render.LookupKey) bool {
			return key.Kind == n.GetKind()
		}) {
			return "the chart's lookup of the live object prevents it"
		}
	}

	const unknown = "a value that only the cluster knows prevents it"
	if len(fields) > 0 && !slices.ContainsFunc(fields, func(f diff.Field) bool {
		return !n.HasPlaceholder(f.Before) && !n.HasPlaceholder(f.After)
	}) {
		return unknown
	}

	// A name that is not known may be that of an object that seems to come or go.
	for _, ch := range c.Changes {
		for _, other := range []*compare.Node{ch.Before, ch.After} {
			if len(fields) == 0 && other != nil && other.InOtherRevision == nil && other.Kind == n.Kind &&
				other.Cluster() == n.Cluster() &&
				other.HasPlaceholder(other.ID) {
				return unknown
			}
		}
	}

	return ""
}

// firstUpgradeCondition is the condition under which the base does not have what only its upgrades render.
const firstUpgradeCondition = "this is the first upgrade of the release"

func joinNames(names []string) string { return finding.List(names, 8) }
