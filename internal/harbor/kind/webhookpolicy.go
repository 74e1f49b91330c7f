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
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// webhookBody is a webhook policy. Harbor takes what is absent for false.
type webhookBody struct {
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

type webhooks struct{ part[webhookBody] }

func webhookPolicy() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.WebhookPolicy, webhookBody]{
		Name: "WebhookPolicy",
		New:  func() *v1alpha1.WebhookPolicy { return &v1alpha1.WebhookPolicy{} },
		List: func() client.ObjectList { return &v1alpha1.WebhookPolicyList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.WebhookPolicy, webhookBody] {
			return webhooks{part[webhookBody]{
				harbor: c, at: "/webhook/policies",
				project: func(want webhookBody) string { return want.project },
				query:   func(want webhookBody) url.Values { return harborclient.Exactly("name", want.Name) },
				is:      func(entry, want webhookBody) bool { return entry.Name == want.Name },
				id:      func(entry webhookBody) string { return strconv.FormatInt(entry.ID, 10) },
			}}
		},
		Identity: func(o *v1alpha1.WebhookPolicy) string { return o.Spec.ProjectRef.Name + "/" + o.Name },
		Project:  func(o *v1alpha1.WebhookPolicy) string { return o.Spec.ProjectRef.Name },
	}
}

// Desired returns the policy that the resource asks for.
func (webhooks) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.WebhookPolicy) (webhookBody, outcome.Outcome) {
	want := webhookBody{Name: o.Name, Description: o.Spec.Description, Enabled: o.Spec.Enabled == nil || *o.Spec.Enabled}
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
	var wait outcome.Outcome
	want.project, wait = refs.Remote(ctx, "spec.projectRef", o.Spec.ProjectRef, &v1alpha1.Project{}, lifecycle.OwnNamespace)
	return want, wait
}

// Same compares what the resource says. The order of events has no meaning.
func (webhooks) Same(live, want webhookBody) bool {
	return live.Description == want.Description && live.Enabled == want.Enabled && slices.Equal(live.Targets, want.Targets) &&
		slices.Equal(slices.Sorted(slices.Values(live.EventTypes)), slices.Sorted(slices.Values(want.EventTypes)))
}
