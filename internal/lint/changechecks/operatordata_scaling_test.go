package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// With whenScaled: Delete, Kubernetes deletes the claim of each pod that goes away.
func TestScalingDownAStatefulSetThatDeletesItsClaimsIsDataLoss(t *testing.T) {
	statefulSet := func(spec string) string {
		return Database{
			Name:      "db",
			Namespace: "web",
			Image:     "pg",
			Spec:      "persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}, " + spec,
		}.YAML()
	}
	scaledDown := statefulSet("replicas: " + Changed("3", "1"))
	const ignoreEntry = `{code: DataLoss, resource: "StatefulSet web/db", reason: REASON}`
	withoutReplicas := statefulSet(Removed("replicas: 3"))
	autoscalerOf := func(name string) string {
		return Object{
			APIVersion: "autoscaling/v2",
			Kind:       "HorizontalPodAutoscaler",
			Name:       name,
			Namespace:  "web",
			Body: "spec: {minReplicas: 3, maxReplicas: 5, " +
				"scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: " + name + "}}",
		}.YAML()
	}

	RunCases(t, []Case{
		{
			Name:         "refuses fewer replicas",
			Files:        FluxApps{Spec: "prune: true", Manifests: scaledDown}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "spec.replicas: .* is scaled down",
		},
		{
			Name:         "refuses fewer replicas in a chart",
			Files:        FluxRelease{Template: scaledDown}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:  "accepts more replicas",
			Files: FluxApps{Spec: "prune: true", Manifests: statefulSet("replicas: " + Changed("1", "3"))}.Files(),
		},
		{
			Name:         "refuses a change from the default to no replicas",
			Files:        FluxApps{Spec: "prune: true", Manifests: statefulSet(Added("replicas: 0"))}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses a return to the default number",
			Files:        FluxApps{Spec: "prune: true", Manifests: withoutReplicas}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "unless an autoscaler has taken over spec.replicas",
			WantOutput:   ignoreEntry,
		},
		{
			Name: "accepts that return with the ignore that the error prints",
			Files: FluxApps{Spec: "prune: true", Manifests: withoutReplicas}.Files().With(Files{
				".portcullis.yaml": "{version: 1, ignores: [" + strings.Replace(ignoreEntry, "REASON", "x", 1) + "]}",
			}),
			WantNoMatch: anyErrorOrWarning,
		},
		{
			Name:         "refuses that return beside the autoscaler of another workload",
			Files:        FluxApps{Spec: "prune: true", Manifests: withoutReplicas + autoscalerOf("cache")}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "warns of that return if an autoscaler takes over",
			Files:        FluxApps{Spec: "prune: true", Manifests: withoutReplicas + Added(autoscalerOf("db"))}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "unless an autoscaler has taken over spec.replicas",
		},
		{
			Name:         "refuses a new first ordinal",
			Files:        FluxApps{Spec: "prune: true", Manifests: statefulSet(Added("ordinals: {start: 1}"))}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "spec.ordinals: StatefulSet web/db is scaled down",
		},
		{
			Name: "accepts a new first ordinal without pods",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: statefulSet("replicas: 0, " + Added("ordinals: {start: 1}")),
			}.Files(),
		},
		{
			Name: "accepts fewer replicas along with whenScaled: Retain",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: strings.Replace(scaledDown, "Delete", Changed("Delete", "Retain"), 1),
			}.Files(),
		},
		{
			Name: "warns if the class retains the volumes",
			Files: FluxApps{
				Spec: "prune: true",
				Manifests: scaledDown +
					storageClass{Name: "a", Annotations: isDefaultClass, ReclaimPolicy: "Retain"}.YAML(),
			}.Files(),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "as its class says",
		},
		{
			Name: "warns if Argo CD ignores the replicas",
			Files: Files{
				"root.yaml": Application{
					Name: "web",
					Path: "apps",
					Spec: AutomatedPrune +
						", ignoreDifferences: [{group: apps, kind: StatefulSet, jsonPointers: [/spec/replicas]}]",
				}.YAML(),
				"apps/all.yaml": scaledDown,
			},
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "unless an autoscaler has taken over spec.replicas",
		},
	})
}
