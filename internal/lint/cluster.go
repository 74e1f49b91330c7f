package lint

import (
	"context"
	"io/fs"
	"iter"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/parallel"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Check looks at one cluster and adds its findings to the entries. Package checks has the list.
// Clusters are checked concurrently.
type Check func(ctx context.Context, cluster *Cluster) error

// Cluster is everything that one cluster gets. The one without a name holds the files that stand for themselves.
type Cluster struct {
	Name string
	// Snapshot is the revision of the repository that it is made of.
	Snapshot *repo.Snapshot
	Target
	Surroundings
	// Entries are its documents and releases. A release whose chart is missing, or that does not
	// render, is among them without objects.
	Entries []*Entry
	// APIServers are the API servers that its objects go to, with its own under the empty name.
	// Argo CD and Flux can apply to others.
	APIServers map[string]*APIServer
	// Owners are the resources that apply its objects.
	Owners *Owners
	// Policies returns those of a namespace. It is nil if none are enforced.
	Policies func(namespace string) policy.Set
	// Cache keeps the results of expensive checks. It may be nil.
	Cache *memo.Cache

	// Notes go to Result.Notes, and WithoutCRD gets the kind of each custom resource that no CRD describes.
	Notes, WithoutCRD []string
	// AdmissionNotes are those of the Notes that say what an admission policy was not checked for.
	AdmissionNotes []string

	assumed assumptions
	lines   memo.Map[string, []string]
}

// Surroundings are all that the checks of a cluster know about the rest of the repository.
type Surroundings struct {
	// Gaps are its parts that have no entry.
	Gaps   []Gap
	Layout Layout
}

// Object is one that a cluster gets, as a manifest or from a release.
type Object struct {
	*unstructured.Unstructured
	// Entry is its origin: that of its document, or of the release that renders it.
	Entry    *Entry
	Rendered bool
	// Owner is the Kustomization, HelmRelease, ResourceSet or Application that applies it; nil if
	// the repository does not say.
	Owner *unstructured.Unstructured

	inCRDFolder bool
}

// Report adds a finding at the written line that a problem of the object comes from.
func (o Object) Report(p objectcheck.Problem) {
	if r := o.Entry.Release; o.Rendered {
		o.Entry.AddRendered(r.Check.FaultOf(o.Unstructured, p, *r.Rendered))
		return
	}
	o.Entry.State = Checked
	o.Entry.Add(p.Fault(o.Unstructured))
}

// AppliedNamespace returns the namespace that the object gets if its kind has one.
func (o Object) AppliedNamespace() string {
	if o.Rendered && o.Entry.Release.Applier != chartcheck.Kustomize {
		return NamespaceOf(o.Unstructured, o.Entry.Release.Key.Namespace)
	}
	return NamespaceOf(o.Unstructured, argocd.DestinationOf(o.Entry.Applier()).Namespace)
}

func (o Object) server() string { return o.Entry.apiServer(o.writtenServer()) }

// objectsOf yields the documents of some entries that are applied, and what their releases render.
func objectsOf(entries []*Entry, layout Layout) iter.Seq[Object] {
	return func(yield func(Object) bool) {
		seen := map[*repo.Document]bool{}
		for _, e := range entries {
			if !seen[e.Document] && layout.Applies(e) {
				seen[e.Document] = true
				if !yield(e.DocumentObject()) {
					return
				}
			}
			if e.Release == nil || e.Release.Rendered == nil {
				continue
			}

			for _, o := range e.ObjectsToApply(e.Release.Rendered, false) {
				if !yield(o) {
					return
				}
			}
		}
	}
}

// CollectObjects sorts the objects of the entries into their API servers, and finds their owners.
func (c *Cluster) CollectObjects(known *KnownCRDs) {
	c.APIServers = map[string]*APIServer{}
	server := func(name string) *APIServer {
		if c.APIServers[name] == nil {
			c.APIServers[name] = &APIServer{
				Name:       name,
				known:      known,
				namespaces: map[string][]map[string]string{},
				mutated:    map[string]bool{},
			}
		}
		return c.APIServers[name]
	}
	for o := range objectsOf(c.Entries, c.Layout) {
		server(o.server()).add(o)
	}

	for _, e := range c.Entries {
		if e.Release != nil && e.Release.Rendered != nil {
			server(releaseServer(e)).addManagedNamespace(e.Installer())
		}
	}

	c.Owners = NewOwners(c.Entries)
}

// FreeMemory releases the APIServers and Owners. If keepApplied is set and a check has asked AppliedAt,
// it releases only the indexes: the comparison of that cluster asks again.
func (c *Cluster) FreeMemory(keepApplied bool) {
	asked := false
	for _, at := range c.APIServers {
		at.index = nil
		asked = asked || at.applied != nil
	}
	if !keepApplied || !asked {
		c.APIServers = nil
		c.Owners = nil
	}
}

// APIServerOfDocument returns where the resource of an entry is applied.
func (c *Cluster) APIServerOfDocument(e *Entry) *APIServer { return c.APIServers[documentServer(e)] }

// APIServerOfRelease returns where the objects that an entry renders are applied.
func (c *Cluster) APIServerOfRelease(e *Entry) *APIServer { return c.APIServers[releaseServer(e)] }

// Namespaced reports the scope of an object, and whether it is known.
func (c *Cluster) Namespaced(u *unstructured.Unstructured, at *APIServer) (namespaced, known bool) {
	kind := u.GroupVersionKind().GroupKind()
	if schema, _ := at.Schema(u); len(schema.CRDs) > 0 { // The check of the object reports the error.
		return schema.CRDs[0].Namespaced, true
	}
	return c.Capabilities.Namespaced(
			kind,
		), objectcheck.IsBuiltIn(u.GroupVersionKind()) &&
			kind.Kind != "PodSecurityPolicy"
}

// Releases returns the entries that have a release.
func (c *Cluster) Releases() []*Entry {
	return slices.DeleteFunc(slices.Clone(c.Entries), func(e *Entry) bool { return e.Release == nil })
}

// ForEachRendered calls a function for each entry whose release was rendered, on all cores.
func (c *Cluster) ForEachRendered(ctx context.Context, do func(*Entry)) error {
	return ForEachEntry(ctx, slices.DeleteFunc(c.Releases(), func(e *Entry) bool { return e.Release.Rendered == nil }), do)
}

// ForEachEntry calls a function for each entry, on all cores. The error is that of the context.
func ForEachEntry(ctx context.Context, entries []*Entry, do func(*Entry)) error {
	return parallel.Each(ctx, len(entries), func(_ context.Context, i int) error {
		defer recoverAt(entries[i])
		do(entries[i])
		return nil
	})
}

// LinesFrom returns the lines of a file from a position on, for checks of how a value is spelled. A
// file outside the repository has none.
func (c *Cluster) LinesFrom(at repo.Position) []string {
	lines := c.lines.Get(at.File, func() []string {
		name, inside := c.Snapshot.Inside(at.File)
		if !inside {
			return nil
		}
		text, _ := fs.ReadFile(c.Snapshot.Files, name)
		return strings.Split(string(text), "\n")
	})
	return lines[min(max(at.Line-1, 0), len(lines)):]
}
