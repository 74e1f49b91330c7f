package checks

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// requirement is something without which a step is not reached. Any one of its providers is enough.
type requirement struct {
	blocks    *step
	providers []*step
	// by is the object that needs it, path the field that says so, and what a noun phrase for it.
	by   lint.Object
	path values.Path
	what string
	// binds says that it is a pod for a claim, and mutual that no declared order stands against it.
	binds, mutual bool
}

// supply says which steps bring the objects and the kinds of one site. A nil step stands for something that is there from the start.
type supply struct {
	index   *references.Index
	steps   map[*unstructured.Unstructured][]*step
	objects map[*unstructured.Unstructured]lint.Object
	kinds   map[schema.GroupKind][]*step
	// namespaces are those that owners create by themselves, and consumers the steps with a pod for each claim.
	namespaces map[string][]*step
	consumers  map[references.ID][]*step
	// defaultClass is the name of the default StorageClass, if the site has one.
	defaultClass string
}

// requirementFinder adds the requirements of a cluster's objects to the steps of its startup.
type requirementFinder struct {
	*startup
	cluster  *lint.Cluster
	table    *references.Table
	supplies map[*lint.Site]*supply
}

func addRequirements(c *lint.Cluster, s *startup) {
	f := &requirementFinder{startup: s, cluster: c, table: c.References(), supplies: map[*lint.Site]*supply{}}
	for _, at := range c.Sites {
		f.supplies[at] = f.supplyOf(at)
	}
	for _, o := range c.Owners.All {
		for _, name := range s.owners[o].plan.Namespaces {
			if has := f.supplies[c.SiteOfOwned(o)]; has != nil {
				has.namespaces[name] = append(has.namespaces[name], s.owners[o].start)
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

func (f *requirementFinder) supplyOf(at *lint.Site) *supply {
	has := &supply{
		index: f.table.NewIndex(), steps: map[*unstructured.Unstructured][]*step{}, kinds: map[schema.GroupKind][]*step{},
		namespaces: map[string][]*step{}, consumers: map[references.ID][]*step{}, objects: map[*unstructured.Unstructured]lint.Object{},
	}
	for _, o := range at.Objects {
		applied, namespace := f.stepOf(o), o.AppliedNamespace()
		has.index.Add(o.Unstructured, namespace)
		has.steps[o.Unstructured], has.objects[o.Unstructured] = append(has.steps[o.Unstructured], applied), o
		if kind, defines := definedKind(o.Unstructured); defines {
			has.kinds[kind] = append(has.kinds[kind], applied)
		}
		if values.At(o.Object, "metadata", "annotations", "storageclass.kubernetes.io/is-default-class") == "true" {
			has.defaultClass = o.GetName()
		}
		if pod, found := references.PodOf(o.Unstructured); found {
			for _, volume := range values.MapsAt(pod.Spec, "volumes") {
				id := claimID(namespace, values.StringAt(volume, "persistentVolumeClaim", "claimName"))
				has.consumers[id] = append(has.consumers[id], applied)
			}
		}
	}
	return has
}

func claimID(namespace, name string) references.ID {
	return references.ID{GroupKind: schema.GroupKind{Kind: "PersistentVolumeClaim"}, Namespace: namespace, Name: name}
}

// definedKind returns the kind of a CRD, or of a definition from which Crossplane makes one.
func definedKind(u *unstructured.Unstructured) (schema.GroupKind, bool) {
	if !object.IsDefinition(u.GroupVersionKind()) && u.GetKind() != "CompositeResourceDefinition" {
		return schema.GroupKind{}, false
	}
	return schema.GroupKind{Group: values.StringAt(u.Object, "spec", "group"), Kind: values.StringAt(u.Object, "spec", "names", "kind")}, true
}

func (has *supply) providers(id references.ID) []*step {
	var out []*step
	isNamespace := id == references.Namespace(id.Name)
	if isNamespace {
		out = slices.Clone(has.namespaces[id.Name])
	}
	for _, p := range has.index.Find(id) {
		switch {
		case p.By == nil:
			return nil
		case isNamespace && !p.Itself && tools.IsResource(p.By) && len(has.namespaces[id.Name]) > 0: // The owner does it when it starts.
		default:
			out = append(out, has.steps[p.By]...)
		}
	}
	return out
}

// require notes a requirement unless it is met from the start. What nothing provides is left to the check of references.
func (at *step) require(r requirement) {
	if len(r.providers) > 0 && !slices.Contains(r.providers, nil) && !values.Unknown(r.what) {
		r.blocks = at
		at.needs = append(at.needs, &r)
	}
}

func (f *requirementFinder) addStage(steps *ownerSteps, i int) {
	stage, next := steps.plan.Stages[i], steps.next(i)
	for _, o := range stage.Resolved {
		f.requireKind(steps.stages[i], o)
	}
	for _, o := range stage.Objects {
		applied, at := next, f.cluster.SiteOf(o)
		if stage.Atomic {
			applied = steps.stages[i]
		}
		f.requireKind(next, o)
		if namespaced, known := f.cluster.Namespaced(o.Unstructured, at); namespaced && (known || o.GetNamespace() != "") {
			id := references.Namespace(o.AppliedNamespace())
			applied.require(requirement{providers: f.supplies[at].providers(id), by: o, path: values.Path{"metadata", "namespace"}, what: id.String()})
		}
		if stage.Awaits != nil && stage.Awaits(o.Unstructured) {
			f.requireHealth(next, o)
		}
	}
}

func (f *requirementFinder) requireKind(blocked *step, o lint.Object) {
	at, kind := f.cluster.SiteOf(o), o.GroupVersionKind().GroupKind()
	if providers := f.supplies[at].kinds[kind]; len(providers) > 0 && !at.Preinstalled(o.Unstructured) {
		blocked.require(requirement{providers: providers, by: o, path: values.Path{"kind"}, what: "the CRD of " + kind.String()})
	}
}

// requireHealth adds what an object needs to become healthy.
func (f *requirementFinder) requireHealth(blocked *step, o lint.Object) {
	has, namespace := f.supplies[f.cluster.SiteOf(o)], o.AppliedNamespace()
	if _, isWorkload := references.PodOf(o.Unstructured); isWorkload && !lint.RunsPods(o.Unstructured) {
		return
	}
	for _, need := range f.table.Needs(o.Unstructured, namespace) {
		if !need.Optional && slices.Contains([]references.Effect{references.PodsWait, references.ClaimWaits, references.NotReady}, need.Effect) {
			blocked.require(requirement{providers: has.providers(need.ID), by: o, path: need.Path, what: need.String()})
		}
	}
	if id := references.IDOf(o.Unstructured, namespace); id == claimID(namespace, id.Name) && has.bindsLate(o.Unstructured) {
		path := values.Path{"metadata", "annotations", argocd.AnnotationWave}
		if values.At(o.Object, path...) == nil {
			path = values.Path{"spec", "storageClassName"}
		}
		blocked.require(requirement{providers: has.consumers[id], by: o, path: path, what: id.String(), binds: true})
	}
}

// bindsLate reports whether a claim stays pending until a pod uses it.
func (has *supply) bindsLate(claim *unstructured.Unstructured) bool {
	spec := claim.Object["spec"]
	if values.At(spec, "volumeName") != nil || values.At(spec, "storageClassName") == "" {
		return false
	}
	name := cmp.Or(values.StringAt(spec, "storageClassName"), has.defaultClass)
	if found := has.index.Find(references.ID{GroupKind: schema.GroupKind{Group: "storage.k8s.io", Kind: "StorageClass"}, Name: name}); len(found) > 0 {
		return !slices.ContainsFunc(found, func(p references.Provided) bool {
			return !p.Itself || p.By.Object["volumeBindingMode"] != "WaitForFirstConsumer"
		})
	}
	// k3s, EKS, GKE and AKS come with these classes.
	return slices.Contains([]string{"local-path", "gp2", "standard-rwo", "premium-rwo", "managed-csi"}, name)
}

// addOwn adds what the resource of an owner names: its inputs and its health checks.
func (f *requirementFinder) addOwn(o *lint.Owner, steps *ownerSteps) {
	if has := f.supplies[f.cluster.SiteOf(o.Object)]; has != nil {
		for _, need := range steps.plan.Inputs {
			steps.start.require(requirement{providers: has.providers(need.ID), by: o.Object, path: need.Path, what: need.String()})
		}
	}
	at := f.cluster.SiteOfOwned(o)
	if at == nil || len(steps.plan.Checked) == 0 {
		return
	}
	for _, need := range steps.plan.Checked {
		if f.cluster.Owners.Find(o, deploy.Kind(need.GroupKind.String()), need.Namespace, need.Name) != nil {
			continue // The graph of owners has it.
		}
		steps.ready.require(requirement{providers: f.supplies[at].providers(need.ID), by: o.Object, path: need.Path, what: need.String()})
		for _, p := range f.supplies[at].index.Find(need.ID) {
			if checked, found := f.supplies[at].objects[p.By]; found && p.Itself && !flux.HasHealthExpression(o.Object.Unstructured, need.Kind) {
				f.requireHealth(steps.ready, checked)
			}
		}
	}
}
