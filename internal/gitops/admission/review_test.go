package admission

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestTheManualShowsGateEnforced(t *testing.T) {
	release := &unstructured.Unstructured{}
	release.SetNamespace("shop")

	refusal := finding.Refusal(schema.GroupKind{Kind: "HelmRelease"}, "shop", []finding.Fault{enforced(release)})
	_, printed, _ := strings.Cut(refusal.Message, "\n\n")

	const page = "docs/reference/codes/values.md"
	if !strings.Contains(testfile.Text(t, "../../../"+page), "```text\n"+printed+"\n```") {
		t.Errorf("%s does not show:\n%s", page, printed)
	}
}
