package build

import (
	"cmp"
	"encoding/json"
	"maps"
	"path"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// kustomized is one build of Kustomize, which several clusters and passes share.
type kustomized struct {
	// root is the folder that it starts from, as it was prepared.
	root      *folder
	resources []built
	folders   []*folder
	inputs    []string
	err       error
}

// kustomized builds a folder once per key.
func (r *run) kustomized(key string, prepare func() *folder) kustomized {
	if b, ok := r.builds[key]; ok {
		return b
	}
	b := kustomized{root: prepare()}
	b.resources, b.folders, b.err = r.kustomize(b.root)
	for _, f := range b.folders {
		b.inputs = append(b.inputs, f.reads...)
	}
	r.builds[key] = b
	return b
}

// keyOf tells builds of a folder with different settings apart.
func keyOf(dir string, settings ...any) string {
	data, _ := json.Marshal(settings) // They were read from JSON.
	if strings.Trim(strings.ReplaceAll(string(data), "null", ""), `[],"`) == "" {
		return dir
	}
	return dir + " " + string(data)
}

func (r *run) kustomizedFlux(from location, k *fluxKustomization) kustomized {
	s := k.Spec
	key := keyOf(
		from.dir,
		from.ignore.Patterns,
		from.ignore.Sparse,
		s.TargetNamespace,
		s.NamePrefix,
		s.NameSuffix,
		s.Patches,
		s.Images,
		s.Components,
	)
	if s.IgnoreMissingComponents {
		key += " optional"
	}
	return r.kustomized(key, func() *folder {
		return r.edited(r.sourced(from), s.edits, s.TargetNamespace, s.Images, k.resource.origins.below("spec"))
	})
}

// buildOverlay builds a folder that nothing is known to apply, unless it holds the Flux Kustomization that does.
func (r *run) buildOverlay(cluster, dir string) {
	f := r.sourced(location{dir: dir})
	if f.kustomization.Kind == types.ComponentKind || r.followMove(cluster, dir) {
		return
	}

	b := r.kustomized(dir, func() *folder { return f })
	if k := r.selfApplied(cluster, dir, b); k != nil {
		r.buildFlux(cluster, k)
		return
	}
	if r.first(cluster + " " + dir) {
		root := r.impliedRoot(cluster, dir, b)
		r.building = Gap{Cluster: cluster, Owner: root}
		common := Resource{BuiltBy: dir, Cluster: cluster, AppliedBy: root, Substituted: root != nil, dir: dir}
		if root == nil {
			r.useCharts(b, common)
		}
		r.addOverlay(b, common, func() Position { return Position{File: cmp.Or(f.file, dir), Line: 1} })
	}
}

// addOverlay adds the resources of a build that no Flux Kustomization of this repository applies.
func (r *run) addOverlay(b kustomized, common Resource, named func() Position) {
	if b.err != nil {
		r.fail(b, common, named())
		return
	}

	r.consume(b)
	declared := variables{known: r.objects.declared[common.Cluster], open: true}
	unknownApplier := common.AppliedBy == nil || common.AppliedBy.Implied
	for _, resource := range b.resources {
		out := common
		out.Object = r.decrypted(resource.shared).object
		out.Inputs = b.inputs
		out.origins = resource.origins
		if unknownApplier && hidesKind(resource.object) {
			r.skip(encryptedFile(out.at().File))
			continue
		}
		// A Flux Kustomization of another repository may build the folder and set its variables.
		if len(declared.known) > 0 && unknownApplier {
			out.Object = declared.replace(out.Object).object
		}

		out.ValuesPatch = r.valuesPatch(b, out)
		r.add(out)
	}
}

// selfApplied returns the Flux Kustomization of a build that applies that very folder, as the one
// of flux bootstrap does.
func (r *run) selfApplied(cluster, dir string, b kustomized) *fluxKustomization {
	for _, resource := range b.resources {
		written := values.StringAt(resource.object, "spec", "path")
		if !isFluxKustomization(resource.object) ||
			(!strings.Contains(written, "${") && !strings.HasSuffix(dir, path.Join(".", written))) {
			continue
		}

		k, err := readFlux(&Resource{
			Object:  resource.object,
			Cluster: cluster,
			Inputs:  b.inputs,
			origins: resource.origins,
		})
		if err != nil {
			continue
		}

		k.Spec.Path = values.StringAt(
			r.objects.variables(cluster, k).replace(map[string]any{"path": written}).object,
			"path",
		)
		if from, stop := r.sourceFolder(cluster, k); stop == nil && from.dir == dir {
			return k
		}
	}

	return nil
}

// applied returns the Flux Kustomization of a start as its own build changes it, which often has patches for it.
func (r *run) applied(s *start) *fluxKustomization {
	cluster := s.cluster
	k := s.flux
	from, stop := r.sourceFolder(cluster, k)
	if stop != nil {
		return k
	}

	b := r.kustomizedFlux(from, k)
	if self := r.selfApplied(cluster, from.dir, b); self != nil && self.key() == k.key() {
		return self
	}
	if !s.liesInItsPath() {
		return k
	}

	return cmp.Or(r.redirected(cluster, k, from, b), k)
}

// redirected returns a Flux Kustomization to which its own build gives the path of another folder, or nil.
func (r *run) redirected(cluster string, k *fluxKustomization, from location, b kustomized) *fluxKustomization {
	for _, resource := range b.resources {
		if !isFluxKustomization(resource.object) {
			continue
		}

		next, err := readFlux(&Resource{
			Object:  resource.object,
			Cluster: cluster,
			Inputs:  b.inputs,
			origins: resource.origins,
		})
		if err != nil || next.key() != k.key() {
			continue
		}

		to, stop := r.sourceFolder(cluster, next)
		missing := stop != nil && stop.cause != causeVariable && next.Spec.SourceRef == k.Spec.SourceRef
		if missing || (stop == nil && to.dir != from.dir) {
			return next
		}
	}

	return nil
}

func (r *run) buildFlux(cluster string, k *fluxKustomization) {
	if !r.first(cluster + " " + k.name()) {
		return
	}

	r.building = Gap{Cluster: cluster, Owner: k.resource}
	from, stop := r.sourceFolder(cluster, k)
	if stop != nil {
		isLeftover := k.resource.AppliedBy == nil && convention.Samples.In(cluster)
		stop.certain = stop.certain && !k.unpatched && !isLeftover
		r.stopped(k.position("spec", "path"), k.name(), *stop)
		return
	}

	b := r.kustomizedFlux(from, k)
	variables := r.objects.variables(cluster, k)
	variables.open = variables.open || k.unpatched
	r.building.Inputs = memo.Sum(variables.known, variables.unknown)
	common := Resource{
		BuiltBy:     k.name(),
		Cluster:     cluster,
		Substituted: variables.apply(),
		Inputs:      b.inputs,
		dir:         from.dir,
	}
	if !k.unpatched {
		common.AppliedBy = k.resource
	}

	settled := b.err == nil && r.settled(cluster, k, b)
	if settled {
		b = r.decryptedByFlux(b, k)
	}
	if b.err != nil {
		r.fail(b, common, k.position("spec", "path"))
		return
	}

	common.Settled = settled
	r.refuseUnbuildable(b, from, k)
	r.consume(b)
	r.result.substitutions = append(r.result.substitutions, substitution{variables, b.inputs})
	written := make([]shared, len(b.resources))
	for i, resource := range b.resources {
		written[i] = r.decrypted(resource.shared)
	}

	for i, replaced := range r.repository.cache.substitute(variables, written) {
		out := common
		out.Object = replaced.object
		out.origins = b.resources[i].origins
		_, out.Encrypted = b.resources[i].object["sops"]
		if out.Encrypted {
			out.Undecryptable = flux.FirstUndecryptablePath(b.resources[i].object)
		}
		if hidesKind(b.resources[i].object) {
			r.leaveEncrypted(out, k)
			continue
		}

		out.ValuesPatch = r.valuesPatch(b, out)
		out.Undefined = undefinedIn(written[i].object, replaced.undefined)
		if replaced.err != nil {
			at, _ := out.Position(nil)
			r.problem(Problem{File: at.File, Line: at.Line, Name: out.BuiltBy, Message: replaced.err.Error()})
		}

		out.MistypedLabel = mistypedLabel(out.Object)
		if object, changed := k.withMetadata(out.Object, out.MistypedLabel != ""); changed {
			out.Object = r.repository.cache.share(object).object
		}

		r.add(out)
	}
}

// decrypted returns a resource without the field that SOPS drops when it decrypts.
func (r *run) decrypted(resource shared) shared {
	if _, encrypted := resource.object["sops"]; !encrypted {
		return resource
	}
	object := maps.Clone(resource.object)
	delete(object, "sops")
	return r.repository.cache.share(object)
}

// add keeps a resource, and queues what it applies.
func (r *run) add(resource Resource) {
	r.result.Resources = append(r.result.Resources, resource)
	r.objects.add(resource.Cluster, resource.Object)
	if resource.AppliesOthers() {
		r.queue = append(r.queue, func() { r.follow(&resource) })
	}
}

// name returns Kind namespace/name.
func (r Resource) name() string {
	return values.StringAt(
		r.Object,
		"kind",
	) + " " + path.Join(
		values.StringAt(r.Object, "metadata", "namespace"),
		values.StringAt(r.Object, "metadata", "name"),
	)
}

func (r Resource) at(field ...string) Position {
	found, _ := r.Position(field)
	return found
}
