package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

// The law: the advice of a finding keeps its data by itself, whatever is done about the other findings.
func TestAdviceKeepsWhatHoldsTheData(t *testing.T) {
	const both = lost + ", " + lost
	apps := func(manifests string) Files { return fluxApps("prune: true", manifests) }
	namespace, claim := Object("v1", "Namespace", "shop", ""), Claim("data, namespace: shop", "1Gi", "")
	renamed := Database("<<a|b>>, namespace: web", "pg", "1Gi", "persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}")
	mounting := strings.Replace(PodOf("Deployment", "web, namespace: web", "<<volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]|>>"),
		"'a:1'", "'a:1'<<, volumeMounts: [{name: data, mountPath: /data}]|>>", 1)
	runStepCases(t, map[string]outcome{
		"Namespace":       {apps(removed(namespace + claim)), both, `on PersistentVolumeClaim shop/data: [^;]+; \(2\) before this change, also deploy this annotation on Namespace shop: [^;]+;`},
		"other Namespace": {apps(removed(namespace + dataClaim(""))), both, `on PersistentVolumeClaim web/data: [^;]+; to accept`},
		"CRD": {
			apps(removed(CRD("example.com", "storage: {type: string}") + disk("v1", "storage: 1Gi"))), lost + ", " + atRisk,
			`on Disk web/a: [^;]+; \(2\) before this change, also deploy this annotation on CustomResourceDefinition disks.example.com: [^;]+;`,
		},
		"only at install": {
			Flux(filler("a")+onlyIf(".Release.IsInstall", Claim("data", "1Gi", "")), "values: {a: <<1|2>>}"), lost,
			`before the merge: kubectl annotate persistentvolumeclaim data -n web helm.sh/resource-policy=keep;`,
		},
		"an Application that loses its root": {
			Files{
				"argo/all.yaml": removed(Application("root", "argo", prune) + Application("web"+finalizer, "web", prune)),
				"web/all.yaml":  mounting + removed(dataClaim("")),
			},
			lost + ", " + atRisk, `keep it mounted: .* Deployment web/web starts without it`,
		},
		"StatefulSet": {apps(renamed), both, `keep its name: the annotation .* StatefulSet web/b starts without it`},
	})
}
