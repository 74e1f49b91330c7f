package checks

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// withMisplacedValues rewrites the problem of each unknown field that is a chart value indented too
// little, or is the field of the values at a wrong depth. A newer CRD does not explain such a
// field, so it gets the severity that recheck gives it, which takes the bundled CRD to be the
// cluster's.
func withMisplacedValues(
	c *lint.Cluster,
	d *repo.Document,
	problems []objectcheck.Problem,
	recheck func() []objectcheck.Problem,
) []objectcheck.Problem {
	var certain []objectcheck.Problem
	for i, p := range problems {
		if p.Code != finding.FieldUnknown || p.Suggestion != "" {
			continue
		}

		rule, remedy := misplacement(c, d, p.Path)
		if rule == "" {
			continue
		}
		if certain == nil {
			certain = recheck()
		}

		at := slices.IndexFunc(certain, func(other objectcheck.Problem) bool {
			return other.Code == p.Code && slices.Equal(other.Path, p.Path)
		})
		if at >= 0 {
			p = certain[at]
		}

		p.Rule = rule
		p.Remedy = remedy
		p.Fixes = nil
		problems[i] = p
	}

	return problems
}

// misplacement says what is wrong with an unknown field and what to do, or nothing if the field has
// no relation to a release's values.
func misplacement(c *lint.Cluster, d *repo.Document, path values.Path) (rule, remedy string) {
	if len(path) == 0 {
		return "", ""
	}

	parent := path[:len(path)-1].String()
	key := path[len(path)-1]
	for _, e := range c.Releases() {
		r := e.Release
		if e.Document != d || e.Parent != nil || r.GitOps == nil {
			continue
		}

		field := r.GitOps.ValuesField
		dot := strings.LastIndex(field, ".")
		switch {
		case dot < 0:
		case key == field[dot+1:] && (strings.HasPrefix(field, parent) || strings.HasPrefix(parent, r.GitOps.Fields.Chart)):
			return "is not a field of " + d.GetKind() + " at this depth", "move it to " + field
		case parent == field[:dot] && r.Chart != nil && r.Tools.Schemas != nil && r.Tools.Schemas.Knows(r.Chart, values.Path{key}):
			// Argo CD ignores the text in values once there is a valuesObject.
			beside, _ := values.At(d.Object, path[:len(path)-1]...).(map[string]any)
			if field[dot+1:] == "valuesObject" && beside["valuesObject"] == nil && beside["values"] != nil {
				field = parent + ".values"
			}
			return "is a value of the chart, not a field of " + d.GetKind(), "indent it under " + field
		}
	}

	return "", ""
}
