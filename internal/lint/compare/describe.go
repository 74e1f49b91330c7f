package compare

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// Diff describes the change. Its hazards are the findings that Result has when it is called, so ignores can be applied first.
func (c *Comparison) Diff(ctx context.Context) (*Diff, error) {
	out := &Diff{Hazards: c.hazards()}
	for _, r := range c.head.releases {
		if r.same {
			out.Unchanged++
		}
	}
	visible := map[*upgrade]bool{}
	for _, ch := range c.changes {
		if ch.before == nil || ch.after == nil || slices.ContainsFunc(ch.fields, func(f diff.Field) bool { return !f.Noise() }) {
			visible[c.upgradeOf(cmp.Or(ch.after, ch.before))] = true
		}
	}
	c.eachUpgrade(func(u *upgrade) {
		if visible[u] {
			u.probed(ctx)
		}
	})
	var all folder
	for _, ch := range c.changes {
		out.Folded += c.describe(ctx, ch, &all)
	}
	out.Releases = all.releases()
	return out, interrupted(ctx)
}

// describe adds the visible parts of a change, and returns the number of the others.
func (c *Comparison) describe(ctx context.Context, ch *change, all *folder) (folded int) {
	n, known := cmp.Or(ch.after, ch.before), c.masker().Known
	in, cluster := c.groupOf(n)
	object := Object{Change: diff.Changed, Kind: n.GetKind(), Namespace: known(n.id.namespace), Name: known(n.id.name)}
	if ch.before == nil || ch.after == nil {
		object.Change, object.Fields = c.describeWhole(ctx, ch)
		all.add(cluster, item{group: in, object: &object})
		return 0
	}
	applied := slices.DeleteFunc(slices.Clone(ch.fields), ignoredDifferences(n))
	shown := slices.DeleteFunc(slices.Clone(applied), diff.Field.Noise)
	single, schema := splitSchema(n, shown)
	if len(schema) > 0 {
		one, lines := object, diff.SchemaSummary(schema)
		for i := range lines {
			lines[i] = known(lines[i])
		}
		one.Fields = []Field{{Path: "spec.versions[].schema", Lines: lines, Causes: c.causesOf(c.causes(ctx, ch, &schema[0]))}}
		all.add(cluster, item{group: in, object: &one})
	}
	for _, f := range single {
		if c.shownByRelease(n, f) {
			continue
		}
		one, edits := object, c.causes(ctx, ch, &f)
		// A secret may be too short to search for, or encoded by the chart.
		f.Secret = slices.ContainsFunc(edits, func(e edit) bool { return e.origin.Sensitive || secretPath(e.value) })
		one.Fields = []Field{{Path: known(f.Name), Lines: c.masker().Lines(n.GetKind(), f), Causes: c.causesOf(edits)}}
		if f.Reordered {
			one.Fields[0].Path += " (order)"
		}
		all.add(cluster, item{group: in, object: &one})
		for _, image := range imageChanges(ch, f) {
			all.add(cluster, item{group: in, image: Image{object.String(), known(image.Container), known(image.From), known(image.To)}})
		}
	}
	if restarts(ch, applied) {
		all.add(cluster, item{group: in, restart: object.String()})
	}
	return ch.random + len(ch.fields) - len(shown)
}

