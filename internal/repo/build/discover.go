package build

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// discover scans the given folders for start points, which are overlays and resources that apply others.
// It also indexes the objects that Flux Kustomizations refer to, such as ConfigMaps and GitRepositories.
func (r *run) discover(ctx context.Context, dirs []string) error {
	for _, dir := range dirs {
		r.dirs = append(r.dirs, path.Clean(dir))
	}

	// In files that were named one by one, Flux Kustomizations are not followed, and .sourceignore does not apply.
	for _, name := range r.options.Files {
		r.scanFile(name)
	}
	r.starts = slices.DeleteFunc(r.starts, (*startPoint).isFluxKustomization)
	r.fluxFiles = nil

	for _, dir := range outermostFolders(r.dirs) {
		if err := r.scanFolder(ctx, dir); err != nil {
			return err
		}
	}

	if len(r.fluxFiles) > 0 {
		r.kustomize4 = nil // Flux may build the overlays, so the Kustomize version of Argo CD does not decide.
	}
	for _, name := range r.fluxFiles {
		if r.isExcludedFromSource(name, remote.Filter{}) {
			r.ignoredByFlux[name] = true
		}
	}

	r.dropPatchesFromStarts()

	// The folder of a root from an earlier revision is built whatever it holds now, and keeps its cluster.
	for _, root := range r.options.FormerRoots {
		r.starts = slices.DeleteFunc(r.starts, func(start *startPoint) bool { return start.dir == root.dir })
		r.starts = append(r.starts, &startPoint{dir: root.dir, cluster: root.Cluster})
	}

	return r.linkStartPoints(ctx)
}

// MayApply reports whether anything below dir, but outside the given folders, may apply or include their files.
// Every resource that applies others counts, whatever its path. It returns false if dir cannot be scanned.
func MayApply(ctx context.Context, files fs.FS, dir string, folders []string, exclude func(name string) bool) bool {
	skipPath := func(name string) bool { return exclude(name) || slices.Contains(folders, name) }
	r := newRun(files, Options{Exclude: skipPath})
	if err := r.scanFolder(ctx, dir); err != nil {
		return false
	}

	isInFolders := func(name string) bool { return isInAnyFolder(name, folders) }
	for _, start := range r.starts {
		if !start.isOverlay() {
			return true
		}

		overlay := r.folder(start.dir)
		if slices.ContainsFunc(overlay.bases, isInFolders) || slices.ContainsFunc(overlay.reads, isInFolders) {
			return true
		}
	}
	return false
}

// outermostFolders drops duplicates and folders that lie in another, so that no file is scanned twice.
func outermostFolders(dirs []string) []string {
	var outermost []string
	for _, dir := range dirs {
		containsDir := func(other string) bool { return other != dir && isAtOrBelow(dir, other) }
		if !slices.ContainsFunc(dirs, containsDir) && !slices.Contains(outermost, dir) {
			outermost = append(outermost, dir)
		}
	}
	return outermost
}

// scanFolder scans a folder recursively. It skips excluded paths, dot folders and charts.
func (r *run) scanFolder(ctx context.Context, dir string) error {
	err := fs.WalkDir(r.repository.files, dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("stop at %s: %w", name, err)
		}

		excluded := r.options.Exclude(name)
		if !entry.IsDir() {
			if !excluded && isYAML(name) {
				r.scanFile(name)
			}
			return nil
		}

		if excluded {
			return fs.SkipDir
		}
		if name != dir && r.isDotFolderOrChart(name) {
			return fs.SkipDir
		}

		if file := r.repository.kustomizationFile(name); file != "" && !r.options.Exclude(file) {
			r.starts = append(r.starts, &startPoint{dir: name, cluster: r.clusterName(name)})
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("read the manifests of %s: %w", dir, err)
	}
	return nil
}

func (r *run) isDotFolderOrChart(dir string) bool {
	return strings.HasPrefix(path.Base(dir), ".") || IsChart(r.repository.files, dir)
}

