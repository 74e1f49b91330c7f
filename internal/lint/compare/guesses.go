package compare

import (
	"maps"
	"path"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file finds the changes for which the build of a Flux Kustomization rests on a guess.

// ArtifactEdit returns the edit that moves a Kustomization of the head to or from an OCI artifact or a bucket. The work
// tree stands in for those in both revisions, so the comparison does not show how their contents differ.
func (n *Node) ArtifactEdit() (Edit, bool) {
	before := n.InOtherRevision
	if n.Kind != flux.KindKustomization || before == nil || n.builtResource() == nil {
		return Edit{}, false
	}

	oldReference := before.sourceReferenceAt("sourceRef")
	newReference := n.sourceReferenceAt("sourceRef")
	if !oldReference.isArtifact() && !newReference.isArtifact() {
		return Edit{}, false
	}

	oldSource := before.Source()
	newSource := n.Source()
	referenceEdit := editInHead(n.Entry.Document.Position("spec.sourceRef"))
	if oldSource == nil || newSource == nil {
		return referenceEdit, oldReference != newReference
	}

	for _, field := range []string{"ref", "url", "layerSelector", "endpoint", "bucketName", "prefix"} {
		if haveSameSpecField(oldSource, newSource, field) {
			continue
		}
		if newSource.InOtherRevision != oldSource {
			return referenceEdit, true
		}

		return editInHead(newSource.Entry.Document.Position("spec." + field)), true
	}

	return Edit{}, false
}

// builtResource returns an object that the build of a Kustomization gives, or nil if there is none.
func (n *Node) builtResource() *build.Resource {
	for _, child := range n.Children() {
		if built := child.Entry.Document.Built; built != nil && built.AppliedBy != nil {
			return built
		}
	}

	return nil
}

// VariableGuess is an edit that depends on a variable to which several files give different values, while nothing
// shows which of those files the cluster gets.
type VariableGuess struct {
	// Variable is the name of the variable.
	Variable string
	// Files define the variable. They are sorted, and named as in the command's output.
	Files []string
	// Edit is the line that changes the variable, or a use of it.
	Edit Edit
}

// FindVariableGuess returns the first such edit among the inputs of a Kustomization of the head.
func (n *Node) FindVariableGuess() (VariableGuess, bool) {
	if n.Kind != flux.KindKustomization || n.InOtherRevision == nil {
		return VariableGuess{}, false
	}

	built := n.builtResource()
	oldBuilt := n.InOtherRevision.builtResource()
	if built == nil || oldBuilt == nil {
		return VariableGuess{}, false
	}

	// If the change deletes one of two files, only the base has a choice.
	sources := slices.Concat(
		n.Side.Snapshot.DisputedSources(built.AppliedBy),
		n.Side.Other.Snapshot.DisputedSources(oldBuilt.AppliedBy),
	)
	inputs := slices.Concat(built.Inputs, oldBuilt.Inputs)

	for _, source := range sources {
		before := n.Side.Other.definitionsOf(source)
		after := n.Side.definitionsOf(source)

		for _, variable := range slices.Concat(before.disputedVariables(), after.disputedVariables()) {
			if edit, found := n.Side.findVariableEdit(variable, before, after, inputs); found {
				files := slices.Concat(before.files(), after.files())
				slices.Sort(files)

				return VariableGuess{Variable: variable, Files: slices.Compact(files), Edit: edit}, true
			}
		}
	}

	return VariableGuess{}, false
}

// findVariableEdit returns the edit of a line of the inputs that uses a variable, or else the edit of that variable's
// value if any of the inputs uses it. Call it on the head revision.
func (s *Side) findVariableEdit(variable string, before, after definitions, inputs []string) (Edit, bool) {
	usesVariable := func(line string) bool {
		isVariable := func(match []string) bool { return match[1] == variable }
		return slices.ContainsFunc(fluxVariable.FindAllStringSubmatch(line, -1), isVariable)
	}

	isUsed := false
	for _, input := range inputs {
		for _, side := range []*Side{s, s.Other} {
			if !slices.ContainsFunc(side.readLines(input), usesVariable) {
				continue
			}
			isUsed = true

			for _, line := range side.EditedLines(side.Snapshot.DisplayPath(input)) {
				if usesVariable(line.text) && !line.isProse() {
					return EditAt(line.Position, side.IsBase), true
				}
			}
		}
	}
	if !isUsed {
		return Edit{}, false
	}

	for _, file := range slices.Concat(after.files(), before.files()) {
		if !reflect.DeepEqual(before[file][variable], after[file][variable]) {
			return s.findEdit([]string{file}, variable, anyLine)
		}
	}

	return Edit{}, false
}

// definitions has the variables of one ConfigMap or Secret, for each file that defines that object.
type definitions map[string]map[string]any

// definitionsOf returns the definitions that nothing applies. Any other definition belongs to another cluster.
// As in the build, a sample only counts if there is nothing else.
func (s *Side) definitionsOf(source build.VariableSource) definitions {
	kind := deploy.Kind(source.Kind)

	nodes := slices.Concat(s.Find(kind, source.Namespace, source.Name), s.Find(kind, "", source.Name))
	isReal := func(n *Node) bool { return !convention.Samples.In(path.Dir(n.ownFile())) }

	byFile := definitions{}
	for _, n := range FilterOrAll(nodes, isReal) {
		if n.Owner != nil {
			continue
		}

		variables := map[string]any{}
		for _, field := range []string{"data", "stringData"} {
			data, _ := n.ValueAt(field).(map[string]any)
			maps.Copy(variables, data)
		}

		// No build uses an encrypted value, whichever file it comes from.
		maps.DeleteFunc(variables, func(_ string, value any) bool { return values.Unknown(value) })
		byFile[s.Snapshot.DisplayPath(n.ownFile())] = variables
	}

	return byFile
}

func (d definitions) files() []string { return slices.Sorted(maps.Keys(d)) }

// disputedVariables returns the sorted variables on which the files do not agree.
func (d definitions) disputedVariables() []string {
	disputed := map[string]bool{}
	for _, variables := range d {
		for _, others := range d {
			for name, value := range variables {
				if !reflect.DeepEqual(value, others[name]) {
					disputed[name] = true
				}
			}
		}
	}

	return slices.Sorted(maps.Keys(disputed))
}
