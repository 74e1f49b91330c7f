package report

import (
	"fmt"
	"text/tabwriter"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// writeValues prints the effective Helm values of a release, as YAML or as a table of their origins.
// It also prints them for a release with errors, because the values may be the cause.
func (l Listing) writeValues(entry *lint.Entry, secrets values.Redactor) error {
	leaves, err := l.collectLeaves(entry.Release)
	if err != nil {
		return err
	}
	if !l.ShowSecrets {
		maskLeaves(leaves, secrets)
	}

	printf(l.Out, "%s\n", l.heading(entry))
	if l.Origins {
		l.writeOrigins(entry, leaves)
		return nil
	}

	return writeYAML(l.Out, buildTree(leaves))
}

// collectLeaves flattens a release's values into leaves, each with its path and origin.
// It includes the chart's defaults if they were requested.
func (l Listing) collectLeaves(release *lint.Release) ([]values.Leaf, error) {
	effective := release.Effective
	if !l.Defaults || release.Chart == nil {
		return effective.Leaves(), nil
	}

	defaults, err := release.Tools.Schemas.Defaults(release.Chart)
	if err != nil {
		return nil, fmt.Errorf("read the defaults of chart %s: %w", release.Chart.Ref, err)
	}
	if defaults == nil {
		return effective.Leaves(), nil
	}

	defaultLayer := values.Tree(values.ChartDefault, "", defaults)
	releaseLayer := values.Tree(values.FreeForm, "", effective.Values())
	leaves := values.Merge(defaultLayer, releaseLayer).Leaves()

	// The release's values were merged as a single layer, so their individual origins have to be restored.
	for i, leaf := range leaves {
		if leaf.Origin.Kind != values.ChartDefault {
			leaves[i].Origin = effective.Origin(leaf.Path)
		}
	}

	return leaves, nil
}

// writeOrigins prints a table that shows where each value was set. The value comes last, because it may be long.
func (l Listing) writeOrigins(entry *lint.Entry, leaves []values.Leaf) {
	table := tabwriter.NewWriter(l.Out, 0, 0, 2, ' ', 0)
	printf(table, "VALUE OF\tSET BY\tFIELD\tLINE\tVALUE\n")

	for _, leaf := range leaves {
		setBy := leaf.Origin.Kind.String()
		if leaf.Origin.Source == values.SourceOperatorDefault {
			setBy = leaf.Origin.Source
		}

		field, fileLine := locateOrigin(entry, leaf.Origin)
		if !l.ShowSecrets {
			field = entry.Secrets().Text(field)
		}

		// The caller has decided on masking, so the value is formatted without its real path and origin.
		value := values.Printable(nil, leaf.Value, values.Origin{Kind: values.Derived})
		printf(table, "%s\t%s\t%s\t%s\t%s\n",
			oneLine(leaf.Path.String()), setBy, oneLine(field), oneLine(fileLine), oneLine(value))
	}

	_ = table.Flush() // The command checks standard output for errors when it ends.
}

// locateOrigin returns the field that sets a value and its "FILE:LINE", or dashes if no field sets the value.
func locateOrigin(entry *lint.Entry, origin values.Origin) (field, fileLine string) {
	if origin.Field == "" {
		return "-", "-"
	}

	position := entry.Locate(finding.Fault{}.At(origin))
	return origin.Field, fmt.Sprintf("%s:%d", position.File, position.Line)
}

// maskLeaves masks the secrets in the values and paths of the leaves, in place.
func maskLeaves(leaves []values.Leaf, secrets values.Redactor) {
	tree := buildTree(leaves)
	for i := range leaves {
		leaf := &leaves[i]
		isSetByOperator := leaf.Origin.Kind == values.Derived || leaf.Origin.Kind == values.Override

		switch {
		case leaf.Origin.Sensitive:
			leaf.Value = maskAllScalars(leaf.Value)
		case isSetByOperator:
			// The operator only sets the names of Secrets, so a key such as "password" is no reason to mask.
			leaf.Value = secrets.Value(nil, nil, leaf.Value)
		default:
			leaf.Value = secrets.Value(tree, leaf.Path, leaf.Value)
		}

		// A key can be a URL with credentials.
		for depth, key := range leaf.Path {
			leaf.Path[depth] = secrets.Text(key)
		}
	}
}

// maskAllScalars returns a copy of a value that keeps its structure but has every scalar masked.
func maskAllScalars(value any) any {
	switch typed := value.(type) {
	case map[string]any:
		masked := make(map[string]any, len(typed))
		for key, child := range typed {
			masked[values.WithoutCredentials(key)] = maskAllScalars(child)
		}
		return masked
	case []any:
		masked := make([]any, len(typed))
		for i, item := range typed {
			masked[i] = maskAllScalars(item)
		}
		return masked
	default:
		return values.Mask
	}
}

// buildTree assembles leaves into nested Helm values.
func buildTree(leaves []values.Leaf) map[string]any {
	builder := values.NewBuilder(values.FreeForm)
	for _, leaf := range leaves {
		builder.Set("", leaf.Value, leaf.Path...)
	}
	return values.Merge(builder.Layer()).Values()
}
