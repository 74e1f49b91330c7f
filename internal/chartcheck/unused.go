package chartcheck

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Prober tells whether two requests render the same; see render.Prepared.Probe.
type Prober interface {
	Probe(ctx context.Context, req render.Request) (digest string, err error)
}

// maxProbes is how many renders may be spent on each kind of warning of one release. What is not
// confirmed by then is not reported.
const maxProbes = 48

// Confirmed replaces the warnings of CheckValues about unused keys and quoted booleans by those
// that rendering confirms. They stay as they are if the release does not render.
func (r Release) Confirmed(
	ctx context.Context,
	tools Tools,
	prober Prober,
	faults []finding.Fault,
) ([]finding.Fault, error) {
	unused, err := tools.Schemas.Suspects(ctx, r.Chart, r.Effective)
	if _, unusable := errors.AsType[*chart.Problem](err); unusable {
		return faults, nil // They say so.
	}

	refused := func(s schema.Suspect) bool {
		return slices.ContainsFunc(faults, func(f finding.Fault) bool {
			return f.Code == finding.SchemaViolation && f.Field == s.Fault.Field
		})
	}
	unused, quoted := slices.DeleteFunc(
		slices.DeleteFunc(unused, refused),
		r.forAnotherTool,
	), slices.DeleteFunc(
		r.quotedFalse(tools),
		refused,
	)
	unused = r.withLostKeys(ctx, tools, unused)
	if err != nil || len(unused)+len(quoted) == 0 {
		return faults, err
	}

	x := experiment{release: r, prober: prober, left: maxProbes}
	if x.baseline, err = prober.Probe(ctx, r.Request()); err != nil {
		return faults, nil //nolint:nilerr // the render reports why it fails
	}

	faults = slices.DeleteFunc(faults, func(f finding.Fault) bool {
		ofRender := f.Object != finding.Object{}
		return f.Code == finding.UnknownValue || (f.Code == finding.ValueMisread && !ofRender)
	})
	faults = append(faults, x.withoutEffect(ctx, unused)...)
	x.left = maxProbes
	for _, s := range quoted {
		if x.left > 0 && !x.same(ctx, []schema.Suspect{s}, func(table map[string]any, key string) {
			table[key] = false
		}) {
			faults = append(faults, s.Fault)
		}
	}

	return faults, nil
}

// withLostKeys puts the keys that copied maps lose in front of the other suspects.
func (r Release) withLostKeys(ctx context.Context, tools Tools, others []schema.Suspect) []schema.Suspect {
	lost := r.lostKeys(ctx, tools)
	others = slices.DeleteFunc(others, func(other schema.Suspect) bool {
		return slices.ContainsFunc(lost, func(s schema.Suspect) bool { return slices.Equal(s.Path, other.Path) })
	})
	return append(lost, others...)
}

// forAnotherTool reports whether a YAML file of the chart that Helm does not evaluate names the
// whole path of a key as a value.
func (r Release) forAnotherTool(s schema.Suspect) bool {
	if s.Likely {
		return false
	}
	loaded, err := r.Chart.Shared()
	return err == nil && slices.ContainsFunc(loaded.Files, func(f *helmchart.File) bool {
		return strings.HasSuffix(f.Name, ".yaml") && !strings.Contains(f.Name, "/") &&
			bytes.Contains(f.Data, []byte(": "+s.Path.String()+"\n"))
	})
}

// experiment renders a release with edited values.
type experiment struct {
	release  Release
	prober   Prober
	baseline string
	left     int
}

// withoutEffect returns the warnings about the keys that change nothing. All are tried at once, and
// a batch with an effect is halved. A new value does not show a key that only has to be set, and a
// new name does not show one that repeats a fallback, so both are tried.
func (x *experiment) withoutEffect(ctx context.Context, batch []schema.Suspect) []finding.Fault {
	if len(batch) == 0 || x.left <= 0 {
		return nil
	}
	if x.same(ctx, batch, changeValue) && x.same(ctx, batch, changeName) {
		out := make([]finding.Fault, len(batch))
		for i, s := range batch {
			out[i] = s.Fault
		}
		return out
	}
	if len(batch) == 1 {
		return nil
	}

	half := len(batch) / 2
	return append(x.withoutEffect(ctx, batch[:half]), x.withoutEffect(ctx, batch[half:])...)
}

// same reports whether the release renders as before with an edit at each key. A render that fails shows an effect.
func (x *experiment) same(
	ctx context.Context,
	batch []schema.Suspect,
	edit func(table map[string]any, key string),
) bool {
	x.left--
	request := x.release.Request()
	for _, s := range batch {
		if table, _ := values.At(request.Values, s.Path[:len(s.Path)-1]...).(map[string]any); table != nil {
			edit(table, s.Path[len(s.Path)-1])
		}
	}
	digest, err := x.prober.Probe(ctx, request)
	return err == nil && digest == x.baseline
}

const probeMark = "probe"

// changeName renames a key. Removing it could leave an empty map, which templates do notice.
func changeName(table map[string]any, key string) {
	table[key+probeMark] = table[key]
	delete(table, key)
}

func changeValue(table map[string]any, key string) { table[key] = changed(table[key]) }

// changed returns another value of the same type. Maps and lists are changed in place.
func changed(value any) any {
	switch v := value.(type) {
	case bool:
		return !v
	case float64:
		return v + 1
	case string:
		return probeMark + v
	case []any:
		for i := range v {
			v[i] = changed(v[i])
		}
		return append(v, probeMark)
	case map[string]any:
		for key := range v {
			changeValue(v, key)
		}
		v[probeMark] = probeMark
		return v
	}

	return probeMark
}

// quotedFalse returns the strings that are meant to switch something off.
func (r Release) quotedFalse(tools Tools) []schema.Suspect {
	var out []schema.Suspect
	for _, leaf := range r.Effective.Leaves() {
		text, _ := leaf.Value.(string)
		if len(text) > len("false") || !slices.Contains([]string{"false", "no", "off", "0"}, strings.ToLower(text)) ||
			leaf.Origin.Field == "" {
			continue
		}

		key := leaf.Path[len(leaf.Path)-1]
		fallback := values.At(tools.Schemas.Known(r.Chart), leaf.Path...)
		tested := tools.Schemas.Tests(r.Chart, leaf.Path)
		_, isBoolean := fallback.(bool)
		isUndeclaredSwitch := fallback == nil && key == "enabled" && tested
		if !isBoolean && !isUndeclaredSwitch {
			continue
		}

		f := Fault(
			finding.Warning,
			finding.ValueMisread,
			"",
			"is a string where the chart expects a boolean, and any string counts as true",
		).At(leaf.Origin)
		f.Remedy = "write false without quotes"
		// GitLab's charts ask for the type of a switch to see whether it is set, not to read a string.
		mayReadString := !r.StrictTypes && tools.Schemas.AsksType(r.Chart, leaf.Path)
		out = append(out, schema.Suspect{Path: leaf.Path, Fault: f, Likely: tested && !mayReadString})
	}

	return out
}
