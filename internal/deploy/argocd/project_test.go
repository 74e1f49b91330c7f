package argocd

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestPermissions(t *testing.T) {
	p := Project{
		SourceRepos:                []string{"https://git.example.com/shop/*", "git@git.example.com:ops/fleet.git"},
		Destinations:               []Destination{{Server: "https://prod", Namespace: "shop-*"}},
		ClusterResourceWhitelist:   []ResourcePattern{{Kind: "Namespace", Name: "shop-*"}},
		NamespaceResourceBlacklist: []ResourcePattern{{Group: "*", Kind: "ResourceQuota"}},
	}
	denying := Project{
		SourceRepos:  []string{"*", "!https://git.example.com/**"},
		Destinations: []Destination{{Server: "*", Namespace: "*"}, {Server: "*", Namespace: "!kube-system"}},
	}
	for name, tc := range map[string]struct{ got, want bool }{
		"case and suffix":     {p.PermitsSource("https://git.example.com/Shop/web.git"), true},
		"one star, one level": {p.PermitsSource("https://git.example.com/shop/a/b"), false},
		"two forms of SSH":    {p.PermitsSource("ssh://git@git.example.com/ops/fleet"), true},
		"denied source":       {denying.PermitsSource("https://git.example.com/a/b"), false},
		"namespace":           {p.PermitsDestination(Destination{Server: "https://prod", Namespace: "shop-web"}), true},
		"other server":        {p.PermitsDestination(Destination{Server: "https://test", Namespace: "shop-web"}), false},
		"cluster by name":     {p.PermitsDestination(Destination{Name: "prod", Namespace: "shop-web"}), true},
		"denied namespace":    {denying.PermitsDestination(Destination{Name: "prod", Namespace: "kube-system"}), false},
		"listed name":         {p.PermitsObject(schema.GroupKind{Kind: "Namespace"}, "shop-web", false), true},
		"no cluster list":     {denying.PermitsObject(schema.GroupKind{Kind: "Namespace"}, "a", false), false},
		"no namespace list":   {p.PermitsObject(schema.GroupKind{Kind: "Service"}, "a", true), true},
		"denied kind":         {p.PermitsObject(schema.GroupKind{Kind: "ResourceQuota"}, "a", true), false},
	} {
		if tc.got != tc.want {
			t.Errorf("%s: got %v", name, tc.got)
		}
	}
}
