package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// regenerated returns the further fields to which every Helm upgrade gives a new value, such as a random password.
func (ch *Change) regenerated() []diff.Field {
	n := ch.After
	if n.SecondRender == nil || n.Role != deploy.Regular {
		return nil
	}

	// Under Flux the release must render as an upgrade, because only then does lookup find a password that is kept.
	byHelmCommand := n.Release.Applier == chartcheck.HelmCommand
	renderedAsUpgrade := n.Release.Upgrade != nil && n.Release.Upgrade.Err == nil
	if !byHelmCommand && !renderedAsUpgrade {
		return nil
	}

	var fields []diff.Field
	for _, f := range diff.Fields(n.Object, n.SecondRender) {
		// In the diff of a repository, timestamps and other random output stay folded.
		isSecretData := n.Kind == "Secret" && !diff.IsWithin(f.Name, "metadata")
		isNamed := byHelmCommand || isSecretData
		if isNamed && !diff.Touches(ch.Fields, f.Name) {
			fields = append(fields, f)
		}
	}

	return fields
}

// describeRegenerated names those fields without their values, and returns how many of the random ones stay folded.
func (c *Comparison) describeRegenerated(ch *Change, object Object, all *folder) (folded int) {
	fields := ch.regenerated()
	u := c.UpgradeOf(ch.After)
	if len(fields) == 0 || u == nil {
		return ch.Random
	}

	in, cluster := c.groupOf(ch.After)
	inPods := slices.ContainsFunc(fields, func(f diff.Field) bool { return diff.IsWithin(f.Name, "spec.template") })
	if inPods && diff.RollsOut(ch.After.Unstructured) {
		all.add(cluster, item{group: in, restart: object.String()})
	}

	fields = slices.DeleteFunc(fields, diff.Field.IsNoise)
	for _, f := range fields {
		cause := u.ChartEdit("", f)
		cause.Cause.What = "the chart generates a new value"
		if slices.ContainsFunc(u.After.Rendered.Lookups, func(key render.LookupKey) bool {
			return u.After.Check.Moment.Live[key] == nil
		}) {
			cause.Cause.What += ", unless it looks one up in the cluster"
		}
		one := object
		one.Fields = []Field{{Path: f.Name, Causes: causesOf([]Edit{cause})}}
		all.add(cluster, item{group: in, object: &one})
	}

	return max(0, ch.Random-len(fields))
}
