package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A ciphertext is sealed for one name and namespace, unless an annotation widens its scope.
func TestASealedSecretThatLeavesItsScopeGetsAWarning(t *testing.T) {
	ciphertext := strings.Repeat("Ag", 20)

	type secret struct{ name, namespace, metadata, ciphertextSuffix string }
	sealed := func(s secret) string {
		return Object{
			APIVersion: "bitnami.com/v1alpha1",
			Kind:       "SealedSecret",
			Name:       s.name,
			Namespace:  s.namespace,
			Metadata:   s.metadata,
			Body:       "spec: {encryptedData: {password: " + ciphertext + s.ciphertextSuffix + "}}",
		}.YAML()
	}

	scope := func(name string) string {
		return annotations("sealedsecrets.bitnami.com/" + name + ": 'true'")
	}

	RunCases(t, []Case{
		{
			Name: "warns of a move to another namespace",
			Files: FluxApps{
				Manifests: sealed(secret{name: "login", namespace: Changed("web", "default")}),
			}.Files(),
			WantFindings: []string{"warning ManifestInvalid"},
			WantOutput:   `sealed for "web/login"`,
		},
		{
			Name: "warns of a new name",
			Files: FluxApps{
				Manifests: sealed(secret{name: Changed("login", "account"), namespace: "web"}),
			}.Files(),
			WantFindings: []string{"warning ManifestInvalid"},
			WantOutput:   `kubeseal, for "web/account"`,
		},
		{
			Name: "warns of a copy in another namespace",
			Files: FluxApps{
				Manifests: sealed(secret{name: "login", namespace: "web"}) +
					Added(sealed(secret{name: "login", namespace: "default"})),
			}.Files(),
			WantFindings: []string{"warning ManifestInvalid"},
		},
		{
			Name: "warns of a new scope",
			Files: FluxApps{
				Manifests: sealed(secret{name: "login", namespace: "web", metadata: Added(scope("cluster-wide"))}),
			}.Files(),
			WantFindings: []string{"warning ManifestInvalid"},
			WantOutput:   "for the scope cluster-wide",
		},
		{
			Name: "warns of a namespace-wide secret that moves",
			Files: FluxApps{
				Manifests: sealed(secret{
					name:      "login",
					namespace: Changed("web", "default"),
					metadata:  scope("namespace-wide"),
				}),
			}.Files(),
			WantFindings: []string{"warning ManifestInvalid"},
		},
		{
			Name: "accepts a namespace-wide secret that is renamed",
			Files: FluxApps{
				Manifests: sealed(secret{
					name:      Changed("login", "account"),
					namespace: "web",
					metadata:  scope("namespace-wide"),
				}),
			}.Files(),
		},
		{
			Name: "accepts a cluster-wide secret that moves",
			Files: FluxApps{
				Manifests: sealed(secret{
					name:      "login",
					namespace: Changed("web", "default"),
					metadata:  scope("cluster-wide"),
				}),
			}.Files(),
		},
		{
			Name: "accepts a move with a new ciphertext",
			Files: FluxApps{
				Manifests: sealed(secret{
					name:             "login",
					namespace:        Changed("web", "default"),
					ciphertextSuffix: Changed("a", "b"),
				}),
			}.Files(),
		},
		{
			Name: "accepts a new label",
			Files: FluxApps{
				Manifests: sealed(secret{name: "login", namespace: "web", metadata: Added("labels: {a: b}")}),
			}.Files(),
		},
	})
}
