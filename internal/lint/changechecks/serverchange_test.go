package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Server-side apply converts an object to the version in which it was last applied, which lacks the new field.
func TestServerSideApplyRefusesANewAPIVersionTogetherWithItsNewField(t *testing.T) {
	const conversionWebhook = "conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], " +
		"clientConfig: {url: 'https://convert.example.com'}}}"
	crdWithSizeInV2 := func(conversion string) string {
		const v2 = `    - name: v2
      served: true
      storage: false
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, properties: {zone: {type: string}, size: {type: string}}}
`
		return DiskCRD{Group: "example.com"}.YAML() + v2 + "  " + conversion + "\n"
	}
	diskMovedToV2WithSize := disk{Version: Changed("v1", "v2"), Spec: "zone: a" + Added(", size: b")}.YAML()

	RunCases(t, []Case{
		{
			Name:         "refuses the new version with the new field",
			Files:        FluxApps{Spec: "prune: true", Manifests: crdWithSizeInV2("") + diskMovedToV2WithSize}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "that version has no field spec.size",
		},
		{
			Name: "accepts the new version alone",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: crdWithSizeInV2("") + disk{Version: Changed("v1", "v2"), Spec: "zone: a"}.YAML(),
			}.Files(),
		},
		{
			Name: "accepts both if a webhook converts the object",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: crdWithSizeInV2(conversionWebhook) + diskMovedToV2WithSize,
			}.Files(),
		},
		{
			Name:  "accepts both under Argo CD's client-side apply",
			Files: ArgoApps{Manifests: crdWithSizeInV2("") + diskMovedToV2WithSize}.Files(),
		},
		{
			Name: "refuses both under Argo CD's server-side apply",
			Files: ArgoApps{
				Manifests:   crdWithSizeInV2("") + diskMovedToV2WithSize,
				SyncOptions: "ServerSideApply=true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
	})
}
