package routes_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
)

func TestReviewWarnsOfWhatAChartIgnoresOrInstallsByDefault(t *testing.T) {
	const noBundledServers = `
chart:
  values:
    postgresql: {install: false}
    redis: {install: false}
    global: {minio: {enabled: false}}`

	tests := []struct {
		name    string
		version string
		spec    string
		want    []string
	}{
		{
			name:    "chart 10 has no route by default",
			version: "10.3.0",
			want:    []string{"warning NoRoute spec.hostname"},
		},
		{
			name:    "chart 10.3 ignores configureEnvoy",
			version: "10.3.0",
			spec:    `networking: {gateway: {name: shared, configureEnvoy: true}}`,
			want:    []string{"warning FeatureNeedsVersion spec.networking.gateway.configureEnvoy"},
		},
		{
			name:    "chart 9 gives its Ingress the class of the bundled NGINX",
			version: "9.11.4",
			spec:    noBundledServers,
			want:    []string{"warning NoRoute spec.hostname"},
		},
		{
			name:    "chart 9 installs its own servers beside the external ones",
			version: "9.11.4",
			spec:    nginxIngress,
			want: []string{
				"warning BundledServer spec.objectStorage.connectionSecretRef.name",
				"warning BundledServer spec.postgresql.host",
				"warning BundledServer spec.redis.host",
				"warning NoRoute spec.networking",
				"warning ValueDeprecated spec",
			},
		},
	}
	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				review := reviewCreate(t, reviewer, gitLabCore(t, tt.version, backupStorage, tt.spec))

				expectFindings(t, review.Verdict.Faults, tt.want...)
			})
		}
	})
}
