package argocd

import (
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/gobwas/glob"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Project is the part of an AppProject's spec that restricts its Applications.
type Project struct {
	SourceRepos                []string          `json:"sourceRepos"`
	Destinations               []Destination     `json:"destinations"`
	ClusterResourceWhitelist   []ResourcePattern `json:"clusterResourceWhitelist"`
	ClusterResourceBlacklist   []ResourcePattern `json:"clusterResourceBlacklist"`
	NamespaceResourceWhitelist []ResourcePattern `json:"namespaceResourceWhitelist"`
	NamespaceResourceBlacklist []ResourcePattern `json:"namespaceResourceBlacklist"`
}

// Destination is a cluster, by address or by name, and a namespace. In a Project each is a pattern.
type Destination struct {
	Server    string `json:"server"`
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
}

// ResourcePattern is a pattern for objects.
type ResourcePattern struct {
	Group string `json:"group"`
	Kind  string `json:"kind"`
	Name  string `json:"name"`
}

// ReadProject returns the restrictions of an AppProject.
func ReadProject(u *unstructured.Unstructured) (Project, error) {
	var p Project
	spec, _ := u.Object["spec"].(map[string]any)
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(spec, &p); err != nil {
		return Project{}, fmt.Errorf("read AppProject %s: %w", u.GetName(), err)
	}
	return p, nil
}

// initialSpec returns the lists that Argo CD's server creates a project with. It creates only "default".
func initialSpec(name string) map[string]any {
	if name != "default" {
		return map[string]any{}
	}
	return map[string]any{
		"sourceRepos":              []any{"*"},
		"destinations":             []any{map[string]any{"server": "*", "namespace": "*"}},
		"clusterResourceWhitelist": []any{map[string]any{"group": "*", "kind": "*"}},
	}
}

// ReadAppliedProject returns the restrictions that hold once an AppProject is applied over the one
// that Argo CD creates: the lists that the manifest omits stay.
func ReadAppliedProject(u *unstructured.Unstructured) (Project, error) {
	spec := initialSpec(u.GetName())
	written, _ := u.Object["spec"].(map[string]any)
	maps.Copy(spec, written)
	return ReadProject(&unstructured.Unstructured{Object: map[string]any{
		"metadata": u.Object["metadata"],
		"spec":     spec,
	}})
}

// DroppedLists returns the fields that ReadAppliedProject takes for kept, although applying a
// project over its earlier manifest deletes them.
func DroppedLists(before, after *unstructured.Unstructured, serverSide bool) []string {
	old, _ := before.Object["spec"].(map[string]any)
	next, _ := after.Object["spec"].(map[string]any)
	var out []string
	for field, initial := range initialSpec(after.GetName()) {
		list, had := old[field]
		// Argo CD's server still owns a list that no server-side apply has changed.
		if _, set := next[field]; had && !set && (!serverSide || !reflect.DeepEqual(list, initial)) {
			out = append(out, field)
		}
	}
	slices.Sort(out)
	return out
}

// PermitsSource reports whether an Application may use a repository.
func (p Project) PermitsSource(url string) bool {
	permitted := false
	for _, entry := range p.SourceRepos {
		pattern, deny := strings.CutPrefix(entry, "!")
		hit := matches(normalize(pattern), normalize(url), '/')
		if deny && hit {
			return false
		}
		permitted = permitted || deny || hit
	}
	return permitted
}

func normalize(url string) string {
	url = strings.TrimSuffix(strings.ToLower(strings.TrimSpace(url)), ".git")
	if !strings.Contains(url, "://") && strings.Contains(url, "@") {
		url = strings.Replace(url, ":", "/", 1)
	}
	return strings.TrimPrefix(url, "ssh://")
}

// PermitsDestination reports whether an Application may deploy to a namespace of a cluster. Only
// Argo CD knows which name belongs to which address, so an entry that identifies clusters the other
// way is taken to match.
func (p Project) PermitsDestination(d Destination) bool {
	permitted := false
	for _, entry := range p.Destinations {
		byServer := d.Server != "" && allows(entry.Server, d.Server)
		byName := d.Name != "" && allows(entry.Name, d.Name)
		cluster := byServer || byName || (d.Server == "" && entry.Server != "") || (d.Name == "" && entry.Name != "")
		switch namespace := allows(entry.Namespace, d.Namespace); {
		case cluster && namespace:
			permitted = true
		case namespace && (negated(entry.Server) || negated(entry.Name)),
			negated(entry.Namespace) && (byServer || entry.Server == "*"):
			return false
		}
	}
	return permitted
}

// PermitsObject reports whether an Application may apply an object. Cluster-scoped kinds are denied unless listed.
func (p Project) PermitsObject(kind schema.GroupKind, name string, namespaced bool) bool {
	listed := func(list []ResourcePattern) bool {
		return slices.ContainsFunc(list, func(r ResourcePattern) bool {
			return matchesName(r.Group, kind.Group) && matchesName(r.Kind, kind.Kind) &&
				(r.Name == "" || matchesName(r.Name, name))
		})
	}
	if namespaced {
		return (p.NamespaceResourceWhitelist == nil || listed(p.NamespaceResourceWhitelist)) &&
			!listed(p.NamespaceResourceBlacklist)
	}
	return listed(p.ClusterResourceWhitelist) && !listed(p.ClusterResourceBlacklist)
}

func negated(pattern string) bool { return strings.HasPrefix(pattern, "!") }

func allows(pattern, text string) bool {
	return matches(strings.TrimPrefix(pattern, "!"), text) != negated(pattern)
}

func matches(pattern, text string, separators ...rune) (hit bool) {
	defer func() { hit = recover() == nil && hit }() // The library panics on some malformed patterns.
	compiled, err := glob.Compile(pattern, separators...)
	return pattern == "*" || (err == nil && compiled.Match(text))
}

func matchesName(pattern, name string) bool {
	hit, _ := path.Match(pattern, name) // A malformed pattern matches nothing.
	return hit
}
