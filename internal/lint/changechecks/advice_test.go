package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestAdviceDependsOnTheTool(t *testing.T) {
	const (
		refused = "error UpdateRefused"
		remove  = "until the update has failed; (3) delete the object: kubectl delete job j -n web; (4) retry the update: "
	)
	job := Job("j, namespace: web", "")
	recreate := Workload("Deployment", "web, namespace: web", "a", "a", "<<|strategy: {type: Recreate}>>")
	expectOutcomes(t, map[string]outcome{
		"Kustomization": {plain(job, "prune: true"), refused, remove + "flux reconcile kustomization apps -n flux-system;"},
		"HelmRelease":   {Flux(job, ""), refused, remove + "flux reconcile helmrelease web -n web --force ["},
		"Application":   {Argo(job, "web", prune), refused, remove + "argocd app sync argocd/web --prune;"},
		"manual sync":   {Argo(job, "web", "syncPolicy: {}"), refused, remove + "argocd app sync argocd/web;"},
		"patch":         {plain(recreate, "prune: true"), refused, "has failed; (3) patch the object: kubectl patch deployment web -n web -p"},
	})
}

func TestAdviceDeletesNoData(t *testing.T) {
	const refused, deletes = "error UpdateRefused", "persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}"
	set := func(size, spec string) string { return Database("a, namespace: web", "pg", size, spec) }
	expectOutcomes(t, map[string]outcome{
		"claim":          {plain(Claim("data, namespace: web", "1Gi", "storageClassName: <<a|b>>"), "prune: true"), refused, "replacing it deletes the data on its volume; revert the change, or move the data"},
		"larger volumes": {plain(set("<<1|2>>Gi", deletes), "prune: true"), refused, `statefulset a -n web --cascade=orphan;`},
		"their claims":   {plain(set("<<1|2>>Gi", ""), "prune: true"), refused, "expand each of its PersistentVolumeClaims"},
		"smaller":        {plain(set("<<2|1>>Gi", ""), "prune: true"), refused, "or move the data to new volumes, because the existing volumes cannot shrink"},
		"moved": {
			plain(set("<<2|1>>Gi", ""), "prune: true"), refused,
			"wait until the update has failed; (3) delete the StatefulSet with --cascade=orphan; (4) retry the update",
		},
		"forced": {plain(set("<<1|2>>Gi", deletes), "prune: true, force: true"), "error DataLoss", "; revert the change; to accept"},
		"renamed claim template": {
			plain(strings.Replace(set("1Gi", ""), "{metadata: {name: data}", "{metadata: {name: <<data|files>>}", 1), "prune: true"), refused, "would not mount the existing claims",
		},
		"custom resource": {Flux(CRD("example.com", ""), "").With(Files{
			"apps/disk.yaml": Object("example.com/v1", "Disk", "d, namespace: web", "spec: {zone: <<a|b>>}"),
		}), refused, "; revert the change [UpdateRefused]"},
	})
}

func TestAdviceOnForceWithReplaceStartsNoSync(t *testing.T) {
	const loss, remove = "error DataLoss", "remove Force=true and Replace=true from its annotation argocd.argoproj.io/sync-options"
	forced := SyncOptions("Force=true,Replace=true")
	claim := func(metadata string) string {
		return Claim("data, namespace: web"+metadata, "1Gi", "") + ConfigMap("a: <<b|c>>")
	}
	expectOutcomes(t, map[string]outcome{
		"under an Application that manages itself": {
			Files{"apps/root.yaml": Application("root", "apps", prune), "apps/all.yaml": claim(forced)}, loss, "argocd/root in the cluster and only then in Git; (3) " + remove,
		},
		"beside another option": {
			Argo(claim(SyncOptions("Force=true,Prune=false,Replace=true")), "web", prune), loss,
			"data -n web argocd.argoproj.io/sync-options=Prune=false --overwrite",
		},
		"in a chart with random values": {
			Argo(dataClaim(forced)+ConfigMap("a: <<b|c>>, b: '{{ randAlpha 9 }}'"), "web", prune), loss,
			"of Application argocd/root and then of Application argocd/web in the cluster",
		},
		"on the live object": {Argo(claim(forced), "web", prune), loss, "turns off the automated sync of Application argocd/web while it is Synced; (3) " + remove +
			"; (4) remove the options from the live object before the merge: kubectl annotate"},
		"added": {Argo(claim("<<|"+forced+">>"), "web", prune), loss, "can start one; " + remove + "; to accept"},
	})
}
