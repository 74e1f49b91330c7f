package compare

import (
	"cmp"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxSchemaFields is the most changes in the schema of a CRD that the diff lists one by one.
const maxSchemaFields = 5

// Diff builds the report that "portcullis diff" prints: each changed object with its fields, and the edited lines that
// cause the change. The report also has the current findings of the Result, so apply ignore rules first.
func (c *Comparison) Diff(ctx context.Context) (*Diff, error) {
	report := &Diff{Hazards: c.hazards(), Paths: c.Result.Paths}
	for _, release := range c.Head.Releases {
		if release.HasSameInputs {
			report.Unchanged++
		}
	}

	c.probeVisibleUpgrades(ctx)

	builder := diffBuilder{renamedJobs: c.findRenamedJobs()}
	c.forEachDescribedChange(func(source *Comparison, change *Change) {
		report.Folded += source.describeChange(ctx, change, &builder)
	})
	report.Releases = values.MaskAll(builder.releases(), c.Masker.Quotation)

	return report, ContextError(ctx)
}

// probeVisibleUpgrades runs the trial renders that find the causes of changes. They would also run on demand, but here
// the releases are rendered in parallel.
func (c *Comparison) probeVisibleUpgrades(ctx context.Context) {
	isSignificant := func(field diff.Field) bool { return !field.IsNoise() }

	visible := map[*Upgrade]bool{}
	for _, change := range c.Changes {
		if change.isAddedOrRemoved() || slices.ContainsFunc(change.Fields, isSignificant) {
			visible[c.UpgradeOf(change.node())] = true
		}
	}

	c.ForEachUpgrade(ctx, func(upgrade *Upgrade) {
		if visible[upgrade] {
			upgrade.runProbes(ctx)
		}
	})
}

// forEachDescribedChange calls visit for each change that belongs in the diff. The source is the comparison that found
// the change: c itself, or one of c.Earlier.
func (c *Comparison) forEachDescribedChange(visit func(source *Comparison, change *Change)) {
	for _, change := range c.Changes {
		if change.Before == nil || !change.Before.isLeftOut() {
			visit(c, change)
		}
	}

	// An object can be added or removed while its file stays, for example when a kustomization file starts to list it.
	for _, before := range c.Base.Nodes {
		after := before.InOtherRevision
		if after == nil || after.isLeftOut() {
			continue // c.Changes has this removal.
		}
		if before.isLeftOut() {
			visit(c, &Change{After: after})
			continue
		}

		mayBePruned := before.AppliesItself() || after.lacksItsOwner()
		if mayBePruned && before.Deletion() != nil {
			visit(c, &Change{Before: before})
		}
	}

	// Older commits stand in for the objects that the base fails to build or render.
	for _, earlier := range c.Earlier {
		for _, change := range earlier.Changes {
			if n := change.node(); earlier.Gap.Covers(n) && !c.Base.hasSameObject(n) {
				visit(earlier.Comparison, change)
			}
		}
	}
}

// hasSameObject reports whether the revision has an object with the ID and API server of a node of another comparison.
func (s *Side) hasSameObject(n *Node) bool {
	return slices.ContainsFunc(s.NodesByID[n.ID], n.SharesAPIServer)
}

// describeChange adds a change to the diff. It returns the number of fields that are folded, which means counted but
// not shown.
func (c *Comparison) describeChange(ctx context.Context, change *Change, builder *diffBuilder) (folded int) {
	n := change.node()
	section := c.sectionOf(n)
	subject := Object{Change: diff.Changed, Kind: n.GetKind(), Namespace: n.ID.Namespace, Name: n.ID.Name}

	if change.isAddedOrRemoved() {
		changeType, field := c.describeWholeObject(ctx, change)
		subject.Change = changeType
		switch partner := builder.renamedJobs[n]; {
		case partner == nil:
		case changeType == diff.Added:
			subject.RenamedFrom = partner.ID.Name
		default:
			subject.RenamedTo = partner.ID.Name
		}
		builder.addField(section, subject, field)

		return 0
	}

	applied := slices.DeleteFunc(slices.Clone(change.Fields), IgnoredDifferences(n))
	shown := slices.DeleteFunc(slices.Clone(applied), diff.Field.IsNoise)

	listed, summarized := splitSchemaFields(n, shown)
	if len(summarized) > 0 {
		builder.addField(section, subject, Field{
			Path:   "spec.versions[].schema",
			Lines:  values.MaskAll(diff.SchemaSummary(summarized), c.Masker.Quotation),
			Causes: causesOf(c.CausingEdits(ctx, change, &summarized[0])),
		})
	}

	for _, field := range listed {
		if c.isShownByRelease(n, field) {
			continue
		}

		edits := c.CausingEdits(ctx, change, &field)
		// Mask the field by its cause, because a secret may be too short to search for, or be encoded by the chart.
		field.Secret = n.isInSecretFile() || slices.ContainsFunc(edits, c.revealsSecret)
		builder.addField(section, subject, c.describeField(n, field, edits))

		if image, found := findImageChange(change, field); found {
			builder.addImage(section, subject, image)
		}
	}

	if restartsPods(change, applied) {
		builder.addRestart(section, subject)
	}

	foldedRandom := c.describeRegenerated(change, subject, builder)

	return foldedRandom + len(change.Fields) - len(shown)
}

func (c *Comparison) describeField(n *Node, field diff.Field, edits []Edit) Field {
	name := field.Name
	if field.Reordered {
		name += " (order)"
	}

	return Field{Path: name, Lines: c.FieldMasker().Lines(n.GetKind(), field), Causes: causesOf(edits)}
}

// describeWholeObject describes an object that only one revision applies. The type is diff.Added, diff.Removed, or
// diff.Kept for an object that stays in the cluster.
func (c *Comparison) describeWholeObject(ctx context.Context, change *Change) (changeType string, field Field) {
	field = Field{Causes: causesOf(c.CausingEdits(ctx, change, nil))}

	if added := change.After; added != nil {
		if added.Kind != deploy.KindCRD { // The schema of a CRD has thousands of lines.
			content := diff.Field{After: added.withoutRandomOutput(), Secret: added.isInSecretFile()}
			field.Lines = c.FieldMasker().Lines(added.GetKind(), content)
		}

		return diff.Added, field
	}

	removed := change.Before
	if removed.Role != deploy.Hook && removed.Deletion() == nil && !removed.KeptOnlyInGit {
		return diff.Kept, field
	}

	return diff.Removed, field
}

// splitSchemaFields sets the changes in a CRD's schema apart for a summary, if they are too many to list.
func splitSchemaFields(n *Node, fields []diff.Field) (listed, summarized []diff.Field) {
	for _, field := range fields {
		if n.Kind == deploy.KindCRD && diff.InSchema(field) {
			summarized = append(summarized, field)
		} else {
			listed = append(listed, field)
		}
	}

	if len(summarized) <= maxSchemaFields {
		return fields, nil
	}

	return listed, summarized
}

func causesOf(edits []Edit) []Cause {
	causes := make([]Cause, len(edits))
	for i, edit := range edits {
		causes[i] = edit.Cause
		causes[i].File = finding.WithoutCredentials(edit.Cause.File) // The file may be a URL.
	}

	return causes
}

// isShownByRelease reports whether the diff can omit a field of a resource, such as spec.values of a HelmRelease,
// because the rendered objects already show its effect.
func (c *Comparison) isShownByRelease(resource *Node, field diff.Field) bool {
	if len(resource.Releases) == 0 {
		return false
	}

	chartChanged := false
	for _, release := range resource.Releases {
		upgrade := c.Upgrades[release]
		if upgrade == nil || c.mayHaveUnrenderedEffect(upgrade) {
			return false
		}
		if upgrade.hasUnreadValuesFrom() && slices.Contains(field.Path, "valuesFrom") {
			return false
		}
		chartChanged = chartChanged || upgrade.ChartChanged()
	}

	release := resource.OnlyRelease()
	keepsReleaseName := field.Key() == "releaseName" && release != nil && release.Key == release.InOtherRevision.Key
	selectsNewChart := chartChanged && isChartField(field)

	return isValuesField(field) || selectsNewChart || keepsReleaseName
}

// mayHaveUnrenderedEffect reports whether values that only the cluster knows may hide the effect of an upgrade.
func (c *Comparison) mayHaveUnrenderedEffect(upgrade *Upgrade) bool {
	if !slices.Equal(upgrade.Before.Missing, upgrade.After.Missing) {
		return true
	}

	// An input that changes no object here may still matter together with the unknown values.
	isPartOfUpgrade := func(change *Change) bool { return c.UpgradeOf(change.node()) == upgrade }

	return len(upgrade.After.Missing) > 0 && !slices.ContainsFunc(c.Changes, isPartOfUpgrade)
}

// hasUnreadValuesFrom reports whether a GitLabCore takes values from an object that only the cluster has.
func (u *Upgrade) hasUnreadValuesFrom() bool {
	return u.After.GitOps == nil && len(u.Before.Check.UnknownSources)+len(u.After.Check.UnknownSources) > 0
}

// sectionOf returns the heading and the cluster under which the diff lists an object.
func (c *Comparison) sectionOf(n *Node) diffSection {
	var heading diffHeading
	switch {
	case n.Owner == nil:
		heading.name = "Manifests"
	case n.Owner.OwnedBy(argocd.KindApplicationSet) && n.Destination() != "":
		// The Applications are named after their clusters, so only the ApplicationSet gives them a common heading.
		heading.name = n.Owner.Owner.String()
	default:
		heading.name = n.Owner.String()
	}

	if c.isUnapplied(n) {
		heading.name += ", not applied by any known cluster"
	}
	if upgrade := c.UpgradeOf(n); upgrade != nil {
		heading.chart = upgrade.BumpText()
	}

	return diffSection{heading: heading, cluster: cmp.Or(n.Destination(), displayClusterName(n.Cluster()))}
}

// displayClusterName omits the name of a cluster whose folder is the root of the repository.
func displayClusterName(name string) string {
	if name == "." {
		return ""
	}

	return name
}
