package admission

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The manual quotes the finding GateEnforced. The quotation must be what the webhook prints.
func TestTheManualShowsGateEnforced(t *testing.T) {
	const page = "docs/reference/codes/values.md"
	manual := testfile.Text(t, "../../../"+page)
	release := &unstructured.Unstructured{}
	release.SetNamespace("shop")

	refusal := finding.Refusal(schema.GroupKind{Kind: "HelmRelease"}, "shop", []finding.Fault{enforced(release)})

	// The manual leaves out the refusal's first paragraph.
	_, printed, found := strings.Cut(refusal.Message, "\n\n")
	if !found {
		t.Fatalf("refusal = %q, want the finding in a second paragraph", refusal.Message)
	}
	if want := "```text\n" + printed + "\n```"; !strings.Contains(manual, want) {
		t.Errorf("%s lacks this block:\n%s", page, want)
	}
}
