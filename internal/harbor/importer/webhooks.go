package importer

import (
	"context"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// plainAddress has no credentials and no query, and its path has only words that say nothing of the
// sender. A token can look like any other word, and services that catch requests put it into the
// host name.
var plainAddress = regexp.MustCompile(
	`^https?://(([a-z]{1,15}\d{0,2}|\d{1,3})[.-])*([a-z]{1,15}\d{0,2}|\d{1,3})(:\d+)?` +
		`(/(api|v\d|harbor|registry|(web)?hooks?|events?|notify|notifications?|[_-])*)*$`,
)

type webhook struct {
	object

	Enabled    bool                    `json:"enabled"`
	EventTypes []v1alpha1.WebhookEvent `json:"event_types"`
	Targets    []struct {
		Type           string `json:"type"`
		Address        string `json:"address"`
		PayloadFormat  string `json:"payload_format"`
		SkipCertVerify bool   `json:"skip_cert_verify"`
	} `json:"targets"`
}

func (b *builder) addWebhook(ctx context.Context, project *v1alpha1.ResourceReference, w webhook) {
	id := b.identify("WebhookPolicy", project, w.Name)
	spec := v1alpha1.WebhookPolicySpec{
		OwnedSpec:   b.adopting(),
		Name:        id.specName,
		ProjectRef:  *project,
		Description: w.Description,
		Enabled:     &w.Enabled,
		EventTypes:  slices.Sorted(slices.Values(w.EventTypes)),
	}
	for _, t := range w.Targets {
		if t.Type != "http" || !plainAddress.MatchString(t.Address) {
			b.warn(id, "spec.targets is left out because an address may contain a token; Harbor keeps the targets")
			spec.Targets = nil
			break
		}
		spec.Targets = append(spec.Targets, v1alpha1.WebhookTarget{
			Type:           t.Type,
			Address:        t.Address,
			PayloadFormat:  t.PayloadFormat,
			SkipCertVerify: t.SkipCertVerify,
		})
	}

	b.add(ctx, id, &spec)
}
