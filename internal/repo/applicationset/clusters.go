package applicationset

import (
	"maps"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Controller describes the Argo CD installation that expands an ApplicationSet, as far as the repository shows it.
// The zero value means that nothing is known.
type Controller struct {
	// Clusters are the clusters that are known to be registered with Argo CD.
	Clusters []Cluster
	// Complete is true if no other cluster is registered.
	Complete bool
	// More is true if other clusters are certainly registered.
	More bool
	// NewGlobbing is true if a "*" in the path of a Git files generator does not match a slash.
	NewGlobbing bool
}

// APIServer returns the registered name of a destination, which may be written as a name or as a server URL.
// The result is empty for the cluster that Argo CD runs in. An unregistered destination is returned unchanged.
func (c Controller) APIServer(destination string) string {
	for _, cluster := range c.Clusters {
		if cluster.Name == "" || HasMark(cluster.Name) || HasMark(cluster.Server) {
			continue
		}

		sameServer := strings.TrimSuffix(destination, "/") == strings.TrimSuffix(cluster.Server, "/")
		if sameServer || destination == cluster.Name {
			return argocd.Destination{Name: cluster.Name, Server: cluster.Server}.APIServer()
		}
	}
	return destination
}

// Cluster is a cluster that is registered with Argo CD. A value that the repository does not show is a Placeholder.
type Cluster struct {
	Name        string
	Server      string
	Project     string
	Labels      map[string]string
	Annotations map[string]string
}

// secretLabels returns the labels of the cluster's Secret, against which a selector is matched.
func (c Cluster) secretLabels() map[string]string {
	labels := map[string]string{argocd.LabelSecretType: "cluster"}
	maps.Copy(labels, c.Labels)
	return labels
}

// generateClusters runs a clusters generator, which yields one set of parameters for each selected cluster.
//
// If the repository may not show the selected clusters, a cluster of placeholders is added, so that the template is
// still checked.
func (e *expansion) generateClusters(field string, config map[string]any, outer parameters) []parameters {
	selector := table(config["selector"])
	if !e.validateSelector(field+".selector", selector, requirement.validateForLabels) {
		return nil
	}

	clusters := e.selectKnownClusters(selector)
	maySelectOnlyUnknown := len(clusters) == 0 && !e.controller.Complete
	if maySelectOnlyUnknown || e.controller.More {
		clusters = append(clusters, e.placeholderCluster(selector))
		e.out.Unknown = append(e.out.Unknown, field)
	}

	clusters = e.addGeneratorValues(field, clusters, config, outer)
	if config["flatList"] == true {
		return []parameters{asFlatList(clusters)}
	}
	return clusters
}

// asFlatList implements the option flatList, which passes all clusters to one Application as the parameter "clusters".
func asFlatList(clusters []parameters) parameters {
	items := make([]map[string]any, len(clusters))
	hasLocal := false
	for i, cluster := range clusters {
		if cluster.assumed {
			return unknownParameters("clusters")
		}
		items[i] = cluster.values
		hasLocal = hasLocal || cluster.localWithoutSecret
	}

	return parameters{values: map[string]any{"clusters": items}, localWithoutSecret: hasLocal}
}

// placeholderCluster represents the selected clusters that the repository does not show. The selector reveals some of
// their labels: with "matchLabels: {env: prod}", the label env of each is "prod".
func (e *expansion) placeholderCluster(selector map[string]any) parameters {
	cluster := unknownParameters(
		"name",
		"nameNormalized",
		"server",
		"project",
		"metadata.labels",
		"metadata.annotations",
	)

	labels := map[string]string{}
	for _, required := range parseSelector(selector) {
		allowsOneValue := required.operator == operatorIn && len(required.values) == 1
		if allowsOneValue && !values.Unknown(text(required.values[0])) {
			labels[required.key] = text(required.values[0])
		}
	}
	if len(labels) == 0 {
		return cluster
	}

	cluster.values["metadata"] = map[string]any{"labels": labels}
	if !e.goTemplate {
		cluster.values = flattened(cluster.values)
	}
	return cluster
}

// selectKnownClusters returns the parameters of the known clusters that match the selector.
func (e *expansion) selectKnownClusters(selector map[string]any) []parameters {
	if len(e.controller.Clusters) == 0 && !e.controller.Complete {
		return nil
	}

	var selected []parameters
	mayIncludeLocal := e.controller.More
	for _, cluster := range e.controller.Clusters {
		labels := map[string]any{}
		for key, value := range cluster.secretLabels() {
			labels[key] = value
		}

		mayMatch, certain := matchSelector(selector, parameters{values: labels})
		if !mayMatch {
			continue
		}
		selected = append(selected, parameters{values: e.clusterValues(cluster), assumed: !certain})
		if cluster.Server == argocd.LocalServer || HasMark(cluster.Server) {
			mayIncludeLocal = true
		}
	}

	// Without a Secret, Argo CD's own cluster has no labels, and only an empty selector includes it.
	selectsAll := len(table(selector["matchLabels"])) == 0 && len(list(selector["matchExpressions"])) == 0
	if selectsAll && !mayIncludeLocal {
		selected = append(selected, e.localCluster())
	}
	return selected
}

// localCluster returns the parameters of Argo CD's own cluster, for which the repository has no Secret.
func (e *expansion) localCluster() parameters {
	cluster := parameters{localWithoutSecret: !e.controller.Complete}
	if e.assumeLocalSecret {
		cluster = unknownParameters("metadata.labels", "metadata.annotations")
	}

	cluster.values = map[string]any{
		"name":           argocd.LocalName,
		"nameNormalized": argocd.LocalName,
		"server":         argocd.LocalServer,
		"project":        "",
	}
	return cluster
}

// clusterValues returns the template parameters of a cluster that has a Secret.
func (e *expansion) clusterValues(cluster Cluster) map[string]any {
	normalizedName := normalize(cluster.Name)
	if HasMark(cluster.Name) {
		normalizedName = strings.Replace(cluster.Name, markStart, markStart+"normalized ", 1)
	}

	metadata := map[string]any{"labels": cluster.secretLabels()}
	if len(cluster.Annotations) > 0 {
		metadata["annotations"] = maps.Clone(cluster.Annotations)
	}

	nested := map[string]any{
		"name":           cluster.Name,
		"nameNormalized": normalizedName,
		"server":         cluster.Server,
		"project":        cluster.Project,
		"metadata":       metadata,
	}
	if !e.goTemplate {
		return flattened(nested)
	}
	return nested
}
