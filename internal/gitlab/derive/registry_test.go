package derive_test

import (
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestRailsFollowsTheRegistry(t *testing.T) {
	// Nil leaves the switch to the chart, where it is on.
	for written, want := range map[string]any{
		`{}`:                                    false,
		`{registry: {enabled: false}}`:          false,
		`{registry: {enabled: true}}`:           nil,
		`{global: {registry: {enabled: true}}}`: true,
		`{registry: {enabled: true}, global: {registry: {enabled: false}}}`: false,
		`{global: {registry: {host: images.example.com}}}`:                  nil,
		`{global: {registry: {api: {host: images.example.com}}}}`:           nil,
		`{global: {registry: {api: {serviceName: images}}}}`:                nil,
		`{global: {hosts: {registry: {serviceName: images}}}}`:              nil,
		`{gitlab: {sidekiq: {registry: {api: {host: images.example}}}}}`:    nil,
		`{global: {registry: {host: null, api: {serviceName: registry}}}}`:  false,
	} {
		var inline v2alpha1.GitLabCore
		var tree map[string]any
		if err := yaml.Unmarshal([]byte("spec: {chart: {values: "+written+"}}"), &inline); err != nil {
			t.Fatal(err)
		}
		if err := yaml.Unmarshal([]byte(written), &tree); err != nil {
			t.Fatal(err)
		}
		for core, references := range map[*v2alpha1.GitLabCore][]derive.Reference{&inline: nil, {}: {{Kind: "ConfigMap", Name: "values", Tree: tree}}} {
			e, err := derive.InstanceValues(core, references...)
			if got := values.At(e.Values(), "global", "registry", "enabled"); err != nil || got != want {
				t.Errorf("%s with %d references: got %v (%v), want %v", written, len(references), got, err, want)
			}
		}
	}
}
