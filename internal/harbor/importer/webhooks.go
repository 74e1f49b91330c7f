package importer

import (
	"context"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

const (
	// plainHostWord is a short word or number in a host name. Some services that catch requests put a token there.
	plainHostWord = `([a-z]{1,15}\d{0,2}|\d{1,3})`
	plainHost     = `(` + plainHostWord + `[.-])*` + plainHostWord + `(:\d+)?`
	// plainPath allows only a list of generic words, because a token can look like any other word.
	plainPath = `(/(api|v\d|harbor|registry|(web)?hooks?|events?|notify|notifications?|[_-])*)*`
)

// plainAddress matches a URL with no room for a token, such as https://ci.example.com/api/v1/hooks/.
// It does not match https://ci.example.com/hooks/mysecrettoken, or a URL with credentials or a query.
var plainAddress = regexp.MustCompile(`^https?://` + plainHost + plainPath + `$`)

// webhook is a project's webhook policy, as Harbor's API returns it.
type webhook struct {
	object

	Enabled    bool                    `json:"enabled"`
	EventTypes []v1alpha1.WebhookEvent `json:"event_types"`
	Targets    []webhookTarget         `json:"targets"`
}

// webhookTarget is an endpoint to which Harbor sends events.
type webhookTarget struct {
	Type           string `json:"type"`
	Address        string `json:"address"`
	PayloadFormat  string `json:"payload_format"`
	SkipCertVerify bool   `json:"skip_cert_verify"`
}

// addWebhook generates a WebhookPolicy. If any address may be a secret, the spec gets no targets at all, so that the
// operator leaves the targets in Harbor as they are.
func (b *builder) addWebhook(ctx context.Context, project *v1alpha1.ResourceReference, policy webhook) {
	id := b.reserveNameInProject("WebhookPolicy", project, policy.Name)
	spec := v1alpha1.WebhookPolicySpec{
		OwnedSpec:   b.adoptionSpec(),
		Name:        id.specName,
		ProjectRef:  *project,
		Description: policy.Description,
		Enabled:     &policy.Enabled,
		EventTypes:  slices.Sorted(slices.Values(policy.EventTypes)),
	}

	if slices.ContainsFunc(policy.Targets, mayContainToken) {
		b.warn(id, "spec.targets is left out because an address may contain a token; Harbor keeps the targets")
	} else {
		for _, target := range policy.Targets {
			spec.Targets = append(spec.Targets, v1alpha1.WebhookTarget{
				Type:           target.Type,
				Address:        target.Address,
				PayloadFormat:  target.PayloadFormat,
				SkipCertVerify: target.SkipCertVerify,
			})
		}
	}

	b.addResource(ctx, id, &spec)
}

// mayContainToken reports whether a target's address is unsafe to write into a manifest.
// The address of any type other than http, such as Slack, is always treated as a secret.
func mayContainToken(target webhookTarget) bool {
	return target.Type != "http" || !plainAddress.MatchString(target.Address)
}
