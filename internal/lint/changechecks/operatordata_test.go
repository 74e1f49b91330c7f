package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func storageClass(metadata, policy string) string {
	return Object("storage.k8s.io/v1", "StorageClass", metadata, "provisioner: a\nreclaimPolicy: "+policy)
}

const isDefault = ", annotations: {storageclass.kubernetes.io/is-default-class: 'true'}"

func TestScalingDeletesClaims(t *testing.T) {
	set := func(spec string) string {
		return Database("db, namespace: web", "pg", "1Gi", "persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}, "+spec)
	}
	apps := func(manifests string) Files { return fluxApps("prune: true", manifests) }
	fewer := set("replicas: <<3|1>>")
	runStepCases(t, map[string]outcome{
		"fewer":               {apps(fewer), lost, "spec.replicas: .* is scaled down"},
		"in a chart":          {Flux(fewer, ""), lost, ""},
		"more":                {apps(set("replicas: <<1|3>>")), "", ""},
		"from the default":    {apps(set(added("replicas: 0"))), lost, ""},
		"to the default":      {apps(set(removed("replicas: 3"))), atRisk, "autoscaler"},
		"other ordinals":      {apps(set(added("ordinals: {start: 1}"))), lost, "spec.ordinals"},
		"ordinals of no pods": {apps(set("replicas: 0, " + added("ordinals: {start: 1}"))), "", ""},
		"advice followed":     {apps(strings.Replace(fewer, "Delete", "<<Delete|Retain>>", 1)), "", ""},
		"volumes are kept":    {apps(fewer + storageClass("a"+isDefault, "Retain")), atRisk, "as its class says"},
		"Argo CD ignores it": {Files{
			"root.yaml":     Application("web", "apps", prune+", ignoreDifferences: [{group: apps, kind: StatefulSet, jsonPointers: [/spec/replicas]}]"),
			"apps/all.yaml": fewer,
		}, atRisk, "autoscaler"},
	})
}

func TestTheFilesTellWhetherAVolumeIsRetained(t *testing.T) {
	claim := func(spec, others string) Files {
		return fluxApps("prune: true", others+removed(Claim("data, namespace: web", "1Gi", spec)))
	}
	volume := func(policy, source string) string {
		return Object("v1", "PersistentVolume", "a", "spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], persistentVolumeReclaimPolicy: "+policy+", "+source+"}")
	}
	const csi = "csi: {driver: a, volumeHandle: b}"
	runStepCases(t, map[string]outcome{
		"volume is deleted":     {claim("volumeName: a", volume("Delete", csi)), lost, ""},
		"volume is retained":    {claim("volumeName: a", volume("Retain", csi)), atRisk, ""},
		"nothing can delete it": {claim("volumeName: a", volume("Delete", "nfs: {server: a, path: /b}")), atRisk, ""},
		"default class retains": {claim("", storageClass("a"+isDefault, "Retain")), atRisk, ""},
		"default class deletes": {claim("", storageClass("a"+isDefault, "Delete")+storageClass("b", "Retain")), lost, ""},
		"two default classes":   {claim("", storageClass("a"+isDefault, "Retain")+storageClass("b"+isDefault, "Delete")), lost, ""},
		"class by annotation": {
			fluxApps("prune: true", storageClass("a"+isDefault, "Retain")+removed(dataClaim(annotations("volume.beta.kubernetes.io/storage-class: b")))), lost, "",
		},
		"own class deletes": {claim("storageClassName: b", storageClass("a"+isDefault, "Retain")+storageClass("b", "Delete")), lost, ""},
		"a namespace":       {fluxApps("prune: true", storageClass("a"+isDefault, "Retain")+removed(Object("v1", "Namespace", "a", ""))), lost, ""},
	})
}

func TestVolumesThatAnOperatorKeeps(t *testing.T) {
	server := func(metadata, spec string) string {
		return Object("k8s.mariadb.com/v1alpha1", "MariaDB", metadata+", namespace: web", "spec: {"+spec+"}")
	}
	const storage = "storage: {size: 1Gi}"
	apps := func(manifests string) Files { return fluxApps("prune: true", manifests) }
	runStepCases(t, map[string]outcome{
		"renamed":                 {apps(server("<<a|b>>", storage)), atRisk, "MariaDB web/b replaces MariaDB web/a and starts on empty volumes"},
		"renamed in a chart":      {Flux(server("<<a|b>>", storage), ""), atRisk, ""},
		"renamed without storage": {apps(server("<<a|b>>", "")), "", ""},
		"renamed without pruning": {fluxApps("prune: false", server("<<a|b>>", storage)), "", ""},
		"renamed, claims deleted": {apps(server("<<a|b>>", storage+", retention: {whenDeleted: Delete}")), lost, ""},
		"storage removed":         {apps(server("a", removed(storage))), atRisk, "no longer asks for storage"},
		"storage grows":           {apps(server("a", "storage: {size: <<1Gi|2Gi>>}")), "", ""},
		"removed":                 {apps(removed(server("a", storage))), "", ""},
	})
}
