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

// requirement is an object that must exist before a new cluster can pass one step of its startup. For example,
// a custom resource needs its CRD, and a Deployment needs the Secrets that it mounts to become healthy.
type requirement struct {
	// blockedStep is the step that waits for the needed object.
	blockedStep *step
	// providers are the steps that create the needed object. Any one of them is enough.
	// A nil step means that the object is taken to exist from the start.
	providers []*step

	// neededID identifies the needed object. It is zero if isPodForClaim is set.
	neededID object.ID
	// index lists the objects on the API server of the needed object. It is nil if isPodForClaim is set.
	index *lint.Index
	// description names the needed object in messages, or the claim if isPodForClaim is set.
	description string

	// neededBy is the object that has the requirement.
	neededBy lint.Object
	// path is the field of neededBy at which a finding is reported.
	path values.Path

	// isPodForClaim is true if a PersistentVolumeClaim stays pending until a pod mounts it.
	isPodForClaim bool
	// isMutual is true if the step and a provider wait for each other, and no declared order puts either first.
	isMutual bool
}

// requirementFinder derives requirements from the objects of a cluster, and adds them to the steps of its startup.
type requirementFinder struct {
	startup *startup
	cluster *lint.Cluster
	// claimConsumers maps each PersistentVolumeClaim to the steps that apply a workload which mounts it.
	claimConsumers map[claimKey][]*step
	// defaultStorageClass has the name of the default StorageClass of each API server that declares one.
	defaultStorageClass map[*lint.APIServer]string
}

type claimKey struct {
	server    *lint.APIServer
	namespace string
	name      string
}

// addRequirements adds the requirements of all objects of a cluster to the steps that they can block.
func addRequirements(cluster *lint.Cluster, simulation *startup) {
	finder := &requirementFinder{
		startup:             simulation,
		cluster:             cluster,
		claimConsumers:      map[claimKey][]*step{},
		defaultStorageClass: map[*lint.APIServer]string{},
	}
	for _, server := range cluster.APIServers {
		finder.indexStorage(server)
	}

	for _, owner := range cluster.Owners.All {
		chain := simulation.stepsByOwner[owner]
		for i := range chain.plan.Stages {
			finder.addStageRequirements(chain, i)
		}

		// Only an owner with a manifest can get a finding about its own fields.
		if owner.Object.Entry != nil {
			finder.requireInputs(owner, chain)
			finder.requireHealthCheckTargets(owner, chain)
		}
	}
}

// indexStorage records the default StorageClass of an API server, and the consumers of its claims.
func (f *requirementFinder) indexStorage(server *lint.APIServer) {
	for _, obj := range server.Objects {
		if deploy.Annotation(obj.Unstructured, "storageclass.kubernetes.io/is-default-class") == "true" {
			f.defaultStorageClass[server] = obj.GetName()
		}

		pod, _ := references.PodOf(obj.Unstructured) // An object without a pod has no volumes.
		for _, volume := range values.MapsAt(pod.Spec, "volumes") {
			claim := claimKey{
				server:    server,
				namespace: obj.AppliedNamespace(),
				name:      values.StringAt(volume, "persistentVolumeClaim", "claimName"),
			}
			f.claimConsumers[claim] = append(f.claimConsumers[claim], f.startup.stepThatApplies(obj))
		}
	}
}

// addStageRequirements adds the requirements of the objects that are applied together, as in one sync wave.
func (f *requirementFinder) addStageRequirements(chain *ownerSteps, stageIndex int) {
	stage := chain.plan.Stages[stageIndex]
	current := chain.stages[stageIndex]
	next := chain.stepAfterStage(stageIndex)

	for _, obj := range stage.Resolved {
		f.requireCRD(current, obj)
	}

	// A missing Namespace usually blocks only the next step. In an atomic stage it blocks the whole stage.
	blockedByNamespace := next
	if stage.Atomic {
		blockedByNamespace = current
	}

	for _, obj := range stage.Objects {
		f.requireCRD(next, obj)
		f.requireNamespace(blockedByNamespace, obj)
		if stage.Awaits != nil && stage.Awaits(obj.Unstructured) {
			f.requireHealthy(next, obj)
		}
	}
}

func (f *requirementFinder) requireCRD(blocked *step, obj lint.Object) {
	server := f.cluster.APIServerOf(obj)
	gvk := obj.GroupVersionKind()
	if objectcheck.IsBuiltIn(gvk) || server.IsKindPreinstalled(obj.Unstructured) {
		return
	}

	req := f.newRequirement(server, obj, references.CRDID(gvk.GroupKind()), values.Path{"kind"})
	req.description = "the CRD of " + gvk.GroupKind().String()
	blocked.require(req)
}

func (f *requirementFinder) requireNamespace(blocked *step, obj lint.Object) {
	server := f.cluster.APIServerOf(obj)
	namespaced, scopeKnown := f.cluster.Namespaced(obj.Unstructured, server)
	mayBeClusterScoped := !scopeKnown && obj.GetNamespace() == ""
	if !namespaced || mayBeClusterScoped {
		return
	}

	namespace := references.NamespaceID(obj.AppliedNamespace())
	blocked.require(f.newRequirement(server, obj, namespace, values.Path{"metadata", "namespace"}))
}

