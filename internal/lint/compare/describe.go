package compare

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Diff describes the change. Its hazards are the findings that Result has when it is called, so
// ignores can be applied first.
func (c *Comparison) Diff(ctx context.Context) (*Diff, error) {
	out := &Diff{Hazards: c.hazards(), Paths: c.Result.Paths}
	for _, r := range c.Head.Releases {
		if r.HasSameInputs {
			out.Unchanged++
		}
	}

	visible := map[*Upgrade]bool{}
	for _, ch := range c.Changes {
		if ch.Before == nil || ch.After == nil || slices.ContainsFunc(ch.Fields, func(f diff.Field) bool {
			return !f.IsNoise()
		}) {
			visible[c.UpgradeOf(cmp.Or(ch.After, ch.Before))] = true
		}
	}

	c.ForEachUpgrade(ctx, func(u *Upgrade) {
		if visible[u] {
			u.runProbes(ctx)
		}
	})
	var all folder
	c.eachDescribed(func(of *Comparison, ch *Change) { out.Folded += of.describe(ctx, ch, &all) })
	out.Releases = values.MaskAll(all.releases(), c.Masker.Quotation)
	return out, ContextError(ctx)
}

// eachDescribed calls a function for each change that the diff is about, with the comparison that has it.
func (c *Comparison) eachDescribed(do func(*Comparison, *Change)) {
	for _, ch := range c.Changes {
		if ch.Before == nil || !ch.Before.isLeftOut() {
			do(c, ch)
		}
	}

	for _, n := range c.Base.Nodes { // An object can come or go while its file stays as it is.
		switch next := n.InOtherRevision; {
		case next == nil || next.isLeftOut(): // It is among the Changes.
		case n.isLeftOut():
			do(c, &Change{After: next})
		case (n.AppliesItself() || next.lacksItsOwner()) && n.Deletion() != nil:
			do(c, &Change{Before: n})
		}
	}

	for _, earlier := range c.Earlier {
		for _, ch := range earlier.Changes {
			if n := cmp.Or(ch.After, ch.Before); earlier.Gap.Covers(n) && !c.Base.hasLike(n) {
				do(earlier.Comparison, ch)
			}
		}
	}
}

// hasLike reports whether the side has an object of another comparison.
func (s *Side) hasLike(n *Node) bool {
	return slices.ContainsFunc(s.NodesByID[n.ID], n.SharesAPIServer)
}

// describe adds the visible parts of a change, and returns the number of the others.
func (c *Comparison) describe(ctx context.Context, ch *Change, all *folder) (folded int) {
	n := cmp.Or(ch.After, ch.Before)
	in, cluster := c.groupOf(n)
	object := Object{Change: diff.Changed, Kind: n.GetKind(), Namespace: n.ID.Namespace, Name: n.ID.Name}
	if ch.Before == nil || ch.After == nil {
		object.Change, object.Fields = c.describeWhole(ctx, ch)
		all.add(cluster, item{group: in, object: &object})
		return 0
	}

	applied := slices.DeleteFunc(slices.Clone(ch.Fields), IgnoredDifferences(n))
	shown := slices.DeleteFunc(slices.Clone(applied), diff.Field.IsNoise)
	single, schema := splitSchema(n, shown)
	if len(schema) > 0 {
		one := object
		lines := values.MaskAll(diff.SchemaSummary(schema), c.Masker.Quotation)
		one.Fields = []Field{{
			Path:   "spec.versions[].schema",
			Lines:  lines,
			Causes: causesOf(c.CausingEdits(ctx, ch, &schema[0])),
		}}
		all.add(cluster, item{group: in, object: &one})
	}

	for _, f := range single {
		if c.shownByRelease(n, f) {
			continue
		}

		one := object
		edits := c.CausingEdits(ctx, ch, &f)
		// A secret may be too short to search for, or encoded by the chart.
		f.Secret = slices.ContainsFunc(edits, func(e Edit) bool {
			return e.Origin.Sensitive || values.NamesCredential(e.value)
		})
		one.Fields = []Field{{Path: f.Name, Lines: c.FieldMasker().Lines(n.GetKind(), f), Causes: causesOf(edits)}}
		if f.Reordered {
			one.Fields[0].Path += " (order)"
		}

		all.add(cluster, item{group: in, object: &one})
		for _, image := range imageChanges(ch, f) {
			all.add(cluster, item{group: in, image: Image{object.String(), image.Container, image.From, image.To}})
		}
	}

	if restarts(ch, applied) {
		all.add(cluster, item{group: in, restart: object.String()})
	}

	return c.describeRegenerated(ch, object, all) + len(ch.Fields) - len(shown)
}

