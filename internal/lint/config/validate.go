package config

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// validate checks the decoded configuration for mistakes that its types cannot rule out, such as an invalid version
// or a missing path, and records an error for each. It also normalizes the Kubernetes versions.
func (p *parser) validate() {
	config := p.config
	config.KubeVersion = p.normalizeKubeVersion("kubeVersion", config.KubeVersion)
	p.validateAPIVersions("apiVersions", config.APIVersions)
	p.validateFluxVersion("fluxVersion", config.FluxVersion)
	p.validateArgoCD(config.ArgoCD)
	p.validateProviders("providers", config.Providers)

	seenNames := map[string]bool{}
	for i, cluster := range config.Clusters {
		field := itemField("clusters", i)
		if seenNames[cluster.Name] {
			p.addError(field+".name", "another cluster is named %q", cluster.Name)
		}
		seenNames[cluster.Name] = true

		p.validateCluster(field, &config.Clusters[i])
	}

	for i, pattern := range config.Exclude {
		p.validateExclude(itemField("exclude", i), pattern)
	}
	for i, ignore := range config.Ignores {
		p.validateIgnore(itemField("ignores", i), ignore)
	}
}

func (p *parser) validateCluster(field string, cluster *Cluster) {
	if len(cluster.Paths) == 0 && len(cluster.RootCharts) == 0 {
		p.addError(field, "paths or rootCharts is required")
	}

	cluster.KubeVersion = p.normalizeKubeVersion(field+".kubeVersion", cluster.KubeVersion)
	p.validateAPIVersions(field+".apiVersions", cluster.APIVersions)
	p.validateFluxVersion(field+".fluxVersion", cluster.FluxVersion)
	p.validateProviders(field+".providers", cluster.Providers)

	for i, entryPoint := range cluster.Paths {
		p.validatePathExists(itemField(field+".paths", i), entryPoint)
	}
	for i, root := range cluster.RootCharts {
		p.validateRootChart(itemField(field+".rootCharts", i), root)
	}
}

func (p *parser) validateRootChart(field string, root RootChart) {
	p.validatePathExists(field+".path", path.Join(root.Path, "Chart.yaml"))
	for i, file := range root.ValuesFiles {
		p.validatePathExists(itemField(field+".valuesFiles", i), file)
	}
}

// validateExclude rejects negation and backslashes, which would be matched literally.
func (p *parser) validateExclude(field, pattern string) {
	if strings.HasPrefix(pattern, "!") || strings.Contains(pattern, `\`) {
		p.addError(field, "a pattern has / between folders and may use *, ** and ?, but not ! or a backslash")
	}
}

func (p *parser) validateIgnore(field string, ignore Ignore) {
	hasOnlyReason := ignore == Ignore{Reason: ignore.Reason}
	if hasOnlyReason {
		p.addError(field, "would ignore everything; set code, file, resource, cluster or key")
	}

	routes := gitlabchart.RouteNames()
	if ignore.Route != "" && !slices.Contains(routes, ignore.Route) {
		p.addError(field+".route", "unknown route %q; use one of %s", ignore.Route, strings.Join(routes, ", "))
	}
}

// normalizeKubeVersion returns a version as chart templates see it, such as "v1.34.0" for "1.34".
// It records an error if the version is invalid.
func (p *parser) normalizeKubeVersion(field, version string) string {
	if version == "" {
		return ""
	}

	normalized, valid := lint.KubeVersion(version)
	if !valid {
		p.addError(field, "invalid version %q; use one such as 1.34", version)
	}
	return normalized
}

func (p *parser) validateAPIVersions(field string, apiVersions []string) {
	for i, api := range apiVersions {
		if !lint.IsAPI(api) {
			p.addError(itemField(field, i), "invalid API %q; use group/version or group/version/Kind", api)
		}
	}
}

func (p *parser) validateFluxVersion(field, version string) {
	if version == "" {
		return
	}
	if _, valid := flux.ParseVersion(version); !valid {
		p.addError(field, "invalid version %q; use one such as 2.9", version)
	}
}

// validatePathExists rejects a path that is not in the repository, because its cluster would silently be empty.
func (p *parser) validatePathExists(field, configuredPath string) {
	repoPath := p.config.repoPath(configuredPath)
	if !fs.ValidPath(repoPath) {
		p.addError(field, "%q is outside the repository", configuredPath)
		return
	}

	if _, err := fs.Stat(p.repository, repoPath); err != nil {
		p.addError(field, "%q does not exist in the repository", repoPath)
	}
}
