package fleet

import (
	"bytes"
	"context"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// MayBeUsed reports whether an overlay, a chart or a release may use a file, so that it cannot be judged by itself.
// Only in a Git checkout is a complete manifest worth a search for users.
func MayBeUsed(files fs.FS, name string, checkout bool) bool {
	text, err := fs.ReadFile(files, name)
	if err != nil {
		return false
	}
	if !isManifest(text) ||
		lint.FindParentFolderWith(files, name, append(konfig.RecognizedKustomizationFileNames(), "Chart.yaml")...) != "" {
		return true
	}
	if !checkout {
		return false
	}
	ofOperator := regexp.MustCompile(`apiVersion"?: *"?(apps\.gitlab\.com|harbor\.harbor-operator\.io|portcullis\.dev)/`).
		Match(text)
	return !ofOperator || convention.IsPatch(name) ||
		regexp.MustCompile(`fluxcd|argoproj|\$\{|kind: *(ConfigMap|Secret)\b`).Match(text)
}

// OfChart reports whether a file is a part of a chart that is not a manifest, even if it looks like one.
func OfChart(files fs.FS, name string) bool {
	folder := lint.FindParentFolderWith(files, name, "Chart.yaml")
	return folder != "" && (folder != "." || lint.IsAtOrBelow(name, "templates", "Chart.yaml"))
}

func isManifest(text []byte) bool {
	return bytes.Contains(text, []byte("apiVersion")) && regexp.MustCompile(`(?m)^kind:|"kind"`).Match(text)
}

// Focus selects the entries that some paths of the repository have a part in.
type Focus struct {
	snapshot *repo.Snapshot
	paths    []string
	// documents are written in the paths, or depend on one that is.
	documents map[*repo.Document]bool
	// data are the paths that are not manifests.
	data []string
	// manifestsOnly says that no path can be a chart or a values file.
	manifestsOnly bool
	// charts remembers the answers of inChart by folder.
	charts memo.Map[string, bool]
}

// NewFocus returns the Focus on what uses the paths, which are names in the repository. It is nil
// if they are complete by themselves: other files, such as those of another environment, would then
// only disturb their check.
func NewFocus(snapshot *repo.Snapshot, paths []string) *Focus {
	f := &Focus{snapshot: snapshot, paths: paths, documents: map[*repo.Document]bool{}, manifestsOnly: true}
	for _, p := range paths {
		text, _ := fs.ReadFile(snapshot.Files, p) // A folder has none.
		f.manifestsOnly = f.manifestsOnly && isManifest(text) && !OfChart(snapshot.Files, p)
		if !isManifest(text) {
			f.data = append(f.data, p)
		}
		f.addWritten(p, text)
	}

	if f.manifestsOnly && f.standsAlone() {
		return nil
	}

	for _, d := range snapshot.Documents {
		if f.documents[d] {
			snapshot.Prefer(d)
		}
	}

	f.addDependents()
	return f
}

// addWritten adds the documents that have a field from a path, or from what its overlays include.
// If it leaves no trace in a build that reads it, as a patch that only removes, or if the build
// starts from it, the whole build is added.
func (f *Focus) addWritten(p string, text []byte) {
	type buildName struct{ cluster, by, firstInput string }
	builds := map[buildName][]*repo.Document{}
	traced := map[buildName]bool{}
	inPath := func(name string) bool { return lint.IsAtOrBelow(name, p) }
	included := f.snapshot.FilesOfOverlays(p)
	isUsed := func(name string) bool { return inPath(name) || included[name] }
	reads := map[buildName]bool{} // The resources of a build share their inputs.
	for _, d := range f.snapshot.Documents {
		if d.Built == nil || len(d.Built.Inputs) == 0 {
			name := f.name(d.Position("").File)
			failedBuild := slices.ContainsFunc(d.Suspects, inPath) ||
				(d.Problem != nil && isKustomization(name) && lint.IsAtOrBelow(p, path.Dir(name)))
			f.documents[d] = f.documents[d] || failedBuild || lint.IsAtOrBelow(name, p) ||
				(d.FailedBuild != "" && included[name])
			continue
		}

		id := buildName{d.Cluster, d.Built.BuiltBy, d.Built.Inputs[0]}
		if _, known := reads[id]; !known {
			reads[id] = slices.ContainsFunc(d.Built.Inputs, inPath)
		}
		if !reads[id] {
			continue
		}

		builds[id] = append(builds[id], d)
		named := bytes.Contains(text, []byte("\n  name: "+d.GetName()+"\n")) &&
			bytes.Contains(text, []byte("\nkind: "+d.GetKind()+"\n"))
		if named || values.Any(d.Object, nil, func(at values.Path, v any) bool {
			return values.IsScalar(v) && isUsed(f.name(d.PositionAt(at).File))
		}) {
			startsInPath := d.Built.Folder() != "" && inPath(d.Built.Folder())
			f.documents[d], traced[id] = true, !isKustomization(p) && !startsInPath
		}
	}

	for id, documents := range builds {
		for _, d := range documents {
			f.documents[d] = f.documents[d] || !traced[id]
		}
	}
}

func isKustomization(name string) bool {
	return slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(name))
}

