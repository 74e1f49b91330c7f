package build

import (
	"errors"
	"fmt"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// rewriter makes a kustomization name nothing but files of the copy, and takes out what reaches further.
type rewriter struct {
	*planner

	folder *folder
	// root is the kustomization file, nil for a generated one.
	root *origin
	// edits replace root while the settings of a controller are added.
	edits *resourceOrigins
	// plainPatches says that the entries of patchesStrategicMerge are written under patches.
	plainPatches bool
}

func (w *rewriter) rewrite() error {
	k := &w.folder.kustomization
	if len(k.HelmChartInflationGenerator) > 0 {
		const field = "helmChartInflationGenerator"
		w.skip(Skipped{Name: field, Reason: "it is deprecated", Cause: causeDeprecated, Remedy: "use helmCharts"}, field)
	}
	k.FixKustomization()
	resources, components := k.Resources, k.Components
	k.Resources, k.Components = nil, nil
	for i, name := range resources {
		w.resource(i, name)
	}
	w.inputs()
	w.patches()
	w.plugins()
	if err := w.settings(); err != nil {
		return err
	}
	for i, name := range components {
		dir, ok := resolve(w.folder.dir, name)
		switch {
		case ok && w.repository.kustomizationFile(dir) != "":
			w.component(dir)
		case isRemote(name):
			w.remoteFolder(name, w.component, "components", index(i))
		default:
			w.missing("component", name, "components", index(i))
		}
	}
	w.charts()
	w.finish()
	return nil
}

// finish removes what has no effect on values, and keeps Kustomize from refusing a folder that became empty.
func (w *rewriter) finish() {
	k := &w.folder.kustomization
	k.SortOptions, k.BuildMetadata = nil, nil
	if common := k.CommonLabels; len(common) > 0 { //nolint:staticcheck // many repositories have them
		k.Labels = append(k.Labels, types.Label{Pairs: common, IncludeSelectors: true})
		k.CommonLabels = nil //nolint:staticcheck // as above
	}
	if k.CheckEmpty() != nil {
		k.BuildMetadata = []string{types.OriginAnnotations}
	}
}

func (w *rewriter) resource(i int, name string) {
	full, ok := resolve(w.folder.dir, name)
	switch {
	case ok && w.repository.isFile(full):
		w.manifest(full, "resources", index(i))
	case ok && w.repository.kustomizationFile(full) != "" && w.planner.folder(full).kustomization.Kind == types.ComponentKind:
		w.problem(fmt.Sprintf("%q is a component", name), "resources", index(i))
		w.advise("list it under components")
	case ok && w.repository.kustomizationFile(full) != "":
		w.base(full)
	case ok && w.repository.isDir(full) && w.complete(full):
		w.problem(fmt.Sprintf("folder %q has no kustomization.yaml", full), "resources", index(i))
	case isRemote(name):
		w.remote(name, "resources", index(i))
	default:
		w.missing("resource", name, "resources", index(i))
	}
}

// missing reports a file that Kustomize would stop at. The build goes on without it, so that the rest is still checked.
func (w *rewriter) missing(what, name string, field ...string) {
	if full, ok := resolve(w.folder.dir, name); ok && !w.complete(full) {
		w.skip(Skipped{Name: name, Reason: "it is not checked out", Cause: remote.CauseNotCheckedOut, Remedy: remote.RemedyCheckOut}, field...)
		return
	}
	if w.isIgnoredByGit(name) {
		w.skipIgnored(name, field...)
		return
	}
	w.problem(fmt.Sprintf("%s %q not found", what, name), field...)
	w.advise("correct the path, or add the missing file")
}

// complete reports whether the checkout has all that the repository has at a path.
func (w *rewriter) complete(name string) bool {
	tree, inner := w.repository.files.split(name)
	return !tree.Assumed && remote.EmptySubmodule(tree.Files, inner) == ""
}

func (w *rewriter) skip(s Skipped, field ...string) {
	at := w.written(field...).position()
	s.File, s.Line = at.File, at.Line
	w.folder.skipped = append(w.folder.skipped, s)
}

// unparsed reports a file that is not valid YAML at its own line, and one that is too large as not checked.
func (w *rewriter) unparsed(name string, err error, field ...string) {
	w.folder.reads = append(w.folder.reads, name)
	if syntax, ok := errors.AsType[*values.SyntaxError](err); ok {
		w.folder.problems = append(w.folder.problems, Problem{File: name, Line: max(syntax.Line, 1), Name: w.folder.dir, Message: err.Error()})
	} else if errors.Is(err, errTooLarge) {
		w.folder.skipped = append(w.folder.skipped, Skipped{File: name, Line: 1, Name: name, Reason: err.Error(), Cause: CauseTooLarge})
	} else {
		w.problem(err.Error(), field...)
	}
}

// add puts a file of the repository into the copy.
func (w *rewriter) add(target string, source *file, as role) {
	w.folder.reads = append(w.folder.reads, source.name)
	content := w.markable(target, source.text, as, source.roots, func() (place, bool) { return source.place(), true })
	content.ofFile = source.digest
	w.folder.copied[target] = content
	if isUTF16(source.text) && len(source.roots()) > 1 {
		w.problemAt(&origin{place: source.place(), at: source.roots()[1]}, "Kustomize drops all but the first document of a UTF-16 file")
		w.advise("save it as UTF-8")
	}
	if as == asResource {
		w.folder.entries = append(w.folder.entries, source.name)
		w.folder.kustomization.Resources = append(w.folder.kustomization.Resources, target)
	}
}

func (w *rewriter) problem(message string, field ...string) {
	w.problemAt(w.written(field...), message)
}

func (w *rewriter) problemAt(o *origin, message string) {
	at := o.position()
	w.folder.problems = append(w.folder.problems, Problem{File: at.File, Line: at.Line, Name: w.folder.dir, Message: message})
}

// advise gives the last problem its remedy.
func (w *rewriter) advise(remedy string) {
	w.folder.problems[len(w.folder.problems)-1].Remedy = remedy
}

// manifest adds a file with resources.
func (w *rewriter) manifest(name string, field ...string) {
	source, err := w.parsed(name)
	if err != nil {
		w.unparsed(name, err, field...)
		return
	}
	if w.root == nil && !source.hasOnlyResources() {
		w.folder.skipped = append(w.folder.skipped, Skipped{
			File: name, Line: 1, Name: name, Reason: "not a Kubernetes resource", Cause: causeStrayFile, Remedy: remedyIgnore,
		})
		return
	}
	w.add(copyPath(repositoryRoot, name), source, asResource)
}

// parsed returns a file that is valid YAML.
func (w *rewriter) parsed(name string) (*file, error) {
	source, err := w.repository.file(name)
	if err == nil && !source.hasOnlyResources() {
		_, err = source.documents()
	}
	return source, err
}

func areResources(roots []*nodes.Node) bool {
	for _, root := range roots {
		if text(root, "kind") == "" || text(root, "apiVersion") == "" {
			return false
		}
	}
	return true
}

func (w *rewriter) base(dir string) {
	w.folder.entries = append(w.folder.entries, dir)
	w.folder.bases = append(w.folder.bases, dir)
	w.folder.kustomization.Resources = append(w.folder.kustomization.Resources, relative(w.folder.dir, dir))
}

func (w *rewriter) component(dir string) {
	w.folder.bases = append(w.folder.bases, dir)
	w.folder.kustomization.Components = append(w.folder.kustomization.Components, relative(w.folder.dir, dir))
}

// written returns the origin of a field of the kustomization file.
func (w *rewriter) written(field ...string) *origin {
	if o := w.edits.origin(field); o != nil {
		return o
	}
	if w.root == nil {
		return &origin{place: place{file: w.folder.dir}}
	}
	return w.root.descend(values.Path(field))
}

// charts takes out the Helm charts, which Kustomize would render with a process.
func (w *rewriter) charts() {
	k := &w.folder.kustomization
	for i, chart := range k.HelmCharts {
		entry := chartEntry{name: chart.Name, field: "helmCharts[" + index(i) + "]", inheritsNamespace: chart.Namespace == ""}
		w.folder.charts = append(w.folder.charts, entry)
	}
	k.HelmCharts, k.HelmGlobals = nil, nil
}

// settings rewrites the files that tell Kustomize about kinds, and those that hold replacements.
func (w *rewriter) settings() error {
	k := &w.folder.kustomization
	w.dropIgnoredSettings()
	for _, names := range [][]string{k.Configurations, k.Crds} {
		for i, name := range names {
			target, err := w.plain(name)
			if err != nil {
				return err
			}
			names[i] = target
		}
	}
	if name, ok := k.OpenAPI["path"]; ok {
		target, err := w.plain(name)
		if err != nil {
			return err
		}
		k.OpenAPI["path"] = target
	}
	for i, replacement := range k.Replacements {
		if replacement.Path == "" {
			continue
		}
		target, err := w.plain(replacement.Path)
		if err != nil {
			return err
		}
		k.Replacements[i].Path = target
	}
	return nil
}

// plain adds a file that is the same in both builds.
func (w *rewriter) plain(name string) (string, error) {
	full, ok := resolve(w.folder.dir, name)
	if !ok || !w.repository.isFile(full) {
		return "", fmt.Errorf("%w: %s: file %q not found", errInvalid, w.folder.file, name)
	}
	source, err := w.parsed(full)
	if err != nil {
		return "", err
	}
	target := copyPath(inputRoot, full)
	w.folder.reads = append(w.folder.reads, full)
	w.folder.copied[target] = fixed(source.text, source.text)
	return target, nil
}
