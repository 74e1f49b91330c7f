package platform_test

import (
	"os"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/webhooktest"
)

func TestGitLabGetsARefusalAndAWarning(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	env := &envtest.Environment{}
	config, err := env.Start()
	must(err)
	defer env.Stop()
	stop, err := webhooktest.Start(t.Context(), env, webhooktest.Options{Charts: os.DirFS("testdata/charts")})
	must(err)
	defer stop()

	var warnings strings.Builder
	config.WarningHandler = rest.NewWarningWriter(&warnings, rest.WarningWriterOptions{})
	scheme := runtime.NewScheme()
	must(v2alpha1.AddToScheme(scheme))
	k8s, err := client.New(config, client.Options{Scheme: scheme})
	must(err)

	err = k8s.Create(t.Context(), newGitLab(`{"global": {"ingress": {"enabled": true, "class": "NGINX"}}}`))
	if !apierrors.HasStatusCause(err, "ObjectInvalid") {
		t.Errorf("error = %v, want ObjectInvalid", err)
	}

	warnings.Reset()
	must(k8s.Create(t.Context(), newGitLab(`{"gitlab": {"gitaly": {"persistenc": {"size": "100Gi"}}}}`)))
	if !strings.Contains(warnings.String(), "[UnknownValue]") {
		t.Errorf("warnings = %q, want UnknownValue", warnings.String())
	}
}

func newGitLab(values string) *v2alpha1.GitLabCore {
	secret := func(name string) v2alpha1.SecretKeyRef { return v2alpha1.SecretKeyRef{Name: name, Key: "value"} }

	return &v2alpha1.GitLabCore{
		Name:      "gitlab",
		Namespace: "default",
		Spec: v2alpha1.GitLabCoreSpec{
			Version:       v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: "10.3.0"},
			Hostname:      "gitlab.example.com",
			PostgreSQL:    &v2alpha1.Connection{Host: "postgresql", PasswordSecretRef: secret("postgresql")},
			Redis:         &v2alpha1.Connection{Host: "redis", PasswordSecretRef: secret("redis")},
			ObjectStorage: &v2alpha1.ObjectStorage{ConnectionSecretRef: secret("storage")},
			Chart:         &v2alpha1.Chart{Values: &apiextensionsv1.JSON{Raw: []byte(values)}},
		},
	}
}
