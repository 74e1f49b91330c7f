package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// describeRegenerated adds to the diff the fields that get a new value in every Helm upgrade, such as a random
// password. No edit names these fields, but any upgrade of the release overwrites them. Their values are not shown.
//
// It returns the number of the object's random fields that stay hidden.
func (c *Comparison) describeRegenerated(change *Change, subject Object, builder *diffBuilder) (folded int) {
	fields := change.regeneratedFields()
	upgrade := c.UpgradeOf(change.After)
	if len(fields) == 0 || upgrade == nil {
		return change.Random
	}

	section := c.sectionOf(change.After)

	isInPodTemplate := func(field diff.Field) bool { return diff.IsWithin(field.Name, "spec.template") }
	if slices.ContainsFunc(fields, isInPodTemplate) && diff.RollsOut(change.After.Unstructured) {
		builder.addRestart(section, subject)
	}

	fields = slices.DeleteFunc(fields, diff.Field.IsNoise)
	for _, field := range fields {
		edit := upgrade.ChartEdit("", field)
		edit.Cause.What = "the chart generates a new value"
		if upgrade.After.hasUnansweredLookup() {
			edit.Cause.What += ", unless it looks one up in the cluster"
		}

		builder.addField(section, subject, Field{Path: field.Name, Causes: causesOf([]Edit{edit})})
	}

	return max(0, change.Random-len(fields))
}

// regeneratedFields returns the fields that differ between two renders of the same upgrade, and are worth showing.
// It leaves out the fields that are already in ch.Fields.
func (ch *Change) regeneratedFields() []diff.Field {
	n := ch.After
	if n.SecondRender == nil || n.Role != deploy.Regular {
		return nil
	}

	// Under Flux the release must render as an upgrade, because only then does lookup find a password that is kept.
	isHelmCommand := n.Release.Applier == chartcheck.HelmCommand
	isRenderedAsUpgrade := n.Release.Upgrade != nil && n.Release.Upgrade.Err == nil
	if !isHelmCommand && !isRenderedAsUpgrade {
		return nil
	}

	var fields []diff.Field
	for _, field := range diff.Fields(n.Object, n.SecondRender) {
		// The diff of a repository names only Secret data. Timestamps would appear in every diff of the release.
		isSecretData := n.Kind == "Secret" && !diff.IsWithin(field.Name, "metadata")
		isShown := isHelmCommand || isSecretData
		if isShown && !diff.Touches(ch.Fields, field.Name) {
			fields = append(fields, field)
		}
	}

	return fields
}

// hasUnansweredLookup reports whether a template called lookup for an object that only the real cluster may have.
func (r *ReleaseNode) hasUnansweredLookup() bool {
	return slices.ContainsFunc(r.Rendered.Lookups, func(key render.LookupKey) bool {
		return r.Check.Moment.Live[key] == nil
	})
}
