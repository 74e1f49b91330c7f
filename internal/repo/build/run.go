package build

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// run is one call of Build.
type run struct {
	planner

	options Options
	dirs    []string
	starts  []*start
	// inFile are the Flux Kustomizations of each file.
	inFile map[string][]*start
	// unreadable are Flux Kustomizations with fields of a wrong type.
	unreadable []Skipped
	objects    *objects
	// builds are those of Kustomize; several clusters and passes share them.
	builds map[string]kustomized

	result *Result
	// done are the Flux Kustomizations and folders that this pass has built.
	done  map[string]bool
	queue []queued
}

type kustomized struct {
	resources []built
	folders   []*folder
	err       error
}

type queued struct {
	cluster string
	flux    *fluxKustomization
	dir     string
}

// maxPasses is how often everything is built. Each pass knows the ConfigMaps of the one before.
const maxPasses = 3

func newRun(files fs.FS, options Options) *run {
	return &run{
		planner: planner{
			repository: &repository{files: files, fetch: options.Fetch, known: map[string]*file{}}, marks: newMarks(), folders: map[string]*folder{},
		},
		options: options, builds: map[string]kustomized{}, inFile: map[string][]*start{},
		objects: &objects{known: map[objectKey]map[string]any{}, missing: map[objectKey]bool{}},
	}
}

func (r *run) build(ctx context.Context, dirs []string) (*Result, error) {
	for _, dir := range dirs {
		r.dirs = append(r.dirs, path.Clean(dir))
	}
	for i, dir := range r.dirs {
		if slices.ContainsFunc(r.dirs[:i], func(other string) bool { return isBelow(dir, other) }) ||
			slices.ContainsFunc(r.dirs[i+1:], func(other string) bool { return dir != other && isBelow(dir, other) }) {
			continue
		}
		if err := r.find(ctx, dir); err != nil {
			return nil, err
		}
	}
	if err := r.outline(ctx); err != nil {
		return nil, err
	}
	roots := r.roots()
	for range maxPasses {
		clear(r.objects.missing)
		if err := r.pass(ctx, roots); err != nil {
			return nil, err
		}
		if !r.objects.resolved() {
			break
		}
	}
	r.addCharted()
	r.result.sort()
	return r.result, nil
}

// isBelow reports whether a folder is another one or lies in it.
func isBelow(dir, other string) bool { return other == "." || strings.HasPrefix(dir+"/", other+"/") }

// pass builds the roots and all that they lead to. What a failed build would have led to is built for itself.
func (r *run) pass(ctx context.Context, roots []*start) error {
	r.result, r.done = &Result{Consumed: map[string]bool{}, Skipped: slices.Clone(r.unreadable)}, map[string]bool{}
	for _, s := range slices.Concat(roots, r.starts) {
		if s.flux == nil && (r.done[s.dir] || !slices.Contains(roots, s)) || s.flux != nil && r.result.Consumed[s.file] {
			continue
		}
		r.queue = append(r.queue, queued{cluster: s.cluster, flux: r.applied(s), dir: s.dir})
		for len(r.queue) > 0 {
			if err := ctx.Err(); err != nil {
				return fmt.Errorf("build the manifests: %w", err)
			}
			next := r.queue[0]
			r.queue = r.queue[1:]
			if next.flux != nil {
				r.buildFlux(next.cluster, next.flux)
			} else {
				r.buildOverlay(next.cluster, next.dir)
			}
		}
	}
	return nil
}

// applied returns a Flux Kustomization as its own build changes it: the one that flux bootstrap writes applies itself, often
// with patches.
func (r *run) applied(s *start) *fluxKustomization {
	if s.flux == nil {
		return nil
	}
	dir, reason := r.sourceFolder(s.cluster, s.flux)
	if reason != "" {
		return s.flux
	}
	for _, resource := range r.kustomizedFlux(dir, s.flux).resources {
		if !isFluxKustomization(resource.object) {
			continue
		}
		if k, err := readFlux(resource.object, resource.origins); err == nil && k.key() == s.flux.key() {
			return k
		}
	}
	return s.flux
}

func (r *run) buildOverlay(cluster, dir string) {
	f := r.folder(dir)
	if f.kustomization.Kind == "Component" {
		return
	}
	b := r.kustomized(dir, f)
	if b.err != nil {
		r.fail(b, cluster, Skipped{File: f.file, Line: 1, Name: dir})
		return
	}
	r.consume(b)
	for _, resource := range b.resources {
		object := runtime.DeepCopyJSON(resource.object)
		// A Flux Kustomization of another repository may build the folder and set its variables.
		unknown := append(decrypt(object), leaves(object, nil, func(s string) bool { return strings.Contains(s, "${") })...)
		r.add(Resource{Object: object, BuiltBy: dir, Cluster: cluster, Unknown: unknown, origins: resource.origins})
	}
}

