// Package argosource reads the sources of an Argo CD Application as its repository server does:
// which files they name, and which tool makes manifests of them.
package argosource

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Tool makes the manifests of a source. Its value is the field that holds its options.
type Tool string

// The tools of Argo CD.
const (
	Helm      Tool = "helm"
	Kustomize Tool = "kustomize"
	Directory Tool = "directory"
	Plugin    Tool = "plugin"
)

// Source is one source of an Application.
type Source struct {
	// Field leads to it from spec.
	Field values.Path
	// Spec is the source with its Overrides applied.
	Spec map[string]any
	// Tool is empty if the source names none and its files are not available.
	Tool Tool
	// Conflict is a second tool that the source names, which Argo CD refuses.
	Conflict Tool
	// Dir is the folder of a Git source. It is empty for a chart repository, an OCI artifact and a
	// source that only provides value files.
	Dir string
	// Tree holds Dir, unless Err says why it is not available.
	Tree remote.Tree
	Err  error
	// Overrides are the .argocd-source files of Dir, the last one winning.
	Overrides []Override
}

// overridePrefix starts the name of the Override of one Application.
const overridePrefix = ".argocd-source-"

// Override is a file that changes the options of a source.
type Override struct {
	File  string
	Patch map[string]any
	Err   error
}

// Open returns a revision of a Git repository.
type Open func(url, ref string) (remote.Tree, error)

// Of returns the sources of an Application.
func Of(application map[string]any, open Open) []Source {
	spec := table(application["spec"])
	out := []Source{{Field: values.Path{"source"}, Spec: table(spec["source"])}}
	if hydrator := table(spec["sourceHydrator"]); hydrator != nil {
		out = []Source{{Field: values.Path{"sourceHydrator", "drySource"}, Spec: table(hydrator["drySource"])}}
	} else if list, _ := spec["sources"].([]any); len(list) > 0 {
		out = make([]Source, len(list))
		for i, item := range list {
			out[i] = Source{Field: values.Path{"sources", strconv.Itoa(i)}, Spec: table(item)}
		}
	}

	for i := range out {
		out[i].resolve(table(application["metadata"]), open)
	}

	return out
}

// Ref returns the revision that the source selects in a Git repository.
func (s Source) Ref() string {
	return remote.WithTagPrefix(s.text("tagPrefix"), s.text("targetRevision"))
}

// Repository opens the Git repository of the source. A revision that only Argo CD knows, such as
// that of a pull request, is taken for the default branch.
func (s Source) Repository(open Open) (remote.Tree, error) {
	url := s.text("repoURL")
	ref := s.Ref()
	if Undecided(url) {
		return remote.Tree{}, fmt.Errorf("repoURL %w", ErrUndecided)
	}
	if !Undecided(ref) {
		return open(url, ref)
	}
	tree, err := open(url, "")
	tree.Assumed = true
	return tree, err
}

// ErrUndecided says that a field has a placeholder or a variable.
var ErrUndecided = errors.New("depends on a parameter that only the cluster knows")

// Undecided reports whether a string has a placeholder or a variable.
func Undecided(text string) bool {
	return values.Unknown(text) || strings.Contains(text, "{{")
}

// IsOCI reports whether repoURL is the address of one OCI artifact.
func (s Source) IsOCI() bool { return strings.HasPrefix(s.text("repoURL"), "oci://") }

func (s *Source) resolve(metadata map[string]any, open Open) {
	if s.text("chart") == "" && !s.IsOCI() && s.text("path") != "" {
		s.Dir = cmp.Or(strings.TrimPrefix(path.Clean("/"+s.text("path")), "/"), ".")
		s.Tree, s.Err = s.Repository(open)
		if s.Err == nil {
			s.override(".argocd-source.yaml")
			// An Application outside Argo CD's own namespace goes by namespace_name.
			if !s.override(fmt.Sprintf(overridePrefix+"%v_%v.yaml", metadata["namespace"], metadata["name"])) {
				s.override(fmt.Sprintf(overridePrefix+"%v.yaml", metadata["name"]))
			}
		}
	}

	named := slices.DeleteFunc([]Tool{Plugin, Helm, Kustomize, Directory}, func(tool Tool) bool {
		return s.Spec[string(tool)] == nil || (tool != Plugin && isZero(s.Spec[string(tool)]))
	})
	switch {
	case len(named) > 1:
		s.Tool = named[0]
		s.Conflict = named[1]
	case len(named) == 1:
		s.Tool = named[0]
	case s.IsOverlay():
		s.Tool = Kustomize
	case s.text("chart") != "" || s.Has("Chart.yaml"):
		s.Tool = Helm
	case s.Has("."):
		s.Tool = Directory
	}
}

// Has reports whether the folder of the source has a file.
func (s Source) Has(name string) bool {
	if s.Tree.Files == nil {
		return false
	}
	_, err := fs.Stat(s.Tree.Files, path.Join(s.Dir, name))
	return err == nil
}

// IsOverlay reports whether the folder of the source has a kustomization file.
func (s Source) IsOverlay() bool {
	return slices.ContainsFunc(konfig.RecognizedKustomizationFileNames(), s.Has)
}

// Options returns those of the source's tool, nil if none is set.
func (s Source) Options() map[string]any {
	if isZero(s.Spec[string(s.Tool)]) {
		return nil
	}
	return table(s.Spec[string(s.Tool)])
}

func (s *Source) override(name string) bool {
	file := path.Join(s.Dir, name)
	text, err := fs.ReadFile(s.Tree.Files, file)
	if err != nil {
		return false
	}

	patch, err := values.Decode(applicationset.Unmarked(text))
	for _, fixed := range []string{"chart", "path", "repoURL", "targetRevision"} {
		delete(patch, fixed)
	}

	s.Spec, s.Overrides = values.MergePatch(s.Spec, patch), append(s.Overrides, Override{
		File:  file,
		Patch: patch,
		Err:   err,
	})
	return true
}

// isZero reports whether options set nothing. Argo CD removes those before it chooses the tool.
func isZero(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return len(table(v["valuesObject"])) == 0 &&
			!slices.ContainsFunc(slices.Collect(maps.Values(v)), func(below any) bool {
				return !isZero(below)
			})
	case []any:
		return len(v) == 0
	}
	return value == nil || value == "" || value == false
}

func (s Source) text(field string) string {
	text, _ := s.Spec[field].(string)
	return text
}

func table(value any) map[string]any {
	found, _ := value.(map[string]any)
	return found
}
