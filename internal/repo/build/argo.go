package build

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/gitops/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	argoVersion        = "argoproj.io/v1alpha1"
	kindApplication    = "Application"
	kindApplicationSet = "ApplicationSet"
)

// buildApplicationSet follows the generated Applications. The checker of releases reports what is wrong with the set.
func (r *run) buildApplicationSet(set *Resource) {
	var controller applicationset.Controller
	if r.options.ArgoCD != nil {
		controller = r.options.ArgoCD(set.Cluster, values.StringAt(set.Object, "metadata", "namespace"))
	}
	if r.result.Generated == nil {
		r.result.Generated = map[string][]*Resource{}
	}
	expanded, name := applicationset.Expand(set.Object, r.options.Repositories.Open, controller), values.StringAt(set.Object, "metadata", "name")
	for i, object := range expanded.Applications {
		application := &Resource{
			Object: object, BuiltBy: set.name(), Cluster: set.Cluster, AppliedBy: set, Inputs: set.Inputs,
			assumed: expanded.Assumed[i], origins: set.origins.below("spec", "template"),
		}
		if r.buildApplication(application); !application.assumed {
			r.result.Generated[name] = append(r.result.Generated[name], application)
		}
	}
}

// buildApplication builds the Kustomize and directory sources of an Application. The checker of releases takes the others, and reports
// those that are not available.
func (r *run) buildApplication(application *Resource) {
	r.building = Gap{Cluster: cmp.Or(r.destination(application), application.Cluster), Owner: application}
	for i, source := range argosource.Of(application.Object, r.options.Repositories.Open) {
		if source.Tool != argosource.Kustomize && source.Tool != argosource.Directory || source.Conflict != "" || !source.Has(".") {
			continue
		}
		dir := path.Join(r.repository.files.mount(source.Tree, values.StringAt(source.Spec, "repoURL"), source.Ref()), source.Dir)
		common := Resource{BuiltBy: application.name(), Cluster: r.destination(application), AppliedBy: application}
		use := Use{By: application, Source: i, Uncertain: application.assumed}
		switch {
		case r.options.Exclude(dir):
			r.gap(dir)
		case source.Tool == argosource.Directory:
			r.addDirectory(dir, source.Options(), common, use)
		case r.repository.kustomizationFile(dir) != "":
			r.addKustomized(dir, source, common, use)
		}
	}
}

// destination returns the declared cluster that an Application deploys to, empty if it is none of them.
func (r *run) destination(application *Resource) string {
	name := values.StringAt(application.Object, "spec", "destination", "name")
	if name == "in-cluster" || strings.HasPrefix(values.StringAt(application.Object, "spec", "destination", "server"), "https://kubernetes.default.svc") {
		name = application.Cluster
	}
	if _, declared := r.objects.declared[name]; !declared {
		return ""
	}
	return name
}

// scope names the resources of a folder whose cluster is not known.
func (r *run) scope(dir string) string {
	if mountOf(dir) != "." || !r.wasAsked(dir) {
		return r.repository.files.label(dir)
	}
	return r.relative(dir)
}

func (r *run) wasAsked(name string) bool {
	return mountOf(name) == "." && slices.ContainsFunc(r.dirs, func(dir string) bool { return isBelow(name, dir) })
}

// kustomizeOptions are those of a source.
type kustomizeOptions struct {
	edits

	Namespace string   `json:"namespace"`
	Images    []string `json:"images"`
	Replicas  []struct {
		Name  string             `json:"name"`
		Count intstr.IntOrString `json:"count"`
	} `json:"replicas"`
	ForceCommonLabels         bool              `json:"forceCommonLabels"`
	ForceCommonAnnotations    bool              `json:"forceCommonAnnotations"`
	CommonLabels              map[string]string `json:"commonLabels"`
	LabelWithoutSelector      bool              `json:"labelWithoutSelector"`
	LabelIncludeTemplates     bool              `json:"labelIncludeTemplates"`
	CommonAnnotations         map[string]string `json:"commonAnnotations"`
	CommonAnnotationsEnvsubst bool              `json:"commonAnnotationsEnvsubst"`
}

