package build

import (
	"errors"
	"sort"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"
)

// Transformation is a Kustomize post-renderer.
type Transformation struct {
	Patches []types.Patch `json:"patches"`
	Images  []types.Image `json:"images"`
}

// PatchError says that Kustomize refuses a transformation.
type PatchError struct {
	// Index is that of the patch that fails, -1 if none is to blame.
	Index  int
	Reason string
}

// Error returns the reason.
func (e *PatchError) Error() string { return e.Reason }

// Apply returns changed copies of some objects, in their order. The error is a *PatchError.
func (t Transformation) Apply(objects []map[string]any) ([]map[string]any, error) {
	var text []byte
	for _, object := range objects {
		data, err := yaml.Marshal(object)
		if err != nil {
			return nil, &PatchError{-1, err.Error()}
		}
		text = append(append(text, "---\n"...), data...)
	}

	resources, err := t.build(text)
	if err != nil {
		// Kustomize does not say which patch failed.
		failing := sort.Search(len(t.Patches)+1, func(count int) bool {
			_, err := Transformation{Patches: t.Patches[:count]}.build(text)
			return err != nil
		})
		return nil, &PatchError{failing%(len(t.Patches)+1) - 1, strings.TrimPrefix(err.Error(), errBuild.Error()+": ")}
	}

	out := make([]map[string]any, len(resources))
	for i, r := range resources {
		out[i] = r.object
	}

	return out, nil
}

func (t Transformation) build(text []byte) ([]resource, error) {
	name := copyPath(repositoryRoot, "rendered.yaml")
	k := types.Kustomization{Resources: []string{name}, Images: t.Images}
	f := &folder{dir: ".", kustomization: k, copied: map[string]copied{name: {text: text}}}
	for _, patch := range t.Patches {
		(&rewriter{planner: &planner{}, folder: f}).inline(patch, func() *origin { return &origin{} })
	}
	if len(f.problems) > 0 {
		return nil, errors.New(f.problems[0].Message)
	}
	return copiedBuild(f, []*folder{f}, asWritten.text)
}
