package fleet

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Build returns the objects that the repository deploys to the given destinations, or to all if none is given.
// It implements "portcullis build", and runs no checks across a cluster.
// A destination is the name of a cluster, of a remote API server, or of a folder that a build starts from.
func Build(
	ctx context.Context,
	snapshot *repo.Snapshot,
	options lint.Options,
	destinations []string,
) (*lint.Built, error) {
	// Overlays that nothing applies are skipped, unless the user asks for them.
	requestedByFolder := clustersBuildingFolders(snapshot, destinations)
	skipped := slices.DeleteFunc(snapshot.UnappliedBuildNames(), func(cluster string) bool {
		return slices.Contains(destinations, cluster) || requestedByFolder[cluster]
	})

	collector := &objectCollector{
		requested:         destinations,
		objectsByCluster:  map[string][]lint.Applied{},
		knownDestinations: map[string]bool{},
		relevantEntries:   map[*lint.Entry]bool{},
	}
	options.Checks = []lint.Check{collector.collect}
	options.Keep = true

	fleet := New(snapshot, options)
	mayApply := fleet.mayApplyTo(destinations)
	err := fleet.Check(ctx, func(cluster string) bool {
		isNeeded := mayApply(cluster) || requestedByFolder[cluster]
		return isNeeded && !slices.Contains(skipped, cluster)
	})
	if err != nil {
		return nil, err
	}

	for cluster := range fleet.clusters {
		if !slices.Contains(skipped, cluster) {
			collector.knownDestinations[cluster] = true
		}
	}

	result := fleet.Result()
	objects, err := collector.selectObjects(result.Entries)
	if err != nil {
		return nil, err
	}

	if len(destinations) == 0 {
		result.Notes = append(result.Notes, skippedBuildNotes(collector.unappliedReleaseFiles, skipped)...)
	}

	result.Entries = slices.DeleteFunc(result.Entries, func(entry *lint.Entry) bool {
		return !collector.relevantEntries[entry]
	})
	for _, entry := range result.Entries {
		keepBuildFindings(entry)
	}

	return &lint.Built{Objects: objects, Result: result}, nil
}

// objectCollector gathers the objects of each cluster once its releases are rendered.
type objectCollector struct {
	// requested are the destinations that the user asked for. An empty list means all.
	requested []string

	// mu guards the fields below while clusters are collected concurrently.
	mu               sync.Mutex
	objectsByCluster map[string][]lint.Applied
	// knownDestinations are the names of all clusters and API servers that were found.
	knownDestinations map[string]bool
	// relevantEntries are the entries whose findings concern a requested destination.
	relevantEntries map[*lint.Entry]bool
	// unappliedReleaseFiles are the files with a HelmRelease that nothing applies.
	unappliedReleaseFiles []string
}

// collect is a lint.Check that records the objects and destinations of a cluster.
func (c *objectCollector) collect(_ context.Context, cluster *lint.Cluster) error {
	objects := slices.DeleteFunc(cluster.Applied(), func(obj lint.Applied) bool {
		return cluster.Layout.IsUnappliedRelease(obj.Source.Entry)
	})

	c.mu.Lock()
	defer c.mu.Unlock()

	c.objectsByCluster[cluster.Name] = objects
	for _, entry := range cluster.Entries {
		if cluster.Layout.IsUnappliedRelease(entry) {
			c.unappliedReleaseFiles = append(c.unappliedReleaseFiles, entry.Document.File)
			continue
		}

		for _, destination := range cluster.Destinations(entry) {
			c.knownDestinations[destination] = true

			// A part that was not built could have objects for any destination.
			if c.isRequested(destination) || entry.Document.Problem != nil {
				c.relevantEntries[entry] = true
			}
		}
	}

	return nil
}

func (c *objectCollector) isRequested(destination string) bool {
	return len(c.requested) == 0 || slices.Contains(c.requested, destination)
}

// selectObjects returns the objects of the requested destinations, sorted by destination. A name that is not
// a known destination is tried as a folder, whose entries are then marked as relevant.
func (c *objectCollector) selectObjects(entries []*lint.Entry) ([]lint.Applied, error) {
	// The unnamed cluster counts as a destination only if it receives objects.
	delete(c.knownDestinations, "")

	var all []lint.Applied
	for _, cluster := range slices.Sorted(maps.Keys(c.objectsByCluster)) {
		for _, obj := range c.objectsByCluster[cluster] {
			c.knownDestinations[obj.Destination] = true
			all = append(all, obj)
		}
	}

	selected := slices.DeleteFunc(slices.Clone(all), func(obj lint.Applied) bool {
		return !c.isRequested(obj.Destination)
	})
	for _, name := range c.requested {
		if c.knownDestinations[name] {
			continue
		}

		if found := c.markEntriesOfFolder(entries, name); !found {
			available := slices.Sorted(maps.Keys(c.knownDestinations))
			return nil, fmt.Errorf("cluster %q not found; available: %q", name, available)
		}
		selected = append(selected, objectsOfFolder(all, name)...)
	}

	slices.SortStableFunc(selected, func(a, b lint.Applied) int { return cmp.Compare(a.Destination, b.Destination) })
	return selected, nil
}

