package build

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/memo"
)

// substitute returns what variables.replace does to each resource of a build. Each pass, each
// revision and each cluster that shares a base asks for the same again.
func (c *Cache) substitute(v variables, resources []shared) []substituted {
	out := make([]substituted, len(resources))
	inputs := []any{"substitute"}
	var affected []int
	for i, r := range resources {
		out[i].object = r.object
		if v.apply() && strings.Contains(r.encoded, "${") {
			affected, inputs = append(affected, i), append(inputs, r.encoded)
		}
	}

	if len(affected) == 0 {
		return out
	}

	key := memo.Sum(append(inputs, v.inputs(func(string) bool { return true }))...)
	results := c.replacedInBuild.Get(key, func() (results []substituted) {
		for _, row := range c.rows(key, func() (rows [][]string) {
			for _, i := range affected {
				rows = append(rows, c.replace(v, resources[i]))
			}
			return rows
		}) {
			next := substituted{object: c.decode(row[0]).object, undefined: row[2:]}
			if row[1] != "" {
				next.err = errors.New(row[1])
			}
			results = append(results, next)
		}
		return results
	})
	for j, i := range affected {
		out[i] = results[j]
	}

	return out
}

// replace returns the encoded object, the error and the undefined variables. Its key holds only the
// variables that the resource names.
func (c *Cache) replace(v variables, r shared) []string {
	named := v.inputs(func(name string) bool { return strings.Contains(r.encoded, name) })
	return c.replaced.Get(memo.Sum(r.encoded, named), func() []string {
		result := v.replace(r.object)
		message := ""
		if result.err != nil {
			message = result.err.Error()
		}
		return append([]string{c.share(result.object).encoded, message}, result.undefined...)
	})
}

// inputs returns what a result depends on, of the variables with some names.
func (v variables) inputs(wanted func(name string) bool) []any {
	names := slices.AppendSeq(slices.Collect(maps.Keys(v.known)), maps.Keys(v.unknown))
	slices.Sort(names)
	out := []any{v.open}
	for _, name := range names {
		if wanted(name) {
			out = append(out, name, v.known[name], v.unknown[name])
		}
	}
	return out
}

// substitution is the variables of a build, and the files that they are put into.
type substitution struct {
	variables variables
	inputs    []string
}

// SetsVariable reports whether some Flux Kustomization that builds a file sets a variable, and whether one
// may, from a source that the files do not have. The file is named as in a Position.
func (r *Result) SetsVariable(name, file string) (sets, maySet bool) {
	isFile := func(input string) bool {
		r.run.repository.files.relabel(&input)
		return input == file
	}
	for _, s := range r.substitutions {
		_, known := s.variables.known[name]
		has := known || s.variables.unknown[name]
		if (has || s.variables.open) && slices.ContainsFunc(s.inputs, isFile) {
			sets = sets || has
			maySet = true
		}
	}
	return sets, maySet
}