func (r *run) addKustomized(dir string, source argosource.Source, common Resource, use Use) {
	application, field := common.AppliedBy, append(values.Path{"spec"}, source.Field...)
	named := func() Position { return application.at(extend(field, "path")...) }
	var options kustomizeOptions
	if err := convert(source.Options(), &options); err != nil {
		r.stopped(named(), common.BuiltBy, obstacle{reason: err.Error(), cause: causeBuildFailed})
		return
	}
	options.expand(func(text string) string { return source.Expand(application.Object, text) })
	r.refuseEdit(dir, options, application, field)
	key, scope := dir, r.scope(dir)
	if source.Options() != nil {
		key, scope = keyOf(dir, options), scope+" ("+values.StringAt(application.Object, "metadata", "name")+")"
	}
	if common.Cluster == "" {
		common.Cluster = r.uniqueScope(scope, key)
	}
	common.Build = common.Cluster + " " + key
	r.use(common.Build, use)
	if r.reach(dir); !r.first(common.Build) {
		return
	}
	b := r.kustomized(key, func() *folder {
		f := r.edited(r.folder(dir), options.edits, options.Namespace, options.images(), application.origins.below(extend(field, "kustomize")...))
		options.addTo(&f.kustomization)
		for _, override := range source.Overrides {
			f.reads = append(f.reads, path.Join(mountOf(dir), override.File))
		}
		return f
	})
	if file := r.repository.kustomizationFile(dir); b.err != nil && source.Options() == nil && !use.Uncertain && r.isEmpty(file) {
		r.consume(b)
		r.problem(Problem{File: r.repository.files.label(file), Line: 1, Name: common.BuiltBy, Message: "the kustomization file is empty, which Kustomize refuses"})
		return
	}
	r.addOverlay(b, common, named)
}

func (r *run) isEmpty(name string) bool {
	source, _ := r.repository.file(name) // Its documents have the error too.
	roots, err := source.documents()
	return err == nil && len(roots) == 0
}

// uniqueScope keeps the builds of equally named Applications apart.
func (r *run) uniqueScope(scope, key string) string {
	name := scope
	for i := 2; !r.done[name+" "+key] && !r.first("scope "+name); i++ {
		name = scope + " " + index(i)
	}
	return name
}

// expand replaces build variables, and placeholders by variables: later checks leave a value with one alone.
func (o *kustomizeOptions) expand(expand func(string) string) {
	unknown := applicationset.AsVariables
	o.Namespace, o.NamePrefix, o.NameSuffix = unknown(o.Namespace), unknown(o.NamePrefix), unknown(o.NameSuffix)
	for i := range o.Patches {
		o.Patches[i].Patch = unknown(o.Patches[i].Patch)
	}
	for i, image := range o.Images {
		o.Images[i] = unknown(expand(image))
	}
	for key, value := range o.CommonLabels {
		o.CommonLabels[key] = unknown(expand(value))
	}
	for key, value := range o.CommonAnnotations {
		if o.CommonAnnotationsEnvsubst {
			o.CommonAnnotations[key] = expand(value)
		}
	}
}

// images reads the arguments of kustomize edit set image: [name=]image[:tag][@digest].
func (o *kustomizeOptions) images() []types.Image {
	out := make([]types.Image, len(o.Images))
	for i, argument := range o.Images {
		name, image, renamed := strings.Cut(argument, "=")
		image, out[i].Digest, _ = strings.Cut(cmp.Or(image, name), "@")
		if colon := strings.LastIndex(image, ":"); colon > strings.LastIndex(image, "/") {
			image, out[i].NewTag = image[:colon], strings.Trim(image[colon+1:], "*")
		}
		if out[i].Name = image; renamed {
			out[i].Name, out[i].NewName = name, strings.Trim(image, "*")
		}
	}
	return out
}
