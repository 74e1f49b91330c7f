package config

import (
	"cmp"
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// Discover proposes a first configuration for a repository. It lists the clusters that start from a file or folder,
// and a cluster for each environment of a root chart, which is a chart that no resource in the repository installs.
// Folders of samples are excluded.
func Discover(ctx context.Context, snapshot *repo.Snapshot, options lint.Options) (*Config, error) {
	run := fleet.New(snapshot, options)
	if _, err := run.Survey(ctx); err != nil {
		return nil, err
	}
	result := run.Result()

	excluded := sampleFolders(snapshot, result)
	result.Unread = slices.DeleteFunc(result.Unread, func(chart lint.UnreadValues) bool {
		return lint.IsAtOrBelow(chart.Folder, excluded...)
	})

	clusters := clustersFromEntryPoints(snapshot, excluded)
	addAppOfAppsClusters(clusters, result.Entries)
	addEnvironmentClusters(clusters, result.Unread)

	byName := func(a, b Cluster) int { return cmp.Compare(a.Name, b.Name) }
	return &Config{
		Version:             Version,
		Exclude:             excluded,
		Clusters:            slices.SortedFunc(maps.Values(clusters), byName),
		needsArgoCDClusters: slices.ContainsFunc(result.Entries, selectsUnknownClusters),
	}, nil
}

// NeedsArgoCDClusters reports whether Discover found an ApplicationSet whose clusters are not in the repository.
func (c *Config) NeedsArgoCDClusters() bool {
	return c.needsArgoCDClusters
}

func selectsUnknownClusters(entry *lint.Entry) bool {
	isApplicationSet := entry.Object != nil && deploy.KindOf(entry.Object) == argocd.KindApplicationSet
	return isApplicationSet && entry.ExpandApplicationSet().UnknownClusters() > 0
}

// clustersFromEntryPoints returns the clusters that start from files or folders, by name.
// It leaves out samples and the builds that nothing applies.
func clustersFromEntryPoints(snapshot *repo.Snapshot, excluded []string) map[string]Cluster {
	unapplied := snapshot.UnappliedBuildNames()

	clusters := map[string]Cluster{}
	for name, entryPoints := range entryPointsByCluster(snapshot) {
		if lint.IsAtOrBelow(name, excluded...) || isSampleCluster(name) || slices.Contains(unapplied, name) {
			continue
		}

		paths := slices.Sorted(maps.Keys(entryPoints))
		if containsExactly(snapshot, name, entryPoints) {
			// Naming the folder also covers the Applications that are added to it later.
			paths = []string{name}
		}
		clusters[name] = Cluster{Name: name, Paths: paths}
	}

	return clusters
}

// entryPointsByCluster returns the set of files and folders that each named cluster applies first.
func entryPointsByCluster(snapshot *repo.Snapshot) map[string]map[string]bool {
	byCluster := map[string]map[string]bool{}
	for _, document := range snapshot.Documents {
		entryPoint := findEntryPoint(snapshot, document)
		if entryPoint == "" || document.Cluster == "" {
			continue
		}

		if byCluster[document.Cluster] == nil {
			byCluster[document.Cluster] = map[string]bool{}
		}
		byCluster[document.Cluster][entryPoint] = true
	}

	return byCluster
}

// findEntryPoint returns the path that a document's cluster starts from, or "" if the document does not reveal it.
func findEntryPoint(snapshot *repo.Snapshot, document *repo.Document) string {
	applier := document.AppliedBy()
	isAppliedByArgoCD := applier != nil && argocd.IsOwner(deploy.KindIn(applier.Root().Object))
	isArgoCDRoot := applier == nil && argocd.IsOwner(deploy.KindOf(&document.Unstructured))

	switch {
	case isAppliedByArgoCD:
		return applier.EntryPoint()
	case isArgoCDRoot && document.Built != nil:
		return document.Built.EntryPoint()
	case isArgoCDRoot:
		file, _ := snapshot.Inside(document.File)
		return file
	case isApplierInClusterFolder(snapshot, document):
		return document.Cluster
	default:
		return ""
	}
}

// isApplierInClusterFolder reports whether a document applies other resources, as a Flux Kustomization does,
// and is built from the folder that its cluster is named after.
func isApplierInClusterFolder(snapshot *repo.Snapshot, document *repo.Document) bool {
	if document.Built == nil || !document.Built.AppliesOthers() {
		return false
	}

	info, err := fs.Stat(snapshot.Files, document.Cluster)
	if err != nil || !info.IsDir() {
		return false
	}

	return slices.ContainsFunc(document.Built.Inputs, func(input string) bool {
		return lint.IsAtOrBelow(input, document.Cluster)
	})
}

// containsExactly reports whether a folder contains the given files and nothing else.
func containsExactly(snapshot *repo.Snapshot, folder string, files map[string]bool) bool {
	children, _ := fs.ReadDir(snapshot.Files, folder) // A folder that does not exist counts as empty.
	for _, child := range children {
		if child.IsDir() || !files[path.Join(folder, child.Name())] {
			return false
		}
	}

	return len(children) == len(files)
}

// isSampleCluster reports whether a cluster's folder lies among samples, judging by its path.
// A folder such as clusters/docs is a real cluster, whatever its own name is.
func isSampleCluster(folder string) bool {
	parent := path.Dir(folder)
	if convention.Clusters.Is(path.Base(parent)) {
		return convention.Samples.In(parent)
	}
	return convention.Samples.In(folder)
}

// addAppOfAppsClusters adds a cluster for each root chart that renders Applications whose sources were built.
func addAppOfAppsClusters(clusters map[string]Cluster, entries []*lint.Entry) {
	for _, entry := range entries {
		if entry.HasFollowedSources() && entry.UsesGuessedValues() {
			folder := entry.Document.ChartFolder
			clusters[folder] = Cluster{Name: folder, RootCharts: []RootChart{{Path: folder}}}
		}
	}
}

// addEnvironmentClusters treats each values file that no release reads as an environment,
// and adds its chart to the cluster of that name.
func addEnvironmentClusters(clusters map[string]Cluster, charts []lint.UnreadValues) {
	hasAppOfApps := slices.ContainsFunc(charts, func(chart lint.UnreadValues) bool { return chart.AppOfApps })

	for _, chart := range charts {
		// The releases that an app of apps renders most likely read the values files of the other charts.
		if hasAppOfApps && !chart.AppOfApps {
			continue
		}

		for _, environment := range slices.Sorted(maps.Keys(chart.Files)) {
			files := environmentFiles(chart.Files, environment)
			if files == nil {
				continue
			}

			cluster := clusters[environment]
			cluster.Name = environment
			cluster.RootCharts = append(cluster.RootCharts, RootChart{Path: chart.Folder, ValuesFiles: files})
			clusters[environment] = cluster
		}
	}
}

// environmentFiles returns the values files of an environment, starting with shared files such as "common".
// It returns nil if the name itself belongs to a shared file, unless that is the chart's only file.
func environmentFiles(filesByName map[string]string, environment string) []string {
	var files []string
	for _, sharedName := range convention.SharedValues.Names() {
		file, exists := filesByName[sharedName]
		if !exists || len(filesByName) == 1 {
			continue
		}
		if sharedName == environment {
			return nil
		}
		files = append(files, file)
	}

	return append(files, filesByName[environment])
}
