package config

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// Provider declares objects that exist in a cluster without a manifest, so that references to them are not reported
// as missing. This provider says that a controller creates a Secret for each Database:
//
//	from: Database.example.com
//	kind: Secret
//	name: "{metadata.name}-credentials"
//	keys: [username, password]
type Provider struct {
	Kind      string   `yaml:"kind" doc:"Kind of the object, such as Secret, or Kind.group for a kind that no built-in reference names."`
	Name      string   `yaml:"name" doc:"Its name; * matches any text, and {spec.field} is a field of the object named by from."`
	Namespace string   `yaml:"namespace,omitempty" doc:"Its namespace, written like name. Default: that of the object named by from, or any."`
	Keys      []string `yaml:"keys,omitempty,flow" doc:"All keys of a ConfigMap or Secret. Default: any key is accepted."`
	From      string   `yaml:"from,omitempty" doc:"Kind.group whose objects each cause one. Default: the object always exists."`
}

// ProvidersOf returns the providers that all clusters share, followed by the named cluster's own providers.
func (c *Config) ProvidersOf(clusterName string) []references.Provider {
	declared := c.Providers
	if cluster := c.findCluster(clusterName); cluster != nil {
		declared = slices.Concat(declared, cluster.Providers)
	}

	providers := make([]references.Provider, 0, len(declared))
	for _, provider := range declared {
		providers = append(providers, references.Provider{
			From:      qualifyKind(provider.From),
			Kind:      qualifyKind(provider.Kind),
			Name:      provider.Name,
			Namespace: provider.Namespace,
			Keys:      provider.Keys,
		})
	}

	return providers
}

// qualifyKind completes a bare kind to Kind.group if the reference checks know its API group.
func qualifyKind(kind string) string {
	if strings.Contains(kind, ".") {
		return kind
	}

	for _, qualified := range references.Kinds() {
		if withoutGroup(qualified) == kind {
			return qualified
		}
	}
	return kind
}

func withoutGroup(qualifiedKind string) string {
	kind, _, _ := strings.Cut(qualifiedKind, ".")
	return kind
}

// validateProviders rejects providers that would silently match nothing.
func (p *parser) validateProviders(listField string, providers []Provider) {
	knownKinds := references.Kinds()
	for i, qualified := range knownKinds {
		knownKinds[i] = withoutGroup(qualified)
	}

	for i, provider := range providers {
		field := itemField(listField, i)
		p.validateKind(field+".kind", provider.Kind, knownKinds)
		p.validateKind(field+".from", provider.From, knownKinds)

		p.validateNamePattern(field+".name", provider.Name, provider.From)
		p.validateNamePattern(field+".namespace", provider.Namespace, provider.From)
		p.validateNamePattern(field+".keys", strings.Join(provider.Keys, ","), provider.From)

		kind := qualifyKind(provider.Kind)
		if len(provider.Keys) > 0 && kind != "Secret" && kind != "ConfigMap" {
			p.addError(field+".keys", "only a ConfigMap or a Secret has keys")
		}
	}
}

// validateKind accepts a known kind, such as "Secret", or any kind with its group, such as "Database.example.com".
func (p *parser) validateKind(field, kind string, knownKinds []string) {
	if kind == "" || slices.Contains(knownKinds, kind) {
		return
	}

	hasGroup := strings.Index(kind, ".") > 0 && !strings.ContainsAny(kind, "/ ")
	startsLowercase := kind[0] > 'Z'
	if !hasGroup || startsLowercase {
		p.addError(field, "unknown kind %q; %s", kind, suggest(kind, knownKinds, "write it as Kind.group"))
	}
}

// validateNamePattern checks a pattern such as "{metadata.name}-credentials", whose fields belong to fromKind.
func (p *parser) validateNamePattern(field, pattern, fromKind string) {
	fieldCount := strings.Count(pattern, "{")
	hasInvalidBraces := fieldCount != strings.Count(pattern, "}") || strings.Contains(pattern, "{}")

	switch {
	case hasInvalidBraces || strings.ContainsAny(pattern, " \t"):
		p.addError(field, "invalid pattern %q; use text without spaces, * and {field}", pattern)
	case fieldCount > 0 && fromKind == "":
		p.addError(field, "%q names a field, so from is required", pattern)
	}
}