// scanFile records the start points of a file, and the objects in it that a build may refer to.
// A file that cannot be read is skipped here, and reported by whichever build or check uses it.
func (r *run) scanFile(name string) {
	source, err := r.repository.file(name)
	if err != nil || convention.IsBuildOutput(name, source.text) {
		return
	}

	content := UTF8(source.text)
	contains := func(word string) bool { return bytes.Contains(content, []byte(word)) }

	// Two add-ons change builds without being named in them: a webhook that injects Flux variables,
	// and an Argo CD plugin for SOPS that discovers its sources by itself.
	if !r.objects.injected {
		r.objects.injected = contains(injector)
	}
	if !r.objects.sopsPlugin {
		r.objects.sopsPlugin = contains("discover:") && contains("sops")
	}

	mentionsFlux := contains(".fluxcd.io/") || contains(flux.GroupOperator+"/")
	if mentionsFlux {
		r.fluxFiles = append(r.fluxFiles, name)
	}

	// A text search rules out most files without parsing them.
	mayBeRelevant := mentionsFlux || contains(argocd.Group+"/v") || mayHaveConfigMapOrSecret(content)
	if !mayBeRelevant || source.hasNoRelevantObjects() {
		return
	}

	cluster := r.clusterName(path.Dir(name))
	for _, manifest := range source.objects(isRelevantKind) {
		r.recordObject(name, cluster, manifest)
	}
}

// recordObject indexes an object that builds refer to, or adds a start point for an object that applies others.
func (r *run) recordObject(file, cluster string, manifest built) {
	// Objects without a cluster are the fallback for all clusters, so a sample must not replace a real one.
	isRedundantSample := convention.Samples.In(path.Dir(file)) && r.objects.has(manifest.object)
	if !isRedundantSample {
		r.objects.add("", manifest.object)
	}
	r.objects.add(cluster, manifest.object)
	if referable(values.StringAt(manifest.object, "kind")) {
		return
	}

	resource := &Resource{Object: manifest.object, Inputs: []string{file}, origins: manifest.origins}
	start := &startPoint{resource: resource, file: file, cluster: cluster}
	if isFluxKustomization(manifest.object) {
		kustomization, err := readFlux(resource)
		if err != nil {
			r.unreadable = append(r.unreadable, kustomization.unreadable(err))
			return
		}
		start.flux = kustomization
	}
	r.starts = append(r.starts, start)
}

// isRelevantKind reports whether objects of a kind start builds, or are referred to by builds.
func isRelevantKind(apiVersion, kind string) bool {
	return referable(kind) || appliesOthers(apiVersion, kind)
}

// hasNoRelevantObjects reports whether the scan can skip a file. A true answer is cached for later runs.
func (f *file) hasNoRelevantObjects() bool {
	return f.holds("nothing that applies or is referred to", func(documents []*nodes.Node) bool {
		if len(selectDocuments(documents, isRelevantKind)) == 0 {
			return true
		}

		// The documents are needed next, so they are put into the cache instead of being parsed again.
		_, _ = f.cache.documents.Get(f.digest, func() ([]*nodes.Node, error) { return documents, nil })
		return false
	})
}

// kindField captures the value in `kind: Secret` or `"kind": "ConfigMap"`.
// The capture is empty if only a parser can tell the value, as in `kind: *alias`.
var kindField = regexp.MustCompile(`kind["']?\s*:[\s"']*(\w*)`)

// mayHaveConfigMapOrSecret reports, without parsing, whether a file may define a ConfigMap or Secret.
// It rules out large CRDs, which have those words only in their descriptions.
func mayHaveConfigMapOrSecret(content []byte) bool {
	if !bytes.Contains(content, []byte("ConfigMap")) && !bytes.Contains(content, []byte("Secret")) {
		return false
	}

	for _, match := range kindField.FindAllSubmatch(content, -1) {
		if kind := string(match[1]); kind == "" || referable(kind) {
			return true
		}
	}
	return false
}

// dropPatchesFromStarts removes the start points that look like resources, but are really patches for them.
func (r *run) dropPatchesFromStarts() {
	// Load all overlays with their bases, to learn which files they use as patches.
	for _, start := range r.starts {
		if start.isOverlay() {
			_, _ = r.closure(r.folder(start.dir)) // An error is reported when the folder is built.
		}
	}

	isPatch := r.patchOnlyFiles()
	r.starts = slices.DeleteFunc(r.starts, func(start *startPoint) bool {
		hasNoSource := start.isFluxKustomization() && start.flux.Spec.SourceRef.Name == ""
		return isPatch[start.file] || hasNoSource
	})
}

// patchOnlyFiles returns the files that overlays use as patches and never as resources.
func (p *planner) patchOnlyFiles() map[string]bool {
	files := map[string]bool{}
	for _, f := range p.folders {
		for _, name := range f.patchFiles {
			files[name] = true
		}
	}

	for _, f := range p.folders {
		for _, name := range f.entries {
			delete(files, name)
		}
	}
	return files
}
