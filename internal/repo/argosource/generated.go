package argosource

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxInferred is how many Applications may stand for one with placeholders. Each placeholder multiplies their number.
const maxInferred = 5_000

// Generated is an Application of an ApplicationSet.
type Generated struct {
	Object map[string]any
	// Assumed and Partial are those of applicationset.Expansion.
	Assumed, Partial bool
	// Inferred says that some of its parameters are taken from the names of files.
	Inferred bool
}

// GeneratedBy returns the Applications of an expansion. A placeholder is a wildcard: each folder,
// component, included file and override file that it matches gets an Application.
func GeneratedBy(expanded applicationset.Expansion, open Open) []Generated {
	out := make([]Generated, 0, len(expanded.Applications))
	known := map[string]bool{}
	for _, object := range expanded.Applications {
		known[nameOf(object)] = true
	}

	for i, object := range expanded.Applications {
		written := Generated{
			Object:   object,
			Assumed:  expanded.Assumed[i],
			Partial:  expanded.Partial[i],
			Inferred: expanded.Unbound[i] != nil,
		}
		spec := table(object["spec"])
		if !(values.Placeholders{Marks: true}).In(
			[]any{nameOf(object), spec["source"], spec["sources"], spec["sourceHydrator"]},
		) {
			out = append(out, written)
			continue
		}

		for _, one := range written.inferAll(open, expanded.Selectors) {
			if name := nameOf(one.Object); name == nameOf(object) || !known[name] {
				out = append(out, one)
			}
		}
	}

	return out
}

// slot is a field whose placeholders can be inferred from the files.
type slot struct {
	// text is the field as it is compared with the names.
	text  string
	names []string
	// stays says that the Application with the placeholder stands for more than those names.
	stays bool
}

// inferAll binds the slots of each source in turn. Override files come last, since the folders decide where those are.
func (g Generated) inferAll(open Open, selectors applicationset.Selectors) []Generated {
	out := []Generated{g}
	sources := len(Of(g.Object, open))
	for _, slotsOf := range []func(Source, map[string]any) []slot{folderSlots, componentSlots, includeSlots, overrideSlots} {
		for i := range sources {
			next := make([]Generated, 0, len(out))
			for _, one := range out {
				next = append(next, one.infer(i, slotsOf, open, selectors)...)
			}
			out = next
			if len(out) > maxInferred {
				return []Generated{g}
			}
		}
	}

	return out
}

// infer returns an Application for each name that a slot of one source matches.
func (g Generated) infer(
	index int,
	slotsOf func(Source, map[string]any) []slot,
	open Open,
	selectors applicationset.Selectors,
) []Generated {
	source := Of(g.Object, open)[index]
	if source.Tree.Files == nil {
		return []Generated{g}
	}

	var out []Generated
	stays := false
	for _, s := range slotsOf(source, g.Object) {
		stays = stays || s.stays
		wildcard := applicationset.NewWildcard(s.text)
		for _, name := range s.names {
			if selectors.RuleOut(s.text, name) {
				continue
			}
			object := wildcard.BindApart(g.Object, name)
			if object != nil && !slices.ContainsFunc(Of(object, open), Source.lacksFolder) {
				out = append(out, Generated{Object: object, Assumed: true, Partial: g.Partial, Inferred: true})
			}
		}
	}

	if stays || len(out) == 0 {
		return append([]Generated{g}, out...)
	}

	return out
}

func (s Source) lacksFolder() bool {
	return s.Tree.Files != nil && !Undecided(s.Dir) && !s.Has(".")
}

