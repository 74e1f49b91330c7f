package config

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argoinstall"
)

// ArgoCD is what only the installation of Argo CD knows.
type ArgoCD struct {
	Version      string          `yaml:"version,omitempty" doc:"Version of Argo CD, which decides between Helm 3 and 4. Default: the one that the repository installs."`
	FileGlobbing string          `yaml:"fileGlobbing,omitempty" doc:"How the Git files generator matches: new or old. Default: what the repository sets, else old."`
	Clusters     []ArgoCDCluster `yaml:"clusters,omitempty" doc:"All clusters that are registered with Argo CD. Default: the cluster Secrets of the repository."`
}

// ArgoCDCluster says what the Secret of a cluster would.
type ArgoCDCluster struct {
	Name        string            `yaml:"name" doc:"Name in Argo CD."`
	Server      string            `yaml:"server,omitempty" doc:"Address of the API server. Default: unknown, except for in-cluster."`
	Project     string            `yaml:"project,omitempty" doc:"Project that the cluster is scoped to."`
	Labels      map[string]string `yaml:"labels,omitempty" doc:"Labels of its Secret, which selectors match."`
	Annotations map[string]string `yaml:"annotations,omitempty" doc:"Annotations of its Secret."`
}

// Settings returns what was declared.
func (a ArgoCD) Settings() argoinstall.Settings {
	out := argoinstall.Settings{Version: a.Version}
	if a.FileGlobbing != "" {
		out.NewGlobbing = new(a.FileGlobbing == "new")
	}
	if a.Clusters != nil {
		out.Clusters = make([]applicationset.Cluster, len(a.Clusters))
	}

	for i, c := range a.Clusters {
		server := applicationset.Placeholder("server of " + c.Name)
		if c.Name == argocd.LocalName {
			server = argocd.LocalServer
		}
		out.Clusters[i] = applicationset.Cluster{
			Name:        c.Name,
			Server:      cmp.Or(c.Server, server),
			Project:     c.Project,
			Labels:      c.Labels,
			Annotations: c.Annotations,
		}
	}

	return out
}

func (p *parser) argoCD() {
	if version := p.ArgoCD.Version; version != "" && !argoinstall.IsVersion(version) {
		p.problem("argocd.version", "invalid version %q; use one such as 3.4", version)
	}
	if globbing := p.ArgoCD.FileGlobbing; globbing != "" && globbing != "new" && globbing != "old" {
		p.problem("argocd.fileGlobbing", "must be new or old, not %q", globbing)
	}

	names := map[string]bool{}
	for i, cluster := range p.ArgoCD.Clusters {
		field := item("argocd.clusters", i)
		if names[cluster.Name] {
			p.problem(field+".name", "another cluster is named %q", cluster.Name)
		}
		names[cluster.Name] = true
		for _, key := range slices.Sorted(maps.Keys(cluster.Labels)) {
			if len(validation.IsQualifiedName(key))+len(validation.IsValidLabelValue(cluster.Labels[key])) > 0 {
				p.problem(field+".labels", "%s=%s is not a valid label", key, cluster.Labels[key])
			}
		}
	}
}
