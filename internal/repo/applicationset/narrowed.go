package applicationset

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// NeedsCluster reports whether a set has a generator that asks something else than Git.
func NeedsCluster(set map[string]any) bool {
	return values.Any(table(set["spec"])["generators"], nil, func(at values.Path, _ any) bool {
		return len(at) > 0 &&
			slices.Contains(
				[]string{"clusters", "plugin", "pullRequest", "scmProvider", "clusterDecisionResource"},
				at[len(at)-1],
			)
	})
}

// selection is a clusters generator with all that its clusters must meet.
type selection struct {
	// at is the generator, and requirements have whole fields.
	at           string
	requirements []requirement
}

// Narrowed returns the field of a set by which it may select fewer clusters than an earlier version
// of it, empty if it cannot.
func Narrowed(before, after map[string]any) string {
	now := selections("spec", table(after["spec"]), nil)
	for _, old := range selections("spec", table(before["spec"]), nil) {
		if slices.ContainsFunc(now, func(s selection) bool { return s.beyond(old) == "" }) {
			continue
		}
		if i := slices.IndexFunc(now, func(s selection) bool { return s.at == old.at }); i >= 0 {
			return now[i].beyond(old)
		}
		return "spec.generators"
	}
	return ""
}

// selections returns the clusters generators that decide which Applications exist. The later ones of a merge do not.
func selections(field string, of map[string]any, above []requirement) []selection {
	with := func(list []requirement, at string, selector any) []requirement {
		list = slices.Clone(list)
		for _, r := range requirementsOf(table(selector)) {
			r.field = at + ".selector" + r.field
			if r.field == at+".selector.matchLabels" {
				r.field = values.Path{r.key}.Under(r.field)
			}
			list = append(list, r)
		}
		return list
	}
	var out []selection
	for i, entry := range list(of["generators"]) {
		generator := table(entry)
		at := fmt.Sprintf("%s.generators[%d]", field, i)
		own := with(above, at, generator["selector"])
		if clusters := table(generator["clusters"]); clusters != nil {
			out = append(out, selection{at, with(own, at+".clusters", clusters["selector"])})
		}
		out = slices.Concat(
			out,
			selections(at+".matrix", table(generator["matrix"]), own),
			selections(at+".merge", table(generator["merge"]), own),
		)
		if of["mergeKeys"] != nil {
			break
		}
	}

	return out
}

// beyond returns the field of the first requirement that does not follow from those of another selection.
func (s selection) beyond(other selection) string {
	for _, r := range s.requirements {
		if !slices.ContainsFunc(other.requirements, r.followsFrom) {
			return r.field
		}
	}
	return ""
}

func (r requirement) followsFrom(other requirement) bool {
	count := func(in, of []any) int {
		return len(slices.DeleteFunc(slices.Clone(of), func(value any) bool {
			return !slices.ContainsFunc(in, func(one any) bool { return text(one) == text(value) })
		}))
	}
	if r.key != other.key {
		return false
	}

	switch other.operator + " " + r.operator {
	case "In In":
		return count(r.values, other.values) == len(other.values)
	case "NotIn NotIn":
		return count(other.values, r.values) == len(r.values)
	case "In NotIn":
		return count(r.values, other.values) == 0
	case "In Exists", "Exists Exists", "DoesNotExist DoesNotExist", "DoesNotExist NotIn":
		return true
	}

	return false
}