func (f *Focus) name(file string) string {
	name, _ := f.snapshot.Inside(file)
	return name
}

// clusters returns those that the paths reach. Which releases use a chart or a values file takes a survey.
func (f *Focus) clusters(ctx context.Context, fleet *Fleet) (map[string]bool, error) {
	reached := map[string]bool{}
	for d, has := range f.documents {
		reached[d.Cluster] = reached[d.Cluster] || has
	}
	if f.manifestsOnly {
		return reached, nil
	}
	clusters, err := fleet.Survey(ctx)
	for name, c := range clusters {
		reached[name] = reached[name] || slices.ContainsFunc(c.Entries, f.has)
	}
	return reached, err
}

func (f *Focus) has(e *lint.Entry) bool {
	if f.documents[e.Document] || f.uses(e) || f.uses(e.Parent) {
		return true
	}
	return slices.ContainsFunc(e.Findings, func(found lint.Finding) bool {
		return found.File != "" && f.named(f.name(found.File))
	})
}

// uses reports whether the chart or the values of a release, or of one that renders it, come from the paths.
func (f *Focus) uses(e *lint.Entry) bool {
	if e == nil || e.Release == nil || e.Release.GitOps == nil {
		return false
	}
	if slices.ContainsFunc(e.Release.Effective.Files(), f.named) {
		return true
	}
	from := e.Release.GitOps.Chart
	return (from.Files != nil && from.Label == nil && (f.hasChart(from.Path) || slices.ContainsFunc(from.ValuesFiles, f.named))) ||
		f.uses(e.Parent)
}

func (f *Focus) named(name string) bool { return lint.IsAtOrBelow(path.Clean(name), f.paths...) }

func (f *Focus) hasChart(folder string) bool {
	return f.charts.Get(folder, func() bool { return f.inChart(folder, 0) })
}

// inChart reports whether a path is a part of a chart folder or of a dependency beside it. The
// values file of an environment is not.
func (f *Focus) inChart(folder string, depth int) bool {
	for _, p := range f.paths {
		if lint.IsAtOrBelow(folder, p) ||
			(lint.IsAtOrBelow(p, folder) && !slices.Contains(slices.Collect(maps.Values(environments(f.snapshot.Files, folder))), p)) {
			return true
		}
	}
	text, _ := fs.ReadFile(f.snapshot.Files, path.Join(folder, "Chart.yaml"))
	for _, found := range regexp.MustCompile(`file://([^\s"',}]+)`).FindAllSubmatch(text, -1) {
		if depth < maxDepth && f.inChart(path.Join(folder, string(found[1])), depth+1) {
			return true
		}
	}
	return false
}
