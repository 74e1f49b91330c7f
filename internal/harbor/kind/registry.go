package kind

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// registryBody is a registry as Harbor shows it, and takes it when it is created.
type registryBody struct {
	ID          int64               `json:"id,omitempty"`
	Name        string              `json:"name"`
	Description string              `json:"description"`
	Type        string              `json:"type"`
	URL         string              `json:"url"`
	Insecure    bool                `json:"insecure"`
	CA          string              `json:"ca_certificate,omitempty"`
	Credential  *registryCredential `json:"credential,omitempty"`
}

type registryCredential struct {
	Type      string `json:"type"`
	AccessKey string `json:"access_key"`
	// AccessSecret is shown as stars.
	AccessSecret string `json:"access_secret"`
}

type registries struct{ collection[registryBody] }

func registry() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.Registry, registryBody]{
		Name: "Registry",
		New:  func() *v1alpha1.Registry { return &v1alpha1.Registry{} },
		List: func() client.ObjectList { return &v1alpha1.RegistryList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.Registry, registryBody] {
			return registries{collection[registryBody]{
				harbor: c,
				path:   func(registryBody) string { return "/registries" },
				query:  func(want registryBody) url.Values { return harborclient.Exactly("name", want.Name) },
				is:     func(entry, want registryBody) bool { return entry.Name == want.Name },
				id:     func(entry registryBody) string { return strconv.FormatInt(entry.ID, 10) },
			}}
		},
		Identity:       func(o *v1alpha1.Registry) string { return o.Name },
		Administrative: func(*v1alpha1.Registry) bool { return true },
		Secrets:        func(want registryBody) []string { return known(want.credential().AccessSecret, want.CA) },
	}
}

func (b registryBody) credential() registryCredential {
	if b.Credential == nil {
		return registryCredential{}
	}
	return *b.Credential
}

// Desired returns the registry that the resource asks for.
func (registries) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.Registry) (registryBody, outcome.Outcome) {
	want := registryBody{
		Name: o.Name, Description: o.Spec.Description, Type: string(o.Spec.Type), URL: strings.TrimRight(o.Spec.URL, "/"),
		Insecure: o.Spec.Insecure, CA: strings.TrimSpace(o.Spec.CACertificate),
	}
	var wait outcome.Outcome = outcome.Continue{}
	if o.Spec.CACertificateRef != nil {
		want.CA, wait = refs.Secret(ctx, "spec.caCertificateRef", *o.Spec.CACertificateRef, "ca.crt")
	}
	if c := o.Spec.Credential; c != nil && !wait.Stops() {
		want.Credential = &registryCredential{Type: c.Type}
		if want.Credential.AccessKey, wait = refs.Secret(ctx, "spec.credential.accessKeySecretRef", c.AccessKeySecretRef, "access_key"); wait.Stops() {
			return want, wait
		}
		want.Credential.AccessSecret, wait = refs.Secret(ctx, "spec.credential.accessSecretSecretRef", c.AccessSecretSecretRef, "access_secret")
	}
	return want, wait
}

// Create makes the registry.
func (r registries) Create(ctx context.Context, want registryBody) (string, error) {
	id, err := r.collection.Create(ctx, want)
	return id, unhealthy(err)
}

// Update changes the registry. The names of the fields are others than at its creation, and the secret has to be sent each time: a new address
// clears it.
func (r registries) Update(ctx context.Context, id string, live, want registryBody) error {
	if live.Type != want.Type {
		return &harborclient.Error{Method: http.MethodPut, Path: "/registries/" + id, Class: harborclient.Blocked, Message: "Harbor has this registry with type " +
			live.Type + " and cannot change that; delete it there, or create a Registry of another name"}
	}
	body := map[string]any{"name": want.Name, "description": want.Description, "url": want.URL, "insecure": want.Insecure}
	if live.CA != "" || want.CA != "" {
		body["ca_certificate"] = want.CA
	}
	if c := want.credential(); c != live.credential() {
		body["access_key"], body["access_secret"] = c.AccessKey, c.AccessSecret
		if c.Type != "" {
			body["credential_type"] = c.Type
		}
	}
	return unhealthy(r.harbor.Put(ctx, "/registries/"+id, body))
}

// Delete deletes the registry. Harbor refuses that as long as something uses it.
func (r registries) Delete(ctx context.Context, id, _ string) error {
	return r.harbor.Delete(ctx, "/registries/"+id)
}

// Same compares what the resource says. Harbor before 2.15 knows no certificate authority, and shows none.
func (registries) Same(live, want registryBody) bool {
	is, c := live.credential(), want.credential()
	return live.Type == want.Type && live.Description == want.Description && strings.TrimRight(live.URL, "/") == want.URL && live.Insecure == want.Insecure &&
		is.AccessKey == c.AccessKey && (c.Type == "" || is.Type == c.Type) && (live.CA == "" || strings.TrimSpace(live.CA) == want.CA)
}

// unhealthy corrects the class of an answer: Harbor calls a request invalid while it cannot use the registry, which may pass.
func unhealthy(err error) error {
	e, ok := errors.AsType[*harborclient.Error](err)
	if !ok || e.Class != harborclient.Invalid || !strings.Contains(e.Message, "unhealthy") {
		return err
	}
	corrected := *e
	corrected.Class = harborclient.Unavailable
	corrected.Message += ": Harbor cannot reach it, or it does not accept the credential"
	return &corrected
}
