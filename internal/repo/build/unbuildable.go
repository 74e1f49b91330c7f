package build

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	causeStrayFile = "other YAML in a Flux folder"
	remedyIgnore   = "exclude it from the source with a .sourceignore file"
)

// settled reports whether a Kustomization is one that a cluster starts from, or is applied by one.
// Any other may be left over, or be patched by a parent that is not known.
func (r *run) settled(cluster string, k *fluxKustomization, b kustomized) bool {
	top := k.resource
	for top.AppliedBy != nil && !top.Settled {
		top = top.AppliedBy
	}
	_, declared := r.objects.declared[cluster]
	// The folder that flux bootstrap adds is often not in a template or a mirror.
	folder := path.Dir(cmp.Or(top.Inputs...))
	inClusterFolder := top.BuiltBy == "" && convention.Clusters.In(folder) &&
		r.repository.kustomizationFile(folder) == ""
	appliesItself := slices.ContainsFunc(b.resources, func(one built) bool {
		return isFluxKustomization(one.object) && (Resource{Object: one.object}).name() == k.name()
	})
	return !k.unpatched &&
		(top.Settled || declared || inClusterFolder || appliesItself || strings.HasPrefix(top.BuiltBy, flux.KindInstance.Name()+" "))
}

// refuseUnbuildable reports what stops the build of kustomize-controller, although the one here went on.
func (r *run) refuseUnbuildable(b kustomized, from location, k *fluxKustomization) {
	if k.unpatched {
		return
	}
	r.refuseCharts(b, k)
	r.skipKSOPS(b)
	if k.Spec.SourceRef.Kind != "GitRepository" { // What another source holds is not known.
		return
	}
	if from.known {
		r.refuseStrayFiles(b.folders[0], k)
	}
	r.refuseIgnored(b, from, k)
}

// refuseCharts reports the charts of a kustomization file, which Flux never renders.
func (r *run) refuseCharts(b kustomized, k *fluxKustomization) {
	for _, f := range b.folders {
		if len(f.charts) == 0 {
			continue
		}

		field := "helmCharts"
		line := 1
		if len(f.inflators) > 0 {
			field = "generators"
		}

		for _, root := range r.repository.known[f.file].roots() {
			if key, _, ok := child(root, field); ok {
				line = key.Line
			}
		}

		reason := fmt.Sprintf(
			"Flux runs Kustomize without --enable-helm, so chart %q in %s fails the build",
			f.charts[0].name,
			field,
		)
		stop := obstacle{reason: reason, fix: "install it with a HelmRelease", certain: true}
		r.stopped(Position{File: f.file, Line: line}, k.name(), stop)
	}
}

// refuseStrayFiles reports the YAML files that are not manifests in a folder without a
// kustomization file, where Flux reads all.
func (r *run) refuseStrayFiles(f *folder, k *fluxKustomization) {
	for _, s := range f.skipped {
		if s.Cause != causeStrayFile {
			continue
		}
		r.skipped[s] = true // It is an error instead.
		at := Position{File: s.File, Line: 1}
		for _, root := range r.repository.known[s.File].roots() {
			if text(root, "kind") == "" || text(root, "apiVersion") == "" {
				at.Line = root.Line
				break
			}
		}
		reason := "a document without apiVersion or kind fails the build, since Flux applies every YAML file of a folder without a kustomization.yaml"
		r.stopped(at, k.name(), obstacle{reason: reason, fix: "correct the file, or " + remedyIgnore, certain: true})
	}

	for _, file := range f.chartFiles {
		reason := "a chart fails the build, since Flux applies every YAML file of a folder without a kustomization.yaml"
		stop := obstacle{reason: reason, fix: "move the chart, or add that file", certain: true}
		r.stopped(Position{File: file, Line: 1}, k.name(), stop)
	}
}

// refuseIgnored reports the first file that a build needs and its Git source leaves out.
func (r *run) refuseIgnored(b kustomized, from location, k *fluxKustomization) {
	for _, name := range b.inputs {
		if name == b.folders[0].file || mountOf(name) != mountOf(from.dir) || !fs.ValidPath(name) {
			continue
		}

		var reason, fix string
		switch patterns, inner := r.ignoreOf(name, from.ignore); {
		case !from.ignore.ChecksOut(inner):
			reason = fmt.Sprintf("the build needs %q, which sparseCheckout leaves out of the source", name)
		case patterns.Excludes(inner):
			reason = fmt.Sprintf(
				"the build needs %q, which .sourceignore or spec.ignore leaves out of the source",
				name,
			)
		case from.known && patterns.ExcludesByDefault(inner) && patterns.UsesDefaults():
			reason = fmt.Sprintf("the build needs %q, which Flux leaves out of a source by default", name)
			fix = fmt.Sprintf(`add "!%s" to .sourceignore`, path.Base(name))
		default:
			continue
		}

		if from.known || !r.liesOutsideSource(k, name) {
			stop := obstacle{reason: reason, fix: fix, certain: true, inputs: []string{name}}
			r.stopped(k.position("spec", "path"), k.name(), stop)
		}

		return
	}
}

// liesOutsideSource reports whether .sourceignore drops the file of a Kustomization, in one top
// folder with an input that it drops. Whatever applies that folder overrides those patterns, as a
// test does with flux create source git --ignore-paths.
func (r *run) liesOutsideSource(k *fluxKustomization, input string) bool {
	file := k.position("metadata", "name").File
	return commonFolder(file, input) != "." && r.repository.isFile(file) && r.leavesOut(file, remote.Filter{})
}

// Variable is the first use of a variable in a resource.
type Variable struct {
	Name  string
	Field values.Path
}

func undefinedIn(written map[string]any, names []string) []Variable {
	out := slices.Grow([]Variable(nil), len(names))
	for _, name := range names {
		v := Variable{Name: name}
		if found := leaves(written, func(s string) bool { return uses(s, name) }); len(found) > 0 {
			v.Field = found[0]
		}
		out = append(out, v)
	}
	return out
}

// VariablePosition returns the line that uses a variable. As with Position, the first call repeats the build.
func (r Resource) VariablePosition(v Variable) Position { return r.variablePosition(v.Field, v.Name) }
