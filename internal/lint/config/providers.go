package config

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// Provider declares objects that a cluster has and no manifest holds.
type Provider struct {
	Kind      string   `yaml:"kind" doc:"Kind of the object, such as Secret, or Kind.group for a kind that no built-in reference names."`
	Name      string   `yaml:"name" doc:"Its name; * matches any text, and {spec.field} is a field of the object named by from."`
	Namespace string   `yaml:"namespace,omitempty" doc:"Its namespace, written like name. Default: that of the object named by from, or any."`
	Keys      []string `yaml:"keys,omitempty,flow" doc:"All keys of a ConfigMap or Secret. Default: any key is accepted."`
	From      string   `yaml:"from,omitempty" doc:"Kind.group whose objects each cause one. Default: the object always exists."`
}

// ProvidersOf returns the providers of all clusters and those of one.
func (c *Config) ProvidersOf(cluster string) []references.Provider {
	declared := c.Providers
	if i := slices.IndexFunc(c.Clusters, func(one Cluster) bool { return one.Name == cluster }); i >= 0 {
		declared = slices.Concat(declared, c.Clusters[i].Providers)
	}

	out := make([]references.Provider, 0, len(declared))
	for _, p := range declared {
		out = append(out, references.Provider{
			From:      withGroup(p.From),
			Kind:      withGroup(p.Kind),
			Name:      p.Name,
			Namespace: p.Namespace,
			Keys:      p.Keys,
		})
	}

	return out
}

// withGroup completes a kind that the tables know.
func withGroup(kind string) string {
	known := references.Kinds()
	i := slices.IndexFunc(known, func(full string) bool { return strings.HasPrefix(full+".", kind+".") })
	if i >= 0 && !strings.Contains(kind, ".") {
		return known[i]
	}
	return kind
}

// providers refuses what would silently match nothing.
func (p *parser) providers(list string, providers []Provider) {
	kinds := references.Kinds()
	for i, full := range kinds {
		kinds[i], _, _ = strings.Cut(full, ".")
	}

	for i, provider := range providers {
		field := item(list, i)
		for _, kind := range [][2]string{{"kind", provider.Kind}, {"from", provider.From}} {
			grouped := strings.Index(kind[1], ".") > 0 && !strings.ContainsAny(kind[1], "/ ") && kind[1][0] <= 'Z'
			if kind[1] != "" && !grouped && !slices.Contains(kinds, kind[1]) {
				p.problem(
					field+"."+kind[0],
					"unknown kind %q; %s",
					kind[1],
					suggestion(kind[1], kinds, "write it as Kind.group"),
				)
			}
		}

		for _, text := range [][2]string{{"name", provider.Name}, {"namespace", provider.Namespace}, {"keys", strings.Join(provider.Keys, ",")}} {
			switch fields := strings.Count(text[1], "{"); {
			case fields != strings.Count(text[1], "}") || strings.Contains(text[1], "{}") || strings.ContainsAny(text[1], " \t"):
				p.problem(field+"."+text[0], "invalid pattern %q; use text without spaces, * and {field}", text[1])
			case fields > 0 && provider.From == "":
				p.problem(field+"."+text[0], "%q names a field, so from is required", text[1])
			}
		}

		if kind := withGroup(provider.Kind); len(provider.Keys) > 0 && kind != "Secret" && kind != "ConfigMap" {
			p.problem(field+".keys", "only a ConfigMap or a Secret has keys")
		}
	}
}
