package build

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The cache stores the outcome of a substitution as a row of strings with these columns.
const (
	// columnObject holds the encoded object.
	columnObject = iota
	// columnError holds the error message, or "".
	columnError
	// columnUndefined and all further columns hold the names of undefined variables.
	columnUndefined
)

// substitute replaces the postBuild variables of Flux, such as ${DOMAIN}, in the resources of a build.
// The outcome is cached, because every pass, revision and cluster that shares a base needs it again.
func (c *Cache) substitute(vars variables, resources []shared) []substituted {
	results := make([]substituted, len(resources))

	var affected []shared
	var affectedIndexes []int
	for i, original := range resources {
		results[i].object = original.object
		if vars.apply() && strings.Contains(original.encoded, "${") {
			affected = append(affected, original)
			affectedIndexes = append(affectedIndexes, i)
		}
	}
	if len(affected) == 0 {
		return results
	}

	for i, result := range c.substituteBatch(vars, affected) {
		results[affectedIndexes[i]] = result
	}
	return results
}

// substituteBatch substitutes the variables in several resources, and stores the outcome as one cache entry.
func (c *Cache) substituteBatch(vars variables, resources []shared) []substituted {
	key := batchKey(vars, resources)

	computeRows := func() [][]string {
		rows := make([][]string, len(resources))
		for i, original := range resources {
			rows[i] = c.substituteResource(vars, original)
		}
		return rows
	}

	return c.substitutedBuilds.Get(key, func() []substituted {
		return c.decodeSubstitutions(c.loadOrComputeRows(key, computeRows))
	})
}

// batchKey identifies some resources together with all variables.
func batchKey(vars variables, resources []shared) memo.Digest {
	inputs := make([]any, 0, len(resources)+2)
	inputs = append(inputs, "substitute")
	for _, original := range resources {
		inputs = append(inputs, original.encoded)
	}

	allNames := func(string) bool { return true }
	inputs = append(inputs, vars.keyParts(allNames))
	return memo.Sum(inputs...)
}

// substituteResource substitutes the variables in one resource, and returns the outcome as a row.
// Its cache key has only the variables that the resource mentions, so clusters that differ in others share the entry.
func (c *Cache) substituteResource(vars variables, original shared) []string {
	isMentioned := func(name string) bool { return strings.Contains(original.encoded, name) }
	key := memo.Sum(original.encoded, vars.keyParts(isMentioned))

	return c.substitutedResources.Get(key, func() []string {
		result := vars.replace(original.object)

		message := ""
		if result.err != nil {
			message = result.err.Error()
		}
		return append([]string{c.share(result.object).encoded, message}, result.undefined...)
	})
}

func (c *Cache) decodeSubstitutions(rows [][]string) []substituted {
	results := make([]substituted, len(rows))
	for i, row := range rows {
		results[i] = substituted{object: c.decode(row[columnObject]).object, undefined: row[columnUndefined:]}
		if message := row[columnError]; message != "" {
			results[i].err = errors.New(message)
		}
	}
	return results
}

// keyParts lists the selected variables with their values in a stable order, for a cache key.
func (v variables) keyParts(selected func(name string) bool) []any {
	names := slices.Collect(maps.Keys(v.known))
	names = slices.AppendSeq(names, maps.Keys(v.unknown))
	slices.Sort(names)

	parts := []any{v.open}
	for _, name := range names {
		if selected(name) {
			parts = append(parts, name, v.known[name], v.unknown[name])
		}
	}
	return parts
}

// substitution records the variables of a Flux Kustomization, and the files in which they are substituted.
type substitution struct {
	variables variables
	inputs    []string
	// owner is the Kustomization.
	owner *Resource
	// disputed are the sources of the variables that were taken from the last of several files.
	disputed []VariableSource
}

// VariableSource names a ConfigMap or Secret in spec.postBuild.substituteFrom.
type VariableSource struct {
	Kind      string
	Namespace string
	Name      string
}

// DisputedSources returns the sources of a Flux Kustomization's variables that its cluster does not apply, and that
// several files define differently. The build has used the last of those files.
func (r *Result) DisputedSources(kustomization *Resource) []VariableSource {
	for _, build := range r.substitutions {
		if build.owner == kustomization {
			return build.disputed
		}
	}
	return nil
}

func (o *objects) disputedSources(cluster string, kustomization *fluxKustomization) []VariableSource {
	if kustomization.Spec.PostBuild == nil {
		return nil
	}

	namespace := kustomization.Metadata.Namespace

	var sources []VariableSource
	for _, ref := range kustomization.Spec.PostBuild.SubstituteFrom {
		key := func(cluster, namespace string) objectKey { return objectKey{cluster, ref.Kind, namespace, ref.Name} }
		isInCluster := o.known[key(cluster, namespace)] != nil || o.known[key(cluster, "")] != nil
		isDisputed := o.disputed[key("", namespace)] || o.disputed[key("", "")]

		if isDisputed && !isInCluster {
			sources = append(sources, VariableSource{Kind: ref.Kind, Namespace: namespace, Name: ref.Name})
		}
	}
	return sources
}

// SetsVariable reports whether any Flux Kustomization that builds a file sets a variable. maySet is also true if
// such a Kustomization takes variables from a source outside the repository. The file is named as in a Position.
func (r *Result) SetsVariable(name, file string) (sets, maySet bool) {
	isFile := func(input string) bool {
		r.run.repository.files.relabel(&input)
		return input == file
	}

	for _, build := range r.substitutions {
		_, hasKnownValue := build.variables.known[name]
		isSet := hasKnownValue || build.variables.unknown[name]
		mayBeSet := isSet || build.variables.open
		if !mayBeSet || !slices.ContainsFunc(build.inputs, isFile) {
			continue
		}

		if isSet {
			return true, true
		}
		maySet = true
	}
	return false, maySet
}

// Variable is the first use of a postBuild variable in a resource.
type Variable struct {
	Name string
	// Field is the path of the value that uses the variable. It is nil if no value does, as for a variable in a key.
	Field values.Path
}

// findVariableUses returns the first use of each named variable in an object that has not been substituted.
func findVariableUses(object map[string]any, names []string) []Variable {
	if len(names) == 0 {
		return nil
	}

	firstUses := make([]Variable, len(names))
	for i, name := range names {
		firstUses[i].Name = name

		fields := findStringPaths(object, func(value string) bool { return uses(value, name) })
		if len(fields) > 0 {
			firstUses[i].Field = fields[0]
		}
	}
	return firstUses
}

// VariablePosition returns the line that uses a variable. Like Position, it may repeat the build.
func (r Resource) VariablePosition(v Variable) Position {
	return r.variablePosition(v.Field, v.Name)
}
