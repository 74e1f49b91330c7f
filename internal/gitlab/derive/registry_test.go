package derive_test

import (
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The operator installs no registry by default. global.registry.enabled tells Rails whether there is one.
func TestRegistryIsTurnedOffInRailsUnlessOneIsInstalledOrNamed(t *testing.T) {
	var unset any // Leaves the chart's default, which is true.

	tests := []struct {
		name   string
		values string
		want   any
	}{
		{
			name:   "no values",
			values: `{}`,
			want:   false,
		},
		{
			name:   "the bundled registry is off",
			values: `{registry: {enabled: false}}`,
			want:   false,
		},
		{
			name:   "the bundled registry is on",
			values: `{registry: {enabled: true}}`,
			want:   unset,
		},
		{
			name:   "the user turns it on in Rails",
			values: `{global: {registry: {enabled: true}}}`,
			want:   true,
		},
		{
			name:   "the user turns it off in Rails",
			values: `{registry: {enabled: true}, global: {registry: {enabled: false}}}`,
			want:   false,
		},
		{
			name:   "an external host",
			values: `{global: {registry: {host: images.example.com}}}`,
			want:   unset,
		},
		{
			name:   "an external API host",
			values: `{global: {registry: {api: {host: images.example.com}}}}`,
			want:   unset,
		},
		{
			name:   "another API Service",
			values: `{global: {registry: {api: {serviceName: images}}}}`,
			want:   unset,
		},
		{
			name:   "another Service in global.hosts",
			values: `{global: {hosts: {registry: {serviceName: images}}}}`,
			want:   unset,
		},
		{
			name:   "an external API host for one component",
			values: `{gitlab: {sidekiq: {registry: {api: {host: images.example}}}}}`,
			want:   unset,
		},
		{
			name:   "copies of the chart's defaults",
			values: `{global: {registry: {host: null, api: {serviceName: registry}}}}`,
			want:   false,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name+"/inline", func(t *testing.T) {
			core := &v2alpha1.GitLabCore{}
			if err := yaml.Unmarshal([]byte("spec: {chart: {values: "+tt.values+"}}"), core); err != nil {
				t.Fatalf("parsing the values: %v", err)
			}

			if got := registryEnabledInRails(t, core); got != tt.want {
				t.Errorf("global.registry.enabled = %v, want %v", got, tt.want)
			}
		})

		t.Run(tt.name+"/valuesFrom", func(t *testing.T) {
			configMap := derive.Reference{Kind: "ConfigMap", Name: "values"}
			if err := yaml.Unmarshal([]byte(tt.values), &configMap.Tree); err != nil {
				t.Fatalf("parsing the values: %v", err)
			}

			if got := registryEnabledInRails(t, &v2alpha1.GitLabCore{}, configMap); got != tt.want {
				t.Errorf("global.registry.enabled = %v, want %v", got, tt.want)
			}
		})
	}
}

// registryEnabledInRails returns the effective value of global.registry.enabled.
func registryEnabledInRails(t *testing.T, core *v2alpha1.GitLabCore, references ...derive.Reference) any {
	t.Helper()

	effective, err := derive.InstanceValues(core, references...)
	if err != nil {
		t.Fatalf("InstanceValues() error = %v", err)
	}

	return values.At(effective.Values(), "global", "registry", "enabled")
}
