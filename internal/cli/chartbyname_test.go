package cli_test

import (
	"fmt"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// If a release's source cannot be read, the chart of that name in --charts stands in for it.
func TestAChartOfAnUnreadableSourceIsTakenByNameWithANote(t *testing.T) {
	const release = `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: default}
spec:
  interval: 1h
  chart: {spec: {chart: %[1]s, sourceRef: {kind: %[2]s, name: vendor}}}
---
apiVersion: source.toolkit.fluxcd.io/v1
metadata: {name: vendor, namespace: default}
kind: %[2]s
spec: {interval: 1h, %[3]s}
`
	// The Secret settings is not in Git, so the value of ${host} is unknown.
	cluster := fluxApplyingApps("prod", "postBuild: {substituteFrom: [{kind: Secret, name: settings}]}")
	files := cluster.with(webChart().inFolder("charts"))
	// The origin shows that vendor is another repository.
	files[".git/config"] = "[remote \"origin\"]\nurl = https://git.example.com/fleet\n"

	tests := []struct {
		name       string
		chart      string
		sourceKind string
		sourceSpec string
		wantReason string
	}{
		{
			name:       "a Git repository that is not available",
			chart:      "deploy/web",
			sourceKind: "GitRepository",
			sourceSpec: "url: 'https://git.example.com/vendor', ref: {tag: v2}",
			wantReason: `revision "v2" of git.example.com/vendor is not available locally`,
		},
		{
			name:       "an address with a variable",
			chart:      "web",
			sourceKind: "HelmRepository",
			sourceSpec: "url: 'https://${host}/charts'",
			wantReason: "the chart or its source has a variable",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files["apps/web.yaml"] = fmt.Sprintf(release, tt.chart, tt.sourceKind, tt.sourceSpec)

			files.expectRun(t, "validate . --charts charts", cli.ExitOK,
				matches("^note: chart web 1.0.0 was taken by its name, because "+tt.wantReason),
				doesNotMatch("ReferenceMissing"),
			)
		})
	}
}
