package config

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// Discover proposes a configuration: the clusters that start from a folder, and a cluster for each
// environment of a root chart.
func Discover(ctx context.Context, snapshot *repo.Snapshot, options lint.Options) (*Config, error) {
	surveyed := fleet.New(snapshot, options)
	if _, err := surveyed.Survey(ctx); err != nil {
		return nil, err
	}

	result := surveyed.Result()
	exclude := sampleFolders(snapshot, result)
	clusters := map[string]Cluster{}
	result.Unread = slices.DeleteFunc(result.Unread, func(u lint.UnreadValues) bool {
		return lint.IsAtOrBelow(u.Folder, exclude...)
	})
	leftovers := snapshot.UnappliedBuildNames()
	for name, paths := range entryPoints(snapshot) {
		if !lint.IsAtOrBelow(name, exclude...) && !isSample(name) && !slices.Contains(leftovers, name) {
			clusters[name] = Cluster{Name: name, Paths: slices.Sorted(maps.Keys(paths))}
		}
	}

	for _, e := range result.Entries {
		if folder := e.Document.ChartFolder; e.HasFollowedSources() && e.UsesGuessedValues() {
			clusters[folder] = Cluster{Name: folder, RootCharts: []RootChart{{Path: folder}}}
		}
	}

	// The values files of other charts are most likely read by the releases that an app of apps renders.
	nested := slices.ContainsFunc(result.Unread, func(u lint.UnreadValues) bool { return u.AppOfApps })
	for _, unread := range result.Unread {
		for _, name := range slices.Sorted(maps.Keys(unread.Files)) {
			if files := environmentFiles(unread.Files, name); files != nil && unread.AppOfApps == nested {
				cluster := clusters[name]
				cluster.Name, cluster.RootCharts = name, append(cluster.RootCharts, RootChart{
					Path:        unread.Folder,
					ValuesFiles: files,
				})
				clusters[name] = cluster
			}
		}
	}

	byName := func(a, b Cluster) int { return cmp.Compare(a.Name, b.Name) }
	return &Config{
		Version:             Version,
		Exclude:             exclude,
		Clusters:            slices.SortedFunc(maps.Values(clusters), byName),
		Severity:            map[finding.Code]Level{finding.DataLoss: Error},
		needsArgoCDClusters: slices.ContainsFunc(result.Entries, selectsUnknownClusters),
	}, nil
}

// NeedsArgoCDClusters reports whether Discover found an ApplicationSet whose clusters the repository does not tell.
func (c *Config) NeedsArgoCDClusters() bool { return c.needsArgoCDClusters }

func selectsUnknownClusters(e *lint.Entry) bool {
	return e.Object != nil && deploy.KindOf(e.Object) == argocd.KindApplicationSet &&
		e.ExpandApplicationSet().UnknownClusters() > 0
}

// entryPoints returns the files and folders that each named cluster starts from.
func entryPoints(snapshot *repo.Snapshot) map[string]map[string]bool {
	out := map[string]map[string]bool{}
	for _, d := range snapshot.Documents {
		var entry string
		switch by := d.AppliedBy(); {
		case by != nil && argocd.IsOwner(deploy.KindIn(by.Root().Object)):
			entry = by.EntryPoint()
		case isArgoRoot(d) && d.Built != nil:
			entry = d.Built.EntryPoint()
		case isArgoRoot(d):
			entry, _ = snapshot.Inside(d.File)
		case isEntryPoint(snapshot, d):
			entry = d.Cluster
		}

		if entry == "" || d.Cluster == "" {
			continue
		}
		if out[d.Cluster] == nil {
			out[d.Cluster] = map[string]bool{}
		}

		out[d.Cluster][entry] = true
	}

	for name, entries := range out {
		if isWholeFolder(snapshot, name, entries) {
			out[name] = map[string]bool{name: true} // It takes in the Applications that are added later.
		}
	}

	return out
}

// isWholeFolder reports whether the entry points of a cluster are all that the folder of that name holds.
func isWholeFolder(snapshot *repo.Snapshot, cluster string, entries map[string]bool) bool {
	files, _ := fs.ReadDir(snapshot.Files, cluster)
	isOther := func(file fs.DirEntry) bool { return !entries[path.Join(cluster, file.Name())] }
	return len(files) == len(entries) && !slices.ContainsFunc(files, isOther) &&
		!slices.ContainsFunc(files, fs.DirEntry.IsDir)
}

func isArgoRoot(d *repo.Document) bool {
	return d.AppliedBy() == nil && argocd.IsOwner(deploy.KindOf(&d.Unstructured))
}

// isSample is false for a folder such as clusters/docs, which is a cluster whatever its name.
func isSample(folder string) bool {
	if above := path.Dir(folder); convention.Clusters.Is(path.Base(above)) {
		folder = above
	}
	return convention.Samples.In(folder)
}

// isEntryPoint reports whether a document shows that its cluster starts from the folder of that name.
func isEntryPoint(snapshot *repo.Snapshot, d *repo.Document) bool {
	if d.Built == nil || !d.Built.AppliesOthers() {
		return false
	}
	if info, err := fs.Stat(snapshot.Files, d.Cluster); err != nil || !info.IsDir() {
		return false
	}
	return slices.ContainsFunc(d.Built.Inputs, func(name string) bool { return lint.IsAtOrBelow(name, d.Cluster) })
}

// environmentFiles returns the values files of an environment, shared ones first; nil for the name of a shared one.
func environmentFiles(files map[string]string, name string) []string {
	var out []string
	for _, shared := range convention.SharedValues.Names() {
		if file, ok := files[shared]; ok && len(files) > 1 {
			if shared == name {
				return nil
			}
			out = append(out, file)
		}
	}
	return append(out, files[name])
}

const severityHint = "\n\n# DataLoss also fails where something outside the files may save the data. Any code takes error, warning or \"off\"."

const argoCDHint = `
# Under argocd.clusters, list the clusters that are registered with Argo CD. ApplicationSets are then checked for each of them.
# argocd:
#   clusters:
#     - name: north
#       labels: {stage: prod}
`

const hints = `
# Without a Kubernetes version, what depends on it is only a warning. A cluster can set its own.
# kubeVersion: "1.34"

# exclude: [examples, "**/testdata"]

# repositories:
#   - url: https://git.example.com/team/charts
#     path: ../charts

# ignores:
#   - code: UnknownValue
#     key: region
#     reason: read by the deployment script
`

// Text returns the configuration as a file, with the other settings as comments.
func (c *Config) Text() ([]byte, error) {
	out := bytes.NewBufferString("# Configuration of portcullis. For a JSON schema, run: portcullis schema config\n")
	encoder := nodes.NewEncoder(out)
	encoder.SetIndent(2)
	if err := errors.Join(encoder.Encode(c), encoder.Close()); err != nil {
		return nil, fmt.Errorf("write the configuration: %w", err)
	}
	if c.needsArgoCDClusters {
		out.WriteString(argoCDHint)
	}
	const key = "\nseverity:\n"
	return append(bytes.Replace(out.Bytes(), []byte(key), []byte(severityHint+key), 1), hints...), nil
}
