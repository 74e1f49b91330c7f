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

// validate checks what the types do not say. A path that does not exist is refused, since its
// cluster would silently be empty.
func (p *parser) validate() {
	p.target("", &p.KubeVersion, p.APIVersions)
	p.fluxVersion("fluxVersion", p.FluxVersion)
	p.argoCD()
	p.providers("providers", p.Providers)
	names := map[string]bool{}
	for i, cluster := range p.Clusters {
		field := item("clusters", i)
		if names[cluster.Name] {
			p.problem(field+".name", "another cluster is named %q", cluster.Name)
		}

		names[cluster.Name] = true
		if len(cluster.Paths)+len(cluster.RootCharts) == 0 {
			p.problem(field, "paths or rootCharts is required")
		}

		p.target(field+".", &p.Clusters[i].KubeVersion, cluster.APIVersions)
		p.fluxVersion(field+".fluxVersion", cluster.FluxVersion)
		p.providers(field+".providers", cluster.Providers)
		for j, name := range cluster.Paths {
			p.exists(item(field+".paths", j), name)
		}

		for j, root := range cluster.RootCharts {
			p.rootChart(item(field+".rootCharts", j), root)
		}
	}

	for i, pattern := range p.Exclude {
		if strings.HasPrefix(pattern, "!") || strings.Contains(pattern, `\`) {
			p.problem(
				item("exclude", i),
				"a pattern has / between folders and may use *, ** and ?, but not ! or a backslash",
			)
		}
	}

	for i, ignore := range p.Ignores {
		if ignore == (Ignore{Reason: ignore.Reason}) {
			p.problem(item("ignores", i), "would ignore everything; set code, file, resource, cluster or key")
		}
		p.checkRoute(item("ignores", i)+".route", ignore.Route)
	}
}

func (p *parser) checkRoute(field, route string) {
	known := gitlabchart.RouteNames()
	if route != "" && !slices.Contains(known, route) {
		p.problem(field, "unknown route %q; use one of %s", route, strings.Join(known, ", "))
	}
}

func (p *parser) rootChart(field string, root RootChart) {
	p.exists(field+".path", path.Join(root.Path, "Chart.yaml"))
	for i, name := range root.ValuesFiles {
		p.exists(item(field+".valuesFiles", i), name)
	}
}

func (p *parser) target(prefix string, kubeVersion *string, apiVersions []string) {
	if *kubeVersion != "" {
		full, ok := lint.KubeVersion(*kubeVersion)
		if !ok {
			p.problem(prefix+"kubeVersion", "invalid version %q; use one such as 1.34", *kubeVersion)
		}
		*kubeVersion = full
	}
	for i, api := range apiVersions {
		if !lint.IsAPI(api) {
			p.problem(item(prefix+"apiVersions", i), "invalid API %q; use group/version or group/version/Kind", api)
		}
	}
}

func (p *parser) fluxVersion(field, text string) {
	if _, ok := flux.ParseVersion(text); !ok && text != "" {
		p.problem(field, "invalid version %q; use one such as 2.9", text)
	}
}

func (p *parser) exists(field, name string) {
	if !fs.ValidPath(p.path(name)) {
		p.problem(field, "%q is outside the repository", name)
	} else if _, err := fs.Stat(p.files, p.path(name)); err != nil {
		p.problem(field, "%q does not exist in the repository", p.path(name))
	}
}
