package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The API server refuses a nodePort until the Service that has it is deleted or updated.
func TestAServiceCannotTakeANodePortThatIsStillInUse(t *testing.T) {
	service := func(name, nodePort string) string {
		return Object{
			Kind:      "Service",
			Name:      name,
			Namespace: "web",
			Body:      "spec: {type: NodePort, ports: [{port: 80, nodePort: " + nodePort + "}]}",
		}.YAML()
	}
	renamedService := service(Changed("a", "b"), "30080")
	serviceA := service("a", "30080")
	newServiceB := Added(service("b", "30080"))
	swappedPorts := service("a", Changed("30080", "30081")) + service("b", Changed("30081", "30080"))

	RunCases(t, []Case{
		{
			Name:         "refuses a rename, as Flux prunes last",
			Files:        FluxApps{Spec: "prune: true", Manifests: renamedService}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "nodePort 30080 is taken by Service web/a, which is deleted only after",
		},
		{
			Name: "accepts a rename with another port",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: service(Changed("a", "b"), Changed("30080", "30081")),
			}.Files(),
		},
		{
			Name:         "warns of a rename without pruning",
			Files:        FluxApps{Spec: "prune: false", Manifests: renamedService}.Files(),
			WantFindings: []string{"warning UpdateRefused"},
			WantOutput:   "nodePort 30080 is taken by Service web/a, which is not pruned",
		},
		{
			// Flux applies nothing unless the dry run of every object passes.
			Name: "refuses a port that is handed on within one Kustomization",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: service("a", Changed("30080", "30081")) + newServiceB,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "nodePort 30080 is taken by Service web/a, which is not updated while this one is refused",
		},
		{
			Name:         "refuses a port that another Service keeps",
			Files:        TwoKustomizations{ManifestsA: serviceA, ManifestsB: newServiceB}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "nodePort 30080 is taken by Service web/a, which keeps it",
		},
		{
			Name:         "refuses two new Services with one port",
			Files:        TwoKustomizations{ManifestsA: Added(serviceA), ManifestsB: newServiceB}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "nodePort 30080 is taken by Service web/a, which keeps it",
		},
		{
			// b fails at first, and succeeds on a retry once a has pruned its Service.
			Name:  "accepts a port that an unrelated Kustomization frees",
			Files: TwoKustomizations{ManifestsA: Removed(serviceA), ManifestsB: newServiceB}.Files(),
		},
		{
			// a waits for b, which cannot succeed until a has pruned its Service.
			Name: "refuses a port that a dependent Kustomization frees",
			Files: TwoKustomizations{
				SpecA:      "dependsOn: [{name: b}]",
				ManifestsA: Removed(serviceA),
				ManifestsB: newServiceB,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "accepts the same port in another cluster",
			Files: FluxApps{Spec: "prune: true", Manifests: serviceA}.Files().With(Files{
				"clusters/test/sync.yaml": FluxBootstrap("test") + newServiceB,
			}),
		},
		{
			Name:         "refuses a rename in a chart",
			Files:        FluxRelease{Template: renamedService}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "accepts a rename by a reinstall of the release",
			Files: FluxRelease{
				Template: service("'{{ .Release.Name }}'", "30080"),
				Spec:     Added("releaseName: shop"),
			}.Files(),
		},
		{
			Name: "refuses a Service that replaces a release with the same port",
			Files: FluxRelease{Template: serviceA}.Files().With(Files{
				"apps/web.yaml": Changed(HelmRelease{Name: "web"}.YAML(), service("b", "30080")),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name:         "refuses swapped ports",
			Files:        FluxApps{Spec: "prune: true", Manifests: swappedPorts}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused", "error UpdateRefused"},
			WantOutput:   "moves one of the two to a free port",
		},
		{
			Name:         "refuses swapped ports in a chart",
			Files:        FluxRelease{Template: swappedPorts}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused", "error UpdateRefused"},
		},
		{
			Name:         "refuses swapped ports under Argo CD",
			Files:        ArgoApps{Manifests: swappedPorts}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused", "error UpdateRefused"},
		},
		{
			Name: "accepts a port that is handed on under Argo CD",
			Files: ArgoApps{
				Manifests: service("a", Changed("30080", "30082")) + service("b", Changed("30081", "30080")),
			}.Files(),
		},
		{
			Name:  "accepts a rename under Argo CD, which prunes first",
			Files: ArgoApps{Manifests: renamedService}.Files(),
		},
		{
			Name:         "refuses a rename under Argo CD with PruneLast",
			Files:        ArgoApps{Manifests: renamedService, SyncOptions: "PruneLast=true"}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
	})
}
