package lint

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Applied is an object in the form in which its applier sends it to the API server.
type Applied struct {
	// Source is the object as it is written or rendered. Findings are reported there.
	Source Object
	// Sent has the namespace, labels and annotations that the applier adds. It shares all but its metadata with the Source.
	Sent *unstructured.Unstructured
	// By applies it; nil if the repository does not say.
	By *unstructured.Unstructured
	// Destination names the cluster that gets it.
	Destination string
	// Hook says when a hook runs, such as "pre-install hook, weight -5" or "PreSync hook".
	Hook string
	// Implied says that no file or chart has this Namespace: the applier creates it on request.
	Implied bool

	part     releasePart
	tracking argoTracking
}

// Applied returns what the appliers send to all sites of the cluster.
func (c *Cluster) Applied() []Applied {
	sites := make([][]Applied, len(c.Sites))
	for i, name := range slices.Sorted(maps.Keys(c.Sites)) {
		sites[i] = c.AppliedAt(c.Sites[name])
	}
	return slices.Concat(sites...)
}

// AppliedAt returns what the appliers send to one site.
func (c *Cluster) AppliedAt(at *Site) []Applied {
	tracking := c.argoTracking()
	parts := map[*Entry]map[*unstructured.Unstructured]releasePart{}
	namespaces := map[string]bool{"": true}
	for _, o := range at.Objects {
		if o.GetKind() == "Namespace" {
			namespaces[o.GetName()] = true
		}
	}
	out := make([]Applied, 0, len(at.Objects))
	for _, o := range at.Objects {
		if o.Rendered && parts[o.Entry] == nil {
			parts[o.Entry] = partsOf(o.Entry.Release)
		}
		by, part := applierOf(o), parts[o.Entry][o.Unstructured]
		destination := c.destination(at.Name, by)
		if namespace := impliedNamespace(by); namespace != nil && !namespaces[namespace.GetName()] {
			namespaces[namespace.GetName()] = true
			out = append(out, Applied{Source: o, Sent: namespace, By: by, Destination: destination, Implied: true})
		}
		a := Applied{Source: o, By: by, Destination: destination, Hook: cmp.Or(argoHook(o, by), part.hook), part: part, tracking: tracking}
		out = append(out, c.AppliedInstead(a, o.Unstructured, at))
	}
	return out
}

// AppliedInstead returns what the applier of an object would send for another one, such as that of a render with other values.
func (c *Cluster) AppliedInstead(a Applied, u *unstructured.Unstructured, at *Site) Applied {
	a.Source.Unstructured, a.Sent = u, withOwnMetadata(u)
	c.setNamespace(a.Sent, a.Source, a.By, at)
	addApplierMetadata(a.Sent, a.Source, a.By, a.part, a.tracking)
	return a
}

// releasePart tells the hooks and the crds folder of a chart from its ordinary objects, for which it is zero.
type releasePart struct {
	hook       string
	definition bool
}

func partsOf(r *Release) map[*unstructured.Unstructured]releasePart {
	parts := map[*unstructured.Unstructured]releasePart{}
	for _, u := range r.Rendered.Definitions {
		parts[u] = releasePart{definition: true}
	}
	for _, h := range r.Rendered.Hooks {
		parts[h.Object] = releasePart{hook: fmt.Sprintf("%s hook, weight %d", strings.Join(h.Events, ", "), h.Weight)}
	}
	return parts
}

// argoHook describes a hook of Argo CD, which also takes Helm's annotation on a plain manifest for one.
func argoHook(o Object, by *unstructured.Unstructured) string {
	phases := values.StringAt(o.Object, "metadata", "annotations", "argocd.argoproj.io/hook")
	if !o.Rendered {
		phases = cmp.Or(phases, values.StringAt(o.Object, "metadata", "annotations", "helm.sh/hook"))
	}
	if phases == "" || !isApplication(by) {
		return ""
	}
	return phases + " hook"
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
	return []string{c.destination(documentSite(e), e.Applier()), c.destination(releaseSite(e), e.Installer())}
}

// destination names a site. Argo CD's names hold everywhere, while that of a kubeconfig Secret holds only within its cluster.
func (c *Cluster) destination(site string, by *unstructured.Unstructured) string {
	if site == "" || c.Name == "" || isApplication(by) {
		return cmp.Or(site, c.Name)
	}
	return c.Name + "/" + site
}

func isApplication(u *unstructured.Unstructured) bool {
	return u != nil && u.GroupVersionKind().GroupKind().String() == "Application.argoproj.io"
}

// withOwnMetadata returns a copy whose metadata can be changed.
func withOwnMetadata(u *unstructured.Unstructured) *unstructured.Unstructured {
	content := maps.Clone(u.Object)
	if metadata, ok := content["metadata"].(map[string]any); ok {
		content["metadata"] = maps.Clone(metadata)
	}
	return &unstructured.Unstructured{Object: content}
}

// setNamespace gives an object the default namespace of its applier. A Flux Kustomization has none.
func (c *Cluster) setNamespace(sent *unstructured.Unstructured, o Object, by *unstructured.Unstructured, at *Site) {
	namespaced, known := c.Namespaced(sent, at)
	switch {
	case !namespaced:
		sent.SetNamespace("")
	case sent.GetNamespace() != "", !known && object.LooksClusterScoped(sent):
	case o.Rendered && o.Entry.Release.Applier != chartcheck.Kustomize && !isApplication(by):
		sent.SetNamespace(o.Entry.Release.Key.Namespace)
	default:
		sent.SetNamespace(DestinationOf(by).Namespace)
	}
}

// impliedNamespace returns the Namespace that a HelmRelease or an Application creates if it does not exist, or nil.
func impliedNamespace(by *unstructured.Unstructured) *unstructured.Unstructured {
	if by == nil {
		return nil
	}
	spec := by.Object["spec"]
	options, _ := values.At(spec, "syncPolicy", "syncOptions").([]any)
	metadata := map[string]any{}
	switch {
	case by.GetKind() == "HelmRelease" && values.At(spec, "install", "createNamespace") == true:
		name := values.StringAt(spec, "targetNamespace")
		metadata["name"], metadata["labels"] = name, map[string]any{"name": name}
	case isApplication(by) && slices.Contains(options, any("CreateNamespace=true")):
		managed, _ := values.At(spec, "syncPolicy", "managedNamespaceMetadata").(map[string]any)
		maps.Copy(metadata, managed)
		metadata["name"] = DestinationOf(by).Namespace
	default:
		return nil
	}
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}}
}
