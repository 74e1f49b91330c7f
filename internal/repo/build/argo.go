package build

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// buildApplicationSet follows the generated Applications. The checker of releases reports what is wrong with the set.
func (r *run) buildApplicationSet(set *Resource) {
	if !r.isFirstCopy(set) {
		return
	}

	var controller applicationset.Controller
	if r.options.ArgoCD != nil {
		controller = r.options.ArgoCD(set.Cluster, values.StringAt(set.Object, "metadata", "namespace"))
	}

	expanded := r.repository.cache.Expansions.Expand(set.Object, r.options.Repositories.Open, controller)
	r.result.GeneratorFiles = append(r.result.GeneratorFiles, expanded.Files...)
	for _, object := range expanded.Applications {
		r.noteTemplatedPaths(object)
	}

	for _, generated := range argosource.GeneratedBy(expanded, r.options.Repositories.Open) {
		r.buildApplication(&Resource{
			Object:    generated.Object,
			BuiltBy:   set.name(),
			Cluster:   set.Cluster,
			AppliedBy: set,
			Inputs:    set.Inputs,
			Assumed:   set.Assumed || generated.Assumed,
			inferred:  generated.Inferred,
			origins:   set.origins.below("spec", "template"),
		})
	}
}

// buildApplication builds the Kustomize and directory sources of an Application. The checker of
// releases takes the others, and reports those that are not available.
func (r *run) buildApplication(application *Resource) {
	r.applications = append(r.applications, application)
	cluster := r.destination(application)
	destination := argocd.DestinationOf(application.Unstructured())
	r.building = Gap{Cluster: cluster, Owner: application}
	for i, source := range argosource.Of(application.Object, r.options.Repositories.Open) {
		// A plugin is not run. Most of them call Kustomize, so its result is the nearest to what the cluster gets.
		ofPlugin := source.Tool == argosource.Plugin && source.Has(".") && application.APIServer() == ""
		if !isBuilt(source) && !ofPlugin {
			continue
		}

		dir := path.Join(
			r.repository.files.mount(source.Tree, values.StringAt(source.Spec, "repoURL"), source.Ref()),
			source.Dir,
		)
		// A root is often written twice: once to install it, and once in the folder that it applies.
		name := application.Unstructured().GetName()
		if !r.first(keyOf(dir, cluster, application.APIServer(), destination.Namespace, name, i, source.Options())) {
			continue
		}

		common := Resource{BuiltBy: application.name(), Cluster: cluster, AppliedBy: application, Source: i, dir: dir}
		switch {
		case (application.inferred || ofPlugin) && r.options.Exclude(dir): // It is only a guess that the cluster gets this build.
			r.gap(dir)
		case source.Tool == argosource.Directory:
			application.readsDirectory = true
			r.addDirectory(dir, source.Options(), common)
		case r.repository.kustomizationFile(dir) == "":
		case ofPlugin:
			r.addWithoutPlugin(dir, common)
		default:
			r.addKustomized(dir, source, common)
		}
	}

	if len(r.rendered) > 0 && r.isFirstCopy(application) {
		for _, rendered := range r.rendered[digestOfOwner(application.Object)] {
			r.followRendered(rendered, application)
		}
	}
}

// IsInferred reports whether only the names of files suggest that a set generates an Application. It is false for nil.
func (r *Resource) IsInferred() bool { return r != nil && r.inferred }

// IsInferredDirectory reports whether such an Application applies plain manifests.
func (r *Resource) IsInferredDirectory() bool { return r.IsInferred() && r.readsDirectory }

// noteTemplatedPaths keeps the paths in this repository that are partly known.
func (r *run) noteTemplatedPaths(application map[string]any) {
	if !(values.Placeholders{Marks: true}).In(application["spec"]) {
		return
	}
	for _, source := range argosource.Of(application, r.options.Repositories.Open) {
		isOwn := source.Err == nil && source.Tree.Key == ""
		if isOwn && applicationset.HasMark(source.Dir) && !argosource.IsVague(source.Dir) {
			r.result.templatedPaths[source.Dir] = applicationset.NewWildcard(source.Dir)
		}
	}
}

