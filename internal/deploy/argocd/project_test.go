package argocd

import (
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestProjectPermitsSourcesThatMatchItsPatterns(t *testing.T) {
	allowList := Project{SourceRepos: []string{"https://git.example.com/shop/*", "git@git.example.com:ops/fleet.git"}}
	denyList := Project{SourceRepos: []string{"*", "!https://git.example.com/**"}}

	tests := []struct {
		name    string
		project Project
		url     string
		want    bool
	}{
		{
			name:    "ignores case and the .git suffix",
			project: allowList,
			url:     "https://git.example.com/Shop/web.git",
			want:    true,
		},
		{
			name:    "matches only one level with one star",
			project: allowList,
			url:     "https://git.example.com/shop/a/b",
		},
		{
			name:    "treats both forms of an SSH address alike",
			project: allowList,
			url:     "ssh://git@git.example.com/ops/fleet",
			want:    true,
		},
		{
			name:    "refuses a denied source despite a wildcard",
			project: denyList,
			url:     "https://git.example.com/a/b",
		},
		{
			name:    "permits other sources if it has only a denial",
			project: projectWithSpec(t, "sourceRepos: ['!https://git.example.com/**']"),
			url:     "https://example.org/a",
			want:    true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.project.PermitsSource(tt.url); got != tt.want {
				t.Errorf("PermitsSource() = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestProjectPermitsDestinationsThatMatchAnEntryAndNoDenial(t *testing.T) {
	anywhere := Destination{Server: "*", Name: "*", Namespace: "*"}
	prodByURL := Destination{Server: "https://prod", Namespace: "a"}
	prodByName := Destination{Name: "prod", Namespace: "a"}
	shopsInProd := Destination{Server: "https://prod", Namespace: "shop-*"}

	tests := []struct {
		name        string
		entries     []Destination
		destination Destination
		want        bool
	}{
		{
			name:        "permits a namespace that matches a pattern",
			entries:     []Destination{shopsInProd},
			destination: Destination{Server: "https://prod", Namespace: "shop-web"},
			want:        true,
		},
		{
			name:        "refuses another server",
			entries:     []Destination{shopsInProd},
			destination: Destination{Server: "https://test", Namespace: "shop-web"},
		},
		{
			name:        "permits a name that may stand for the listed URL",
			entries:     []Destination{shopsInProd},
			destination: Destination{Name: "prod", Namespace: "shop-web"},
			want:        true,
		},
		{
			name:        "refuses a namespace that is denied on every server",
			entries:     []Destination{{Server: "*", Namespace: "*"}, {Server: "*", Namespace: "!kube-system"}},
			destination: Destination{Name: "prod", Namespace: "kube-system"},
		},
		{
			name:        "permits a listed name",
			entries:     []Destination{prodByName},
			destination: prodByName,
			want:        true,
		},
		{
			name:        "refuses another name",
			entries:     []Destination{{Name: "test", Namespace: "a"}},
			destination: prodByName,
		},
		{
			name:        "permits a URL that may stand for the listed name",
			entries:     []Destination{prodByName},
			destination: prodByURL,
			want:        true,
		},
		{
			name:        "refuses a denied server",
			entries:     []Destination{anywhere, {Server: "!https://prod", Namespace: "*"}},
			destination: prodByURL,
		},
		{
			name:        "refuses a denied name",
			entries:     []Destination{anywhere, {Name: "!prod", Namespace: "*"}},
			destination: prodByName,
		},
		{
			name:        "permits a server that is denied for another namespace",
			entries:     []Destination{anywhere, {Server: "!https://prod", Namespace: "b"}},
			destination: prodByURL,
			want:        true,
		},
		{
			name:        "refuses a denied namespace",
			entries:     []Destination{anywhere, {Server: "https://prod", Namespace: "!a"}},
			destination: prodByURL,
		},
		{
			name:        "permits a namespace that is denied on another server",
			entries:     []Destination{anywhere, {Server: "https://test", Namespace: "!a"}},
			destination: prodByURL,
			want:        true,
		},
		{
			name: "does not take other entries for denials",
			entries: []Destination{
				anywhere,
				{Server: "https://test", Namespace: "a"},
				{Server: "*", Namespace: "b"},
			},
			destination: prodByURL,
			want:        true,
		},
		{
			name:        "matches nothing with a malformed pattern",
			entries:     []Destination{{Server: "[", Namespace: "a"}},
			destination: prodByURL,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			project := Project{Destinations: tt.entries}

			if got := project.PermitsDestination(tt.destination); got != tt.want {
				t.Errorf("PermitsDestination() = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestProjectPermitsObjectsAccordingToItsResourceLists(t *testing.T) {
	allowList := Project{
		ClusterResourceWhitelist:   []ResourcePattern{{Kind: "Namespace", Name: "shop-*"}},
		NamespaceResourceBlacklist: []ResourcePattern{{Group: "*", Kind: "ResourceQuota"}},
	}
	// The lists of one scope must not affect objects of the other.
	bothScopes := projectWithSpec(t, `
		namespaceResourceWhitelist: [{group: apps, kind: '*'}],
		clusterResourceWhitelist: [{kind: '*'}],
		clusterResourceBlacklist: [{kind: Namespace, name: kube-*}]`)

	tests := []struct {
		name       string
		project    Project
		kind       schema.GroupKind
		objectName string
		namespaced bool
		want       bool
	}{
		{
			name:       "permits a cluster-scoped object with a listed name",
			project:    allowList,
			kind:       schema.GroupKind{Kind: "Namespace"},
			objectName: "shop-web",
			want:       true,
		},
		{
			name:       "refuses a cluster-scoped object without a whitelist",
			kind:       schema.GroupKind{Kind: "Namespace"},
			objectName: "a",
		},
		{
			name:       "permits a namespaced object without a whitelist",
			project:    allowList,
			kind:       schema.GroupKind{Kind: "Service"},
			objectName: "a",
			namespaced: true,
			want:       true,
		},
		{
			name:       "refuses a kind on the blacklist",
			project:    allowList,
			kind:       schema.GroupKind{Kind: "ResourceQuota"},
			objectName: "a",
			namespaced: true,
		},
		{
			name:       "permits a name that is not on the blacklist",
			project:    bothScopes,
			kind:       schema.GroupKind{Kind: "Namespace"},
			objectName: "shop",
			want:       true,
		},
		{
			name:       "refuses a name on the blacklist",
			project:    bothScopes,
			kind:       schema.GroupKind{Kind: "Namespace"},
			objectName: "kube-system",
		},
		{
			name:       "permits a group on the whitelist",
			project:    bothScopes,
			kind:       schema.GroupKind{Group: "apps", Kind: "Deployment"},
			objectName: "a",
			namespaced: true,
			want:       true,
		},
		{
			name:       "refuses a group that is not on the whitelist",
			project:    bothScopes,
			kind:       schema.GroupKind{Kind: "Service"},
			objectName: "a",
			namespaced: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.project.PermitsObject(tt.kind, tt.objectName, tt.namespaced); got != tt.want {
				t.Errorf("PermitsObject() = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestReadProjectRefusesAStringInPlaceOfAList(t *testing.T) {
	if _, err := ReadProject(manifest.Of(t, "spec: {sourceRepos: a}")); err == nil {
		t.Error("ReadProject() succeeded, want an error")
	}
}

// projectWithSpec reads an AppProject with the given fields of its spec.
func projectWithSpec(t *testing.T, spec string) Project {
	t.Helper()

	project, err := ReadProject(manifest.Of(t, "spec: {"+spec+"}"))
	if err != nil {
		t.Fatalf("reading the AppProject: %v", err)
	}

	return project
}
