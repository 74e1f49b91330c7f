package checks

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// requirement is something without which a step is not reached. Any one of its providers is enough.
type requirement struct {
	blocks    *step
	providers []*step
	// id is what is needed, and index that of its API server. Both are zero for the pod of a claim.
	id    object.ID
	index *lint.Index
	// by is the object that needs it, path the field that says so, and what a noun phrase for it.
	by   lint.Object
	path values.Path
	what string
	// binds says that it is a pod for a claim, and mutual that no declared order stands against it.
	binds, mutual bool
}

// requirementFinder adds the requirements of a cluster's objects to the steps of its startup.
type requirementFinder struct {
	*startup
	cluster *lint.Cluster
	// consumers are the steps with a pod for each claim, and defaultClass has the default
	// StorageClass of the API servers that have one.
	consumers    map[placedClaim][]*step
	defaultClass map[*lint.APIServer]string
}

type placedClaim struct {
	server          *lint.APIServer
	namespace, name string
}

func addRequirements(c *lint.Cluster, s *startup) {
	f := &requirementFinder{
		startup:      s,
		cluster:      c,
		consumers:    map[placedClaim][]*step{},
		defaultClass: map[*lint.APIServer]string{},
	}
	for _, at := range c.APIServers {
		for _, o := range at.Objects {
			if deploy.Annotation(o.Unstructured, "storageclass.kubernetes.io/is-default-class") == "true" {
				f.defaultClass[at] = o.GetName()
			}
			pod, _ := references.PodOf(o.Unstructured)
			for _, volume := range values.MapsAt(pod.Spec, "volumes") {
				claim := placedClaim{
					at,
					o.AppliedNamespace(),
					values.StringAt(volume, "persistentVolumeClaim", "claimName"),
				}
				f.consumers[claim] = append(f.consumers[claim], f.stepOf(o))
			}
		}
	}

	for _, o := range c.Owners.All {
		steps := s.owners[o]
		for i := range steps.plan.Stages {
			f.addStage(steps, i)
		}
		if o.Object.Entry != nil {
			f.addOwn(o, steps)
		}
	}
}

// need returns the requirement of an object for another one at an API server. A nil provider stands
// for something that is there from the start.
func (f *requirementFinder) need(at *lint.APIServer, by lint.Object, id object.ID, path values.Path) requirement {
	r := requirement{index: f.cluster.ProviderIndex(at), id: id, by: by, path: path, what: id.String()}
	providers := r.index.Find(id)
	isKnown := slices.ContainsFunc(providers, func(p references.Provided) bool { return !p.IsPattern() })
	for _, p := range providers {
		switch creator := f.starts[p.By]; {
		case p.By == nil, p.Name == "*", !isKnown: // What only may have that name shows no order.
			r.providers = append(r.providers, nil)
		case creator != nil && id == references.NamespaceID(id.Name): // An owner creates its namespace when it starts.
			if f.cluster.APIServerOfOwned(creator.owner) == at {
				r.providers = append(r.providers, creator)
			}
		default:
			for _, cause := range r.index.ProvidingObjects(p) {
				r.providers = append(r.providers, f.stepOf(cause))
			}
		}
	}

	return r
}

// require notes a requirement unless it is met from the start. What nothing provides is left to the
// check of references.
func (at *step) require(r requirement) {
	if len(r.providers) > 0 && !slices.Contains(r.providers, nil) && !values.Unknown(r.what) {
		r.blocks = at
		at.needs = append(at.needs, &r)
	}
}

func (f *requirementFinder) addStage(steps *ownerSteps, i int) {
	stage := steps.plan.Stages[i]
	next := steps.next(i)
	for _, o := range stage.Resolved {
		f.requireKind(steps.stages[i], o)
	}

	for _, o := range stage.Objects {
		applied := next
		at := f.cluster.APIServerOf(o)
		if stage.Atomic {
			applied = steps.stages[i]
		}
		f.requireKind(next, o)
		namespaced, known := f.cluster.Namespaced(o.Unstructured, at)
		if namespaced && (known || o.GetNamespace() != "") {
			applied.require(
				f.need(at, o, references.NamespaceID(o.AppliedNamespace()), values.Path{"metadata", "namespace"}),
			)
		}
		if stage.Awaits != nil && stage.Awaits(o.Unstructured) {
			f.requireHealth(next, o)
		}
	}
}

