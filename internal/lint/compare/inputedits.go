package compare

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// inputEdits returns the edited lines that change one input of a Helm release: a value, a chart file or the chart.
// The affected field of the rendered object helps to choose among several lines.
func (u *Upgrade) inputEdits(input Input, affected diff.Field) []Edit {
	if input.Path == nil {
		return []Edit{u.ChartEdit(input.file, affected)}
	}

	appearsInField := appearsIn(affected)
	parts := FilterOrAll(u.partsOf(input), func(part editedPart) bool { return appearsInField(part.value) })

	edits := make([]Edit, len(parts))
	for i, part := range parts {
		edits[i] = part.edit()
	}

	return edits
}

// editedPart is one result of changedParts.
type editedPart struct {
	// value has the old and the new content of the part.
	value Input
	// edit finds the edited line on its first call.
	edit func() Edit
}

// partsOf returns the parts of a changed value. It keeps them, because the value may be a cause of many fields.
func (u *Upgrade) partsOf(input Input) []editedPart {
	return u.parts.Get(strings.Join(input.Path, "\x00"), func() []editedPart {
		findEdit := u.userValueEdit
		if input.isDefault {
			findEdit = u.defaultEdit
		}

		changed := changedParts(input)
		parts := make([]editedPart, len(changed))
		for i, part := range changed {
			parts[i] = editedPart{
				value: Input{Before: part.Before, After: part.After},
				edit:  sync.OnceValue(func() Edit { return findEdit(narrowToChangedItem(part)) }),
			}
		}
		return parts
	})
}

// changedParts splits a changed value, such as a list of environment variables, into the parts that differ.
// It returns at least one part. The paths of the parts start at the root of the values.
func changedParts(input Input) []diff.Field {
	// diff.Fields compares maps, so wrap each value in a map with a single key.
	const wrapperKey = ""

	parts := diff.Fields(map[string]any{wrapperKey: input.Before}, map[string]any{wrapperKey: input.After})
	if len(parts) == 0 {
		wholeValue := values.Path{wrapperKey}
		parts = []diff.Field{{Path: wholeValue, OldPath: wholeValue, Before: input.Before, After: input.After}}
	}

	// Replace the wrapper key with the path of the value.
	for i, part := range parts {
		parts[i].Path = slices.Concat(input.Path, part.Path[1:])
		parts[i].OldPath = slices.Concat(input.Path, part.OldPath[1:])
	}

	return parts
}

// userValueEdit returns the edit of a value that the release sets, whether inline or in a ConfigMap, Secret or file.
func (u *Upgrade) userValueEdit(value diff.Field) Edit {
	oldOrigin := u.Before.Effective.Origin(value.OldPath)
	newOrigin := u.After.Effective.Origin(value.Path)
	if newOrigin.Field == "" {
		newOrigin = oldOrigin // The value is no longer set.
	}

	oldPosition := u.Before.Entry.Locate(finding.Fault{}.At(oldOrigin))
	newPosition := u.After.Entry.Locate(finding.Fault{}.At(newOrigin))

	edit := u.After.Resource.locateFieldEdit(value, oldPosition, newPosition)
	edit.Cause.What = value.Path.String()
	edit.Origin = newOrigin
	edit.Origin.Sensitive = oldOrigin.Sensitive || newOrigin.Sensitive
	if _, isBool := value.After.(bool); !isBool {
		edit.namesCredential = values.NamesCredential(value.Path)
	}

	return edit
}

// defaultEdit returns the edit of a chart's default value. That is its line in a values file if the repository holds
// the chart, and otherwise the line that selects the chart.
func (u *Upgrade) defaultEdit(value diff.Field) Edit {
	edit := u.ChartEdit("", value)
	description := "default of " + value.Path.String()

	line, found := u.After.findEditedDefault(value.Path, value.After)
	if !found {
		line, found = u.Before.findEditedDefault(value.OldPath, value.Before)
	}
	if !found {
		edit.Cause.What += ", " + description
		return edit
	}

	edit.Position = line.Position
	edit.Cause = line.Cause
	edit.Cause.What = description

	return edit
}

