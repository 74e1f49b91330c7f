package lint

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
)

// Applied is an object as the API server receives it. That form differs from the manifest, because Flux,
// Argo CD and Helm add a namespace, labels and annotations, which admission policies can depend on.
type Applied struct {
	// Source is the object as it is written or rendered. Findings are reported there.
	Source Object
	// Submitted is the object with the added metadata. It shares all other fields with Source.
	Submitted *unstructured.Unstructured
	// Applier is the resource that applies the object, such as a Flux Kustomization. It is nil if none is known.
	Applier *unstructured.Unstructured
	// Destination names the cluster that receives the object.
	Destination string
	// Hook says when a hook runs, such as "pre-install hook, weight -5" or "PreSync hook".
	Hook string
	// Implied is true for a Namespace that is in no file or chart, and that the Applier creates on request.
	Implied bool

	// installedTools has the cluster's settings of Flux and Argo CD, which decide the added metadata.
	installedTools tools.Installed
	// deployObject is the object in the form that those tools take.
	deployObject deploy.Object
}

// Built is the output of "portcullis build": all objects that the chosen clusters receive.
type Built struct {
	// Objects are sorted by their destination.
	Objects []Applied
	// Result has only the findings that explain why objects are missing, incomplete or would be refused.
	Result *Result
}

// Applied returns the objects that are sent to all API servers of the cluster.
func (c *Cluster) Applied() []Applied {
	byServer := make([][]Applied, len(c.APIServers))
	for i, name := range slices.Sorted(maps.Keys(c.APIServers)) {
		byServer[i] = c.AppliedToServer(c.APIServers[name])
	}

	return slices.Concat(byServer...)
}

// AppliedToServer returns the objects that are sent to one API server. The result is cached, so the caller
// must not change it, and the method is not safe for concurrent use.
func (c *Cluster) AppliedToServer(server *APIServer) []Applied {
	if server.applied != nil {
		return server.applied
	}

	installedTools := c.Tools()
	existingNamespaces := map[string]bool{"": true} // A Namespace without a name is never created.
	for _, obj := range server.Objects {
		if obj.GetKind() == "Namespace" {
			existingNamespaces[obj.GetName()] = true
		}
	}

	result := make([]Applied, 0, len(server.Objects))
	for _, obj := range server.Objects {
		applier := obj.Owner
		destination := c.destinationName(server.Name, applier)

		// An option such as CreateNamespace=true creates the namespace before the first object.
		namespace := installedTools.ForOwner(applier).Destination().Created
		if namespace != nil && !existingNamespaces[namespace.GetName()] {
			existingNamespaces[namespace.GetName()] = true
			result = append(result, Applied{
				Source:      obj,
				Submitted:   namespace,
				Applier:     applier,
				Destination: destination,
				Implied:     true,
			})
		}

		applied := Applied{
			Source:         obj,
			Applier:        applier,
			Destination:    destination,
			installedTools: installedTools,
			deployObject:   obj.DeployObject(),
		}
		if obj.Role() == deploy.Hook {
			applied.Hook = describeHook(obj.Unstructured, applier)
		}
		result = append(result, c.AppliedWithContent(applied, obj.Unstructured, server))
	}

	server.applied = result
	return result
}

// AppliedWithContent returns the object that would be sent if its manifest had the given content,
// for example after a render with other values.
func (c *Cluster) AppliedWithContent(applied Applied, content *unstructured.Unstructured, server *APIServer) Applied {
	scope := func(obj *unstructured.Unstructured) (namespaced, known bool) { return c.Namespaced(obj, server) }

	applied.Source.Unstructured = content
	placed := applied.Source.Place(scope)
	applied.Submitted = withOwnMetadata(placed.Unstructured)
	applied.deployObject.Unstructured = applied.Submitted

	// The operator applies its releases without Flux, Argo CD or Helm.
	if applied.Source.isRenderedBy(chartcheck.Operator) {
		return applied
	}

	added := applied.installedTools.ForOwner(applied.Applier).Marks(applied.deployObject)
	addMetadata(applied.Submitted, "labels", added.Labels)
	addMetadata(applied.Submitted, "annotations", added.Annotations)
	return applied
}

// Destinations names the cluster that receives the resource of an entry, and the cluster that receives
// the objects of its release.
func (c *Cluster) Destinations(entry *Entry) []string {
	return []string{
		c.destinationName(documentServerName(entry), entry.Applier()),
		c.destinationName(releaseServerName(entry), entry.ReleaseOwner()),
	}
}

// destinationName returns a name for an API server that is unique in the repository.
func (c *Cluster) destinationName(server string, applier *unstructured.Unstructured) string {
	switch {
	case server == "":
		return c.Name
	case c.Name == "" || isApplication(applier):
		// The names of Argo CD's destinations mean the same everywhere.
		return server
	default:
		// Flux names a kubeconfig Secret, which is unique only within its cluster.
		return c.Name + "/" + server
	}
}

// addMetadata adds labels or annotations to an object. It replaces their map, because other objects share it.
// Existing values are kept even if they are not strings.
func addMetadata(obj *unstructured.Unstructured, field string, added map[string]string) {
	metadata, ok := obj.Object["metadata"].(map[string]any)
	if !ok || len(added) == 0 {
		return
	}

	existing, _ := metadata[field].(map[string]any)
	merged := make(map[string]any, len(existing)+len(added))
	maps.Copy(merged, existing)
	for key, value := range added {
		merged[key] = value
	}

	metadata[field] = merged
}

// describeHook returns the text of Applied.Hook.
func describeHook(hook, applier *unstructured.Unstructured) string {
	mayBeArgoCD := applier == nil || isApplication(applier)
	phases := deploy.Annotation(hook, argocd.AnnotationHook)
	if mayBeArgoCD && phases != "" {
		return phases + " hook"
	}

	events := strings.Join(helm.HookEvents(hook), ", ")
	return fmt.Sprintf("%s hook, weight %d", events, helm.Weight(hook))
}

// withOwnMetadata returns a shallow copy of an object whose metadata fields can be set safely.
func withOwnMetadata(obj *unstructured.Unstructured) *unstructured.Unstructured {
	content := maps.Clone(obj.Object)
	if metadata, ok := content["metadata"].(map[string]any); ok {
		content["metadata"] = maps.Clone(metadata)
	}

	return &unstructured.Unstructured{Object: content}
}
