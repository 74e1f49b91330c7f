package status

import (
	"cmp"
	"fmt"
	"strings"
	"text/tabwriter"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func detail(u *unstructured.Unstructured) string {
	switch u.GetKind() {
	case "HarborConnection", "ClusterHarborConnection":
		return finding.WithoutCredentials(values.StringAt(u.Object, "spec", "baseURL"))
	case "Robot":
		if expires := values.StringAt(u.Object, "status", "expiresAt"); expires != "" {
			return values.StringAt(u.Object, "status", "username") + ", expires " + expires
		}
		return values.StringAt(u.Object, "status", "username")
	case "RetentionPolicy":
		schedule := values.StringAt(u.Object, "status", "schedule")
		forecast, known := values.At(u.Object, "status", "forecast").(map[string]any)
		if schedule == "" {
			return "no schedule"
		}
		if !known {
			return fmt.Sprintf("schedule %q", schedule)
		}
		text := fmt.Sprintf(
			"schedule %q, the next run deletes %v of %v artifacts",
			schedule,
			cmp.Or[any](forecast["wouldDelete"], 0),
			cmp.Or[any](forecast["total"], 0),
		)
		if tied := forecast["tiesRetained"]; tied != nil {
			text += fmt.Sprintf(", less at least %v that win a tie", tied)
		}
		return text
	}

	return ""
}

// Text describes resources for people: a row for each resource, then the problems.
func Text(resources []Resource) string {
	var b strings.Builder
	out := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	row := func(indent string, cells ...string) {
		for i, cell := range cells {
			cells[i] = strings.Join(strings.Fields(strings.ToValidUTF8(cell, "?")), " ")
		}
		_, _ = fmt.Fprintln(out, indent+strings.Join(cells, "\t")) // A strings.Builder does not fail.
	}
	ready := 0
	heading := "Problems"
	for _, resource := range resources {
		if resource.Ready {
			ready++
		}
	}

	if len(resources) > 0 {
		row("", fmt.Sprintf("Harbor: %d of %d resources ready", ready, len(resources)))
	}

	for _, resource := range resources {
		row("  ", resource.title(), resource.state(), resource.Detail)
	}

	for _, resource := range resources {
		for _, p := range resource.Problems {
			row("\n", heading)
			heading = ""
			row("  ", resource.title()+": "+p.Reason+": "+p.Message)
			if p.Remedy != "" {
				row("    ", "Fix: "+p.Remedy)
			}
			row("    ", "Next: "+p.Next)
		}
	}

	_ = out.Flush()
	var text strings.Builder
	for line := range strings.Lines(strings.ReplaceAll(b.String(), "\n\n\n", "\n\n")) {
		text.WriteString(strings.TrimRight(line, " \n") + "\n")
	}

	return text.String()
}

func (r Resource) title() string {
	if r.Namespace == "" {
		return r.Kind + " " + r.Name
	}
	return r.Kind + " " + r.Namespace + "/" + r.Name
}

func (r Resource) state() string {
	switch {
	case r.Suspended:
		return "Suspended"
	case r.Ready:
		return "Ready"
	}
	return r.Problems[0].Reason
}
