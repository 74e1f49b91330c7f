package routes_test

import (
	"testing"
)

// A chart is understood if the operator finds all places of data in its objects. Otherwise it reports NotCompared.
func TestEveryPublishedChartIsUnderstood(t *testing.T) {
	tests := []struct {
		name string
		spec string
	}{
		{
			name: "the defaults",
		},
		{
			name: "Praefect, several Redis servers and a nightly backup",
			spec: `
chart:
  values:
    redis: {install: false}
    global:
      praefect: {enabled: true, psql: {host: pg}}
      redis: {queues: {host: q}, traceChunks: {host: t}}
    gitlab: {toolbox: {backups: {cron: {enabled: true}}}}`,
		},
		{
			name: "an external Gitaly and backups to GCS",
			spec: `
chart:
  values:
    global:
      gitaly:
        enabled: false
        external: [{name: default, hostname: git}]
    gitlab: {toolbox: {backups: {objectStorage: {backend: gcs}}}}`,
		},
		{
			name: "few components and backups to Azure",
			spec: `
chart:
  values:
    gitlab:
      webservice: {enabled: false}
      migrations: {enabled: false}
      toolbox: {backups: {objectStorage: {backend: azure}}}
    shared-secrets: {enabled: false}`,
		},
	}
	catalogue := publishedCharts(t)
	reviewer := newReviewer(t, catalogue)
	versions, _ := catalogue.Versions("gitlab")
	if len(versions) == 0 {
		t.Fatal("PUBLISHED_CHARTS has no archive of the chart gitlab")
	}

	for _, version := range versions {
		for _, tt := range tests {
			t.Run(version+" with "+tt.name, func(t *testing.T) {
				review := reviewCreate(t, reviewer, gitLabCore(t, version, backupStorage, registryWithStorage, tt.spec))

				requireRender(t, review)
				expectNoFindings(t, dataFindings(review))
			})
		}
	}
}
