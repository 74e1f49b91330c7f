package kind

import (
	"context"
	"net/http"
	"net/url"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// scannerBody is a scanner as Harbor has it.
type scannerBody struct {
	UUID            string `json:"uuid,omitempty"`
	Name            string `json:"name"`
	Description     string `json:"description"`
	URL             string `json:"url"`
	Auth            string `json:"auth"`
	Credential      string `json:"access_credential,omitempty"`
	SkipCertVerify  bool   `json:"skip_certVerify"`
	UseInternalAddr bool   `json:"use_internal_addr"`
	Disabled        bool   `json:"disabled"`
	// Default is shown, and set by a request of its own.
	Default bool `json:"is_default,omitempty"`
}

type scanners struct{ collection[scannerBody] }

func scannerRegistration() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.ScannerRegistration, scannerBody]{
		Name: "ScannerRegistration",
		New:  func() *v1alpha1.ScannerRegistration { return &v1alpha1.ScannerRegistration{} },
		List: func() client.ObjectList { return &v1alpha1.ScannerRegistrationList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.ScannerRegistration, scannerBody] {
			return scanners{collection[scannerBody]{
				harbor: c,
				path:   func(scannerBody) string { return "/scanners" },
				query:  func(want scannerBody) url.Values { return harborclient.Exactly("name", want.Name) },
				is:     func(entry, want scannerBody) bool { return entry.Name == want.Name },
				id:     func(entry scannerBody) string { return entry.UUID },
			}}
		},
		Identity:       func(o *v1alpha1.ScannerRegistration) string { return o.Name },
		Administrative: func(*v1alpha1.ScannerRegistration) bool { return true },
		Secrets:        func(want scannerBody) []string { return known(want.Credential) },
	}
}

// Desired returns the scanner that the resource asks for.
func (scanners) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.ScannerRegistration) (scannerBody, outcome.Outcome) {
	want := scannerBody{
		Name: o.Name, Description: o.Spec.Description, URL: strings.TrimRight(o.Spec.URL, "/"), Auth: o.Spec.Auth, Credential: o.Spec.AccessCredential,
		SkipCertVerify: o.Spec.SkipCertVerify, UseInternalAddr: o.Spec.UseInternalAddr, Disabled: o.Spec.Disabled, Default: o.Spec.Default,
	}
	if o.Spec.AccessCredentialSecretRef == nil {
		return want, outcome.Continue{}
	}
	var wait outcome.Outcome
	want.Credential, wait = refs.Secret(ctx, "spec.accessCredentialSecretRef", *o.Spec.AccessCredentialSecretRef, "accessCredential")
	return want, wait
}

// Update changes the scanner, and makes it the default one where that is asked for.
func (s scanners) Update(ctx context.Context, id string, live, want scannerBody) error {
	at := "/scanners/" + id
	if live.Default && want.Disabled {
		return &harborclient.Error{Method: http.MethodPut, Path: at, Class: harborclient.Blocked, Message: "the default scanner cannot be disabled; make another one the default first"}
	}
	if err := s.harbor.Put(ctx, at, want); err != nil || live.Default || !want.Default {
		return err
	}
	return s.harbor.Patch(ctx, at, map[string]bool{"is_default": true}, nil)
}

// Delete deletes the scanner.
func (s scanners) Delete(ctx context.Context, id, _ string) error {
	return s.harbor.Delete(ctx, "/scanners/"+id)
}

// Same compares what the resource says. That it is not to be the default one says nothing.
func (scanners) Same(live, want scannerBody) bool {
	want.UUID, want.Credential, want.Default = live.UUID, live.Credential, want.Default || live.Default
	live.URL = strings.TrimRight(live.URL, "/")
	return live == want
}
