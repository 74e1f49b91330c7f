package cli_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

func TestPlanHarborAcceptsRetentionByPullForAProxyCache(t *testing.T) {
	harbor := fakeharbor.Start(t)
	registry := harborYAML("Registry", "hub", "type: docker-registry, url: 'https://registry.example.com'")
	cache := harborYAML("Project", "images", "registryRef: {name: hub}")
	policy := harborYAML("RetentionPolicy", "pulled",
		"projectRef: {name: images}, rules: [{template: latestPulledN, params: {latestPulledN: 5}}]")

	for _, c := range []struct {
		name, resources, existing string
		wantWarning               bool
	}{
		{name: "cache before the policy", resources: registry + cache + policy},
		{name: "cache after the policy", resources: policy + cache + registry},
		{name: "cache in the cluster", resources: policy, existing: cache},
		{name: "ordinary project", resources: policy + harborYAML("Project", "images", ""), wantWarning: true},
	} {
		files := map[string]string{"git/harbor.yaml": c.resources, "existing.yaml": registry + c.existing}
		_, out := runHarbor(t, files, nil, "plan harbor DIR/git --existing DIR/existing.yaml --url "+harbor.URL)

		isPlanned := strings.Contains(out, "RetentionPolicy registry/pulled")
		hasWarning := strings.Contains(out, "retains by pull")
		if !isPlanned || hasWarning != c.wantWarning {
			t.Errorf("%s:\n%s", c.name, out)
		}
	}
}
