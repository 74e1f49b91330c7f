//go:build bridge

package cases_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func writeText(t *testing.T, folder, name, text string) {
	t.Helper()
	must(t, os.WriteFile(filepath.Join(folder, name), []byte(text+"\n"), 0o644))
}

// manifestsWithData are formats for the rest of the metadata.
var manifestsWithData = map[string]string{
	"claim": `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, %s}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}`,
	"StatefulSet": `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, %s}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: db, image: "db:1", volumeMounts: [{name: data, mountPath: /data}]}]}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}`,
	"Deployment": `apiVersion: apps/v1
kind: Deployment
metadata: {name: db, %s}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers: [{name: db, image: "db:1", volumeMounts: [{name: data, mountPath: /data}]}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]`,
}

// Law C5: adding a namespace loses data exactly if the last commit that Flux could apply had another namespace.
func TestAnAddedNamespaceLosesOnlyAppliedData(t *testing.T) {
	const none, same, other = "labels: {}", "namespace: shop", "namespace: default"

	for kind, manifest := range manifestsWithData {
		for _, first := range []string{none, same, other} {
			t.Run(kind+"/"+first, func(t *testing.T) {
				t.Parallel()

				work := filepath.Join(t.TempDir(), "case")
				c := checkout(t, "real-values/claim-that-flux-never-applied-control", work)
				work = filepath.Join(work, "new")
				c.initRevision(t, work)

				commit := func(metadata string) {
					writeText(t, work, "shop/claim.yaml", fmt.Sprintf(manifest, metadata))
					run(t, work, "git", "add", ".")
					run(t, work, "git", "-c", "user.name=Test", "-c", "user.email=test@example.com",
						"commit", "-q", "--allow-empty", "-m", "Edit")
				}
				commit(first)
				for range 1 + randomFor(t.Name()).IntN(3) {
					commit(none)
				}
				commit(same)

				want := testCase{Args: []string{"validate", "--base", "HEAD~1", "."}, Exit: []int{0}}
				want.Lacks = []string{"DataLoss"}
				switch first {
				case none:
					want.Has = []string{"count as never applied"}
				case same:
					want.Has = []string{"compared with commit"}
				case other:
					want = testCase{Args: want.Args, Exit: []int{0, 1}, Has: []string{"DataLoss"}}
				}
				want.check(t, inProcess, work)
			})
		}
	}
}

// caseVariant replaces one text in a file of a case, and has a result of its own.
type caseVariant struct {
	from, to   string
	exit       int
	has, lacks string
}

func checkVariants(t *testing.T, caseName, file string, variants map[string]caseVariant) {
	t.Helper()

	for name, variant := range variants {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			work := filepath.Join(t.TempDir(), "case")
			c := checkout(t, caseName, work)
			text, err := os.ReadFile(filepath.Join(work, file))
			must(t, err)
			if !strings.Contains(string(text), variant.from) {
				t.Fatalf("%s has no %q", file, variant.from)
			}
			writeText(t, work, file, strings.Replace(string(text), variant.from, variant.to, 1))

			want := testCase{Args: c.Args, Exit: []int{variant.exit}, Has: []string{variant.has}}
			if variant.lacks != "" {
				want.Lacks = []string{variant.lacks}
			}
			want.check(t, inProcess, work)
		})
	}
}

func TestATargetNamespaceAppliesAClaim(t *testing.T) {
	checkVariants(t, "real-values/claim-that-flux-never-applied", "old/clusters/prod/shop.yaml", map[string]caseVariant{
		"default": {from: "prune: true", to: "prune: true\n  targetNamespace: default", exit: 1, has: "DataLoss"},
	})
}

func TestOnlyAControllersKeysAreNotMissing(t *testing.T) {
	const (
		name    = "real-values/variables-that-a-controller-writes"
		file    = "clusters/prod/outputs.yaml"
		missing = `"queue_url" is not set`
		copied  = "  annotations: {reflector.v1.k8s.emberstack.com/reflects: shop/outputs}"
	)

	checkVariants(t, name, file, map[string]caseVariant{
		"beside written keys": {from: "data: {}", to: "data: {region: north}", lacks: missing},
		"another key":         {from: "key: queue_url", to: "key: queue_uri", has: missing},
		"another name":        {from: "name: outputs,", to: "name: inputs,", has: missing},
		"another kind":        {from: "kind: configmap", to: "kind: secret", has: missing},
		"another namespace":   {from: "to: {", to: "to: {namespace: shop, ", has: missing},
	})
	checkVariants(t, name+"-control", file, map[string]caseVariant{
		"only empty": {from: "{queue_uri: orders}", to: "{}", has: missing},
		"copied":     {from: "data: {queue_uri: orders}", to: copied, has: "a controller fills", lacks: missing},
	})

	const provider = "version: 1\nproviders: [{kind: ConfigMap, name: outputs, keys: [%s]}]"
	checkVariants(t, name+"-control", ".portcullis.yaml", map[string]caseVariant{
		"declared key":         {from: "version: 1", to: fmt.Sprintf(provider, "queue_url"), lacks: missing},
		"another declared key": {from: "version: 1", to: fmt.Sprintf(provider, "region"), has: missing},
	})
}

// Law C3: an edit that can change a variable of a source that is not built exits with 2.
func TestOnlyOtherVariablesReachAnUnbuiltSource(t *testing.T) {
	const unbuilt = "NotBuilt"

	checkVariants(t, "real-values/label-changes-no-variable", "new/clusters/prod/settings.yaml", map[string]caseVariant{
		"annotation": {from: "labels", to: "annotations", lacks: unbuilt},
		"value":      {from: "north", to: "south", exit: 2, has: unbuilt},
		"key":        {from: "REGION", to: "ZONE", exit: 2, has: unbuilt},
		"name":       {from: "settings", to: "other", exit: 1, has: unbuilt},
		"policy":     {from: "team: platform", to: "kustomize.toolkit.fluxcd.io/ssa: Merge", exit: 2, has: unbuilt},
	})
}

func TestDiffUsesTheChartThatTheOperatorSelects(t *testing.T) {
	const name, older = "real-values/lower-minor-changes-no-image", `v19\.2\.4`

	checkVariants(t, name, "new/gitlab.yaml", map[string]caseVariant{
		"oldest supported": {from: "Previous", to: "OldestSupported", lacks: older},
		"older patches":    {from: "Previous, major: 10", to: `Patch, minor: "10.2"`, lacks: older},
		"edited value": {
			from: "spec:", to: "spec:\n  chart: {values: {global: {redis: {host: new.example.com}}}}",
			has: "REDIS_HOST", lacks: older,
		},
		"static":           {from: "Previous, major: 10", to: "Static, version: 10.2.4", has: "VersionDowngrade"},
		"another instance": {from: "namespace: code", to: "namespace: other", has: "migrations-19-2-4"},
	})
}
