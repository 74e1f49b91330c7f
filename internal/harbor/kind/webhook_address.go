package kind

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Harbor 2.15.5 shortens the address of a webhook target by its login and its trailing slash. The receiver may need
// both, so a shortened address differs from the spec. It still identifies the same target.

// isStoredAs reports whether a live target has this target's address, whole or shortened.
func (t webhookTargetBody) isStoredAs(live webhookTargetBody) bool {
	return sameAddress(live.Address, t.Address) || t.isShortenedTo(live)
}

// isShortenedTo reports whether a live target has this target's address without its login or trailing slash.
func (t webhookTargetBody) isShortenedTo(live webhookTargetBody) bool {
	parsed, err := url.Parse(strings.TrimRight(t.Address, " /"))
	if err != nil || sameAddress(live.Address, t.Address) {
		return false
	}

	parsed.User = nil
	return sameAddress(live.Address, parsed.String())
}

// hasLogin reports whether the address begins with a user name, as in https://user:password@example.com.
func (t webhookTargetBody) hasLogin() bool {
	parsed, err := url.Parse(t.Address)
	return err == nil && parsed.User != nil
}

// explainShortenedAddress says what Harbor has removed from the first shortened address, or returns "".
// It quotes no part of the address, which may be a secret.
func explainShortenedAddress(stored, want webhookBody, _ lifecycle.Fields) string {
	for i, target := range want.Targets {
		if i >= len(stored.Targets) || !target.isShortenedTo(stored.Targets[i]) {
			continue
		}

		field := fmt.Sprintf("spec.targets[%d].address", i)
		if !target.hasLogin() {
			return "Harbor 2.15.5 drops the trailing slash from " + field +
				"; remove it, and check that the receiver answers without it"
		}

		loss := "Harbor 2.15.5 drops the login from " + field + ", so the receiver does not get it; "
		if target.Type == "slack" {
			return loss + "use an address that needs no login, because Harbor sends no auth header to the type slack"
		}
		return loss + `remove it, and send it as the auth header: put "Basic " and the Base64 of USER:PASSWORD ` +
			"under the key authHeader of a Secret, and name that Secret in authHeaderSecretRef"
	}

	return ""
}

// previewShortenedAddress warns in a plan of an update that Harbor may shorten again.
func previewShortenedAddress(
	_ context.Context,
	scope *lifecycle.Scope[*v1alpha1.WebhookPolicy, webhookBody],
	_ string,
	want webhookBody,
	planned *lifecycle.Planned,
) outcome.Outcome {
	if warning := explainShortenedAddress(scope.Live, want, planned.Fields); warning != "" {
		planned.Warnings = append(planned.Warnings, warning)
	}
	return outcome.Continue{}
}

// indexOfLiveTarget returns the position of this target among the live targets, or -1. It prefers the whole address.
func (t webhookTargetBody) indexOfLiveTarget(targets []webhookTargetBody) int {
	whole := slices.IndexFunc(targets, func(live webhookTargetBody) bool {
		return live.Type == t.Type && sameAddress(live.Address, t.Address)
	})
	if whole >= 0 {
		return whole
	}

	return slices.IndexFunc(targets, func(live webhookTargetBody) bool {
		return live.Type == t.Type && t.isShortenedTo(live)
	})
}
