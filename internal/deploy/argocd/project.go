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

// Destination is a namespace in a cluster, which is given by its URL or by its name.
// In a Project, each field is a glob, and a leading "!" negates it.
type Destination struct {
	Server    string `json:"server"`
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
}

// ResourcePattern selects objects with globs. An empty Name selects every name.
type ResourcePattern struct {
	Group string `json:"group"`
	Kind  string `json:"kind"`
	Name  string `json:"name"`
}

// ReadProject returns the restrictions of an AppProject.
func ReadProject(obj *unstructured.Unstructured) (Project, error) {
	spec, _ := obj.Object["spec"].(map[string]any)

	var project Project
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(spec, &project); err != nil {
		return Project{}, fmt.Errorf("read AppProject %s: %w", obj.GetName(), err)
	}
	return project, nil
}

// initialSpec returns the spec that a project has before any manifest is applied. Argo CD creates the project
// "default" by itself, and lets it do everything.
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

// ReadAppliedProject is like ReadProject, but for the project as it is in the cluster. A manifest of the project
// "default" is applied over Argo CD's own version, so a list that the manifest omits keeps its initial value.
func ReadAppliedProject(obj *unstructured.Unstructured) (Project, error) {
	spec := initialSpec(obj.GetName())
	written, _ := obj.Object["spec"].(map[string]any)
	maps.Copy(spec, written)
	return ReadProject(&unstructured.Unstructured{Object: map[string]any{
		"metadata": obj.Object["metadata"],
		"spec":     spec,
	}})
}

// DroppedLists returns the exceptions to ReadAppliedProject: the initial lists that a change deletes, because the old
// manifest set them and the new manifest does not.
func DroppedLists(before, after *unstructured.Unstructured, serverSide bool) []string {
	oldSpec, _ := before.Object["spec"].(map[string]any)
	newSpec, _ := after.Object["spec"].(map[string]any)

	var dropped []string
	for field, initialList := range initialSpec(after.GetName()) {
		oldList, wasSet := oldSpec[field]
		_, isSet := newSpec[field]
		if !wasSet || isSet {
			continue
		}

		// A server-side apply of the same value only shares the field, so Argo CD's server still owns it.
		stillOwnedByServer := serverSide && reflect.DeepEqual(oldList, initialList)
		if !stillOwnedByServer {
			dropped = append(dropped, field)
		}
	}

	slices.Sort(dropped)
	return dropped
}

// PermitsSource reports whether an Application may use a repository. An entry "!pattern" denies the repositories
// that match, and permits all others.
func (p Project) PermitsSource(url string) bool {
	permitted := false
	for _, entry := range p.SourceRepos {
		pattern, negated := strings.CutPrefix(entry, "!")
		matches := matchesGlob(normalizeRepoURL(pattern), normalizeRepoURL(url), '/')
		if negated && matches {
			return false
		}
		if negated || matches {
			permitted = true
		}
	}
	return permitted
}

// normalizeRepoURL makes the spellings of one URL equal, such as
// git@example.com:Team/app.git and ssh://git@example.com/team/app.
func normalizeRepoURL(url string) string {
	url = strings.TrimSuffix(strings.ToLower(strings.TrimSpace(url)), ".git")
	if !strings.Contains(url, "://") && strings.Contains(url, "@") {
		url = strings.Replace(url, ":", "/", 1)
	}
	return strings.TrimPrefix(url, "ssh://")
}

// PermitsDestination reports whether an Application may deploy to a namespace of a cluster.
// One entry must permit the destination, and no negated entry may deny it.
func (p Project) PermitsDestination(target Destination) bool {
	permitted := false
	for _, entry := range p.Destinations {
		serverMatches := target.Server != "" && matchesNegatableGlob(entry.Server, target.Server)
		nameMatches := target.Name != "" && matchesNegatableGlob(entry.Name, target.Name)
		namespaceMatches := matchesNegatableGlob(entry.Namespace, target.Namespace)

		// Only Argo CD knows which name belongs to which URL, so an entry that uses the other of the two may match.
		serverUnknown := target.Server == "" && entry.Server != ""
		nameUnknown := target.Name == "" && entry.Name != ""
		clusterMayMatch := serverMatches || nameMatches || serverUnknown || nameUnknown

		negatesCluster := isNegated(entry.Server) || isNegated(entry.Name)
		coversServer := serverMatches || entry.Server == "*"

		switch {
		case clusterMayMatch && namespaceMatches:
			permitted = true
		case negatesCluster && namespaceMatches:
			return false
		case isNegated(entry.Namespace) && coversServer:
			return false
		}
	}
	return permitted
}

// PermitsObject reports whether an Application may apply an object. Without a whitelist, all namespaced kinds are
// permitted, and all cluster-scoped kinds are denied.
func (p Project) PermitsObject(kind schema.GroupKind, name string, namespaced bool) bool {
	isListedIn := func(patterns []ResourcePattern) bool {
		return slices.ContainsFunc(patterns, func(pattern ResourcePattern) bool { return pattern.selects(kind, name) })
	}

	if !namespaced {
		return isListedIn(p.ClusterResourceWhitelist) && !isListedIn(p.ClusterResourceBlacklist)
	}
	whitelisted := p.NamespaceResourceWhitelist == nil || isListedIn(p.NamespaceResourceWhitelist)
	return whitelisted && !isListedIn(p.NamespaceResourceBlacklist)
}

func (r ResourcePattern) selects(kind schema.GroupKind, name string) bool {
	if !matchesName(r.Group, kind.Group) || !matchesName(r.Kind, kind.Kind) {
		return false
	}
	return r.Name == "" || matchesName(r.Name, name)
}

func isNegated(pattern string) bool { return strings.HasPrefix(pattern, "!") }

func matchesNegatableGlob(pattern, text string) bool {
	if positive, negated := strings.CutPrefix(pattern, "!"); negated {
		return !matchesGlob(positive, text)
	}
	return matchesGlob(pattern, text)
}

// matchesGlob matches as Argo CD does. A lone "*" matches everything. In a longer pattern, "*" stops at the
// separators, and "**" does not.
func matchesGlob(pattern, text string, separators ...rune) (matches bool) {
	if pattern == "*" {
		return true
	}

	// The library panics on some malformed patterns, which match nothing.
	defer func() {
		if recover() != nil {
			matches = false
		}
	}()

	compiled, err := glob.Compile(pattern, separators...)
	return err == nil && compiled.Match(text)
}

func matchesName(pattern, name string) bool {
	hit, _ := path.Match(pattern, name) // A malformed pattern matches nothing.
	return hit
}
