//go:build bridge

package cases_test

import (
	"fmt"
	"path/filepath"
	"testing"
)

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

// Adding a namespace loses data exactly if the last commit that Flux could apply had another namespace.
func TestAnAddedNamespaceLosesOnlyAppliedData(t *testing.T) {
	const noNamespace, sameNamespace, otherNamespace = "labels: {}", "namespace: shop", "namespace: default"

	for kind, manifest := range manifestsWithData {
		for _, firstCommit := range []string{noNamespace, sameNamespace, otherNamespace} {
			t.Run(kind+"/"+firstCommit, func(t *testing.T) {
				t.Parallel()

				work := filepath.Join(t.TempDir(), "case")
				c := checkout(t, "real-values/claim-that-flux-never-applied-control", work)
				work = filepath.Join(work, "new")
				c.initRevision(t, work)

				commit := func(metadata string) {
					writeText(t, work, "shop/claim.yaml", fmt.Sprintf(manifest, metadata))
					commitAll(t, work)
				}
				commit(firstCommit)
				for range 1 + randomFor(t.Name()).IntN(3) {
					commit(noNamespace)
				}
				commit(sameNamespace)

				want := testCase{
					Args: []string{"validate", "--base", "HEAD~1", "."},
					Exit: []int{0},
				}
				want.Lacks = []string{"DataLoss"}
				switch firstCommit {
				case noNamespace:
					want.Has = []string{"count as never applied"}
				case sameNamespace:
					want.Has = []string{"compared with commit"}
				case otherNamespace:
					want = testCase{Args: want.Args, Exit: []int{0, 1}, Has: []string{"DataLoss"}}
				}
				want.check(t, inProcess, work)
			})
		}
	}
}
