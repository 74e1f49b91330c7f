package fleet

import (
	"maps"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argoinstall"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// standsAlone reports whether no build reads the paths, and they hold a user of each of their
// ConfigMaps, Secrets and sources that has any.
func (f *Focus) standsAlone() bool {
	files := map[string]bool{}
	unused := f.selectedNames("", f.referable())
	environment := f.repeatsOtherFiles()
	for d, selected := range f.documents {
		if !selected {
			continue
		}
		if !environment && d.Data == nil && !repo.IsOperatorResource(&d.Unstructured) {
			return false // The CRDs, namespaces and releases of other files decide about it too.
		}
		if d.Built != nil || d.Cluster != "" || !f.named(f.name(d.File)) || argoinstall.IsClusterSecret(d.Object) {
			return false
		}
		files[f.name(d.File)] = true
		maps.DeleteFunc(unused, func(name string, _ bool) bool { return refersTo(d, map[string]bool{name: true}) })
	}

	return len(files) == len(f.paths) && !slices.ContainsFunc(f.snapshot.Documents, func(d *repo.Document) bool {
		return refersTo(d, unused)
	})
}

// repeatsOtherFiles reports whether another file has a ConfigMap or Secret of the same name as a
// selected one. The files then belong to different environments, although nothing declares their
// clusters.
func (f *Focus) repeatsOtherFiles() bool {
	own := map[object.Ref]bool{}
	for d, selected := range f.documents {
		if selected && d.Data != nil {
			own[object.RefOf(&d.Unstructured)] = true
		}
	}
	return slices.ContainsFunc(f.snapshot.Documents, func(d *repo.Document) bool {
		return d.Data != nil && !f.documents[d] && own[object.RefOf(&d.Unstructured)]
	})
}

// selectedNames returns the names of the selected ConfigMaps, Secrets and sources that the
// resources of a cluster can mean. Those of another cluster count only if they are shared, and if
// this one has none of that name.
func (f *Focus) selectedNames(cluster string, referable []*repo.Document) map[string]bool {
	names := map[string]bool{}
	shared := map[string]bool{}
	own := map[string]bool{}
	for _, d := range referable {
		switch name := d.GetName(); {
		case d.Cluster == cluster:
			own[name] = true
			if f.documents[d] {
				names[name] = true
			}
		case f.documents[d] && (isSource(d) || d.Cluster == "" || cluster == ""):
			shared[name] = true
		}
	}

	maps.DeleteFunc(shared, func(name string, _ bool) bool { return own[name] })
	maps.Copy(names, shared)
	return names
}

// referable returns all ConfigMaps, Secrets and sources.
func (f *Focus) referable() []*repo.Document {
	return slices.DeleteFunc(slices.Clone(f.snapshot.Documents), func(d *repo.Document) bool {
		return d.Data == nil && !isSource(d)
	})
}

func isSource(d *repo.Document) bool { return repo.GroupOf(d.GetAPIVersion()) == flux.GroupSource }

func refersTo(d *repo.Document, names map[string]bool) bool {
	return len(names) > 0 && values.Any(d.Object["spec"], nil, func(at values.Path, leaf any) bool {
		text, _ := leaf.(string)
		return names[text] && slices.ContainsFunc(at, func(key string) bool {
			return slices.Contains([]string{"valuesFrom", "substituteFrom", "sourceRef", "chartRef", "versionRef"}, key)
		}) && at[len(at)-1] == "name"
	})
}

// generatesFrom reports whether a files generator of an ApplicationSet may read one of the names.
func generatesFrom(d *repo.Document, names []string) bool {
	return deploy.KindOf(&d.Unstructured) == argocd.KindApplicationSet &&
		values.Any(d.Object["spec"], nil, func(at values.Path, leaf any) bool {
			text, _ := leaf.(string)
			if text == "" || !slices.Contains(at, "generators") || !slices.Contains(at, "files") {
				return false
			}
			parts := regexp.MustCompile(`\*\*/|[*?]|\{+[^}]*\}+|\[[^\]]*\]`).Split(path.Clean(text), -1)
			for i, part := range parts {
				parts[i] = regexp.QuoteMeta(part)
			}
			pattern, err := regexp.Compile("^" + strings.Join(parts, ".*") + "$")
			return err != nil || slices.ContainsFunc(names, pattern.MatchString)
		})
}

// addDependents adds what refers to a selected document or reads a path, and what a selected resource applies.
func (f *Focus) addDependents() {
	names := map[string]map[string]bool{}
	appliers := map[object.Ref][]*repo.Document{}
	referable := f.referable()
	for _, d := range f.snapshot.Documents {
		if names[d.Cluster] == nil {
			names[d.Cluster] = f.selectedNames(d.Cluster, referable)
		}
	}

	clusters := slices.ContainsFunc(f.snapshot.Documents, func(d *repo.Document) bool {
		return f.documents[d] && argoinstall.IsClusterSecret(d.Object)
	})
	for _, d := range f.snapshot.Documents {
		selectsClusters := clusters && deploy.KindOf(&d.Unstructured) == argocd.KindApplicationSet &&
			applicationset.NeedsCluster(d.Object)
		f.documents[d] = f.documents[d] || refersTo(d, names[d.Cluster]) || generatesFrom(d, f.data) || selectsClusters
		if f.documents[d] {
			ref := object.RefOf(&d.Unstructured)
			appliers[ref] = append(appliers[ref], d)
		}
	}

	for _, d := range f.snapshot.Documents {
		for by := d.AppliedBy(); by != nil && !f.documents[d]; by = by.AppliedBy {
			// Clusters often have appliers of the same name, and so have files outside any cluster.
			f.documents[d] = slices.ContainsFunc(
				appliers[object.RefOf(by.Unstructured())],
				func(applier *repo.Document) bool {
					inCluster := applier.Cluster == d.Cluster || applier.Cluster == by.Cluster
					return inCluster && reflect.DeepEqual(applier.Object["spec"], by.Object["spec"])
				},
			)
		}
	}
}
