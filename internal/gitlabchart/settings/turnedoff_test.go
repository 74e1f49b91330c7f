package settings_test

import (
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The chart installs the registry and the runner by default, but the operator turns both off.
func TestSettingsOfAComponentThatTheOperatorTurnsOffGetAFinding(t *testing.T) {
	chartDefaults := parseValues(t, `
registry: {enabled: true}
gitlab-runner: {install: true}
installCertmanager: true
nginx-ingress: {enabled: false}`)
	operatorDefaults := values.NewBuilder(values.Derived)
	operatorDefaults.Set("", false, "registry", "enabled")
	overrides := values.NewBuilder(values.Override)
	overrides.Set("", false, "gitlab-runner", "install")
	overrides.Set("", false, "nginx-ingress", "enabled")
	overrides.Set("", false, "installCertmanager")

	tests := []struct {
		name       string
		values     string
		wantFields []string
	}{
		{
			name:   "no values",
			values: `{}`,
		},
		{
			name:       "storage for the registry",
			values:     `{registry: {storage: {secret: images}}}`,
			wantFields: []string{"values.registry"},
		},
		{
			name:       "a host for the registry",
			values:     `{global: {hosts: {registry: {name: images.example.com}}}}`,
			wantFields: []string{"values.global.hosts.registry.name"},
		},
		{
			name:       "a setting of the runner",
			values:     `{gitlab-runner: {concurrent: 4}}`,
			wantFields: []string{"values.gitlab-runner"},
		},
		{
			name:       "the former switch of cert-manager is on",
			values:     `{certmanager: {install: true}}`,
			wantFields: []string{"values.certmanager"},
		},
		{
			name:       "the two switches of cert-manager disagree",
			values:     `{certmanager: {install: true}, installCertmanager: false}`,
			wantFields: []string{"values.certmanager"},
		},
		{
			name:   "the former switch of cert-manager is off",
			values: `{certmanager: {install: false, replicaCount: 2}}`,
		},
		{
			name:   "the user turns the registry off",
			values: `{registry: {enabled: false, storage: {secret: images}}}`,
		},
		{
			name:   "the user turns the registry on",
			values: `{registry: {enabled: true, storage: {secret: images}}}`,
		},
		{
			name:   "only false and empty settings",
			values: `{registry: {ingress: {enabled: false}, storage: {}}}`,
		},
		{
			name:   "the user turns the registry off globally",
			values: `{registry: {replicas: 2}, global: {registry: {enabled: false}}}`,
		},
		{
			name:   "the user turns the runner off",
			values: `{gitlab-runner: {install: false, concurrent: 4}}`,
		},
		{
			name:   "a component that is off in the chart too",
			values: `{nginx-ingress: {controller: {replicaCount: 1}}}`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			userValues := parseValues(t, tt.values)
			userLayer := values.Tree(values.FreeForm, "values", userValues)
			release := settings.New(values.Merge(operatorDefaults.Layer(), userLayer, overrides.Layer()), chartDefaults)

			var got []string
			for _, fault := range release.CheckDisabledComponents(chartDefaults, userValues) {
				got = append(got, fault.Field)
			}

			if !slices.Equal(got, tt.wantFields) {
				t.Errorf("findings at %q, want %q", got, tt.wantFields)
			}
		})
	}
}

// parseValues parses chart values from YAML.
func parseValues(t *testing.T, text string) map[string]any {
	t.Helper()
	tree, err := values.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return tree
}
