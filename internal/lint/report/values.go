package report

import (
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Listing prints what the release of an entry consists of. The run must have kept its chart and objects.
type Listing struct {
	Out  io.Writer
	Logf func(format string, args ...any)
	// OnlyValues prints the values instead of the objects.
	OnlyValues, ShowSecrets bool
	// Origins prints the values as a table with what set them, and Defaults includes those of the chart.
	Origins, Defaults bool
	// RBAC prints the objects that an administrator creates instead of those that are applied.
	RBAC bool
}

// Write prints and counts the releases that are written in the files.
func (c Listing) Write(result *lint.Result) (printed int, err error) {
	secrets := lint.Secrets(result.Entries...)
	for _, e := range result.Entries {
		show := c.objects
		if c.OnlyValues {
			show = c.values
			e.KeepValuesFindings(c.Defaults)
		}
		if err == nil && e.Release != nil && e.Parent == nil {
			printed++
			if printed > 1 {
				printf(c.Out, "---\n")
			}
			err = show(e, secrets.With(lint.SecretValues(e)))
		}
	}

	return printed, err
}

// masked returns a text about an entry as the listing shows it.
func (c Listing) masked(e *lint.Entry, text string) string {
	if c.ShowSecrets {
		return text
	}
	return lint.NewMasker(e).Text(text)
}

func (c Listing) title(e *lint.Entry) string {
	text := "# " + c.masked(e, e.Resource.String())
	if e.Cluster != "" {
		text += " of " + e.Cluster
	}
	if e.Application() != "" {
		text += ", Application " + c.masked(e, e.Application())
	}
	if e.Release.Chart == nil {
		return oneLine(text + ", chart not found")
	}
	return oneLine(text + ", chart " + e.Release.Chart.Ref.String())
}

// values prints the effective values, also those of a release with errors: they may be the cause.
func (c Listing) values(e *lint.Entry, secrets values.Redactor) (err error) {
	var defaults map[string]any
	if r := e.Release; c.Defaults && r.Chart != nil {
		if defaults, err = r.Tools.Schemas.Defaults(r.Chart); err != nil {
			return fmt.Errorf("read the defaults of chart %s: %w", r.Chart.Ref, err)
		}
	}

	all := leaves(e.Release.Effective, defaults)
	if !c.ShowSecrets {
		mask(all, secrets)
	}
	if c.Origins {
		c.writeOrigins(e, all)
		return nil
	}

	printf(c.Out, "%s\n", c.title(e))
	return writeYAML(c.Out, treeOf(all))
}

// mask removes the secrets from leaves. What the operator derives or overrides can only be the name
// of a Secret, whatever its key.
func mask(all []values.Leaf, secrets values.Redactor) {
	root := treeOf(all)
	for i := range all {
		switch l := &all[i]; {
		case l.Origin.Sensitive:
			l.Value = allMasked(l.Value)
		case l.Origin.Kind == values.Derived, l.Origin.Kind == values.Override:
			l.Value = secrets.Value(nil, nil, l.Value)
		default:
			l.Value = secrets.Value(root, l.Path, l.Value)
		}
		for step, key := range all[i].Path { // A key can be a URL.
			all[i].Path[step] = secrets.Text(key)
		}
	}
}

func treeOf(all []values.Leaf) map[string]any {
	tree := values.NewBuilder(values.FreeForm)
	for _, l := range all {
		tree.Set("", l.Value, l.Path...)
	}
	return values.Merge(tree.Layer()).Values()
}

// writeOrigins prints a table of the values and what set them, with its line. The value is the last
// column, since it may be long.
func (c Listing) writeOrigins(e *lint.Entry, all []values.Leaf) {
	printf(c.Out, "%s\n", c.title(e))
	table := tabwriter.NewWriter(c.Out, 0, 0, 2, ' ', 0)
	printf(table, "VALUE OF\tSET BY\tFIELD\tLINE\tVALUE\n")
	for _, l := range all {
		text := values.Printable(nil, l.Value, values.Origin{Kind: values.Derived})
		field := "-"
		line := "-"
		layer := l.Origin.Kind.String()
		if l.Origin.Field != "" {
			written := e.Locate(finding.Fault{}.At(l.Origin))
			field, line = l.Origin.Field, fmt.Sprintf("%s:%d", written.File, written.Line)
		}
		if l.Origin.Source == values.SourceOperatorDefault {
			layer = l.Origin.Source
		}
		if !c.ShowSecrets {
			field = e.Secrets().Text(field)
		}

		printf(
			table,
			"%s\t%s\t%s\t%s\t%s\n",
			oneLine(l.Path.String()),
			layer,
			oneLine(field),
			oneLine(line),
			oneLine(text),
		)
	}

	_ = table.Flush() // standard output is checked at the end
}

// leaves returns the effective values, with the chart's defaults where they were requested.
func leaves(effective values.Effective, defaults map[string]any) []values.Leaf {
	if defaults == nil {
		return effective.Leaves()
	}
	above := values.Tree(values.FreeForm, "", effective.Values())
	merged := values.Merge(values.Tree(values.ChartDefault, "", defaults), above).Leaves()
	for i, l := range merged {
		if l.Origin.Kind != values.ChartDefault {
			merged[i].Origin = effective.Origin(l.Path)
		}
	}
	return merged
}

// allMasked returns a copy of a value with each leaf masked.
func allMasked(value any) any {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, child := range v {
			out[values.WithoutCredentials(key)] = allMasked(child)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = allMasked(item)
		}
		return out
	}

	return values.Mask
}