// MayGenerate reports whether an ApplicationSet may generate an Application for a folder, from
// parameters that are not known.
func (r *Result) MayGenerate(dir string) bool {
	for _, wildcard := range r.templatedPaths {
		if wildcard.Matches(dir) {
			return true
		}
	}
	return false
}

// isBuilt reports whether a source is one of Kustomize or a directory, and is available.
func isBuilt(source argosource.Source) bool {
	isPlain := source.Tool == argosource.Kustomize || source.Tool == argosource.Directory
	return isPlain && source.Conflict == "" && source.Has(".")
}

func (r *run) isFirstCopy(owner *Resource) bool {
	return r.first(fmt.Sprint(owner.Cluster, " ", owner.AppliedBy.APIServer(), " ", digestOfOwner(owner.Object)))
}

// destination returns the cluster that gets the objects of an Application: its own, unless it names
// one that the user declared.
func (r *run) destination(application *Resource) string {
	written := argocd.DestinationOf(application.Unstructured())
	name := written.Name
	server := written.APIServer()
	if name == "" && server != "" && len(r.options.Clusters) > 0 && r.options.ArgoCD != nil {
		name = r.options.ArgoCD(application.Cluster, "").APIServer(server)
	}
	if _, declared := r.objects.declared[name]; declared {
		return name
	}
	return application.Cluster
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

func (r *run) addKustomized(dir string, source argosource.Source, common Resource) {
	application := common.AppliedBy
	field := append(values.Path{"spec"}, source.Field...)
	named := func() Position { return application.at(extend(field, "path")...) }
	var options kustomizeOptions
	if err := convert(source.Options(), &options); err != nil {
		r.stopped(named(), common.BuiltBy, obstacle{reason: err.Error(), cause: causeBuildFailed})
		return
	}

	options.expand(func(text string) string { return source.Expand(application.Object, text) })
	r.refuseEdit(dir, options, application, field)
	key := dir
	if source.Options() != nil {
		key = keyOf(dir, options)
	}

	b := r.kustomized(key, func() *folder {
		f := r.edited(
			r.folder(dir),
			options.edits,
			options.Namespace,
			options.images(),
			application.origins.below(extend(field, "kustomize")...),
		)
		options.addTo(&f.kustomization)
		for _, override := range source.Overrides {
			f.reads = append(f.reads, path.Join(mountOf(dir), override.File))
		}
		return f
	})
	file := r.repository.kustomizationFile(dir)
	if b.err != nil && source.Options() == nil && !application.Assumed && r.isEmpty(file) {
		r.consume(b)
		r.problem(Problem{
			File:    r.repository.files.label(file),
			Line:    1,
			Name:    common.BuiltBy,
			Message: "the kustomization file is empty, which Kustomize refuses",
		})
		return
	}
	if b.err == nil && !application.Assumed && !r.pluginMayDecrypt(b) {
		b = r.undecrypted(b, common.BuiltBy, "Argo CD needs a plugin for that")
	}

	common.failsByItself = application.inferred && source.Options() == nil
	r.useCharts(b, common)
	r.addOverlay(b, common, named)
}

// addWithoutPlugin adds the overlay of a plugin source to its cluster. It has no owner, since the
// Application may apply something else.
func (r *run) addWithoutPlugin(dir string, common Resource) {
	b := r.kustomized(dir, func() *folder { return r.folder(dir) })
	// The plugin may complete the overlay, and the Application says that it is not checked. Charts report a failure themselves.
	if errors.Is(b.err, errBuild) && !hasCharts(b.folders) {
		r.consume(b)
		r.gap(common.BuiltBy)
		return
	}
	if common.Cluster == "" || !r.first(common.Cluster+" "+dir) {
		return
	}
	common.AppliedBy = nil
	r.useCharts(b, common)
	r.addOverlay(b, common, func() Position { return Position{File: r.repository.kustomizationFile(dir), Line: 1} })
}

func (r *run) isEmpty(name string) bool {
	source, _ := r.repository.file(name) // Its documents have the error too.
	roots, err := source.documents()
	return err == nil && len(roots) == 0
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
		out[i].Name = image
		if renamed {
			out[i].Name, out[i].NewName = name, strings.Trim(image, "*")
		}
	}
	return out
}
