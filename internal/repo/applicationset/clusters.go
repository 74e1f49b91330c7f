package applicationset

import (
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
)

// Controller is what is known about the Argo CD that expands a set. The zero value knows nothing.
type Controller struct {
	// Clusters are those that have a Secret. Complete says that there are no others, and More that there are.
	Clusters       []Cluster
	Complete, More bool
	// NewGlobbing says that a star in the path of a files generator does not match a slash.
	NewGlobbing bool
}

// APIServer returns one name for a destination that is written by its name or by its server: the
// name that it is registered with. It is empty for the cluster that Argo CD runs in.
func (c Controller) APIServer(written string) string {
	for _, cluster := range c.Clusters {
		isKnown := !HasMark(cluster.Name) && !HasMark(cluster.Server) && cluster.Name != ""
		matches := written == cluster.Name ||
			strings.TrimSuffix(written, "/") == strings.TrimSuffix(cluster.Server, "/")
		if isKnown && matches {
			return argocd.Destination{Name: cluster.Name, Server: cluster.Server}.APIServer()
		}
	}
	return written
}

// Cluster is one that is registered with Argo CD. A text that the repository does not tell is a Placeholder.
type Cluster struct {
	Name, Server, Project string
	Labels, Annotations   map[string]string
}

// Placeholder returns what stands for a text that only Argo CD knows.
func Placeholder(name string) string { return mark(name) }

// clusters returns the parameters of the clusters that a generator selects. Where it selects none
// of the known ones and there may be others, placeholders stand for those, so that the template is
// still checked.
func (e *expansion) clusters(field string, of map[string]any, outer parameters) []parameters {
	selector := table(of["selector"])
	if !e.validSelector(field+".selector", selector, true) {
		return nil
	}

	out := e.knownClusters(selector)
	if (len(out) == 0 && !e.controller.Complete) || e.controller.More {
		out = append(out, e.hiddenCluster(selector))
		e.out.Unknown = append(e.out.Unknown, field)
	}

	out = e.withValues(field, out, of, outer)
	if of["flatList"] != true {
		return out
	}

	all := make([]map[string]any, len(out))
	for i, p := range out {
		all[i] = p.values
		if p.assumed {
			return []parameters{hiddenParameters("clusters")}
		}
	}

	return []parameters{{
		values: map[string]any{"clusters": all},
		local:  slices.ContainsFunc(out, func(p parameters) bool { return p.local }),
	}}
}

// hiddenCluster stands for the clusters that only Argo CD knows. They all have the labels that the
// selector leaves one value for.
func (e *expansion) hiddenCluster(selector map[string]any) parameters {
	p := hiddenParameters("name", "nameNormalized", "server", "project", "metadata.labels", "metadata.annotations")
	labels := map[string]string{}
	for _, r := range requirementsOf(selector) {
		if r.operator == "In" && len(r.values) == 1 && !unknownText(text(r.values[0])) {
			labels[r.key] = text(r.values[0])
		}
	}

	if len(labels) == 0 {
		return p
	}

	p.values["metadata"] = map[string]any{"labels": labels}
	if !e.goTemplate {
		p.values = flattened(p.values)
	}

	return p
}

func (e *expansion) knownClusters(selector map[string]any) []parameters {
	if len(e.controller.Clusters) == 0 && !e.controller.Complete {
		return nil
	}

	var out []parameters
	hasLocal := false
	for _, cluster := range e.controller.Clusters {
		labels := map[string]any{}
		for key, value := range cluster.labels() {
			labels[key] = value
		}
		if matched, certain := matches(selector, parameters{values: labels}); matched {
			out = append(out, parameters{values: e.clusterValues(cluster), assumed: !certain})
			hasLocal = hasLocal || cluster.Server == argocd.LocalServer || HasMark(cluster.Server)
		}
	}

	if !hasLocal && !e.controller.More &&
		len(table(selector["matchLabels"]))+len(list(selector["matchExpressions"])) == 0 {
		local := parameters{local: !e.controller.Complete}
		if e.hideLocal {
			local = hiddenParameters("metadata.labels", "metadata.annotations")
		}
		local.values = map[string]any{
			"name":           argocd.LocalName,
			"nameNormalized": argocd.LocalName,
			"server":         argocd.LocalServer,
			"project":        "",
		}
		out = append(out, local)
	}

	return out
}

func (c Cluster) labels() map[string]string {
	out := map[string]string{argocd.LabelSecretType: "cluster"}
	maps.Copy(out, c.Labels)
	return out
}

func (e *expansion) clusterValues(c Cluster) map[string]any {
	out := map[string]any{"name": c.Name, "nameNormalized": normalize(c.Name), "server": c.Server, "project": c.Project}
	if HasMark(c.Name) {
		out["nameNormalized"] = strings.Replace(c.Name, markStart, markStart+"normalized ", 1)
	}
	metadata := map[string]any{"labels": c.labels()}
	if len(c.Annotations) > 0 {
		metadata["annotations"] = maps.Clone(c.Annotations)
	}
	out["metadata"] = metadata
	if !e.goTemplate {
		return flattened(out)
	}
	return out
}
