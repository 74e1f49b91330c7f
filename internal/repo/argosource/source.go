// Package argosource reads the sources of an Argo CD Application as Argo CD's repo server does. It finds the folder
// of each source, and the tool that turns that folder into manifests.
package argosource

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Tool generates the manifests of a source. Its value is the field of the source that holds the tool's options.
type Tool string

// The tools of Argo CD.
const (
	Helm      Tool = "helm"
	Kustomize Tool = "kustomize"
	Directory Tool = "directory"
	Plugin    Tool = "plugin"
)

const (
	// sharedOverrideFile applies to every Application that uses its folder.
	sharedOverrideFile = ".argocd-source.yaml"
	// overridePrefix starts the name of a file that applies to one Application, such as .argocd-source-web.yaml.
	overridePrefix = ".argocd-source-"
)

// ErrUndecided is returned for a field whose value has a placeholder or a variable.
var ErrUndecided = errors.New("depends on a parameter that only the cluster knows")

// Source is one source of an Application.
type Source struct {
	// Field is the source's path in the Application's spec, such as {"sources", "0"}.
	Field values.Path
	// Spec holds the source's fields, with the Overrides applied.
	Spec map[string]any
	// Tool is empty if the source names no tool and its files are not available.
	Tool Tool
	// Conflict is set if the source names a second tool, which Argo CD refuses.
	Conflict Tool
	// Dir is the folder of a Git source. It is empty for a chart repository, an OCI artifact, and a source that only
	// provides value files.
	Dir string
	// Tree is the revision of the repository that contains Dir.
	Tree remote.Tree
	// Err says why Tree is not available.
	Err error
	// Overrides are the .argocd-source files in Dir, in the order in which they apply.
	Overrides []Override
}

// Override is a file in a source's folder that changes the source's options. Image updaters write such files.
type Override struct {
	File  string
	Patch map[string]any
	// Err says why the file cannot be parsed.
	Err error
}

// Open returns a revision of a Git repository.
type Open func(url, ref string) (remote.Tree, error)

// Of returns the sources of an Application.
func Of(application map[string]any, open Open) []Source {
	sources := declaredSources(asMap(application["spec"]))
	for i := range sources {
		sources[i].openFolder(asMap(application["metadata"]), open)
		sources[i].chooseTool()
	}
	return sources
}

// declaredSources reads the first of spec.sourceHydrator, spec.sources and spec.source that is set.
func declaredSources(spec map[string]any) []Source {
	if hydrator := asMap(spec["sourceHydrator"]); hydrator != nil {
		return []Source{{Field: values.Path{"sourceHydrator", "drySource"}, Spec: asMap(hydrator["drySource"])}}
	}

	items, _ := spec["sources"].([]any)
	if len(items) == 0 {
		return []Source{{Field: values.Path{"source"}, Spec: asMap(spec["source"])}}
	}

	sources := make([]Source, len(items))
	for i, item := range items {
		sources[i] = Source{Field: values.Path{"sources", strconv.Itoa(i)}, Spec: asMap(item)}
	}
	return sources
}

// openFolder opens the repository of a Git source, and applies the override files of the Application.
func (s *Source) openFolder(metadata map[string]any, open Open) {
	if !s.isGit() || s.stringField("path") == "" {
		return
	}

	// Cleaning the path from the root keeps ".." inside the repository.
	rooted := path.Clean("/" + s.stringField("path"))
	s.Dir = cmp.Or(strings.TrimPrefix(rooted, "/"), ".")

	s.Tree, s.Err = s.Repository(open)
	if s.Err != nil {
		return
	}

	s.applyOverride(sharedOverrideFile)

	// The file of an Application outside Argo CD's own namespace is named after namespace_name.
	found := s.applyOverride(fmt.Sprintf(overridePrefix+"%v_%v.yaml", metadata["namespace"], metadata["name"]))
	if !found {
		s.applyOverride(fmt.Sprintf(overridePrefix+"%v.yaml", metadata["name"]))
	}
}

