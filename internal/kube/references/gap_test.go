package references_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// A gap is a part of the cluster whose objects are unknown, such as a release that was not rendered.
// It excuses a missing object that it could provide, unless there is strong evidence of a mistake.
func TestGapExcusesOnlyAnObjectThatItCouldProvide(t *testing.T) {
	const (
		kustomization = "Kustomization.kustomize.toolkit.fluxcd.io"
		crd           = "CustomResourceDefinition.apiextensions.k8s.io"
	)
	anywhere := &references.Gap{}
	inShop := &references.Gap{Namespace: "shop"}
	helmValues := map[string]any{"existingSecret": "login", "class": "fast", "fullnameOverride": "edge"}
	release := references.ReleaseGap("", "shop", []string{"traefik"}, helmValues)

	tests := []struct {
		name        string
		gap         *references.Gap
		missing     object.ID
		evidence    references.Evidence
		wantExcused bool
	}{
		{
			name:        "an unbounded gap excuses any Secret",
			gap:         anywhere,
			missing:     references.IDOfKind("Secret", "other", "db"),
			wantExcused: true,
		},
		{
			name:        "an unbounded gap excuses a Secret that exists in another namespace",
			gap:         anywhere,
			missing:     references.IDOfKind("Secret", "other", "db"),
			evidence:    references.OtherNamespace,
			wantExcused: true,
		},
		{
			name:     "an unbounded gap does not excuse a typo",
			gap:      anywhere,
			missing:  references.IDOfKind("Secret", "other", "db"),
			evidence: references.OneLetter,
		},
		{
			name:        "an unbounded gap excuses a Kustomization",
			gap:         anywhere,
			missing:     references.IDOfKind(kustomization, "other", "db"),
			wantExcused: true,
		},
		{
			name:     "an unbounded gap does not excuse a Kustomization that exists in another namespace",
			gap:      anywhere,
			missing:  references.IDOfKind(kustomization, "other", "db"),
			evidence: references.OtherNamespace,
		},
		{
			name:    "a gap in one namespace does not excuse a Secret in another",
			gap:     inShop,
			missing: references.IDOfKind("Secret", "other", "db"),
		},
		{
			name:        "a gap in one namespace excuses a cluster-scoped object",
			gap:         inShop,
			missing:     references.IDOfKind("Namespace", "", "other"),
			wantExcused: true,
		},
		{
			name:    "a release does not excuse an unrelated name",
			gap:     release,
			missing: references.IDOfKind("Secret", "shop", "db"),
		},
		{
			name:        "a release excuses a name that starts with its own",
			gap:         release,
			missing:     references.IDOfKind("Secret", "shop", "traefik-tls"),
			wantExcused: true,
		},
		{
			name:        "a release excuses a name that starts with its fullnameOverride",
			gap:         release,
			missing:     references.IDOfKind("Service", "shop", "edge-web"),
			wantExcused: true,
		},
		{
			name:    "a release does not excuse a Secret in another namespace",
			gap:     release,
			missing: references.IDOfKind("Secret", "other", "traefik-tls"),
		},
		{
			name:     "a release does not excuse a typo",
			gap:      release,
			missing:  references.IDOfKind("Secret", "shop", "traefik-tls"),
			evidence: references.OneLetter,
		},
		{
			name:        "a release excuses an apparent typo that its values contain",
			gap:         release,
			missing:     references.IDOfKind("Secret", "shop", "login"),
			evidence:    references.OneLetter,
			wantExcused: true,
		},
		{
			name:     "a release does not excuse a misspelled class that its values contain",
			gap:      release,
			missing:  references.IDOfKind("StorageClass.storage.k8s.io", "", "fast"),
			evidence: references.OneLetter,
		},
		{
			name:    "a release does not excuse a Kustomization",
			gap:     release,
			missing: references.IDOfKind(kustomization, "shop", "traefik"),
		},
		{
			name:        "a release excuses its own Namespace",
			gap:         release,
			missing:     references.IDOfKind("Namespace", "", "shop"),
			wantExcused: true,
		},
		{
			name:    "a release does not excuse another Namespace",
			gap:     release,
			missing: references.IDOfKind("Namespace", "", "other"),
		},
		{
			name:        "a release excuses a CRD with its name in the group",
			gap:         release,
			missing:     references.IDOfKind(crd, "", "Middleware.traefik.io"),
			wantExcused: true,
		},
		{
			name:        "a release of Traefik excuses a CRD of the Gateway API",
			gap:         release,
			missing:     references.IDOfKind(crd, "", "HTTPRoute.gateway.networking.k8s.io"),
			wantExcused: true,
		},
		{
			name:    "a release does not excuse an unrelated CRD",
			gap:     release,
			missing: references.IDOfKind(crd, "", "Widget.example.com"),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			provider := references.Gaps{tt.gap}.FindPossibleProvider(tt.missing, tt.evidence)

			if got := provider != nil; got != tt.wantExcused {
				t.Errorf("excused = %v, want %v", got, tt.wantExcused)
			}
		})
	}
}
