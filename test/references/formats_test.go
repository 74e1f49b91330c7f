package references_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/changes"
)

func TestEveryReportSaysWhatAGapHid(t *testing.T) {
	dir := changes.Flux("", "").With(changes.Files{
		"apps/vendor.yaml":          changes.Kustomization("vendor", "./vendor", "prune: true"),
		"vendor/kustomization.yaml": "resources: ['https://git.example.com/vendor/base.git//deploy?ref=v1']",
		"apps/later.yaml":           "<<|" + changes.Kustomization("later", "./later", "prune: true, dependsOn: [{name: snapshots}]") + ">>",
		"later/settings.yaml":       changes.Object("v1", "Namespace", "web", ""),
	}).Write(t)
	for _, format := range []string{"text", "json", "sarif", "junit", "codequality", "github"} {
		if out, _ := changes.Run(t, dir, "validate", "-o", format); !strings.Contains(out, "whose objects are not all known: Kustomization flux-system/snapshots") {
			t.Errorf("%s does not say what was hidden:\n%s", format, out)
		}
	}
}
