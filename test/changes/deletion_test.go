package changes

import (
	"strings"
	"testing"
)

// resourceSet returns a ResourceSet of some manifests, each on one line.
func resourceSet(resources ...string) string {
	return Object("fluxcd.controlplane.io/v1", "ResourceSet", "tenant, namespace: web", "spec: {resources: ["+strings.Join(resources, "")+"]}")
}

func inlineClaim(metadata, spec string) string {
	return "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: web" + metadata + "}, " + ClaimSpec("1Gi", spec) + "}, "
}

func TestResourceSetDeletions(t *testing.T) {
	const settings = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: web}}, "
	const keeps, forces = ", annotations: {fluxcd.controlplane.io/prune: disabled}", ", annotations: {fluxcd.controlplane.io/force: enabled}"
	const otherClass = "storageClassName: <<a|b>>"
	applied := func(set string) Files { return fluxApps("prune: true", set) }
	runStepCases(t, map[string]stepCase{
		"prunes a claim":         {applied(resourceSet(settings, removed(inlineClaim("", "")))), lost, "fluxcd.controlplane.io/prune: disabled"},
		"keeps a marked claim":   {applied(resourceSet(settings, removed(inlineClaim(keeps, "")))), "", ""},
		"takes its claim along":  {applied(removed(resourceSet(inlineClaim("", "")))), lost, "ResourceSet web/tenant is removed"},
		"leaves a marked claim":  {applied(removed(resourceSet(inlineClaim(keeps, "")))), "", ""},
		"forces a marked claim":  {applied(resourceSet(inlineClaim(forces, otherClass))), lost, "the force setting"},
		"forces no other claims": {applied(resourceSet(inlineClaim("", otherClass))), "error UpdateRefused", ""},
	})
}

func TestDeletionPolicy(t *testing.T) {
	gone := func(spec string) Files {
		return fluxApps("", dataClaim("")).With(Files{"clusters/prod/apps.yaml": removed(Kustomization("apps", "./apps", spec))})
	}
	runStepCases(t, map[string]stepCase{
		"Delete without pruning":             {gone("prune: false, deletionPolicy: Delete"), lost, "Kustomization flux-system/apps is removed"},
		"WaitForTermination without pruning": {gone("prune: false, deletionPolicy: WaitForTermination"), lost, ""},
		"MirrorPrune without pruning":        {gone("prune: false, deletionPolicy: MirrorPrune"), "", ""},
		"Delete while suspended":             {gone("prune: true, deletionPolicy: Delete, suspend: true"), "", ""},
	})
}

func TestRetention(t *testing.T) {
	class := func(name, policy string) string {
		return Object("storage.k8s.io/v1", "StorageClass", name, "provisioner: example.com/disk\n"+policy)
	}
	pruned := func(classes string) Files {
		return fluxApps("prune: true", classes+removed(Claim("data, namespace: web", "1Gi", "storageClassName: fast")))
	}
	const retain = "reclaimPolicy: Retain"
	runStepCases(t, map[string]stepCase{
		"class retains":          {pruned(class("fast", retain)), atRisk, "as its class says"},
		"class deletes":          {pruned(class("fast", "reclaimPolicy: Delete")), lost, ""},
		"class without a policy": {pruned(class("fast", "")), lost, ""},
		"another class retains":  {pruned(class("slow", retain)), lost, ""},
		"class of another cluster retains": {pruned("").With(Files{
			"clusters/test/sync.yaml": Cluster("test") + class("fast", retain),
		}), lost, ""},
	})
}

func TestForceAnnotation(t *testing.T) {
	changed := func(metadata string) Files {
		return fluxApps("prune: true", Claim("data, namespace: web"+metadata, "1Gi", "storageClassName: <<a|b>>"))
	}
	runStepCases(t, map[string]stepCase{
		"enabled":  {changed(", annotations: {kustomize.toolkit.fluxcd.io/force: enabled}"), lost, "the force setting then deletes it"},
		"disabled": {changed(", annotations: {kustomize.toolkit.fluxcd.io/force: disabled}"), "error UpdateRefused", ""},
		"Argo CD":  {changed(syncOptions("Force=true,Replace=true")), "error UpdateRefused", ""},
	})
}
