package chartcheck

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// duplicateKeys reports each key that is set twice at the first object that has it, and counts the
// others: one helper can reach them all.
func (r Release) duplicateKeys(rendered render.Result) []finding.Fault {
	var out []finding.Fault
	var others []int
	reportedBy := map[string]int{}
	occurrences := map[int][]string{}
	for _, w := range duplicatesOf(rendered) {
		adds := false
		repeats := map[int]bool{}
		for _, key := range w.Keys {
			i, known := reportedBy[key]
			if !known {
				i = len(out)
				adds = true
				reportedBy[key] = i
			} else if i < len(out) {
				repeats[i] = true
			}
			// It names no object, so that one can be renamed or moved.
			occurrences[i] = append(occurrences[i], finding.Digest(r.Chart.Ref.Name+" "+key))
		}

		for i := range repeats {
			others[i]++
		}

		if !adds && len(repeats) > 0 {
			continue
		}

		f := Fault(finding.Warning, finding.FieldDuplicate, r.Fields.Spec, DuplicateMessage(r.Chart.Ref, w.Text))
		f = f.WithSource(w.Template)
		f.Remedy = "set it only once, in your values or in the template"
		f.Template, f.Subject = w.Template, w.Object.String()
		out, others = append(out, f), append(others, 0)
	}

	for i, n := range others {
		out[i].Value = finding.Occurrences(occurrences[i])
		out[i] = out[i].AndOthers(n)
	}

	return out
}

// DuplicateMessage returns the message for the text of a warning about a template.
func DuplicateMessage(of chart.Ref, text string) string {
	return fmt.Sprintf("chart %s: %s", of, text)
}

// duplicatesOf returns the warnings about duplicate keys. Those of hooks come last, since Flux may
// accept a hook and refuses the others.
func duplicatesOf(rendered render.Result) []render.Warning {
	var ofObjects, ofHooks []render.Warning
	for _, w := range rendered.Warnings {
		switch {
		case w.Reason != render.DuplicateKey:
		case slices.ContainsFunc(rendered.Hooks, func(h render.Hook) bool {
			return object.RefOf(h.Object) == w.Object
		}):
			ofHooks = append(ofHooks, w)
		default:
			ofObjects = append(ofObjects, w)
		}
	}
	return append(ofObjects, ofHooks...)
}

// RepeatedValues warns of the keys that the text of a layer sets twice.
func RepeatedValues(layer values.Layer, keys []values.Duplicate) []finding.Fault {
	out := make([]finding.Fault, len(keys))
	for i, key := range keys {
		f := Fault(
			finding.Warning,
			finding.FieldDuplicate,
			"",
			"is written twice in its map, and Helm silently drops the first",
		)
		f.Value = finding.Digest(key.Path.String())
		out[i] = f.Advise("merge the two").At(layer.OriginOf(key.Path))
	}
	return out
}
