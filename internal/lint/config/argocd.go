package config

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argoinstall"
)

// The values of ArgoCD.FileGlobbing.
const (
	newGlobbing = "new"
	oldGlobbing = "old"
)

// ArgoCD is the "argocd" section of the configuration file. It supplies facts about the Argo CD installation
// that affect the checks and may be missing from the repository.
type ArgoCD struct {
	Version      string          `yaml:"version,omitempty" doc:"Version of Argo CD, which decides between Helm 3 and 4. Default: the one that the repository installs."`
	FileGlobbing string          `yaml:"fileGlobbing,omitempty" doc:"How the Git files generator matches: new or old. Default: what the repository sets, else old."`
	Clusters     []ArgoCDCluster `yaml:"clusters,omitempty" doc:"All clusters that are registered with Argo CD. Default: the cluster Secrets of the repository."`
}

// ArgoCDCluster describes a cluster that is registered with Argo CD. It takes the place of the cluster's Secret
// when an ApplicationSet selects clusters.
type ArgoCDCluster struct {
	Name        string            `yaml:"name" doc:"Name in Argo CD."`
	Server      string            `yaml:"server,omitempty" doc:"Address of the API server. Default: unknown, except for in-cluster."`
	Project     string            `yaml:"project,omitempty" doc:"Project that the cluster is scoped to."`
	Labels      map[string]string `yaml:"labels,omitempty" doc:"Labels of its Secret, which selectors match."`
	Annotations map[string]string `yaml:"annotations,omitempty" doc:"Annotations of its Secret."`
}

// Settings converts the section to installation settings. Omitted settings keep their zero value,
// so an omitted list of clusters stays distinct from an empty list.
func (a ArgoCD) Settings() argoinstall.Settings {
	settings := argoinstall.Settings{Version: a.Version}
	if a.FileGlobbing != "" {
		settings.NewGlobbing = new(a.FileGlobbing == newGlobbing)
	}
	if a.Clusters == nil {
		return settings
	}

	settings.Clusters = make([]applicationset.Cluster, len(a.Clusters))
	for i, cluster := range a.Clusters {
		settings.Clusters[i] = applicationset.Cluster{
			Name:        cluster.Name,
			Server:      cluster.serverAddress(),
			Project:     cluster.Project,
			Labels:      cluster.Labels,
			Annotations: cluster.Annotations,
		}
	}

	return settings
}

// serverAddress returns the address of the cluster's API server, or a placeholder if it is unknown.
func (c ArgoCDCluster) serverAddress() string {
	switch {
	case c.Server != "":
		return c.Server
	case c.Name == argocd.LocalName:
		return argocd.LocalServer
	default:
		return applicationset.Placeholder("server of " + c.Name)
	}
}

// validateArgoCD records an error for each invalid setting of the "argocd" section.
func (p *parser) validateArgoCD(section ArgoCD) {
	if section.Version != "" && !argoinstall.IsVersion(section.Version) {
		p.addError("argocd.version", "invalid version %q; use one such as 3.4", section.Version)
	}

	globbing := section.FileGlobbing
	if globbing != "" && globbing != newGlobbing && globbing != oldGlobbing {
		p.addError("argocd.fileGlobbing", "must be new or old, not %q", globbing)
	}

	seenNames := map[string]bool{}
	for i, cluster := range section.Clusters {
		field := itemField("argocd.clusters", i)
		if seenNames[cluster.Name] {
			p.addError(field+".name", "another cluster is named %q", cluster.Name)
		}
		seenNames[cluster.Name] = true

		p.validateLabels(field+".labels", cluster.Labels)
	}
}

// validateLabels rejects labels that Kubernetes would not accept on a cluster Secret.
func (p *parser) validateLabels(field string, labels map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		keyErrors := validation.IsQualifiedName(key)
		valueErrors := validation.IsValidLabelValue(labels[key])
		if len(keyErrors) > 0 || len(valueErrors) > 0 {
			p.addError(field, "%s=%s is not a valid label", key, labels[key])
		}
	}
}