// folderSlots has the folders that the path of a source matches. Of those that only a placeholder
// with slashes matches, or a path that is all placeholders, it has the edited charts: overlays and
// manifests are compared by themselves.
func folderSlots(source Source, _ map[string]any) []slot {
	if !applicationset.HasMark(source.Dir) {
		return nil
	}

	var near []string
	if !IsVague(source.Dir) {
		near = slices.DeleteFunc(matches(source.Tree, source.Dir, false), func(dir string) bool {
			return !source.mayRead(dir)
		})
	}

	names := slices.Clone(near)
	if source.Tool != Kustomize && source.Tool != Directory {
		names = append(names, EditedCharts(source.Tree.Change, source.Dir)...)
	}

	names = slices.DeleteFunc(names, func(dir string) bool { return isLibrary(source.Tree.Files, dir) })
	return []slot{{text: source.Dir, names: sortedSet(names), stays: len(near) == 0}}
}

// isLibrary reports whether a folder has a chart that only other charts can use.
func isLibrary(files fs.FS, dir string) bool {
	text, err := fs.ReadFile(files, path.Join(dir, "Chart.yaml"))
	if err != nil {
		return false
	}
	content, _ := values.Decode(text) // The check of the release reports a file that cannot be read.
	return content["type"] == "library"
}

// mayRead reports whether a folder that the path of a source matches suits its tool, and is not
// only a part of other folders.
func (s Source) mayRead(dir string) bool {
	pattern := strings.Split(applicationset.Pattern(s.Dir), "/")
	for i, name := range strings.Split(dir, "/") {
		isPart := convention.Bases.Is(name) || convention.Patches.Is(name) || name == "components"
		isShared := isPart || convention.SharedValues.Is(name)
		if name != pattern[i] && (isShared || strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_")) {
			return false
		}
	}

	if isComponent(s.Tree.Files, dir) {
		return false
	}

	s.Dir = dir
	switch s.Tool {
	case Helm:
		return s.Has("Chart.yaml")
	case Kustomize:
		return s.IsOverlay()
	case Directory, Plugin:
	}

	info, err := fs.Stat(s.Tree.Files, dir)
	return err == nil && info.IsDir()
}

func componentSlots(source Source, _ map[string]any) []slot {
	options := table(source.Spec[string(Kustomize)])
	components, _ := options["components"].([]any)
	optional := options["ignoreMissingComponents"] == true
	var out []slot
	for _, entry := range components {
		if name, _ := entry.(string); applicationset.HasMark(name) && !Undecided(source.Dir) {
			text := path.Join(source.Dir, name)
			names := slices.DeleteFunc(matches(source.Tree, text, optional), func(dir string) bool {
				return exists(source.Tree.Files, dir) && !isComponent(source.Tree.Files, dir)
			})
			out = append(out, slot{text: text, names: names})
		}
	}

	return out
}

func isComponent(files fs.FS, dir string) bool {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if text, err := fs.ReadFile(files, path.Join(dir, name)); err == nil {
			content, _ := values.Decode(text) // The build reports a file that cannot be read.
			return content == nil || content["kind"] == "Component"
		}
	}
	return false
}

func includeSlots(source Source, _ map[string]any) []slot {
	include := values.StringAt(source.Spec, string(Directory), "include")
	if !applicationset.HasMark(include) || Undecided(source.Dir) {
		return nil
	}
	text := path.Join(source.Dir, include)
	return []slot{{text: text, names: matches(source.Tree, text, true)}}
}

// overrideSlots has the names of the Applications that have an override file, as an image updater writes it.
func overrideSlots(source Source, application map[string]any) []slot {
	name := nameOf(application)
	if !applicationset.HasMark(name) || Undecided(source.Dir) {
		return nil
	}
	files := matches(
		source.Tree,
		path.Join(source.Dir, overridePrefix+applicationset.Placeholder("name")+".yaml"),
		true,
	)
	for i, file := range files {
		files[i] = strings.TrimSuffix(strings.TrimPrefix(path.Base(file), overridePrefix), ".yaml")
		files[i] = strings.TrimPrefix(files[i], values.StringAt(application, "metadata", "namespace")+"_")
	}
	return []slot{{text: applicationset.Unqualified(name), names: sortedSet(files), stays: true}}
}

func nameOf(application map[string]any) string {
	return values.StringAt(application, "metadata", "name")
}
