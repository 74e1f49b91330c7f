package lint

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitops/appproject"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// inventory is everything that the documents and releases of a cluster apply.
type inventory struct {
	*Cluster
	// sites are the API servers that the objects go to: Argo CD and Flux can apply to other clusters than their own.
	sites  map[string]*site
	layout func() layout
	// checked holds the problems of each document, which may have many entries.
	checked sync.Map
}

// site is what is applied to one API server.
type site struct {
	objects []applied
	crds    *definition.Catalog
	// namespaces are the labels of each declaration of a Namespace.
	namespaces map[string][]map[string]string
	// mutated are the API groups that a mutating webhook names.
	mutated map[string]bool
}

// applied is an object with the entry that it is the document of, or whose release renders it.
type applied struct {
	*unstructured.Unstructured
	entry    *Entry
	rendered bool
}

func newInventory(c *Cluster) *inventory {
	inv := &inventory{Cluster: c, sites: map[string]*site{}}
	inv.layout = sync.OnceValue(func() layout { return layoutOf(c.Entries[0].snapshot.Documents) })
	seen := map[*repo.Document]bool{}
	for _, e := range c.Entries {
		if !seen[e.Document] && inv.applies(e) {
			seen[e.Document] = true
			inv.site(documentSite(e)).add(applied{&e.Document.Unstructured, e, false})
		}
		if e.Release != nil && e.Release.Rendered != nil {
			at := inv.site(releaseSite(e))
			for _, u := range slices.Concat(installedCRDs(e), e.Release.Check.Applied(*e.Release.Rendered)) {
				at.add(applied{u, e, true})
			}
			at.addManagedNamespace(e.Installer())
		}
	}
	for _, at := range inv.sites {
		objects := make([]*unstructured.Unstructured, len(at.objects))
		for i, o := range at.objects {
			objects[i] = o.Unstructured
		}
		at.crds = definition.NewCatalog(objects...)
	}
	return inv
}

func (inv *inventory) site(name string) *site {
	if inv.sites[name] == nil {
		inv.sites[name] = &site{namespaces: map[string][]map[string]string{}, mutated: map[string]bool{}}
	}
	return inv.sites[name]
}

func (s *site) add(o applied) {
	s.objects = append(s.objects, o)
	switch o.GetKind() {
	case "Namespace":
		s.namespaces[o.GetName()] = append(s.namespaces[o.GetName()], o.GetLabels())
	case "MutatingWebhookConfiguration":
		for _, webhook := range mapsAt(o.Object, "webhooks") {
			for _, rule := range mapsAt(webhook, "rules") {
				groups, _, _ := unstructured.NestedStringSlice(rule, "apiGroups")
				for _, group := range groups {
					s.mutated[group] = true
				}
			}
		}
	}
}

func (s *site) addManagedNamespace(application *unstructured.Unstructured) {
	labels, found, _ := unstructured.NestedStringMap(application.Object, "spec", "syncPolicy", "managedNamespaceMetadata", "labels")
	if name := destinationOf(application).Namespace; found {
		s.namespaces[name] = append(s.namespaces[name], labels)
	}
}

// labels returns those of a Namespace, and nil where its declarations disagree.
func (s *site) labels(namespace string) map[string]string {
	all := s.namespaces[namespace]
	if len(all) == 0 || slices.ContainsFunc(all, func(labels map[string]string) bool { return !maps.Equal(labels, all[0]) }) {
		return nil
	}
	return all[0]
}

// namespaced reports the scope of an object, and whether it is known.
func (inv *inventory) namespaced(u *unstructured.Unstructured, at *site) (namespaced, known bool) {
	kind := u.GroupVersionKind().GroupKind()
	if crds := at.crds.Lookup(kind); len(crds) > 0 {
		return crds[0].Namespaced, true
	}
	return inv.Capabilities.Namespaced(kind), objectcheck.BuiltIn(u.GroupVersionKind()) && kind.Kind != "PodSecurityPolicy"
}