// splitSchema takes out the changes of a CRD's schema if they are too many to show one by one.
func splitSchema(n *node, fields []diff.Field) (single, schema []diff.Field) {
	const maxSingle = 5
	for _, f := range fields {
		if n.id.kind == kindCRD && diff.InSchema(f) {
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

func (c *Comparison) describeWhole(ctx context.Context, ch *change) (kind string, fields []Field) {
	fields = []Field{{Causes: c.causesOf(c.causes(ctx, ch, nil))}}
	if ch.after == nil {
		if ch.before.role != hook && deletionOf(ch.before) == nil {
			return diff.Kept, fields
		}
		return diff.Removed, fields
	}
	if n := ch.after; n.id.kind != kindCRD { // A schema has thousands of lines.
		fields[0].Lines = c.masker().Lines(n.GetKind(), diff.Field{After: n.stable()})
	}
	return diff.Added, fields
}

func (c *Comparison) causesOf(edits []edit) []Cause {
	out := make([]Cause, len(edits))
	for i, e := range edits {
		out[i] = e.cause
		out[i].What = c.masker().Known(e.cause.What)
	}
	return out
}

// shownByRelease reports whether a field of a resource is an input of its releases, whose rendered objects show the effect.
func (c *Comparison) shownByRelease(n *node, f diff.Field) bool {
	bumped := false
	for _, r := range n.installs {
		u := c.upgrades[r]
		if u == nil {
			return false
		}
		bumped = bumped || u.chartChanged()
	}
	spelledOut := f.Key() == "releaseName" && len(n.installs) == 1 && n.installs[0].Key == n.installs[0].twin.Key
	return len(n.installs) > 0 && (holdsValues(f) || bumped && choosesChart(f) || spelledOut)
}

// groupOf returns the heading of an object and its cluster.
func (c *Comparison) groupOf(n *node) (in group, cluster string) {
	switch in.name = "Manifests"; {
	case n.owner != nil && n.owner.ownedBy(kindApplicationSet) && n.destination() != "":
		in.name = n.owner.owner.String() // Its Applications are named after their clusters.
	case n.owner != nil:
		in.name = n.owner.String()
	}
	if n.unapplied() {
		in.name += ", not applied by any known cluster"
	}
	if u := c.upgradeOf(n); u != nil {
		in.chart = u.bumpText()
	}
	return in, cmp.Or(n.destination(), clusterName(n.cluster()))
}

func clusterName(name string) string {
	if name == "." {
		return ""
	}
	return name
}

// imageChanges returns the container whose image a field changes, or that it adds or removes.
func imageChanges(ch *change, f diff.Field) []Image {
	before, after := diff.Images(ch.before.Unstructured), diff.Images(ch.after.Unstructured)
	containers := maps.Clone(before)
	maps.Copy(containers, after)
	for name := range containers {
		if before[name] == after[name] || !strings.HasSuffix(strings.TrimSuffix(f.Name, ".image"), "ontainers[name="+name+"]") {
			continue
		}
		if f.Secret {
			return []Image{{Container: name, From: diff.Masked, To: diff.Masked}}
		}
		return []Image{{Container: name, From: before[name], To: after[name]}}
	}
	return customImage(ch.after, f)
}

// customImage returns the image that a field of a custom resource tells its operator to run. The field stands for the container.
func customImage(n *node, f diff.Field) []Image {
	if apiserver.Knows(n.GroupVersionKind()) || n.id.kind == kindCRD || len(f.Path) < 2 || holdsValues(f) {
		return nil
	}
	key, parent := strings.ToLower(f.Key()), f.Path[len(f.Path)-2]
	isImage := strings.HasSuffix(key, "image") || key == "imagename" || parent == "image" && slices.Contains([]string{"repository", "tag", "digest"}, key)
	from, _ := f.Before.(string)
	to, _ := f.After.(string)
	switch {
	case !isImage || from == to:
		return nil
	case f.Secret:
		from, to = diff.Masked, diff.Masked
	}
	return []Image{{Container: f.Name, From: from, To: to}}
}

// unapplied reports whether an object comes from a file that is left out by the Flux Kustomizations which apply its repository.
func (n *node) unapplied() bool {
	d := n.entry.Document
	if d.Cluster != "" || d.Built != nil || d.AppliedBy() != nil || d.ChartFolder != "" {
		return false
	}
	// What starts a cluster is applied by hand.
	if kind := identify(d.Object).kind; kind != kindHelmRelease && !apiserver.Knows(d.GroupVersionKind()) {
		return false
	}
	return n.side.appliedByFlux()
}

// restarts reports whether the fields change the pod template of a workload, once defaults are applied.
func restarts(ch *change, fields []diff.Field) bool {
	if !diff.RollsOut(ch.after.Unstructured) {
		return false
	}
	changed := hazard.Changed(ch.before.Unstructured, ch.after.Unstructured, "spec.template")
	return slices.ContainsFunc(fields, func(f diff.Field) bool { return diff.Touches(changed, f.Name) })
}

func (c *Comparison) hazards() []Hazard {
	type key struct {
		resource, file, text string
		line                 int
	}
	out, index := []Hazard{}, map[key]int{}
	for _, e := range c.Result.Entries {
		for _, f := range e.Findings {
			h := Hazard{
				Severity: f.Severity.String(), Code: string(f.Code), File: f.File, Line: f.Position.Line, Message: strings.TrimPrefix(f.Field+": "+f.Message, ": "),
				Remedy: f.Remedy, Incomplete: f.Unchecked != "" || f.Code == finding.CheckFailed,
			}
			if f.Text() == f.Message {
				h.Remedy = "" // It is printed below the message, which has it already.
			}
			if e.Resource != nil {
				h.Resource = e.Resource.String()
			}
			h.Incomplete = h.Incomplete || f.Severity == finding.Error && (e.Resource == nil || e.Release != nil && e.Release.Rendered == nil)
			k := key{h.Resource, h.File, h.Message, h.Line}
			if _, seen := index[k]; !seen {
				index[k], out = len(out), append(out, h)
			}
			out[index[k]].Clusters = appendNew(out[index[k]].Clusters, clusterName(e.Cluster))
		}
	}
	rank := map[string]int{string(finding.DataLoss): -2, string(finding.UpdateRefused): -1}
	slices.SortStableFunc(out, func(a, b Hazard) int { return cmp.Or(cmp.Compare(a.Severity, b.Severity), rank[a.Code]-rank[b.Code]) })
	return out
}
