package references_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// id reads "Kind.group namespace name".
func id(text string) object.ID {
	parts := strings.Split(text, " ")
	return references.IDOfKind(parts[0], parts[1], parts[2])
}

func TestAGapHidesOnlyWhatItCouldProvide(t *testing.T) {
	const kustomization, crd = "Kustomization.kustomize.toolkit.fluxcd.io ", "CustomResourceDefinition.apiextensions.k8s.io  "
	anywhere, inShop := &references.Gap{}, &references.Gap{Namespace: "shop"}
	release := references.ReleaseGap("", "shop", []string{"traefik"}, map[string]any{"existingSecret": "login", "class": "fast", "fullnameOverride": "edge"})
	for _, c := range []struct {
		gap     *references.Gap
		missing string
		against references.Evidence
		hides   bool
	}{
		{anywhere, "Secret other db", 0, true},
		{anywhere, "Secret other db", references.OtherNamespace, true},
		{anywhere, "Secret other db", references.OneLetter, false},
		{anywhere, kustomization + "other db", 0, true},
		{anywhere, kustomization + "other db", references.OtherNamespace, false},
		{inShop, "Secret other db", 0, false},
		{inShop, "Namespace  other", 0, true},
		{release, "Secret shop db", 0, false},
		{release, "Secret shop traefik-tls", 0, true},
		{release, "Service shop edge-web", 0, true},
		{release, "Secret other traefik-tls", 0, false},
		{release, "Secret shop traefik-tls", references.OneLetter, false},
		{release, "Secret shop login", references.OneLetter, true},
		{release, "StorageClass.storage.k8s.io  fast", references.OneLetter, false},
		{release, kustomization + "shop traefik", 0, false},
		{release, "Namespace  shop", 0, true},
		{release, "Namespace  other", 0, false},
		{release, crd + "Middleware.traefik.io", 0, true},
		{release, crd + "HTTPRoute.gateway.networking.k8s.io", 0, true},
		{release, crd + "Widget.example.com", 0, false},
	} {
		if hides := (references.Gaps{c.gap}).FindPossibleProvider(id(c.missing), c.against) != nil; hides != c.hides {
			t.Errorf("%+v hides %s against evidence %d: %v", c.gap, c.missing, c.against, hides)
		}
	}
}

func TestTheStrongestEvidenceWins(t *testing.T) {
	index := references.NewTable().NewIndex()
	for i, step := range []struct{ provided, want string }{
		{"Secret shop db-admin", `did you mean "db-admin"?`},
		{"Secret other db-login", "there is one in namespace other"},
		{"ConfigMap shop db-login", `did you mean ConfigMap "db-login"?`},
		{"Secret shop db-lagon", `did you mean "db-lagon"?`},
		{"Secret shop db-logon", `did you mean "db-logon"?`},
		{"Secret shop db-login-6ct58987ht", "Kustomize generates"},
	} {
		index.Insert(references.Provided{ID: id(step.provided), By: manifest(t, "v1", "Secret", "data: {}")})
		meant, _ := index.FindClosestMatch(id("Secret shop db-login"), func(references.Match) bool { return true })
		if !strings.HasPrefix(meant.Hint(), step.want) || references.IsExactMatch(meant) != (i > 0) {
			t.Errorf("with %s: got %+v, want %s", step.provided, meant, step.want)
		}
	}
}
