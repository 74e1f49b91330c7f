package kind

import (
	"context"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Harbor serves its system-wide CVE allowlist from an endpoint of its own. A Configuration manages that list
// together with the settings, so configurationBody carries the list under a reserved key.

const (
	// allowlistField is the spec field of a Project or a Configuration that holds the CVE allowlist.
	allowlistField = "cve_allowlist"
	// systemAllowlistPath is the API path of the system-wide allowlist.
	systemAllowlistPath = "/system/CVEAllowlist"
	// systemAllowlist is the reserved key in a configurationBody. No Harbor setting has this name.
	systemAllowlist = "spec." + allowlistField
)

// allowlistOf converts the allowlist of a spec to Harbor's format. A nil list becomes an empty list.
func allowlistOf(list *v1alpha1.CVEAllowlist) *allowlistBody {
	body := &allowlistBody{Items: []cveBody{}}
	if list == nil {
		return body
	}

	body.ExpiresAt = list.ExpiresAt
	for _, item := range list.Items {
		body.Items = append(body.Items, cveBody{CVEID: item.CVEID})
	}

	return body
}

// allowlist returns the system-wide allowlist, or nil if the Configuration does not manage it.
func (b configurationBody) allowlist() *allowlistBody {
	list, _ := b[systemAllowlist].Value.(*allowlistBody)
	return list
}

// allowlistDiffers reports whether the Configuration manages the allowlist and Harbor has a different list.
func allowlistDiffers(live, want configurationBody) bool {
	return want.allowlist() != nil && !sameAllowlist(live.allowlist(), want.allowlist())
}

// publishAllowlist records in the status whether the spec has an allowlist.
// If the list is later removed from the spec, that flag tells the reconciler to empty the list in Harbor.
func publishAllowlist(
	_ context.Context, scope *configurationScope, _ string, _ configurationBody,
) (lifecycle.Again, outcome.Outcome) {
	scope.Object.Status.CVEAllowlistApplied = scope.Object.Spec.CVEAllowlist != nil
	return 0, outcome.Continue{}
}

// configurationScope gives a hook access to the Configuration that is being reconciled.
type configurationScope = lifecycle.Scope[*v1alpha1.Configuration, configurationBody]
