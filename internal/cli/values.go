package cli

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func (c *command) valuesCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "values [flags] -f FILE", Short: "Print the effective chart values", RunE: c.run(c.values)}
	c.addFileFlag(cmd)
	c.addChartsFlag(cmd)
	c.addShowSecretsFlag(cmd)
	cmd.Flags().BoolVar(&c.origins, "origins", false, "list each value with the layer, the field and the line that set it")
	cmd.Flags().BoolVar(&c.defaults, "defaults", false, "include the chart's default values")
	return cmd
}

// values prints the effective values of every resource, also of one with errors: its values may be the cause.
func (c *command) values(ctx context.Context, _ []string) (int, error) {
	return c.printEach(ctx, request{noRender: true, onlyValues: true, defaults: c.defaults}, func(name string, result *reviewed, at func(field string) position) error {
		if c.origins {
			c.writeOrigins(name, result, at)
			return nil
		}
		return c.writeValues(name, result)
	})
}

// showing prints the result of a resource. The function tells where a field of it was written.
type showing func(name string, result *reviewed, at func(field string) position) error

// printEach reviews the files of -f and prints the result of each resource. Its faults go to standard error.
func (c *command) printEach(ctx context.Context, req request, show showing) (int, error) {
	in, err := c.load(ctx, c.files)
	if err != nil {
		return 0, err
	}
	var r report
	printed, charts := 0, installed{}
	for _, d := range in.documents {
		if charts.covers(d) {
			continue
		}
		checked, err := in.check(ctx, d, req)
		if err != nil {
			return 0, err
		}
		if req.onlyValues {
			checked.faults = aboutValues(d, checked, req.defaults)
		}
		r.add(d, checked)
		result := checked.review
		charts.add(result)
		if result == nil || !result.hasChart {
			continue
		}
		name := d.title()
		for _, one := range append([]*reviewed{result}, result.others...) {
			if printed++; printed > 1 {
				printf(c.Stdout, "---\n")
			}
			if err := show(name, one, func(field string) position { return in.position(d, field) }); err != nil {
				return 0, err
			}
		}
	}
	r.writeLines(c.Stderr)
	if printed == 0 && r.summary.Failed == 0 {
		return 0, fmt.Errorf("no resources with chart values found in %s", strings.Join(c.files, ", "))
	}
	return r.code(), nil
}

// aboutValues returns the errors, and the warnings of what the values would be with something that is missing.
func aboutValues(d document, c checked, withDefaults bool) []located {
	out := slices.DeleteFunc(slices.Clone(c.faults), func(f located) bool {
		matters := f.fault.Code == finding.ManifestInvalid || f.fault.Code == finding.ValuesReferenceInvalid || f.fault.Code == finding.ChartPending && withDefaults
		return f.fault.Severity == finding.Warning && !matters
	})
	if c.review == nil {
		return out
	}
	for _, one := range append([]*reviewed{c.review}, c.review.others...) {
		if len(one.missing) > 0 {
			out = append(out, located{d.position("spec"), finding.Fault{
				Severity: finding.Warning, Code: finding.ReferenceMissing, Field: "spec",
				Message: "some values are left out, since their source is not known here: " + strings.Join(one.missing, ", "),
			}})
		}
	}
	return out
}

// title names the resource of a document, and the cluster that it is for.
func (d document) title() string {
	if d.cluster != "" {
		return d.resource().String() + " of " + d.cluster
	}
	return d.resource().String()
}

func title(name string, result *reviewed) string {
	if result.application != "" {
		name += ", Application " + result.application
	}
	if result.chart == "" {
		return "# " + name + ", chart not found"
	}
	return "# " + name + ", chart " + result.chart
}

func (c *command) writeValues(name string, result *reviewed) error {
	tree := map[string]any{}
	for _, l := range leaves(result) {
		value := l.Value
		if !c.showSecrets {
			value = mapLeaves(l.Path, value, func(p values.Path, v any) any {
				if values.Printable(p, v, l.Origin) == maskText {
					return maskText
				}
				return v
			})
		}
		set(tree, l.Path, value)
	}
	text, err := yaml.Marshal(tree)
	if err != nil {
		return fmt.Errorf("write the values of %s: %w", name, err)
	}
	printf(c.Stdout, "%s\n%s", title(name, result), text)
	return nil
}

func set(tree map[string]any, p values.Path, value any) {
	for _, key := range p[:len(p)-1] {
		next, ok := tree[key].(map[string]any)
		if !ok {
			next = map[string]any{}
			tree[key] = next
		}
		tree = next
	}
	tree[p[len(p)-1]] = value
}

// writeOrigins prints a table of the values and what set them, with its line. The value is the last column, since it may be long.
func (c *command) writeOrigins(name string, result *reviewed, at func(field string) position) {
	printf(c.Stdout, "%s\n", title(name, result))
	table := tabwriter.NewWriter(c.Stdout, 0, 0, 2, ' ', 0)
	printf(table, "VALUE OF\tSET BY\tFIELD\tLINE\tVALUE\n")
	for _, l := range leaves(result) {
		text := l.Text()
		if c.showSecrets {
			text = values.Printable(nil, l.Value, values.Origin{Kind: values.Derived})
		}
		field, line, layer := "-", "-", l.Origin.Kind.String()
		if l.Origin.Field != "" {
			written := at(l.Origin.Field)
			field, line = l.Origin.Field, fmt.Sprintf("%s:%d", written.file, written.line)
		}
		if l.Origin.Source == values.SourceOperatorDefault {
			layer = l.Origin.Source
		}
		printf(table, "%s\t%s\t%s\t%s\t%s\n", l.Path, layer, field, line, text)
	}
	_ = table.Flush() // standard output is checked at the end
}

// leaves returns the effective values, with the chart's defaults where they were requested.
func leaves(result *reviewed) []values.Leaf {
	if result.defaults == nil {
		return result.effective.Leaves()
	}
	above := values.Tree(values.FreeForm, "", result.effective.Values())
	merged := values.Merge(values.Tree(values.ChartDefault, "", result.defaults), above).Leaves()
	for i, l := range merged {
		if l.Origin.Kind != values.ChartDefault {
			merged[i].Origin = result.effective.Origin(l.Path)
		}
	}
	return merged
}

// maskText replaces a secret value. A value with this text is printed in quotes.
const maskText = "[masked]"

// mapLeaves returns a copy of a value with each leaf replaced.
func mapLeaves(p values.Path, value any, replace func(values.Path, any) any) any {
	child := func(key string) values.Path { return append(append(values.Path{}, p...), key) }
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, item := range v {
			out[key] = mapLeaves(child(key), item, replace)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = mapLeaves(child(strconv.Itoa(i)), item, replace)
		}
		return out
	}
	return replace(p, value)
}