// splitSchema takes out the changes of a CRD's schema if they are too many to show one by one.
func splitSchema(n *Node, fields []diff.Field) (single, schema []diff.Field) {
	const maxSingle = 5
	for _, f := range fields {
		if n.Kind == deploy.KindCRD && diff.InSchema(f) {
			schema = append(schema, f)
		} else {
			single = append(single, f)
		}
	}
	if len(schema) <= maxSingle {
		return fields, nil
	}
	return single, schema
}

func (c *Comparison) describeWhole(ctx context.Context, ch *Change) (kind string, fields []Field) {
	fields = []Field{{Causes: causesOf(c.CausingEdits(ctx, ch, nil))}}
	if ch.After == nil {
		if ch.Before.Role != deploy.Hook && ch.Before.Deletion() == nil && !ch.Before.KeptOnlyInGit {
			return diff.Kept, fields
		}
		return diff.Removed, fields
	}
	if n := ch.After; n.Kind != deploy.KindCRD { // A schema has thousands of lines.
		fields[0].Lines = c.FieldMasker().Lines(n.GetKind(), diff.Field{After: n.withoutRandomOutput()})
	}
	return diff.Added, fields
}

func causesOf(edits []Edit) []Cause {
	out := make([]Cause, len(edits))
	for i, e := range edits {
		out[i] = e.Cause
		out[i].File = finding.WithoutCredentials(e.Cause.File) // It may be the URL of a remote file.
	}
	return out
}

// shownByRelease reports whether a field of a resource is an input of its releases, whose rendered
// objects show the effect.
func (c *Comparison) shownByRelease(n *Node, f diff.Field) bool {
	bumped := false
	for _, r := range n.Releases {
		u := c.Upgrades[r]
		if u == nil || !slices.Equal(u.Before.Missing, u.After.Missing) { // No render shows what unknown values do.
			return false
		}
		isOfRelease := func(ch *Change) bool { return c.UpgradeOf(cmp.Or(ch.After, ch.Before)) == u }
		if len(u.After.Missing) > 0 &&
			!slices.ContainsFunc(c.Changes, isOfRelease) { // The input may matter together with those.
			return false
		}
		bumped = bumped || u.ChartChanged()
	}

	spelledOut := f.Key() == "releaseName" && len(n.Releases) == 1 && n.Releases[0].Key == n.Releases[0].InOtherRevision.Key
	ofBump := bumped && choosesChart(f)
	isInput := holdsValues(f) || ofBump || spelledOut
	return isInput && len(n.Releases) > 0
}

// groupOf returns the heading of an object and its cluster.
func (c *Comparison) groupOf(n *Node) (in group, cluster string) {
	switch in.name = "Manifests"; {
	case n.Owner != nil && n.Owner.OwnedBy(argocd.KindApplicationSet) && n.Destination() != "":
		in.name = n.Owner.Owner.String() // Its Applications are named after their clusters.
	case n.Owner != nil:
		in.name = n.Owner.String()
	}
	if c.isUnapplied(n) {
		in.name += ", not applied by any known cluster"
	}
	if u := c.UpgradeOf(n); u != nil {
		in.chart = u.BumpText()
	}
	return in, cmp.Or(n.Destination(), clusterName(n.Cluster()))
}

func clusterName(name string) string {
	if name == "." {
		return ""
	}
	return name
}

