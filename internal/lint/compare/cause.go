package compare

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// CausingEdits traces a changed field of an object back to the edited lines that cause the change, such as the line of
// a Helm value. For a nil field, it returns the edits that add or remove the object. The result is never empty.
func (c *Comparison) CausingEdits(ctx context.Context, change *Change, field *diff.Field) []Edit {
	n := change.node()
	if upgrade := c.UpgradeOf(n); upgrade != nil {
		return upgrade.causingEdits(ctx, n, field)
	}

	isManifest := n.Release == nil
	switch {
	case isManifest && field != nil:
		return []Edit{n.manifestFieldEdit(*field)}
	case isManifest:
		return []Edit{n.WholeObjectEdit()}
	case n.Owner.InOtherRevision != nil:
		return []Edit{EditAt(n.Entry.Locate(n.Release.chartFault()), n.Side.IsBase)}
	default:
		// The rendered object is added or removed together with its owner.
		return c.CausingEdits(ctx, &Change{After: n.Owner}, nil)
	}
}

// causingEdits implements CausingEdits for an object that the upgraded release renders.
func (u *Upgrade) causingEdits(ctx context.Context, n *Node, field *diff.Field) []Edit {
	if u.changesOnlyRenderer() {
		return []Edit{u.rendererEdit()}
	}

	// The hint chooses among several edited lines. For a whole object, look for its kind or its name.
	hint := diff.Field{After: n.ID.Name, Path: values.Path{"kind"}}
	if field != nil {
		hint = *field
	}

	isTemplateOfObject := func(input Input) bool { return input.file != "" && n.isRenderedFrom(input.file) }

	var edits []Edit
	for _, p := range u.responsibleProbes(ctx, n, field) {
		// A probe can revert a group of inputs. Narrow the group to its most likely members.
		inputs := FilterOrAll(p.inputs, isTemplateOfObject)
		inputs = FilterOrAll(inputs, appearsIn(hint))
		for _, input := range inputs {
			edits = append(edits, u.inputEdits(input, hint)...)
		}
	}
	if len(edits) > 0 {
		return edits
	}

	if edit, found := u.findBuildEdit(n, hint); found {
		return []Edit{edit}
	}

	return u.settingEdits()
}

// settingEdits returns an edit for each changed setting of the release, such as spec.postRenderers.
// If there is none, it points at the field that names the chart.
func (u *Upgrade) settingEdits() []Edit {
	if len(u.settings) == 0 {
		edit := u.editAtChartField()
		edit.Cause.What = "settings of the release or its cluster"

		return []Edit{edit}
	}

	edits := make([]Edit, len(u.settings))
	for i, setting := range u.settings {
		edits[i] = u.After.FieldEdit(setting.Path.String())
		edits[i].Cause.What = setting.Path.String()
	}

	return edits
}

// editAtChartField points at the field that names the chart. It stands in for a cause that has no line of its own.
func (u *Upgrade) editAtChartField() Edit {
	return editInHead(u.After.Entry.Locate(u.After.chartFault()))
}

// buildChanged reports whether the chart is in the helmCharts of a kustomization file whose build has changed.
func (u *Upgrade) buildChanged() bool {
	return inflationOf(u.Before.Release) != inflationOf(u.After.Release)
}

// findBuildEdit returns the line of the Kustomize build around the chart that most likely changes a field of an object.
func (u *Upgrade) findBuildEdit(n *Node, field diff.Field) (Edit, bool) {
	if !u.buildChanged() {
		return Edit{}, false
	}

	ownerFile := n.Owner.Entry.Document.Position("kind").File
	files := slices.Concat(u.After.Resource.buildInputs(), u.Before.Resource.buildInputs(), []string{ownerFile})

	newValue := fmt.Sprint(field.After)
	hints := []string{newValue, afterLastColon(newValue), n.ID.Name, "namePrefix", "nameSuffix", anyLine}

	return u.After.Resource.Side.findEdit(files, hints...)
}

// changesOnlyRenderer reports whether the release itself is not edited, but Argo CD renders it with another major
// version of Helm.
func (u *Upgrade) changesOnlyRenderer() bool {
	return !u.After.Edited && rendersWithHelm3(u.Before.Release) != rendersWithHelm3(u.After.Release)
}

// rendererEdit names the new major version of Helm as the cause of a change.
func (u *Upgrade) rendererEdit() Edit {
	edit := u.editAtChartField()
	if rendersWithHelm3(u.After.Release) {
		edit.Cause.What = "Argo CD now renders it with Helm 3"
	} else {
		edit.Cause.What = "Argo CD now renders it with Helm 4"
	}

	return edit
}

// RendererIsGuessed reports whether only the Helm version of the release changes, and the repository does not tell
// which of several clusters gets the Argo CD with that version.
func (u *Upgrade) RendererIsGuessed() bool {
	if !u.changesOnlyRenderer() {
		return false
	}

	hasOtherClusters := slices.ContainsFunc(u.After.Resource.Side.Nodes, func(n *Node) bool {
		return n.Kind == argocd.KindApplication && n.Entry.Cluster != u.After.Entry.Cluster && len(n.Releases) > 0
	})
	if !hasOtherClusters {
		return false
	}

	return u.Before.hasAmbiguousArgoCD() || u.After.hasAmbiguousArgoCD()
}

func (r *ReleaseNode) hasAmbiguousArgoCD() bool {
	return r.Resource.Side.Snapshot.Cluster(r.Entry.Cluster).ArgoCDIsAmbiguous()
}

// isRenderedFrom reports whether a file of the chart, such as templates/pvc.yaml, is the template of the object.
func (n *Node) isRenderedFrom(file string) bool {
	for ref, template := range n.Release.Rendered.Templates {
		if ref.Name == n.GetName() && ref.GVK.Kind == n.GetKind() && strings.HasSuffix(template, "/"+file) {
			return true
		}
	}

	return false
}

// appearsIn returns a test for the inputs whose old value is a part of the field's old value, or whose new value is a
// part of the field's new value. For example, the tag "1.1" appears in the image "web:1.1".
func appearsIn(field diff.Field) func(Input) bool {
	oldText := fmt.Sprint(field.Before)
	newText := fmt.Sprint(field.After)

	return func(input Input) bool {
		return containsValue(oldText, input.Before) || containsValue(newText, input.After)
	}
}

// containsValue reports whether a text contains the printed form of a value that is neither nil nor empty.
func containsValue(text string, value any) bool {
	printed, isString := value.(string)
	if !isString && value != nil {
		printed = fmt.Sprint(value)
	}

	return printed != "" && strings.Contains(text, printed)
}

// FilterOrAll returns the items that pass a test, or all items if none passes.
func FilterOrAll[T any](items []T, test func(T) bool) []T {
	var passed []T
	for _, item := range items {
		if test(item) {
			passed = append(passed, item)
		}
	}

	if len(passed) == 0 {
		return items
	}

	return passed
}
