package tools

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestDestinationNamesTheClusterAndNamespaceThatAnOwnerDeploysTo(t *testing.T) {
	tests := []struct {
		name          string
		owner         string
		spec          string
		wantAPIServer string // Empty for the owner's own cluster.
		wantNamespace string
		wantCreated   string // The Namespace that the tool creates, if any.
	}{
		{
			name:  "a Kustomization deploys locally and creates no Namespace",
			owner: ownerKustomization,
			spec:  "targetNamespace: shop",
		},
		{
			name:          "a Kustomization names a remote cluster by its Secret",
			owner:         ownerKustomization,
			spec:          "kubeConfig: {secretRef: {name: edge}}",
			wantAPIServer: "ops/edge",
		},
		{
			name:          "a HelmRelease names a remote cluster by its ConfigMap",
			owner:         ownerRelease,
			spec:          "kubeConfig: {configMapRef: {name: edge}}, targetNamespace: shop",
			wantAPIServer: "ops/edge",
		},
		{
			name:        "a HelmRelease creates its target namespace",
			owner:       ownerRelease,
			spec:        "targetNamespace: shop, install: {createNamespace: true}",
			wantCreated: "shop",
		},
		{
			name:  "a HelmRelease without a target creates no Namespace",
			owner: ownerRelease,
			spec:  "install: {createNamespace: true}",
		},
		{
			name:  "an Application creates its namespace in the local cluster",
			owner: ownerApplication,
			spec: "destination: {name: in-cluster, namespace: shop}, " +
				"syncPolicy: {syncOptions: [CreateNamespace=true]}",
			wantNamespace: "shop",
			wantCreated:   "shop",
		},
		{
			name:  "an Application without a namespace creates none",
			owner: ownerApplication,
			spec: "destination: {server: 'https://kubernetes.default.svc:443'}, " +
				"syncPolicy: {syncOptions: [CreateNamespace=true]}",
		},
		{
			name:          "an Application names a remote cluster by name",
			owner:         ownerApplication,
			spec:          "destination: {name: edge, namespace: shop}",
			wantAPIServer: "edge",
			wantNamespace: "shop",
		},
		{
			name:          "an Application names a remote cluster by URL",
			owner:         ownerApplication,
			spec:          "destination: {server: 'https://edge.example.com'}",
			wantAPIServer: "https://edge.example.com",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			owner := manifest.Of(t, tt.owner+", metadata: {namespace: ops}, spec: {"+tt.spec+"}")

			got := ForOwner(owner).Destination()

			if got.APIServer != tt.wantAPIServer {
				t.Errorf("APIServer = %q, want %q", got.APIServer, tt.wantAPIServer)
			}
			if got.Namespace != tt.wantNamespace {
				t.Errorf("Namespace = %q, want %q", got.Namespace, tt.wantNamespace)
			}
			if creates, want := got.Created != nil, tt.wantCreated != ""; creates != want {
				t.Fatalf("creates a Namespace = %t, want %t", creates, want)
			}
			if got.Created != nil && got.Created.GetName() != tt.wantCreated {
				t.Errorf("created Namespace = %q, want %q", got.Created.GetName(), tt.wantCreated)
			}
		})
	}
}

func TestAPIServerOfAgreesWithDestination(t *testing.T) {
	tests := []struct {
		name       string
		owner      string
		wantRemote bool
	}{
		{
			name:       "remote Application",
			owner:      ownerApplication + ", spec: {destination: {name: eu}}",
			wantRemote: true,
		},
		{
			name:  "local Application",
			owner: ownerApplication + ", spec: {destination: {server: 'https://kubernetes.default.svc'}}",
		},
		{
			name:       "remote Kustomization",
			owner:      ownerKustomization + ", spec: {kubeConfig: {secretRef: {name: eu}}}",
			wantRemote: true,
		},
		{
			name:  "local HelmRelease",
			owner: ownerRelease,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			owner := manifest.Of(t, tt.owner)

			apiServer := APIServerOf(owner)

			if want := ForOwner(owner).Destination().APIServer; apiServer != want {
				t.Errorf("APIServerOf() = %q, want %q", apiServer, want)
			}
			if got := apiServer != ""; got != tt.wantRemote {
				t.Errorf("remote = %v, want %v", got, tt.wantRemote)
			}
		})
	}
}
