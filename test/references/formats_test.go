package references_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The new Kustomization depends on snapshots, which no file defines. The remote base of vendor could define it, so
// each report must state that assumption.
func TestEveryFormatNamesAReferenceThatAnUnreadBaseMayProvide(t *testing.T) {
	later := Kustomization{
		Name: "later",
		Path: "./later",
		Spec: "prune: true, dependsOn: [{name: snapshots}]",
	}.YAML()
	files := FluxRelease{}.Files().With(Files{
		"apps/vendor.yaml":          Kustomization{Name: "vendor", Path: "./vendor", Spec: "prune: true"}.YAML(),
		"vendor/kustomization.yaml": "resources: ['https://git.example.com/vendor/base.git//deploy?ref=v1']",
		"apps/later.yaml":           Added(later),
		"later/settings.yaml":       Namespace("web"),
	})
	const want = "whose objects are not all known: Kustomization flux-system/snapshots"

	for _, format := range []string{"text", "json", "sarif", "junit", "codequality", "github"} {
		t.Run(format, func(t *testing.T) {
			output, exitCode := Validate(t, files, "-o", format)

			if exitCode != 0 {
				t.Errorf("exit code = %d, want 0", exitCode)
			}
			if !strings.Contains(output, want) {
				t.Errorf("the output does not contain %q:\n%s", want, output)
			}
		})
	}
}
