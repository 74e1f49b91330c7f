package kind

import (
	"context"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

const (
	// allowlistField is the field of a Project or a Configuration that holds its CVE allowlist.
	allowlistField = "cve_allowlist"
	// systemAllowlistPath is where Harbor keeps the list of a Configuration.
	systemAllowlistPath = "/system/CVEAllowlist"
	// systemAllowlist is its key in a configurationBody. No setting has such a name.
	systemAllowlist = "spec." + allowlistField
)

// allowlistOf returns a list as Harbor takes it, an empty one for nil.
func allowlistOf(list *v1alpha1.CVEAllowlist) *allowlistBody {
	body := &allowlistBody{Items: []cveBody{}}
	if list != nil {
		body.ExpiresAt = list.ExpiresAt
		for _, item := range list.Items {
			body.Items = append(body.Items, cveBody{item.CVEID})
		}
	}
	return body
}

// allowlist returns the system allowlist, nil where it is not managed.
func (b configurationBody) allowlist() *allowlistBody {
	list, _ := b[systemAllowlist].Value.(*allowlistBody)
	return list
}

func allowlistDiffers(live, want configurationBody) bool {
	return want.allowlist() != nil && !sameAllowlist(live.allowlist(), want.allowlist())
}

// publishAllowlist records whether the spec has a list, so that its removal empties the one in Harbor.
func publishAllowlist(
	_ context.Context, s *lifecycle.Scope[*v1alpha1.Configuration, configurationBody], _ string, _ configurationBody,
) (lifecycle.Again, outcome.Outcome) {
	s.Object.Status.CVEAllowlistApplied = s.Object.Spec.CVEAllowlist != nil
	return 0, outcome.Continue{}
}
