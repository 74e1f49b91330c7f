package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Helm deletes the claims of a release when it uninstalls the release, and when the chart stops rendering them.
func TestAChangeThatMakesHelmDeleteAClaimIsDataLoss(t *testing.T) {
	RunCases(t, []Case{
		{
			Name: "refuses the removal of a release",
			Files: FluxRelease{Template: dataClaim}.Files().With(Files{
				"apps/web.yaml": Removed(HelmRelease{Name: "web"}.YAML()),
				"apps/ns.yaml":  Namespace("shop"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   `to accept the loss, add this to "ignores" in .portcullis.yaml`,
		},
		{
			// Flux does not uninstall a suspended HelmRelease.
			Name: "accepts the removal of a suspended release",
			Files: FluxRelease{Template: dataClaim}.Files().With(Files{
				"apps/web.yaml": Removed(HelmRelease{Name: "web", Spec: "suspend: true"}.YAML()),
				"apps/ns.yaml":  Namespace("shop"),
			}),
		},
		{
			Name: "refuses a renamed HelmRelease, even with the same releaseName",
			Files: FluxRelease{Template: dataClaim}.Files().With(Files{
				"apps/web.yaml": HelmRelease{Name: Changed("web", "shop"), Spec: "releaseName: web"}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "apps/web.yaml:3", // The line of the HelmRelease's name.
		},
		{
			Name: "refuses a release that is commented out of its kustomization",
			Files: FluxRelease{Template: dataClaim}.Files().With(Files{
				"apps/ns.yaml":            Namespace("shop"),
				"apps/kustomization.yaml": "resources:\n- ns.yaml\n" + Added("# ") + "- web.yaml\n",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "apps/kustomization.yaml:3", // The line of the new comment.
		},
		{
			Name: "accepts a release that is added to its kustomization",
			Files: FluxRelease{Template: dataClaim}.Files().With(Files{
				"apps/ns.yaml":            Namespace("web"),
				"apps/kustomization.yaml": "resources:\n- ns.yaml\n" + Removed("# ") + "- web.yaml\n",
			}),
		},
		{
			Name:         "refuses a new storage namespace",
			Files:        FluxRelease{Template: dataClaim, Spec: Added("storageNamespace: other")}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "apps/web.yaml:7", // The line of storageNamespace.
		},
		{
			Name: "refuses a renamed chart",
			Files: FluxRelease{Template: dataClaim}.Files().With(Files{
				"charts/web/Chart.yaml": "apiVersion: v2\nname: " + Changed("web", "shop") + "\nversion: 1.0.0\n",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Flux uninstalls the release when spec.chart.spec.chart changes",
		},
		{
			// Flux uninstalls the old release, whose claim does not have the policy yet.
			Name: "refuses a new releaseName that comes with the keep policy",
			Files: FluxRelease{
				Template: Claim{Name: "data", Metadata: Added(annotations(helmKeepPolicy))}.YAML(),
				Spec:     Added("releaseName: shop"),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "first deploy this annotation on PersistentVolumeClaim web/data: helm.sh/resource-policy",
		},
		{
			Name: "accepts a loss that a comment ignores",
			Files: FluxRelease{
				Template: dataClaim,
				Spec:     Added("releaseName: shop # portcullis:ignore DataLoss only a cache"),
			}.Files(),
		},
		{
			Name: "refuses a removed claim if some values are unknown",
			Files: FluxRelease{
				Template: Removed(dataClaim),
				Spec:     "valuesFrom: [{kind: Secret, name: more}]",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless the values of Secret more prevent it",
		},
		{
			// A volume that was made by hand may outlive its claim.
			Name:         "refuses a removed claim that names its volume",
			Files:        FluxRelease{Template: Removed(Claim{Name: "data", Spec: "volumeName: nfs"}.YAML())}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:  "accepts a claim that spells out its default namespace",
			Files: FluxRelease{Template: Claim{Name: "data", Metadata: Added("namespace: web")}.YAML()}.Files(),
		},
		{
			Name: "refuses a removed StatefulSet that deletes its claims",
			Files: FluxRelease{
				Template: Removed(Database{
					Name:  "a",
					Image: "pg",
					Spec:  "persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}",
				}.YAML()),
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
