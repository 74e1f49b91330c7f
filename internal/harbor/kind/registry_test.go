package kind

import (
	"errors"
	"testing"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

func TestARegistryKeepsItsCredentialAtANewAddress(t *testing.T) {
	h := fakeharbor.Start(t)
	a := adapterOf[*v1alpha1.Registry, registryBody](t, registry(), h)
	want := registryBody{
		Name: "hub", Type: "docker-hub", URL: "https://hub.docker.com", Description: "first", Insecure: true, CA: "PEM",
		Credential: &registryCredential{Type: "basic", AccessKey: "sync", AccessSecret: "secret"},
	}
	id, _ := settle(t, a, "", want)
	want.URL = "https://mirror.example.com"
	settle(t, a, id, want)
	if has := h.Objects("registries")[0]["credential"].(fakeharbor.Object); has["access_secret"] != "secret" {
		t.Fatalf("the credential is %v", has)
	}

	want.Description, want.Insecure, want.Credential, want.CA = "", false, nil, ""
	_, live := settle(t, a, id, want)
	if live.Description != "" || live.Insecure || live.credential().AccessKey != "" || live.CA != "" {
		t.Fatalf("false and empty values did not arrive: %+v", live)
	}
}

func TestARegistryThatDoesNotAnswerIsTriedAgain(t *testing.T) {
	a := adapterOf[*v1alpha1.Registry, registryBody](t, registry(), fakeharbor.Start(t))
	_, err := a.Create(t.Context(), registryBody{Name: "hub", Type: "docker-hub", URL: "https://" + fakeharbor.Dead + ".example.com"})
	fails(t, err, harborclient.Unavailable)
	if e, _ := errors.AsType[*harborclient.Error](err); e.Arrived {
		t.Fatal("nothing was created, so that what is there later is not ours")
	}
	_, err = a.Create(t.Context(), registryBody{Name: "hub", Type: "docker-hub", URL: "hub"})
	fails(t, err, harborclient.Invalid)
}

func TestAnAbsentCertificateAuthorityDiffers(t *testing.T) {
	want := registryBody{URL: "https://a", CA: "PEM"}

	for stored, differs := range map[string]bool{"": true, "other": true, "PEM\n": false} {
		fields := registryFields().Diff(registryBody{URL: "https://a/", CA: stored}, want)
		if (len(fields) > 0) != differs {
			t.Errorf("with the CA %q, the differences are %v", stored, fields)
		}
	}
}
