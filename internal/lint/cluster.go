package lint

import (
	"context"
	"io/fs"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/parallel"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Check inspects one cluster as a whole and adds its findings to the cluster's entries.
// Package checks has the list of all checks. Different clusters are checked concurrently.
type Check func(ctx context.Context, cluster *Cluster) error

// Cluster holds all manifests and Helm releases that a repository deploys to one cluster.
// Checks use it to find problems between objects, such as a reference to a missing Secret.
type Cluster struct {
	// Name is empty for the pseudo-cluster of the files that belong to no cluster.
	Name string
	// Snapshot is the revision of the repository that the cluster was read from.
	Snapshot *repo.Snapshot
	Target
	Surroundings
	// Entries are the documents and releases of the cluster. A release whose chart is missing or does not
	// render has an entry too, but no objects.
	Entries []*Entry
	// APIServers groups the objects by the API server that receives them, since Argo CD and Flux can apply
	// to remote servers. The cluster's own API server has the empty name.
	APIServers map[string]*APIServer
	// Owners is the graph of the resources that apply the objects.
	Owners *Owners
	// Policies returns the policies of a namespace. It is nil if no policies are enforced.
	Policies func(namespace string) policy.Set
	// Cache keeps the results of expensive checks. It may be nil.
	Cache *memo.Cache

	// Notes are the lines that checks add to the summary of the run.
	Notes []string
	// WithoutCRD lists the kind of each custom resource that no CRD describes.
	WithoutCRD []string
	// AdmissionNotes is the subset of Notes about admission policies that could not be checked completely.
	AdmissionNotes []string

	gapAssumptions gapAssumptions
	// linesByFile caches the files that LinesFrom has read.
	linesByFile memo.Map[string, []string]
}

// Surroundings is all that the checks of a cluster know about the rest of the repository.
type Surroundings struct {
	// Gaps are the parts of the cluster that have no entry and whose objects are unknown, such as a failed build.
	Gaps   []Gap
	Layout Layout
}

// CollectObjects fills APIServers and Owners from the entries. It must be called before the checks run.
func (c *Cluster) CollectObjects(known *KnownCRDs) {
	c.APIServers = map[string]*APIServer{}
	for obj := range objectsOf(c.Entries, c.Layout) {
		c.ensureAPIServer(obj.serverName(), known).addObject(obj)
	}

	for _, entry := range c.Entries {
		if entry.hasRenderedRelease() {
			server := c.ensureAPIServer(releaseServerName(entry), known)
			if owner := entry.ReleaseOwner(); owner != nil {
				server.addManagedNamespace(owner)
			}
		}
	}

	c.Owners = NewOwners(c.Entries)
}

func (c *Cluster) ensureAPIServer(name string, known *KnownCRDs) *APIServer {
	if c.APIServers[name] == nil {
		c.APIServers[name] = &APIServer{
			Name:            name,
			knownCRDs:       known,
			namespaceLabels: map[string][]map[string]string{},
			mutatedGroups:   map[string]bool{},
		}
	}

	return c.APIServers[name]
}

// FreeMemory drops APIServers and Owners after the checks. If keepApplied is set and a check has called
// AppliedToServer, it drops only the indexes, because the comparison of two revisions will make the same call.
func (c *Cluster) FreeMemory(keepApplied bool) {
	hasApplied := false
	for _, server := range c.APIServers {
		server.index = nil
		if server.applied != nil {
			hasApplied = true
		}
	}
	if keepApplied && hasApplied {
		return
	}

	c.APIServers = nil
	c.Owners = nil
}

// APIServerOf returns the API server that receives an object.
func (c *Cluster) APIServerOf(obj Object) *APIServer {
	return c.APIServers[obj.serverName()]
}

// APIServerOfDocument returns the API server that receives the resource of an entry.
func (c *Cluster) APIServerOfDocument(entry *Entry) *APIServer {
	return c.APIServers[documentServerName(entry)]
}

// APIServerOfRelease returns the API server that receives the objects of an entry's release.
func (c *Cluster) APIServerOfRelease(entry *Entry) *APIServer {
	return c.APIServers[releaseServerName(entry)]
}

// APIServerOfOwned returns the API server that an owner applies its objects to, or nil if it receives no objects.
func (c *Cluster) APIServerOfOwned(owner *Owner) *APIServer {
	if len(owner.Objects) > 0 {
		return c.APIServerOf(owner.Objects[0])
	}
	if remoteServer := tools.APIServerOf(owner.Object.Unstructured); remoteServer != "" {
		return c.APIServers[remoteServer]
	}

	return c.APIServers[owner.location.server]
}

// Namespaced reports whether the kind of an object is namespaced, and whether that answer is certain.
func (c *Cluster) Namespaced(obj *unstructured.Unstructured, server *APIServer) (namespaced, known bool) {
	objectSchema, _ := server.Schema(obj) // The check of the object reports the error.
	if len(objectSchema.CRDs) > 0 {
		return objectSchema.CRDs[0].Namespaced, true
	}

	gvk := obj.GroupVersionKind()
	namespaced = c.Capabilities.Namespaced(gvk.GroupKind())
	known = objectcheck.IsBuiltIn(gvk) && gvk.Kind != "PodSecurityPolicy" // Kubernetes has removed this kind.
	return namespaced, known
}

// Releases returns the entries that have a release.
func (c *Cluster) Releases() []*Entry {
	return slices.DeleteFunc(slices.Clone(c.Entries), func(entry *Entry) bool { return entry.Release == nil })
}

// ForEachRendered calls visit concurrently for each entry whose release was rendered.
func (c *Cluster) ForEachRendered(ctx context.Context, visit func(*Entry)) error {
	rendered := slices.DeleteFunc(c.Releases(), func(entry *Entry) bool { return entry.Release.Rendered == nil })
	return ForEachEntry(ctx, rendered, visit)
}

// ForEachEntry calls visit concurrently for each entry. A panic becomes a finding of that entry.
// It returns an error only if the context ends.
func ForEachEntry(ctx context.Context, entries []*Entry, visit func(*Entry)) error {
	return parallel.Each(ctx, len(entries), func(_ context.Context, i int) error {
		defer recoverAsFinding(entries[i])
		visit(entries[i])
		return nil
	})
}

// LinesFrom returns the lines of a file from a position to its end, for checks of how a value is spelled.
// It returns nil for a file outside the repository.
func (c *Cluster) LinesFrom(position repo.Position) []string {
	lines := c.linesByFile.Get(position.File, func() []string {
		name, inRepository := c.Snapshot.Inside(position.File)
		if !inRepository {
			return nil
		}

		text, _ := fs.ReadFile(c.Snapshot.Files, name) // An unreadable file counts as empty.
		return strings.Split(string(text), "\n")
	})

	start := max(position.Line-1, 0)
	return lines[min(start, len(lines)):]
}
