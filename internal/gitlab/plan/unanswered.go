package plan

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
)

// RenderMayLackObjects reports whether a partial API discovery may have left objects out of the render.
// The reconciler must not prune objects based on such a render.
//
// Charts often render an object only if .Capabilities lists its API. An API group that did not answer therefore matters
// if the release already has objects of that group, or if a template or a value mentions the group.
func (in Inputs) RenderMayLackObjects() bool {
	if !in.Capabilities.Partial {
		return false
	}
	if len(in.Capabilities.Unanswered) == 0 || in.Chart == nil {
		return true // Without the failed groups or the chart, nothing can be ruled out.
	}

	sources := in.valuesAndTemplates()
	appliedKinds := in.Resource.Object().GetReleaseStatus().RenderedKinds

	for _, groupVersion := range in.Capabilities.Unanswered {
		group, _, _ := strings.Cut(groupVersion, "/")
		groupPrefix := group + "/" // For example, "monitoring.coreos.com/".

		isInGroup := func(kind string) bool { return strings.HasPrefix(kind, groupPrefix) }
		mentionsGroup := func(source []byte) bool { return bytes.Contains(source, []byte(groupPrefix)) }
		if slices.ContainsFunc(appliedKinds, isInGroup) || slices.ContainsFunc(sources, mentionsGroup) {
			return true
		}
	}
	return false
}

// valuesAndTemplates returns the text of the merged values and of each of the chart's templates.
func (in Inputs) valuesAndTemplates() [][]byte {
	valuesJSON, _ := json.Marshal(in.Merged().Values()) // Values that cannot be encoded are never rendered.

	sources := [][]byte{valuesJSON}
	for _, file := range in.Chart.AllFiles() {
		if strings.Contains(file.Name, "templates/") {
			sources = append(sources, file.Data)
		}
	}
	return sources
}