func (inv *inventory) once(d *repo.Document, check func() []objectcheck.Problem) []objectcheck.Problem {
	first, _ := inv.checked.LoadOrStore(d, sync.OnceValue(check))
	return first.(func() []objectcheck.Problem)()
}

func isGitOps(u *unstructured.Unstructured) bool {
	group := u.GroupVersionKind().Group
	return strings.HasSuffix(group, ".toolkit.fluxcd.io") || (group == "argoproj.io" && strings.HasPrefix(u.GetKind(), "App"))
}

// applierOf returns the resource that applies a document, or nil.
func applierOf(d *repo.Document) *unstructured.Unstructured {
	if by := d.AppliedBy(); by != nil {
		return &unstructured.Unstructured{Object: by.Object}
	}
	return nil
}

// literal reports whether Flux applies a document without replacing its variables.
func literal(d *repo.Document) bool {
	by := applierOf(d)
	return by != nil && by.GetKind() == "Kustomization" && d.Built != nil && !d.Built.Substituted
}

// installedCRDs returns the content of the crds folders, unless the release skips them.
func installedCRDs(e *Entry) []*unstructured.Unstructured {
	spec, _ := e.Installer().Object["spec"].(map[string]any)
	skipped := values.StringAt(spec, "install", "crds") == "Skip" || values.At(spec, "install", "skipCRDs") == true ||
		values.At(spec, "source", "helm", "skipCrds") == true ||
		slices.ContainsFunc(mapsAt(spec, "sources"), func(source map[string]any) bool { return values.At(source, "helm", "skipCrds") == true })
	if skipped || e.Release.Applier == chartcheck.Operator {
		return nil
	}
	return e.Release.Rendered.Definitions
}

func destinationOf(application *unstructured.Unstructured) appproject.Destination {
	if application == nil {
		return appproject.Destination{}
	}
	d := values.At(application.Object, "spec", "destination")
	return appproject.Destination{Server: values.StringAt(d, "server"), Name: values.StringAt(d, "name"), Namespace: values.StringAt(d, "namespace")}
}

// remote names the other cluster that a resource applies to, and is empty for its own.
func remote(u *unstructured.Unstructured) string {
	if u == nil {
		return ""
	}
	if config := values.At(u.Object, "spec", "kubeConfig"); config != nil {
		return u.GetNamespace() + "/" + values.StringAt(config, "secretRef", "name") + values.StringAt(config, "configMapRef", "name")
	}
	d := destinationOf(u)
	if strings.HasPrefix(d.Server, "https://kubernetes.default.svc") || d.Name == "in-cluster" {
		return ""
	}
	return d.Server + d.Name
}

// documentSite names the site of an entry's resource, and releaseSite that of the objects which it renders.
func documentSite(e *Entry) string {
	if e.Parent != nil {
		return releaseSite(e.Parent)
	}
	return remote(applierOf(e.Document))
}

func releaseSite(e *Entry) string { return cmp.Or(remote(e.Installer()), documentSite(e)) }

// scope is equal for entries that are applied together. Files outside any cluster are so only within one folder:
// the folders may be environments.
func scope(e *Entry) string {
	if e.Cluster != "" {
		return ""
	}
	if by := applierOf(e.Document); by != nil {
		return by.GetName()
	}
	return path.Dir(e.Document.File)
}

func namespaceOf(u *unstructured.Unstructured, fallback string) string {
	return cmp.Or(u.GetNamespace(), fallback, repo.DefaultNamespace)
}

// mapsAt returns the items of a list. One that is no map is nil.
func mapsAt(root any, keys ...string) []map[string]any {
	list, _ := values.At(root, keys...).([]any)
	out := make([]map[string]any, len(list))
	for i, item := range list {
		out[i], _ = item.(map[string]any)
	}
	return out
}
