package routes_test

import (
	"testing"
)

func TestAWorkingOpenBaoGetsNoFinding(t *testing.T) {
	const passthrough = "{tlsSecretName: bao-tls, config: {tlsDisable: false}, ingress: {sslPassthroughNginx: true}}"
	tests := []struct {
		name                       string
		parts                      []string
		wantConsumer, wantRendered string
	}{
		{
			name:         "TLS that ends in its pods",
			parts:        []string{nginxIngress, withChartValue("openbao", passthrough)},
			wantConsumer: "Deployment",
			wantRendered: "secretName:bao-tls",
		},
		{
			name: "a pooler on the host of its database",
			parts: []string{
				sharedGateway,
				openBaoPort,
				withChartValue("openbao.config.storage.postgresql.connection.port", "25061"),
			},
			wantConsumer: "openbao",
			wantRendered: "@bao-db:25061/",
		},
	}
	reviewer := newReviewer(t, publishedCharts(t))
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			review := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", withOpenBao(tt.parts...)...))

			expectNoFindings(t, review.Verdict.Faults)
			expectRendered(t, review, tt.wantConsumer, tt.wantRendered)
		})
	}
}

// In each case, spec.openbao.postgresql has the host bao-db and the port 25060.
func TestOpenBaosDatabasePortAppliesOnlyToTheHostOfTheSameField(t *testing.T) {
	tests := []struct {
		name        string
		version     string
		values      string
		wantAddress string
	}{
		{
			name:        "the field alone",
			version:     "10.3.0",
			wantAddress: "@bao-db:25060/",
		},
		{
			name:        "a chart that uses GitLab's database",
			version:     "9.10.0",
			wantAddress: "@postgresql:5432/",
		},
		{
			name:        "values that replace the port",
			version:     "10.3.0",
			values:      "global: {openbao: {psql: {port: 5432}}}",
			wantAddress: "@bao-db:5432/",
		},
		{
			name:        "values that name a pooler",
			version:     "10.3.0",
			values:      "openbao: {config: {storage: {postgresql: {connection: {host: pooler}}}}}",
			wantAddress: "@pooler:5432/",
		},
	}
	reviewer := newReviewer(t, publishedCharts(t))
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			skipWithoutChart(t, tt.version)

			instance := gitLabCore(t, tt.version, withOpenBao(openBaoPort, chartValues(tt.values))...)
			review := reviewCreate(t, reviewer, instance)

			expectRendered(t, review, "openbao", tt.wantAddress)
		})
	}
}
