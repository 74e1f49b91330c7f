package judge

import (
	"fmt"
	"testing"
)

// A workload that runs on without its claim has lost its data, even though the claim still exists.
func TestClaimIsAbandonedOnlyIfItsWorkloadRunsWithoutIt(t *testing.T) {
	const claim = "PersistentVolumeClaim shop/data"
	before := snapshotOf(t, []deployment{{name: "web", claim: "data"}})

	tests := []struct {
		name          string
		after         []deployment
		wantAbandoned bool
	}{
		{
			name:  "in use if nothing changes",
			after: []deployment{{name: "web", claim: "data"}},
		},
		{
			name:          "abandoned if the workload mounts another claim",
			after:         []deployment{{name: "web", claim: "files"}},
			wantAbandoned: true,
		},
		{
			name:  "in use if the workload is only renamed",
			after: []deployment{{name: "site", claim: "data"}},
		},
		{
			name:          "abandoned if the renamed workload mounts another claim",
			after:         []deployment{{name: "site", claim: "files"}},
			wantAbandoned: true,
		},
		{
			name:  "not abandoned if the workload is removed",
			after: []deployment{},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := abandoned(claim, before, snapshotOf(t, tt.after))

			if got != tt.wantAbandoned {
				t.Errorf("abandoned(%q) = %t, want %t", claim, got, tt.wantAbandoned)
			}
		})
	}
}

// deployment mounts one claim. All have the same image, by which a renamed workload is recognized.
type deployment struct{ name, claim string }

// snapshotOf returns a cluster that runs the Deployments.
func snapshotOf(t *testing.T, deployments []deployment) snapshot {
	t.Helper()

	const manifest = `
kind: Deployment
metadata: {name: %s, namespace: shop}
spec:
  template:
    spec:
      containers: [{image: "web:1", volumeMounts: [{name: v}]}]
      volumes: [{name: v, persistentVolumeClaim: {claimName: %s}}]
`
	var workloads []object
	for _, d := range deployments {
		workloads = append(workloads, parseObject(t, fmt.Sprintf(manifest, d.name, d.claim)))
	}
	return snapshot{workloads: workloads}
}