// markEntriesOfFolder marks the entries that are built from a folder as relevant, and reports whether there are any.
func (c *objectCollector) markEntriesOfFolder(entries []*lint.Entry, folder string) bool {
	found := false
	for _, entry := range entries {
		if folder != "" && entry.Document.StartsFrom(folder) {
			c.relevantEntries[entry] = true
			found = true
		}
	}

	return found
}

// objectsOfFolder returns the objects that are built from a folder, with that folder as their destination.
func objectsOfFolder(objects []lint.Applied, folder string) []lint.Applied {
	var matches []lint.Applied
	for _, obj := range objects {
		if obj.Source.Entry.Document.StartsFrom(folder) {
			obj.Destination = folder
			matches = append(matches, obj)
		}
	}

	return matches
}

// clustersBuildingFolders treats each destination that is not a cluster as a folder, and returns the clusters
// that build one of these folders.
func clustersBuildingFolders(snapshot *repo.Snapshot, destinations []string) map[string]bool {
	clusters := map[string]bool{}
	for _, name := range destinations {
		isInCluster := func(doc *repo.Document) bool { return doc.Cluster == name }
		if name == "" || slices.ContainsFunc(snapshot.Documents, isInCluster) {
			continue
		}

		for _, doc := range snapshot.Documents {
			if !clusters[doc.Cluster] && doc.StartsFrom(name) {
				clusters[doc.Cluster] = true
			}
		}
	}

	return clusters
}

// mayApplyTo returns a filter for the clusters that may send objects to one of the destinations.
func (f *Fleet) mayApplyTo(destinations []string) func(cluster string) bool {
	// Argo CD can deploy to a destination from any cluster.
	mayUseArgoCD := len(f.options.Roots) > 0 || slices.ContainsFunc(f.documents, lint.IsArgoOwner)

	return func(cluster string) bool {
		if len(destinations) == 0 || mayUseArgoCD || cluster == "" {
			return true
		}

		// The name of a remote API server of Flux starts with the cluster that has its kubeconfig.
		return slices.ContainsFunc(destinations, func(name string) bool {
			return name == cluster || strings.HasPrefix(name, cluster+"/")
		})
	}
}

// skippedBuildNotes returns the summary lines about the HelmReleases and overlays that nothing applies.
func skippedBuildNotes(releaseFiles, overlays []string) []string {
	var notes []string
	if len(releaseFiles) > 0 {
		list := finding.List(slices.Compact(releaseFiles), maxListedNames)
		notes = append(notes, "HelmReleases left out because nothing applies their files: "+list)
	}

	if len(overlays) > 0 {
		const format = "overlays and Flux Kustomizations left out because nothing applies them: %d (%s); " +
			"print one with --cluster"
		notes = append(notes, fmt.Sprintf(format, len(overlays), finding.List(overlays, maxListedNames)))
	}

	return notes
}

// keepBuildFindings hides the warnings that do not explain missing objects. If a release is incomplete and no
// remaining finding says so, it adds a warning.
func keepBuildFindings(entry *lint.Entry) {
	entry.Hide(lint.ForValidate, func(_ int, found lint.Finding) bool {
		return !found.IsBlocking() && entry.Document.Problem == nil
	})

	if entry.Release == nil || slices.ContainsFunc(entry.Findings, lint.Finding.IsBlocking) {
		return
	}

	switch {
	case entry.Release.Rendered == nil:
		entry.Add(finding.Fault{
			Severity: finding.Warning,
			Code:     finding.RenderSkipped,
			Field:    "spec",
			Message:  "not rendered",
			Notes:    []string{"portcullis validate says why"},
		})
	case len(entry.Release.Missing) > 0:
		missingSources := strings.Join(entry.Release.Missing, ", ")
		entry.Add(finding.Fault{
			Severity: finding.Warning,
			Code:     finding.ReferenceMissing,
			Field:    "spec",
			Message:  "rendered without the values of " + missingSources + ", which are not known here",
		})
	}
}