// findEditedDefault returns the edited line that sets a default in the values files of a chart in the repository.
func (r *ReleaseNode) findEditedDefault(valuePath values.Path, value any) (Edit, bool) {
	folder, isLocal := r.ChartFolder()
	if !isLocal || value == nil {
		return Edit{}, false
	}

	side := r.Resource.Side
	files := append([]string{path.Join(folder, "values.yaml")}, r.GitOps.Chart.ValuesFiles...)

	// Later files override earlier files.
	for _, file := range slices.Backward(files) {
		origin := values.InFile("", path.Clean(file), valuePath.String())
		keyPosition := side.Snapshot.Locate(r.Entry.Document, finding.Fault{}.At(origin))
		if position, isEdited := side.findEditedValue(keyPosition, value); isEdited {
			return EditAt(position, side.IsBase), true
		}
	}

	return Edit{}, false
}

// ChartEdit returns the edited line of a chart file that most likely changes the affected field.
// If file is empty, it returns the line that selects the chart or sets its version.
func (u *Upgrade) ChartEdit(file string, affected diff.Field) Edit {
	edit := u.locateChartEdit(file, affected)

	if bumps := u.Bumps(); len(bumps) > 0 {
		edit.Cause.What = "chart " + bumps[0].String() // The heading of the release lists the other bumps.
	} else {
		edit.Cause.What = "chart " + u.After.Chart.Ref.Name
	}

	return edit
}

func (u *Upgrade) locateChartEdit(file string, affected diff.Field) Edit {
	if edit, found := u.findVersionEdit(); found && file == "" {
		return edit
	}

	release := u.After
	head := release.Resource.Side
	edit := release.FieldEdit(release.Check.Fields.Chart)

	folder, isLocal := release.ChartFolder()
	if isLocal {
		edit.InChart = true
		edit.Origin = values.Origin{}
	}

	var files, hints []string
	switch {
	case !isLocal:
		files = append([]string{edit.Position.File}, release.Resource.buildInputs()...)
		hints = []string{release.Chart.Ref.Version}
	case file == "":
		files = []string{head.Snapshot.DisplayPath(path.Join(folder, "Chart.yaml"))}
		hints = []string{"version:", anyLine}
	default:
		files = []string{head.Snapshot.DisplayPath(path.Join(folder, file))}
		hints = []string{affected.Key() + ":", fmt.Sprint(affected.After), anyLine}
	}

	if cause, found := head.findEdit(files, hints...); found {
		return edit.withCause(cause)
	}

	return edit
}

// findVersionEdit returns the edit that selects another chart or version. It looks in the release's own resource, and
// then in the OCIRepository or HelmChart that spec.chartRef names.
func (u *Upgrade) findVersionEdit() (Edit, bool) {
	resource := u.After.Resource
	for _, field := range diff.Fields(u.Before.Resource.Object, resource.Object) {
		if isChartField(field) {
			return u.After.FieldEdit(field.Path.String()), true
		}
	}

	source := resource.ChartSource()
	if source == nil || source.InOtherRevision == nil {
		return Edit{}, false
	}

	fields := diff.Fields(source.InOtherRevision.Object, source.Object)
	if len(fields) == 0 {
		return Edit{}, false
	}

	fields = FilterOrAll(fields, func(field diff.Field) bool {
		return diff.IsWithin(field.Name, "spec.ref") || field.Name == "spec.version"
	})
	edit := source.manifestFieldEdit(fields[0])
	edit.Origin.Field = "spec.chartRef"

	return edit, true
}

// TriggeringEdit returns one of the edits that make Flux upgrade the release.
func (u *Upgrade) TriggeringEdit() Edit {
	if userValues, _ := u.changedValues(); len(userValues) > 0 {
		return u.inputEdits(userValues[0], diff.Field{})[0]
	}
	if u.ChartChanged() {
		return u.ChartEdit("", diff.Field{})
	}
	if field := changedUpgradeSetting(u.Before, u.After); field != "" {
		return u.After.FieldEdit(field)
	}

	return u.editAtChartField()
}