// requireHealthy makes a step wait for everything that an object needs to become healthy.
func (f *requirementFinder) requireHealthy(blocked *step, obj lint.Object) {
	// A workload such as a CronJob is healthy without starting a pod.
	_, isWorkload := references.PodOf(obj.Unstructured)
	if isWorkload && !lint.RunsPods(obj.Unstructured) {
		return
	}

	server := f.cluster.APIServerOf(obj)
	namespace := obj.AppliedNamespace()
	unhealthyEffects := []references.Effect{references.PodsWait, references.ClaimWaits, references.NotReady}
	for _, need := range f.cluster.ProviderIndex(server).Table.Needs(obj.Unstructured, namespace) {
		if !need.Optional && slices.Contains(unhealthyEffects, need.Effect) {
			blocked.require(f.newRequirement(server, obj, need.ID, need.Path))
		}
	}

	id := references.IDOf(obj.Unstructured, namespace)
	if id.GroupKind.String() == "PersistentVolumeClaim" && f.waitsForFirstConsumer(server, obj.Unstructured) {
		blocked.require(requirement{
			providers:     f.claimConsumers[claimKey{server: server, namespace: namespace, name: id.Name}],
			description:   id.String(),
			neededBy:      obj,
			path:          pendingClaimField(obj),
			isPodForClaim: true,
		})
	}
}

// pendingClaimField returns the field to blame for a pending claim: its sync wave, or else its StorageClass.
func pendingClaimField(claim lint.Object) values.Path {
	wave := values.Path{"metadata", "annotations", argocd.AnnotationWave}
	if values.At(claim.Object, wave...) != nil {
		return wave
	}
	return values.Path{"spec", "storageClassName"}
}

// waitsForFirstConsumer reports whether a PersistentVolumeClaim stays pending until a pod uses it.
func (f *requirementFinder) waitsForFirstConsumer(server *lint.APIServer, claim *unstructured.Unstructured) bool {
	spec := claim.Object["spec"]
	usesExistingVolume := values.At(spec, "volumeName") != nil || values.At(spec, "storageClassName") == ""
	if usesExistingVolume {
		return false
	}

	className := cmp.Or(values.StringAt(spec, "storageClassName"), f.defaultStorageClass[server])
	classes := f.cluster.ProviderIndex(server).Find(references.IDOfKind("StorageClass.storage.k8s.io", "", className))
	if len(classes) == 0 {
		return references.PlatformClassBindsLate(className)
	}

	for _, class := range classes {
		if !class.Itself || class.By.Object["volumeBindingMode"] != "WaitForFirstConsumer" {
			return false
		}
	}
	return true
}

// requireInputs makes the start of an owner wait for the objects that it reads, such as its Flux source.
func (f *requirementFinder) requireInputs(owner *lint.Owner, chain *ownerSteps) {
	for _, input := range chain.plan.Inputs {
		server := f.cluster.APIServerOf(owner.Object)
		chain.start.require(f.newRequirement(server, owner.Object, input.ID, input.Path))
	}
}

// requireHealthCheckTargets makes the readiness of an owner wait for the objects in its spec.healthChecks.
func (f *requirementFinder) requireHealthCheckTargets(owner *lint.Owner, chain *ownerSteps) {
	server := f.cluster.APIServerOfOwned(owner)
	if server == nil {
		return
	}

	for _, target := range chain.plan.Checked {
		kind := deploy.Kind(target.GroupKind.String())
		if f.cluster.Owners.Find(owner, kind, target.Namespace, target.Name) != nil {
			continue // A health check of another owner is already part of the declared order.
		}

		req := f.newRequirement(server, owner.Object, target.ID, target.Path)
		chain.ready.require(req)

		for _, provided := range req.index.Find(target.ID) {
			// A custom health expression replaces the usual meaning of "healthy".
			if provided.Itself && !flux.HasHealthExpression(owner.Object.Unstructured, target.Kind) {
				f.requireHealthy(chain.ready, req.index.ProvidingObjects(provided)[0])
			}
		}
	}
}

// newRequirement returns the requirement for an object on an API server, with the steps that provide the object.
func (f *requirementFinder) newRequirement(
	server *lint.APIServer,
	neededBy lint.Object,
	id object.ID,
	path values.Path,
) requirement {
	index := f.cluster.ProviderIndex(server)
	req := requirement{neededID: id, index: index, description: id.String(), neededBy: neededBy, path: path}

	matches := index.Find(id)
	hasExactMatch := slices.ContainsFunc(matches, func(p references.Provided) bool { return !p.IsPattern() })

	for _, provided := range matches {
		ownerStart := f.startup.startByResource[provided.By]
		switch {
		case provided.By == nil, provided.Name == "*", !hasExactMatch:
			// The cluster has the object anyway, or only a pattern matches its name. Neither implies an order.
			req.providers = append(req.providers, nil)
		case ownerStart != nil && id == references.NamespaceID(id.Name):
			// An option such as CreateNamespace=true creates the namespace when the owner starts.
			if f.cluster.APIServerOfOwned(ownerStart.owner) == server {
				req.providers = append(req.providers, ownerStart)
			}
		default:
			for _, provider := range index.ProvidingObjects(provided) {
				req.providers = append(req.providers, f.startup.stepThatApplies(provider))
			}
		}
	}

	return req
}

// require adds a requirement to the step, unless it is met from the start or its name has an unresolved variable.
func (s *step) require(req requirement) {
	if len(req.providers) == 0 {
		return // An object that nothing provides is left to checkReferences.
	}
	if slices.Contains(req.providers, nil) || values.Unknown(req.description) {
		return
	}

	req.blockedStep = s
	s.requirements = append(s.requirements, &req)
}
