// Package config reads .portcullis.yaml and applies its severities and ignores, and inline ones, to a result.
// Only the command uses it: nothing here affects the webhooks.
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
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

const (
	// FileName is the name of the configuration file.
	FileName = ".portcullis.yaml"
	// Version is the format version that this build reads and writes.
	Version = 1
)

// Config is the content of the file. The zero value configures nothing. A field without omitempty is required.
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

	// file is the name in messages, dir the folder of the repository that paths start from, and
	// lines the line of each field.
	file, dir string
	lines     map[string]int
	// needsArgoCDClusters is set by Discover.
	needsArgoCDClusters bool
}

// Cluster is what one cluster applies, and what only that cluster knows.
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

// RootChart is a release that no resource of the repository declares.
type RootChart struct {
	Path        string         `yaml:"path" doc:"Folder of the chart."`
	ValuesFiles []string       `yaml:"valuesFiles,omitempty,flow" doc:"Values files, as for helm -f."`
	Values      map[string]any `yaml:"values,omitempty" doc:"Values above those of the files."`
	ReleaseName string         `yaml:"releaseName,omitempty" doc:"Release name. Default: the name of the folder."`
	Namespace   string         `yaml:"namespace,omitempty" doc:"Release namespace. Default: the name of the folder."`
}

// Repository maps a Git URL to a checkout.
type Repository struct {
	URL  string `yaml:"url" doc:"Git URL as resources name it."`
	Path string `yaml:"path" doc:"Folder of the checkout; . for a fork or mirror of this repository."`
}

// Level is a severity, or off.
type Level string

// The levels.
const (
	Error   Level = "error"
	Warning Level = "warning"
	Off     Level = "off"
)

// Ignore accepts the findings that match all of its fields.
type Ignore struct {
	Code     finding.Code `yaml:"code,omitempty" doc:"Finding code."`
	File     string       `yaml:"file,omitempty" doc:"File, folder or pattern where the finding is reported."`
	Resource string       `yaml:"resource,omitempty" doc:"Resource or rendered object as Kind namespace/name; * matches any text."`
	Cluster  string       `yaml:"cluster,omitempty" doc:"Cluster name; * matches any text."`
	Key      string       `yaml:"key,omitempty" doc:"Values key or field, with everything below it; * matches any text."`
	Route    string       `yaml:"route,omitempty" doc:"One route of GitLab: http, ssh, registry, kas or pages."`
	Reason   string       `yaml:"reason" doc:"Why the finding is accepted."`
}

// path returns a path of the file as a name in the repository.
func (c *Config) path(p string) string { return path.Join(c.dir, p) }

func (c *Config) paths(list []string) []string {
	out := make([]string, len(list))
	for i, p := range list {
		out[i] = c.path(p)
	}
	return out
}

// Target returns the Kubernetes version, which may be empty, and the additional APIs of a cluster.
func (c *Config) Target(cluster string) (kubeVersion string, apiVersions []string) {
	if i := slices.IndexFunc(c.Clusters, func(one Cluster) bool { return one.Name == cluster }); i >= 0 {
		return cmp.Or(c.Clusters[i].KubeVersion, c.KubeVersion), slices.Concat(c.APIVersions, c.Clusters[i].APIVersions)
	}
	return c.KubeVersion, c.APIVersions
}

// Flux returns the version of Flux that is configured for a cluster, or the zero value.
func (c *Config) Flux(cluster string) flux.Version {
	text := c.FluxVersion
	if i := slices.IndexFunc(c.Clusters, func(one Cluster) bool { return one.Name == cluster }); i >= 0 {
		text = cmp.Or(c.Clusters[i].FluxVersion, text)
	}
	version, _ := flux.ParseVersion(text) // An invalid one was refused when the file was read.
	return version
}

// Roots returns the root charts that lie below the given names.
func (c *Config) Roots(below []string) []lint.RootChart {
	var out []lint.RootChart
	for _, cluster := range c.Clusters {
		for _, r := range cluster.RootCharts {
			if !lint.IsAtOrBelow(c.path(r.Path), below...) {
				continue
			}
			out = append(out, lint.RootChart{
				Cluster: cluster.Name,
				Folder:  c.path(r.Path),
				Install: gitops.Install{
					Name:        r.ReleaseName,
					Namespace:   r.Namespace,
					ValuesFiles: c.paths(r.ValuesFiles),
					Values:      r.Values,
				},
			})
		}
	}

	return out
}

// Builds returns the clusters that have an entry point below the given names.
func (c *Config) Builds(below []string) []build.Cluster {
	var out []build.Cluster
	for _, cluster := range c.Clusters {
		if slices.ContainsFunc(c.paths(cluster.Paths), func(p string) bool { return lint.IsAtOrBelow(p, below...) }) {
			out = append(out, build.Cluster{
				Name:      cluster.Name,
				Paths:     c.paths(cluster.Paths),
				Variables: cluster.Variables,
			})
		}
	}
	return out
}

// Checkouts returns the folder of each mapped URL, absolute or from the root of the repository.
func (c *Config) Checkouts() map[string]string {
	out := map[string]string{}
	for _, r := range c.Repositories {
		out[r.URL] = r.Path
		if !filepath.IsAbs(r.Path) {
			out[r.URL] = c.path(r.Path)
		}
	}
	return out
}

// Excluded returns a function that reports whether a name in the repository is excluded.
// Configuration files always are.
func (c *Config) Excluded() func(name string) bool {
	return filePattern(append(c.paths(c.Exclude), "**/.portcullis.y*ml")...).MatchString
}

// filePattern matches the given paths and what is below them. Only ** matches across folders.
func filePattern(patterns ...string) *regexp.Regexp {
	parts := make([]string, len(patterns))
	for i, p := range patterns {
		if p == "." {
			p = "**"
		}
		parts[i] = strings.NewReplacer(`\*\*/`, `(.*/)?`, `\*\*`, `.*`, `\*`, `[^/]*`, `\?`, `[^/]`).
			Replace(regexp.QuoteMeta(strings.TrimSuffix(p, "/**")))
	}
	return regexp.MustCompile(`^(` + strings.Join(parts, "|") + `)(/|$)`)
}
