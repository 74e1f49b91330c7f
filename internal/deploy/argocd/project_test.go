package argocd

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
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

func TestPermitsDestination(t *testing.T) {
	all, prod, named := Destination{"*", "*", "*"}, Destination{Server: "https://prod", Namespace: "a"}, Destination{Name: "prod", Namespace: "a"}
	for name, c := range map[string]struct {
		entries []Destination
		asked   Destination
		want    bool
	}{
		"by name":                      {[]Destination{named}, named, true},
		"another name":                 {[]Destination{{Name: "test", Namespace: "a"}}, named, false},
		"an address for a name":        {[]Destination{named}, prod, true},
		"denied server":                {[]Destination{all, {Server: "!https://prod", Namespace: "*"}}, prod, false},
		"denied name":                  {[]Destination{all, {Name: "!prod", Namespace: "*"}}, named, false},
		"denied for another namespace": {[]Destination{all, {Server: "!https://prod", Namespace: "b"}}, prod, true},
		"denied namespace":             {[]Destination{all, {Server: "https://prod", Namespace: "!a"}}, prod, false},
		"denied on another server":     {[]Destination{all, {Server: "https://test", Namespace: "!a"}}, prod, true},
		"other entries deny nothing":   {[]Destination{all, {Server: "https://test", Namespace: "a"}, {Server: "*", Namespace: "b"}}, prod, true},
		"a malformed pattern":          {[]Destination{{Server: "[", Namespace: "a"}}, prod, false},
	} {
		if got := (Project{Destinations: c.entries}).PermitsDestination(c.asked); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestListsOfAProject(t *testing.T) {
	p, err := ReadProject(manifest.Of(t, "spec: {sourceRepos: ['!https://git.example.com/**'], namespaceResourceWhitelist: [{group: apps, kind: '*'}], "+
		"clusterResourceWhitelist: [{kind: '*'}], clusterResourceBlacklist: [{kind: Namespace, name: kube-*}]}"))
	namespace := schema.GroupKind{Kind: "Namespace"}
	if err != nil || !p.PermitsSource("https://example.org/a") || !p.PermitsObject(namespace, "shop", false) || p.PermitsObject(namespace, "kube-system", false) {
		t.Errorf("want all permitted but what is denied: %+v, %v", p, err)
	}
	if !p.PermitsObject(schema.GroupKind{Group: "apps", Kind: "Deployment"}, "a", true) || p.PermitsObject(schema.GroupKind{Kind: "Service"}, "a", true) {
		t.Error("want only the listed group in a namespace")
	}
	if _, err := ReadProject(manifest.Of(t, "spec: {sourceRepos: a}")); err == nil {
		t.Error("want an error for a text in place of a list")
	}
}