func (f *requirementFinder) requireKind(blocked *step, o lint.Object) {
	at := f.cluster.APIServerOf(o)
	kind := o.GroupVersionKind().GroupKind()
	if !objectcheck.IsBuiltIn(o.GroupVersionKind()) && !at.IsKindPreinstalled(o.Unstructured) {
		r := f.need(at, o, references.CRDID(kind), values.Path{"kind"})
		r.what = "the CRD of " + kind.String()
		blocked.require(r)
	}
}

// requireHealth adds what an object needs to become healthy.
func (f *requirementFinder) requireHealth(blocked *step, o lint.Object) {
	at := f.cluster.APIServerOf(o)
	namespace := o.AppliedNamespace()
	if _, isWorkload := references.PodOf(o.Unstructured); isWorkload && !lint.RunsPods(o.Unstructured) {
		return
	}

	for _, need := range f.cluster.ProviderIndex(at).Table.Needs(o.Unstructured, namespace) {
		if !need.Optional &&
			slices.Contains(
				[]references.Effect{references.PodsWait, references.ClaimWaits, references.NotReady},
				need.Effect,
			) {
			blocked.require(f.need(at, o, need.ID, need.Path))
		}
	}

	id := references.IDOf(o.Unstructured, namespace)
	if id.GroupKind.String() == "PersistentVolumeClaim" && f.bindsLate(at, o.Unstructured) {
		path := values.Path{"metadata", "annotations", argocd.AnnotationWave}
		if values.At(o.Object, path...) == nil {
			path = values.Path{"spec", "storageClassName"}
		}
		blocked.require(requirement{
			providers: f.consumers[placedClaim{at, namespace, id.Name}],
			by:        o,
			path:      path,
			what:      id.String(),
			binds:     true,
		})
	}
}

// bindsLate reports whether a claim stays pending until a pod uses it.
func (f *requirementFinder) bindsLate(at *lint.APIServer, claim *unstructured.Unstructured) bool {
	spec := claim.Object["spec"]
	if values.At(spec, "volumeName") != nil || values.At(spec, "storageClassName") == "" {
		return false
	}
	name := cmp.Or(values.StringAt(spec, "storageClassName"), f.defaultClass[at])
	found := f.cluster.ProviderIndex(at).Find(references.IDOfKind("StorageClass.storage.k8s.io", "", name))
	if len(found) > 0 {
		return !slices.ContainsFunc(found, func(p references.Provided) bool {
			return !p.Itself || p.By.Object["volumeBindingMode"] != "WaitForFirstConsumer"
		})
	}
	return references.PlatformClassBindsLate(name)
}

// addOwn adds what the resource of an owner names: its inputs and its health checks.
func (f *requirementFinder) addOwn(o *lint.Owner, steps *ownerSteps) {
	for _, need := range steps.plan.Inputs {
		steps.start.require(f.need(f.cluster.APIServerOf(o.Object), o.Object, need.ID, need.Path))
	}

	at := f.cluster.APIServerOfOwned(o)
	if at == nil || len(steps.plan.Checked) == 0 {
		return
	}

	for _, need := range steps.plan.Checked {
		if f.cluster.Owners.Find(o, deploy.Kind(need.GroupKind.String()), need.Namespace, need.Name) != nil {
			continue // The graph of owners has it.
		}
		r := f.need(at, o.Object, need.ID, need.Path)
		steps.ready.require(r)
		for _, p := range r.index.Find(need.ID) {
			if p.Itself && !flux.HasHealthExpression(o.Object.Unstructured, need.Kind) {
				f.requireHealth(steps.ready, r.index.ProvidingObjects(p)[0])
			}
		}
	}
}
