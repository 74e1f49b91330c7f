package lint

import (
	"cmp"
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

// Applied is an object in the form in which its applier sends it to the API server.
type Applied struct {
	// Source is the object as it is written or rendered. Findings are reported there.
	Source Object
	// Submitted has the namespace, labels and annotations that the applier adds. It shares all but its
	// metadata with the Source.
	Submitted *unstructured.Unstructured
	// Applier applies it; nil if the repository does not say.
	Applier *unstructured.Unstructured
	// Destination names the cluster that gets it.
	Destination string
	// Hook says when a hook runs, such as "pre-install hook, weight -5" or "PreSync hook".
	Hook string
	// Implied says that no file or chart has this Namespace: the applier creates it on request.
	Implied bool

	installed tools.Installed
	written   deploy.Object
}

// Applied returns what the appliers send to all API servers of the cluster.
func (c *Cluster) Applied() []Applied {
	servers := make([][]Applied, len(c.APIServers))
	for i, name := range slices.Sorted(maps.Keys(c.APIServers)) {
		servers[i] = c.AppliedToServer(c.APIServers[name])
	}
	return slices.Concat(servers...)
}

// AppliedToServer returns what the appliers send to one API server. It is not safe for concurrent use,
// and the caller must not change the result.
func (c *Cluster) AppliedToServer(at *APIServer) []Applied {
	if at.applied != nil {
		return at.applied
	}

	installed := c.Tools()
	namespaces := map[string]bool{"": true}
	for _, o := range at.Objects {
		if o.GetKind() == "Namespace" {
			namespaces[o.GetName()] = true
		}
	}

	out := make([]Applied, 0, len(at.Objects))
	for _, o := range at.Objects {
		by := applierOf(o)
		tool := installed.ForOwner(by)
		destination := c.destination(at.Name, by)
		if namespace := tool.Destination().Created; namespace != nil && !namespaces[namespace.GetName()] {
			namespaces[namespace.GetName()] = true
			out = append(out, Applied{Source: o, Submitted: namespace, Applier: by, Destination: destination, Implied: true})
		}
		a := Applied{Source: o, Applier: by, Destination: destination, installed: installed, written: o.DeployObject()}
		if o.Role() == deploy.Hook {
			a.Hook = describeHook(o.Unstructured, by)
		}
		out = append(out, c.AppliedWithContent(a, o.Unstructured, at))
	}

	at.applied = out
	return out
}

// AppliedWithContent returns what the applier of an object would send for another one, such as that of
// a render with other values.
func (c *Cluster) AppliedWithContent(a Applied, u *unstructured.Unstructured, at *APIServer) Applied {
	a.Source.Unstructured = u
	placed := a.Source.Place(func(u *unstructured.Unstructured) (bool, bool) { return c.Namespaced(u, at) })
	a.Submitted = withOwnMetadata(placed.Unstructured)
	a.written.Unstructured = a.Submitted
	if byOperator := a.Source.Rendered && a.Source.Entry.Release.Applier == chartcheck.Operator; !byOperator {
		marks := a.installed.ForOwner(a.Applier).Marks(a.written)
		addMetadata(a.Submitted, "labels", marks.Labels)
		addMetadata(a.Submitted, "annotations", marks.Annotations)
	}
	return a
}

// addMetadata replaces the map of labels or annotations, which other objects share. Values of the
// wrong type stay as they are.
func addMetadata(sent *unstructured.Unstructured, field string, added map[string]string) {
	metadata, ok := sent.Object["metadata"].(map[string]any)
	if !ok || len(added) == 0 {
		return
	}
	written, _ := metadata[field].(map[string]any)
	pairs := make(map[string]any, len(written)+len(added))
	maps.Copy(pairs, written)
	for key, value := range added {
		pairs[key] = value
	}
	metadata[field] = pairs
}

func describeHook(hook, by *unstructured.Unstructured) string {
	if phases := deploy.Annotation(hook, argocd.AnnotationHook); phases != "" && (by == nil || isApplication(by)) {
		return phases + " hook"
	}
	return fmt.Sprintf("%s hook, weight %d", strings.Join(helm.HookEvents(hook), ", "), helm.Weight(hook))
}

// applierOf looks through a kustomization file that renders a chart, to what applies that file.
func applierOf(o Object) *unstructured.Unstructured {
	if o.Rendered && o.Entry.Release.Applier == chartcheck.Kustomize {
		return o.Entry.Applier()
	}
	return o.Owner
}

// Destinations names the clusters that get the resource of an entry and what it renders.
func (c *Cluster) Destinations(e *Entry) []string {
	return []string{c.destination(documentServer(e), e.Applier()), c.destination(releaseServer(e), e.Installer())}
}

// destination names an API server. Argo CD's names hold everywhere, while that of a kubeconfig
// Secret holds only within its cluster.
func (c *Cluster) destination(server string, by *unstructured.Unstructured) string {
	if server == "" || c.Name == "" || isApplication(by) {
		return cmp.Or(server, c.Name)
	}
	return c.Name + "/" + server
}

func isApplication(u *unstructured.Unstructured) bool {
	return deploy.KindOf(u) == argocd.KindApplication
}

// withOwnMetadata returns a copy whose metadata can be changed.
func withOwnMetadata(u *unstructured.Unstructured) *unstructured.Unstructured {
	content := maps.Clone(u.Object)
	if metadata, ok := content["metadata"].(map[string]any); ok {
		content["metadata"] = maps.Clone(metadata)
	}
	return &unstructured.Unstructured{Object: content}
}

// Built is everything that some clusters get.
type Built struct {
	// Objects are sorted by their destination.
	Objects []Applied
	// Result has only the findings that say what is missing from the objects, or why an applier would refuse them.
	Result *Result
}
