package kind

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// webhookBody is a webhook policy. Harbor takes what is absent for false.
type webhookBody struct {
	stamped

	ID          int64               `json:"id,omitempty"`
	Name        string              `json:"name"`
	Description string              `json:"description"`
	Enabled     bool                `json:"enabled"`
	EventTypes  []string            `json:"event_types"`
	Targets     []webhookTargetBody `json:"targets"`

	project string
}

// webhookTargetBody is an address that is told. Harbor shows the header as it is, so that a changed one is seen.
type webhookTargetBody struct {
	Type           string `json:"type"`
	Address        string `json:"address"`
	AuthHeader     string `json:"auth_header,omitempty"`
	PayloadFormat  string `json:"payload_format,omitempty"`
	SkipCertVerify bool   `json:"skip_cert_verify"`
}

type webhooks struct {
	part[webhookBody]
	fields[webhookBody]
}

func webhookPolicy() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.WebhookPolicy, webhookBody]{
		Name: "WebhookPolicy",
		New:  func() *v1alpha1.WebhookPolicy { return &v1alpha1.WebhookPolicy{} },
		List: func() client.ObjectList { return &v1alpha1.WebhookPolicyList{} },

		ExplainDropped: explainShortenedAddress,
		Preview:        previewShortenedAddress,

		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.WebhookPolicy, webhookBody] {
			return webhooks{fields: webhookFields(), part: part[webhookBody]{
				harbor: c, at: "/webhook/policies",
				project: func(want webhookBody) string { return want.project },
				query:   func(want webhookBody) url.Values { return harborclient.Exactly("name", want.Name) },
				is:      func(entry, want webhookBody) bool { return entry.Name == want.Name },
				id:      func(entry webhookBody) string { return strconv.FormatInt(entry.ID, 10) },
			}}
		},
		Fingerprint: webhookBody.fingerprint,
		Identity:    func(o *v1alpha1.WebhookPolicy) string { return o.HarborName() },
		Project:     func(o *v1alpha1.WebhookPolicy) string { return o.Spec.ProjectRef.Name },
		Publish:     publishWebhook,

		Automation:    webhookAutomation(),
		Disable:       disableWebhook,
		DisabledState: disabledPolicyState,
	}
}

// Desired returns the policy that the resource asks for.
func (webhooks) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.WebhookPolicy) (webhookBody, outcome.Outcome) {
	want := webhookBody{Name: o.HarborName(), Description: o.Spec.Description, Enabled: o.Spec.Enabled == nil || *o.Spec.Enabled}
	for _, event := range o.Spec.EventTypes {
		want.EventTypes = append(want.EventTypes, string(event))
	}
	for i, target := range o.Spec.Targets {
		body := webhookTargetBody{
			Type: target.Type, Address: target.Address, AuthHeader: target.AuthHeader, PayloadFormat: target.PayloadFormat, SkipCertVerify: target.SkipCertVerify,
		}
		if target.Type == "http" {
			body.PayloadFormat = cmp.Or(body.PayloadFormat, "Default")
		}
		if ref := target.AuthHeaderSecretRef; ref != nil {
			var wait outcome.Outcome
			if body.AuthHeader, wait = refs.Secret(ctx, fmt.Sprintf("spec.targets[%d].authHeaderSecretRef", i), *ref, "authHeader"); wait.Stops() {
				return want, wait
			}
		}
		want.Targets = append(want.Targets, body)
	}
	project, wait := refs.Project(ctx, "spec.projectRef", o.Spec.ProjectRef, lifecycle.OwnNamespace)
	want.project = project.ID
	return want, wait
}

func webhookFields() fields[webhookBody] {
	return fields[webhookBody]{
		nameField(func(b webhookBody) string { return b.Name }),
		plain("description", func(b *webhookBody) *string { return &b.Description }),
		plain("enabled", func(b *webhookBody) *bool { return &b.Enabled }),
		compared("targets", func(b *webhookBody) *[]webhookTargetBody { return &b.Targets }, sameTargets).
			shownAs(describeTargets),
		compared("eventTypes", func(b *webhookBody) *[]string { return &b.EventTypes }, sameEvents).
			shownAs(func(b webhookBody) string { return describeSet(b.EventTypes) }),
	}
}

func sameEvents(live, want []string) bool {
	return slices.Equal(slices.Compact(slices.Sorted(slices.Values(live))), slices.Sorted(slices.Values(want)))
}

// sameTargets takes an absent format for the default: policies from before Harbor 2.8 have none.
func sameTargets(live, want []webhookTargetBody) bool {
	return len(want) == 0 || slices.EqualFunc(live, want, func(a, b webhookTargetBody) bool {
		a.PayloadFormat, b.PayloadFormat = cmp.Or(a.PayloadFormat, "Default"), cmp.Or(b.PayloadFormat, "Default")
		a.Address, b.Address = rules.CanonicalAddress(a.Address), rules.CanonicalAddress(b.Address)
		return a == b
	})
}

// Update changes the policy. A spec without targets keeps those in Harbor.
func (w webhooks) Update(ctx context.Context, id string, live, want webhookBody) error {
	want.stamped = live.stamped // Harbor stores the creation time of the request, also an absent one.
	if len(want.Targets) == 0 {
		want.Targets = live.Targets
	}
	return w.put(ctx, id, want)
}

// Preserve also keeps what is not named within each target. Targets are matched by address, so a header never goes to another one.
func (w webhooks) Preserve(live, want webhookBody, named lifecycle.Fields) webhookBody {
	want.Targets = slices.Clone(want.Targets)
	unmatched := slices.Clone(live.Targets)
	for i := range want.Targets {
		target := &want.Targets[i]
		at := target.indexOfLiveTarget(unmatched)
		if at < 0 {
			continue
		}
		is := unmatched[at]
		unmatched = slices.Delete(unmatched, at, at+1)

		// The record of an earlier release has the address as the spec spelled it.
		isNamed := func(field string) bool {
			return named.Has(lifecycle.ItemPath("targets", rules.CanonicalAddress(target.Address))+"."+field) ||
				named.Has(lifecycle.ItemPath("targets", target.Address)+"."+field)
		}
		if !isNamed("authHeader") && !isNamed("authHeaderSecretRef") {
			target.AuthHeader = is.AuthHeader
		}
		if !isNamed("payloadFormat") {
			target.PayloadFormat = is.PayloadFormat
		}
		if !isNamed("skipCertVerify") {
			target.SkipCertVerify = is.SkipCertVerify
		}
	}
	return w.fields.Preserve(live, want, named)
}