// applyOverride merges an override file into the source, if the folder has that file.
func (s *Source) applyOverride(name string) (found bool) {
	file := path.Join(s.Dir, name)
	text, err := fs.ReadFile(s.Tree.Files, file)
	if err != nil {
		return false
	}

	override := Override{File: file}
	override.Patch, override.Err = values.Decode(applicationset.Unmarked(text))

	// An override cannot point the source at other files.
	for _, field := range []string{"chart", "path", "repoURL", "targetRevision"} {
		delete(override.Patch, field)
	}

	s.Spec = values.MergePatch(s.Spec, override.Patch)
	s.Overrides = append(s.Overrides, override)
	return true
}

// chooseTool takes the tool whose options the source sets. Without options, the files in the folder decide.
func (s *Source) chooseTool() {
	var configured []Tool
	if s.Spec[string(Plugin)] != nil { // Even "plugin: {}" counts.
		configured = append(configured, Plugin)
	}
	for _, tool := range []Tool{Helm, Kustomize, Directory} {
		if !isUnset(s.Spec[string(tool)]) {
			configured = append(configured, tool)
		}
	}

	switch {
	case len(configured) > 1:
		s.Tool = configured[0]
		s.Conflict = configured[1]
	case len(configured) == 1:
		s.Tool = configured[0]
	case s.IsOverlay():
		s.Tool = Kustomize
	case s.stringField("chart") != "" || s.Has("Chart.yaml"):
		s.Tool = Helm
	case s.Has("."):
		s.Tool = Directory
	}
}

// Ref returns the revision that the source selects in a Git repository.
func (s Source) Ref() string {
	return remote.WithTagPrefix(s.stringField("tagPrefix"), s.stringField("targetRevision"))
}

// Repository opens the Git repository of the source. If the revision is unknown, as the branch of a pull request is,
// the default branch takes its place.
func (s Source) Repository(open Open) (remote.Tree, error) {
	url := s.stringField("repoURL")
	if Undecided(url) {
		return remote.Tree{}, fmt.Errorf("repoURL %w", ErrUndecided)
	}
	if ref := s.Ref(); !Undecided(ref) {
		return open(url, ref)
	}

	const defaultBranch = ""
	tree, err := open(url, defaultBranch)
	tree.Assumed = true
	return tree, err
}

// Undecided reports whether a string has a placeholder, a variable or a template, so that its final value is unknown.
func Undecided(text string) bool {
	return values.Unknown(text) || strings.Contains(text, "{{")
}

// IsOCI reports whether repoURL is the address of one OCI artifact.
func (s Source) IsOCI() bool { return strings.HasPrefix(s.stringField("repoURL"), "oci://") }

func (s Source) isGit() bool { return s.stringField("chart") == "" && !s.IsOCI() }

// Has reports whether the source's folder has a file. The name "." asks for the folder itself.
func (s Source) Has(name string) bool {
	return s.Tree.Files != nil && exists(s.Tree.Files, path.Join(s.Dir, name))
}

// IsOverlay reports whether the source's folder has a kustomization file.
func (s Source) IsOverlay() bool {
	return slices.ContainsFunc(konfig.RecognizedKustomizationFileNames(), s.Has)
}

// Options returns the options of the source's tool, or nil if none is set.
func (s Source) Options() map[string]any {
	options := s.Spec[string(s.Tool)]
	if isUnset(options) {
		return nil
	}
	return asMap(options)
}

// isUnset reports whether options hold only zero values, as in "directory: {recurse: false}".
// Argo CD removes such options before it chooses the tool.
func isUnset(options any) bool {
	switch typed := options.(type) {
	case map[string]any:
		if len(asMap(typed["valuesObject"])) > 0 {
			return false // In Helm values, false and "" have a meaning.
		}
		for _, option := range typed {
			if !isUnset(option) {
				return false
			}
		}
		return true
	case []any:
		return len(typed) == 0
	default:
		return options == nil || options == "" || options == false
	}
}

func (s Source) stringField(name string) string {
	value, _ := s.Spec[name].(string)
	return value
}

// asMap returns nil for a value of another type.
func asMap(value any) map[string]any {
	typed, _ := value.(map[string]any)
	return typed
}