func (r *run) buildFlux(cluster string, k *fluxKustomization) {
	key := cluster + " " + k.key()
	if r.done[key] {
		return
	}
	r.done[key] = true
	dir, reason := r.sourceFolder(cluster, k)
	if reason != "" {
		at := k.position("spec", "path")
		r.skip(Skipped{File: at.File, Line: at.Line, Name: k.name(), Reason: reason})
		return
	}
	b := r.kustomizedFlux(dir, k)
	if b.err != nil {
		at := k.position("spec", "path")
		r.fail(b, cluster, Skipped{File: at.File, Line: at.Line, Name: k.name()})
		return
	}
	r.consume(b)
	variables := r.objects.variables(cluster, k)
	for _, resource := range b.resources {
		object := runtime.DeepCopyJSON(resource.object)
		unknown := decrypt(object)
		k.addMetadata(object)
		replaced := variables.replace(object)
		out := Resource{
			Object: replaced.object, BuiltBy: k.name(), Cluster: cluster, Unknown: append(unknown, replaced.unknown...), origins: resource.origins,
		}
		r.report(out, object, replaced)
		r.add(out)
	}
}

// report notes what keeps Flux from replacing the variables of a resource.
func (r *run) report(resource Resource, written map[string]any, replaced substituted) {
	if replaced.err != nil {
		at, _ := resource.Position(nil)
		r.problem(Problem{File: at.File, Line: at.Line, Name: resource.BuiltBy, Message: replaced.err.Error()})
	}
	for _, name := range replaced.undefined {
		var path values.Path
		if found := leaves(written, nil, func(s string) bool { return uses(s, name) }); len(found) > 0 {
			path = found[0]
		}
		at, _ := resource.Position(path)
		r.problem(Problem{
			File: at.File, Line: at.Line, Name: resource.BuiltBy, Passes: true,
			Message: fmt.Sprintf("variable %q is not set and has no default, which kustomize-controller refuses since 1.9", name),
		})
	}
}

// add keeps a resource, and follows it if it is a Flux Kustomization.
func (r *run) add(resource Resource) {
	r.result.Resources = append(r.result.Resources, resource)
	r.objects.add(resource.Cluster, resource.Object)
	if !isFluxKustomization(resource.Object) {
		return
	}
	k, err := readFlux(resource.Object, resource.origins)
	if err != nil {
		r.skip(k.unreadable(err))
		return
	}
	r.queue = append(r.queue, queued{cluster: resource.Cluster, flux: k})
}

func (r *run) kustomizedFlux(dir string, k *fluxKustomization) kustomized {
	s := k.Spec
	settings, err := json.Marshal([]any{
		dir, s.TargetNamespace, s.NamePrefix, s.NameSuffix, s.Patches, s.Images, s.Components, s.IgnoreMissingComponents,
	})
	if err != nil {
		return kustomized{err: fmt.Errorf("read %s: %w", k.name(), err)}
	}
	if b, ok := r.builds[string(settings)]; ok {
		return b
	}
	return r.kustomized(string(settings), r.fluxFolder(dir, k))
}

func (r *run) kustomized(key string, f *folder) kustomized {
	if b, ok := r.builds[key]; ok {
		return b
	}
	var b kustomized
	b.folders, _ = r.closure(f)
	b.resources, b.err = r.kustomize(f)
	r.builds[key] = b
	return b
}

// consume notes what a build has read and left out.
func (r *run) consume(b kustomized) {
	for _, f := range b.folders {
		r.done[f.dir] = true
		for _, name := range f.reads {
			r.result.Consumed[name] = true
		}
		for _, s := range f.skipped {
			r.skip(s)
		}
		for _, problem := range f.problems {
			r.problem(problem)
		}
	}
}

// fail names a build that failed. The Flux Kustomizations in its files are built as they stand there.
func (r *run) fail(b kustomized, cluster string, s Skipped) {
	s.Reason = b.err.Error()
	for _, f := range b.folders {
		if name := f.absent(); name != "" {
			s.Reason += fmt.Sprintf("; perhaps for want of %s, which the build leaves out", name)
			break
		}
	}
	r.skip(s)
	for _, f := range b.folders {
		for _, name := range f.reads {
			for _, inside := range r.inFile[name] {
				r.queue = append(r.queue, queued{cluster: cluster, flux: inside.flux})
			}
		}
	}
}

func (r *run) skip(s Skipped) {
	if !slices.Contains(r.result.Skipped, s) {
		r.result.Skipped = append(r.result.Skipped, s)
	}
}

func (r *run) problem(p Problem) {
	if !slices.Contains(r.result.Problems, p) {
		r.result.Problems = append(r.result.Problems, p)
	}
}
