package plan

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
)

// RenderMayLackObjects reports whether the render may depend on an API that did not answer, so that
// nothing may be pruned by it. That is an API whose kinds the release has, or that a template or a
// value names, since it may ask the capabilities for it.
func (in Inputs) RenderMayLackObjects() bool {
	if !in.Capabilities.Partial {
		return false
	}
	if len(in.Capabilities.Unanswered) == 0 || in.Chart == nil {
		return true
	}

	written, _ := json.Marshal(in.Merged().Values()) // Values that are no JSON are not rendered.
	texts := [][]byte{written}
	for _, file := range in.Chart.AllFiles() {
		if strings.Contains(file.Name, "templates/") {
			texts = append(texts, file.Data)
		}
	}

	kinds := in.Resource.Object().GetReleaseStatus().RenderedKinds
	for _, api := range in.Capabilities.Unanswered {
		group, _, _ := strings.Cut(api, "/")
		hasKind := slices.ContainsFunc(kinds, func(kind string) bool { return strings.HasPrefix(kind, group+"/") })
		asked := slices.ContainsFunc(texts, func(text []byte) bool { return bytes.Contains(text, []byte(group+"/")) })
		if hasKind || asked {
			return true
		}
	}

	return false
}
