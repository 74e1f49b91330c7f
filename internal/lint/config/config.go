// Package config reads .portcullis.yaml, which describes a repository's clusters and the findings that it accepts.
// It applies the file's severities and ignores, and the ignore comments in manifests, to the result of a run.
// Only the CLI uses this package, so the configuration never affects the webhooks.
package config

import (
	"cmp"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

const (
	// FileName is the name of the configuration file.
	FileName = ".portcullis.yaml"
	// Version is the format version that this build reads and writes.
	Version = 1
)

// Config is the content of the configuration file. The zero value is valid and configures nothing.
//
// The parser and the JSON schema are derived from the struct tags: a field without omitempty is required,
// and the doc tag becomes the field's description.
type Config struct {
	Version      int                    `yaml:"version" doc:"Format version."`
	KubeVersion  string                 `yaml:"kubeVersion,omitempty" doc:"Kubernetes version of clusters that set none."`
	APIVersions  []string               `yaml:"apiVersions,omitempty" doc:"APIs that all clusters serve besides the built-in ones: group/version or group/version/Kind."`
	FluxVersion  string                 `yaml:"fluxVersion,omitempty" doc:"Flux version of clusters that set none. Default: the one that the repository installs."`
	Clusters     []Cluster              `yaml:"clusters,omitempty" doc:"Clusters and what they apply."`
	ArgoCD       ArgoCD                 `yaml:"argocd,omitempty" doc:"What the repository does not say about Argo CD."`
	Exclude      []string               `yaml:"exclude,omitempty" doc:"Paths or patterns that are checked only if something else uses them."`
	Repositories []Repository           `yaml:"repositories,omitempty" doc:"Local checkouts of other Git repositories."`
	Providers    []Provider             `yaml:"providers,omitempty" doc:"Objects that all clusters have and no manifest holds."`
	Severity     map[finding.Code]Level `yaml:"severity,omitempty" doc:"Severity per finding code."`
	Ignores      []Ignore               `yaml:"ignores,omitempty" doc:"Accepted findings. All fields of an entry must match."`

	// file is the file's name in messages. It is empty if no file was read.
	file string
	// dir is the repository folder that the configured paths are relative to.
	dir string
	// fieldLines maps a field, such as "ignores[0]", to its line in the file.
	fieldLines map[string]int
	// needsArgoCDClusters is set by Discover if an ApplicationSet selects unknown clusters.
	needsArgoCDClusters bool
}

// Cluster lists the paths that one cluster applies, and the facts about it that the repository does not contain.
type Cluster struct {
	Name        string            `yaml:"name" doc:"Name in reports."`
	Paths       []string          `yaml:"paths,omitempty,flow" doc:"Entry points: the folders and files that are applied first."`
	KubeVersion string            `yaml:"kubeVersion,omitempty" doc:"Kubernetes version."`
	APIVersions []string          `yaml:"apiVersions,omitempty" doc:"Further APIs that this cluster serves."`
	FluxVersion string            `yaml:"fluxVersion,omitempty" doc:"Flux version."`
	Variables   map[string]string `yaml:"variables,omitempty" doc:"Flux postBuild variables that are not in the repository."`
	Providers   []Provider        `yaml:"providers,omitempty" doc:"Further objects that this cluster has and no manifest holds."`
	RootCharts  []RootChart       `yaml:"rootCharts,omitempty" doc:"Charts that are installed from outside the repository, such as an app of apps."`
}

// RootChart is a Helm release that no resource in the repository declares, such as a chart installed by hand.
type RootChart struct {
	Path        string         `yaml:"path" doc:"Folder of the chart."`
	ValuesFiles []string       `yaml:"valuesFiles,omitempty,flow" doc:"Values files, as for helm -f."`
	Values      map[string]any `yaml:"values,omitempty" doc:"Values above those of the files."`
	ReleaseName string         `yaml:"releaseName,omitempty" doc:"Release name. Default: the name of the folder."`
	Namespace   string         `yaml:"namespace,omitempty" doc:"Release namespace. Default: the name of the folder."`
}

// Repository maps the URL of a Git repository to a local checkout.
type Repository struct {
	URL  string `yaml:"url" doc:"Git URL as resources name it."`
	Path string `yaml:"path" doc:"Folder of the checkout; . for a fork or mirror of this repository."`
}

// Level is the configured severity of a finding code.
type Level string

// The levels that a finding code can be set to. Off hides its findings.
const (
	Error   Level = "error"
	Warning Level = "warning"
	Off     Level = "off"
)

// Ignore accepts the findings that match all of its conditions. An empty field matches any finding.
type Ignore struct {
	Code     finding.Code `yaml:"code,omitempty" doc:"Finding code."`
	File     string       `yaml:"file,omitempty" doc:"File, folder or pattern where the finding is reported."`
	Resource string       `yaml:"resource,omitempty" doc:"Resource or rendered object as Kind namespace/name; * matches any text."`
	Cluster  string       `yaml:"cluster,omitempty" doc:"Cluster name; * matches any text."`
	Key      string       `yaml:"key,omitempty" doc:"Values key or field, with everything below it; * matches any text."`
	Route    string       `yaml:"route,omitempty" doc:"One route of GitLab: http, ssh, registry, kas or pages."`
	Reason   string       `yaml:"reason" doc:"Why the finding is accepted."`
}

// Target returns a cluster's Kubernetes version, which may be empty, and the APIs that it serves
// in addition to the built-in APIs.
func (c *Config) Target(clusterName string) (kubeVersion string, apiVersions []string) {
	cluster := c.findCluster(clusterName)
	if cluster == nil {
		return c.KubeVersion, c.APIVersions
	}

	return cmp.Or(cluster.KubeVersion, c.KubeVersion), slices.Concat(c.APIVersions, cluster.APIVersions)
}

// Flux returns the Flux version that is configured for a cluster, or the zero value.
func (c *Config) Flux(clusterName string) flux.Version {
	configured := c.FluxVersion
	if cluster := c.findCluster(clusterName); cluster != nil && cluster.FluxVersion != "" {
		configured = cluster.FluxVersion
	}

	version, _ := flux.ParseVersion(configured) // Read has already rejected invalid versions.
	version.AnyPatch = strings.Count(configured, ".") == 1
	return version
}

// NamesCluster reports whether a configured cluster has the name, or an ignore's cluster pattern matches it.
func (c *Config) NamesCluster(name string) bool {
	if c.findCluster(name) != nil {
		return true
	}

	return slices.ContainsFunc(c.Ignores, func(ignore Ignore) bool {
		return ignore.Cluster != "" && textPattern(ignore.Cluster, endOfText).MatchString(name)
	})
}

// Roots returns the root charts that lie at or below one of the given repository paths.
func (c *Config) Roots(selectedPaths []string) []lint.RootChart {
	var roots []lint.RootChart
	for _, cluster := range c.Clusters {
		for _, root := range cluster.RootCharts {
			folder := c.repoPath(root.Path)
			if !lint.IsAtOrBelow(folder, selectedPaths...) {
				continue
			}

			roots = append(roots, lint.RootChart{
				Cluster:     cluster.Name,
				Folder:      folder,
				Name:        root.ReleaseName,
				Namespace:   root.Namespace,
				ValuesFiles: c.repoPaths(root.ValuesFiles),
				Values:      root.Values,
			})
		}
	}

	return roots
}

// Builds returns the clusters that have an entry point at or below one of the given repository paths.
func (c *Config) Builds(selectedPaths []string) []build.Cluster {
	isSelected := func(entryPoint string) bool { return lint.IsAtOrBelow(entryPoint, selectedPaths...) }

	var clusters []build.Cluster
	for _, cluster := range c.Clusters {
		paths := c.repoPaths(cluster.Paths)
		if slices.ContainsFunc(paths, isSelected) {
			clusters = append(clusters, build.Cluster{Name: cluster.Name, Paths: paths, Variables: cluster.Variables})
		}
	}

	return clusters
}

// Checkouts maps each configured Git URL to its folder, which is absolute or relative to the repository root.
func (c *Config) Checkouts() map[string]string {
	folders := map[string]string{}
	for _, repository := range c.Repositories {
		folder := repository.Path
		if !filepath.IsAbs(folder) {
			folder = c.repoPath(folder)
		}
		folders[repository.URL] = folder
	}

	return folders
}

// Excluded returns a function that reports whether a repository path is excluded from the checks.
// Configuration files are always excluded, because they are not manifests.
func (c *Config) Excluded() func(name string) bool {
	patterns := append(c.repoPaths(c.Exclude), "**/.portcullis.y*ml")
	return filePattern(patterns...).MatchString
}

// findCluster returns the configured cluster with the given name, or nil.
func (c *Config) findCluster(name string) *Cluster {
	for i := range c.Clusters {
		if c.Clusters[i].Name == name {
			return &c.Clusters[i]
		}
	}
	return nil
}

// repoPath converts a configured path to a path from the repository root.
func (c *Config) repoPath(configured string) string {
	return path.Join(c.dir, configured)
}

func (c *Config) repoPaths(configured []string) []string {
	paths := make([]string, len(configured))
	for i, name := range configured {
		paths[i] = c.repoPath(name)
	}
	return paths
}

// filePattern compiles globs into an expression that matches their paths and everything below them.
// Only ** matches across folders: "**/testdata" matches "apps/web/testdata/a.yaml", and "*/testdata" does not.
func filePattern(globs ...string) *regexp.Regexp {
	wildcards := strings.NewReplacer(
		`\*\*/`, `(.*/)?`,
		`\*\*`, `.*`,
		`\*`, `[^/]*`,
		`\?`, `[^/]`,
	)

	alternatives := make([]string, len(globs))
	for i, glob := range globs {
		if glob == "." {
			glob = "**"
		}
		quoted := regexp.QuoteMeta(strings.TrimSuffix(glob, "/**"))
		alternatives[i] = wildcards.Replace(quoted)
	}

	return regexp.MustCompile(`^(` + strings.Join(alternatives, "|") + `)(/|$)`)
}