// imageChanges returns the container whose image a field changes, or that it adds or removes.
func imageChanges(ch *Change, f diff.Field) []Image {
	before := diff.Images(ch.Before.Unstructured)
	after := diff.Images(ch.After.Unstructured)
	containers := maps.Clone(before)
	maps.Copy(containers, after)
	for name := range containers {
		if before[name] == after[name] ||
			!strings.HasSuffix(strings.TrimSuffix(f.Name, ".image"), "ontainers[name="+name+"]") {
			continue
		}
		if f.Secret {
			return []Image{{Container: name, From: diff.Masked, To: diff.Masked}}
		}
		return []Image{{Container: name, From: before[name], To: after[name]}}
	}

	return customImage(ch.After, f)
}

// customImage returns the image that a field of a custom resource tells its operator to run. The
// field stands for the container.
func customImage(n *Node, f diff.Field) []Image {
	if apiserver.IsBuiltIn(n.GroupVersionKind()) || n.Kind == deploy.KindCRD || len(f.Path) < 2 || holdsValues(f) {
		return nil
	}

	key := strings.ToLower(f.Key())
	parent := f.Path[len(f.Path)-2]
	partOfImage := parent == "image" && slices.Contains([]string{"repository", "tag", "digest"}, key)
	isImage := strings.HasSuffix(key, "image") || key == "imagename" || partOfImage
	from, _ := f.Before.(string)
	to, _ := f.After.(string)
	switch {
	case !isImage || from == to:
		return nil
	case f.Secret:
		from = diff.Masked
		to = diff.Masked
	}

	return []Image{{Container: f.Name, From: from, To: to}}
}

// restarts reports whether the fields change the pod template of a workload, once defaults are applied.
func restarts(ch *Change, fields []diff.Field) bool {
	if !diff.RollsOut(ch.After.Unstructured) {
		return false
	}
	changed := hazard.Changed(ch.Before.Unstructured, ch.After.Unstructured, "spec.template")
	return slices.ContainsFunc(fields, func(f diff.Field) bool { return diff.Touches(changed, f.Name) })
}

func (c *Comparison) hazards() []Hazard {
	type key struct {
		resource, file, text string
		line                 int
	}
	out := []Hazard{}
	index := map[key]int{}
	for _, e := range c.Result.Entries {
		masker := lint.NewMasker(e)
		for _, f := range e.Findings {
			mask := masker.For(f)
			f.Fault = values.MaskAll(f.Fault, mask)
			h := Hazard{
				Severity:      f.Severity.String(),
				Code:          string(f.Code),
				File:          finding.WithoutCredentials(f.File),
				Line:          f.Position.Line,
				Message:       strings.TrimPrefix(f.Field+": "+f.Statement(), ": "),
				Field:         f.Field,
				Explanation:   f.Explanation(),
				StandIn:       f.StandIn,
				Remedy:        f.RemedyText(),
				WarningReason: f.WarningReason(),
				Incomplete:    f.Unchecked != "" || f.Code == finding.CheckFailed,
			}
			if f.StandIn {
				h.Message += finding.StandInNote
			}
			if e.Resource != nil {
				h.Resource = values.MaskAll(e.Resource, mask).String()
			}

			notRendered := e.Release != nil && e.Release.Rendered == nil
			objectsMissing := notRendered || e.Resource == nil
			if objectsMissing && f.Severity == finding.Error {
				h.Incomplete = true
			}

			k := key{h.Resource, h.File, h.Message, h.Line}
			if _, seen := index[k]; !seen {
				index[k], out = len(out), append(out, h)
			}

			out[index[k]].Clusters = appendNew(out[index[k]].Clusters, clusterName(e.Cluster))
		}
	}

	rank := map[string]int{string(finding.DataLoss): -2, string(finding.UpdateRefused): -1}
	slices.SortStableFunc(out, func(a, b Hazard) int {
		return cmp.Or(cmp.Compare(a.Severity, b.Severity), rank[a.Code]-rank[b.Code])
	})
	return out
}
