package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	clusterConnectionKind = string(v1alpha1.KindClusterHarborConnection)

	// maxListedURLs limits the number of Harbors that an error message names.
	maxListedURLs = 5
)

// resolveConnections decides which of the resources' connections lead to the Harbor that is being planned.
// Connections are often defined outside the manifests, so it adds a placeholder for each one that is missing.
func (p *planner) resolveConnections() error {
	var keys []resourceKey
	for _, key := range sortedKeys(p.cluster.objects) {
		if p.hasHarborObject(key.kind) {
			keys = append(keys, key)
		}
	}

	if err := p.selectBaseURL(keys); err != nil {
		return err
	}

	for _, key := range keys {
		resource := p.cluster.objects[key]
		if err := p.defaultConnectionRef(resource); err != nil {
			return err
		}
		if err := p.ensureConnection(resource); err != nil {
			return err
		}
	}

	return nil
}

// selectBaseURL sets the URL by which the planned resources know the Harbor at Options.URL.
// The two can differ, for example if the connection uses an address inside the cluster.
func (p *planner) selectBaseURL(keys []resourceKey) error {
	byNormalizedURL := map[string]string{}
	for _, key := range keys {
		baseURL, found := p.findBaseURL(p.cluster.objects[key])
		if found && p.entries[key] != nil {
			byNormalizedURL[connection.Normal(baseURL)] = baseURL
		}
	}

	urls := slices.Sorted(maps.Values(byNormalizedURL))
	includesPlanURL := byNormalizedURL[connection.Normal(p.URL)] != ""

	switch {
	case len(urls) == 0 || includesPlanURL:
		p.baseURL = p.URL
	case len(urls) == 1:
		p.baseURL = urls[0]
		p.notes = append(p.notes, fmt.Sprintf("The resources name %s, and are compared with %s.", urls[0], p.URL))
	default:
		return fmt.Errorf("the resources name several Harbors, and %s is not among them: %s",
			p.URL, finding.List(urls, maxListedURLs))
	}

	return nil
}

// findBaseURL returns the spec.baseURL of a resource's connection, if the cluster has that connection.
func (p *planner) findBaseURL(resource *unstructured.Unstructured) (baseURL string, found bool) {
	conn := p.cluster.objects[connectionKey(resource)]
	if conn == nil {
		return "", false
	}
	return values.StringAt(conn.Object, "spec", "baseURL"), true
}

// defaultConnectionRef fills in a missing spec.harborConnectionRef. Such a resource relies on the operator's
// --harbor-connection flag, whose value the plan can learn only from the resource's status.
func (p *planner) defaultConnectionRef(resource *unstructured.Unstructured) error {
	spec, hasSpec := resource.Object["spec"].(map[string]any)
	if !hasSpec || connectionKey(resource).name != "" {
		return nil
	}

	statusKey, _ := connectionInStatus(resource)
	spec["harborConnectionRef"] = map[string]any{
		"kind": clusterConnectionKind,
		"name": cmp.Or(statusKey.name, "default"),
	}

	return p.cluster.put(resource)
}

// ensureConnection makes sure that the cluster has the connection of a resource.
// An unknown connection is replaced with a placeholder that allows everything.
func (p *planner) ensureConnection(resource *unstructured.Unstructured) error {
	key := connectionKey(resource)
	entry := p.entries[key]

	conn := p.cluster.objects[key]
	if conn == nil {
		if entry != nil && entry.Action == Blocked {
			return nil // Admission rejected the connection, so it would really be missing.
		}
		conn = newPlaceholderConnection(key, p.baseURL)
		p.placeholders[key] = true
	}

	isPlaceholder := p.placeholders[key]
	if isPlaceholder && key.kind == clusterConnectionKind {
		addAdministrativeNamespace(conn, resource.GetNamespace())
	}

	// If the status names the connection, the real cluster has it even though Options.Existing does not.
	// Use the recorded UID, so that the connection does not appear to have been replaced.
	isOnlyInManifests := entry != nil && p.previous[key] == nil && conn.GetDeletionTimestamp() == nil
	isUIDUnknown := isPlaceholder || isOnlyInManifests
	statusKey, statusUID := connectionInStatus(resource)
	if key == statusKey && isUIDUnknown {
		conn.SetUID(statusUID)
	}

	return p.cluster.put(conn)
}

// newPlaceholderConnection returns a minimal connection. Its Secret is never read, because a plan has its own client.
func newPlaceholderConnection(key resourceKey, baseURL string) *unstructured.Unstructured {
	spec := map[string]any{
		"baseURL": baseURL,
		"credentials": map[string]any{
			"passwordSecretRef": map[string]any{"namespace": cmp.Or(key.namespace, metav1.NamespaceDefault)},
		},
	}

	conn := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	conn.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(key.kind))
	conn.SetNamespace(key.namespace)
	conn.SetName(key.name)

	return conn
}

// addAdministrativeNamespace gives a namespace full rights on a ClusterHarborConnection.
func addAdministrativeNamespace(conn *unstructured.Unstructured, namespace string) {
	spec, _ := conn.Object["spec"].(map[string]any)
	namespaces, _ := spec["administrativeNamespaces"].([]any)
	if !slices.Contains(namespaces, any(namespace)) {
		spec["administrativeNamespaces"] = append(namespaces, namespace)
	}
}

// connectionKey returns the key of the connection in spec.harborConnectionRef.
func connectionKey(resource *unstructured.Unstructured) resourceKey {
	name := values.StringAt(resource.Object, "spec", "harborConnectionRef", "name")
	if values.StringAt(resource.Object, "spec", "harborConnectionRef", "kind") == clusterConnectionKind {
		return resourceKey{kind: clusterConnectionKind, name: name}
	}
	return resourceKey{kind: string(v1alpha1.KindHarborConnection), namespace: resource.GetNamespace(), name: name}
}

// connectionInStatus returns the connection that the operator has recorded for a resource, or zero values.
func connectionInStatus(resource *unstructured.Unstructured) (resourceKey, types.UID) {
	resolved, _ := values.At(resource.Object, "status", "resolvedHarborConnection").(map[string]any)
	key := resourceKey{
		kind:      values.StringAt(resolved, "kind"),
		namespace: values.StringAt(resolved, "namespace"),
		name:      values.StringAt(resolved, "name"),
	}
	return key, types.UID(values.StringAt(resolved, "uid"))
}
