package build

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// placed is an object on an API server.
type placed struct {
	apiServer string
	id        object.ID
}

// holders has the files or folders of the roots that lead to each object.
type holders map[placed]map[string]bool

func (h holders) add(at placed, holder string) {
	if h[at] == nil {
		h[at] = map[string]bool{}
	}
	h[at][holder] = true
}

// neighbours returns the holders that collide. Pairs that follow each other by name show every
// folder in which the paths part.
func (h holders) neighbours() map[[2]string]bool {
	pairs := map[[2]string]bool{}
	for _, all := range h {
		names := slices.Sorted(maps.Keys(all))
		for i := 1; i < len(names); i++ {
			pairs[[2]string{names[i-1], names[i]}] = true
		}
	}
	return pairs
}

// copies returns the holders that share several objects with others, and most of those that they have.
func (h holders) copies() map[string]bool {
	total := map[string]int{}
	shared := map[string]int{}
	out := map[string]bool{}
	for _, all := range h {
		for holder := range all {
			total[holder]++
			if len(all) > 1 {
				shared[holder]++
			}
		}
	}

	for holder, count := range shared {
		out[holder] = count > 1 && 2*count > total[holder]
	}

	return out
}

// installations returns the files and folders whose roots are for an Argo CD of their own. One Argo
// CD cannot have two Applications of one name. Two folders that apply the same object are
// environments if they are named so or if one repeats the other, and else a slip.
func (r *run) installations(roots map[string]*argoRoot) map[string]bool {
	apart := map[string]bool{}
	separate := func(a, b string) {
		fork := commonFolder(a, b)
		for _, name := range []string{a, b} {
			if name != fork {
				apart[stepTowards(fork, name)] = true
			}
		}
	}
	for files := range r.applicationNames(roots).neighbours() {
		if a, b := path.Dir(files[0]), path.Dir(files[1]); a != b {
			separate(a, b)
		} else if r.repository.kustomizationFile(a) == "" {
			separate(files[0], files[1])
		}
	}

	environments := map[string]string{}
	for _, root := range roots {
		environments[root.folder] = root.environment
	}

	objects := r.appliedObjects(roots)
	copies := objects.copies()
	var repeated [][2]string
	for folders := range objects.neighbours() {
		a := folders[0]
		b := folders[1]
		if environments[a] != environments[b] || convention.Samples.In(a) != convention.Samples.In(b) {
			separate(a, b)
		} else if copies[a] || copies[b] {
			repeated = append(repeated, folders)
		}
	}

	repeated = slices.DeleteFunc(repeated, func(folders [2]string) bool {
		return innermost(folders[0], apart) != innermost(folders[1], apart)
	})
	for _, folders := range repeated {
		separate(folders[0], folders[1])
		r.guesses.Repeated = append(r.guesses.Repeated, folders[:]...)
	}

	slices.Sort(r.guesses.Repeated)
	r.guesses.Repeated = slices.Compact(r.guesses.Repeated)
	return apart
}

// applicationNames returns the Applications with the files of their roots.
func (r *run) applicationNames(roots map[string]*argoRoot) holders {
	names := holders{}
	for _, application := range r.applications {
		root := roots[application.EntryPoint()]
		if root == nil || application.Assumed {
			continue
		}
		// A root that another one applies too is a copy for the first installation, so the two are not compared.
		name := object.ID{Name: application.Unstructured().GetName()}
		if application.isChild() {
			name.Namespace = "child"
		}
		names.add(placed{application.AppliedBy.APIServer(), name}, root.file)
	}

	return names
}

// appliedObjects returns what the roots lead to, with their folders. A chart stands for the objects that it renders.
func (r *run) appliedObjects(roots map[string]*argoRoot) holders {
	objects := holders{}
	folders := map[string]bool{}
	for _, root := range roots {
		folders[root.folder] = true
	}

	if len(folders) < 2 {
		return nil
	}

	add := func(resource Resource) {
		u := resource.Unstructured()
		root := roots[resource.EntryPoint()]
		if root != nil && argocd.IsTracked(u) && !deploy.IsNamespaceOrCRD(u) && !resource.AppliesOthers() {
			namespace := argocd.DestinationOf(resource.AppliedBy.Unstructured()).Namespace
			objects.add(placed{resource.AppliedBy.APIServer(), object.IDIn(u, namespace)}, root.folder)
		}
	}
	for _, resource := range r.result.Resources {
		add(resource)
	}

	for name, resource := range r.result.Files {
		source, err := r.repository.file(name)
		if err != nil || resource.AppliedBy == nil {
			continue
		}
		for _, found := range source.objects(func(_, kind string) bool { return kind != "" }) {
			resource.Object = found.object
			add(resource)
		}
	}

	for _, application := range r.applications {
		for _, source := range argosource.Of(application.Object, r.options.Repositories.Open) {
			if source.Tool == argosource.Helm {
				chart := &unstructured.Unstructured{Object: map[string]any{"kind": "Chart"}}
				chart.SetName(cmp.Or(values.StringAt(source.Spec, "chart"), path.Base(source.Dir)))
				add(Resource{Object: chart.Object, AppliedBy: application})
			}
		}
	}

	return objects
}
