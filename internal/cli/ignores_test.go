package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// The Application sets the unknown value region. An ignore hides that warning only if all its fields match.
func TestConfiguredIgnoresAndSeverities(t *testing.T) {
	files := webChart().with(repoFiles{"apps/a.yaml": argoApp{name: "a", helm: "{valuesObject: {region: north}}"}.yaml()})
	const (
		warningIsIgnored           = `\A1 passed, 0 failed, 0 warnings, 0 skipped, 1 ignored`
		ignoreUnusedAndWarningKept = `(?s)^.portcullis.yaml:2:1: .*IgnoreUnused.*UnknownValue`
	)

	tests := []struct {
		name       string
		config     string
		wantOutput outputCheck
	}{
		{
			name:       "ignores by code",
			config:     "ignores: [{code: UnknownValue, reason: r}]",
			wantOutput: matches(warningIsIgnored),
		},
		{
			name:       "ignores by folder",
			config:     "ignores: [{file: apps, reason: r}]",
			wantOutput: matches(warningIsIgnored),
		},
		{
			name:       "ignores by patterns for file and key",
			config:     "ignores: [{file: '**/a.*', key: reg*, reason: r}]",
			wantOutput: matches(warningIsIgnored),
		},
		{
			name:       "ignores by a pattern for the resource",
			config:     "ignores: [{resource: Application argocd/*, reason: r}]",
			wantOutput: matches(warningIsIgnored),
		},
		{
			name:       "ignores by resource and a parent key",
			config:     "ignores: [{resource: Application/a, key: spec.source, reason: r}]",
			wantOutput: matches(warningIsIgnored),
		},
		{
			name:       "ignores a code that is turned off",
			config:     "severity: {UnknownValue: off}",
			wantOutput: matches(warningIsIgnored),
		},
		{
			name:       "a single star matches no subfolder",
			config:     "ignores: [{code: UnknownValue, file: '*.yaml', reason: r}]",
			wantOutput: matches(ignoreUnusedAndWarningKept),
		},
		{
			name:       "part of a key does not match",
			config:     "ignores: [{key: reg, reason: r}]",
			wantOutput: matches(ignoreUnusedAndWarningKept),
		},
		{
			name:       "another kind does not match",
			config:     "ignores: [{resource: HelmRelease a, reason: r}]",
			wantOutput: matches(ignoreUnusedAndWarningKept),
		},
		{
			name:       "another cluster does not match",
			config:     "ignores: [{cluster: prod, reason: r}]",
			wantOutput: matches(ignoreUnusedAndWarningKept),
		},
		{
			name:       "an ignore of DataLoss is not unused without a base",
			config:     "ignores: [{code: DataLoss, reason: needs a base}]",
			wantOutput: doesNotMatch("IgnoreUnused"),
		},
		{
			name:       "an ignore about an upgrade is not unused without a base",
			config:     "ignores: [{code: ExternalGitalyNotUpgraded, reason: r}]",
			wantOutput: doesNotMatch("IgnoreUnused"),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			configured := files.with(repoFiles{".portcullis.yaml": "version: 1\n" + tt.config})
			configured.expectRun(t, "validate .", cli.ExitOK, tt.wantOutput)
		})
	}

	t.Run("an excluded folder is not checked", func(t *testing.T) {
		configured := files.with(repoFiles{".portcullis.yaml": "version: 1\nexclude: [apps/**]"})
		configured.expectRun(t, "validate --allow-unchecked .", cli.ExitOK, matches("0 passed, 0 failed"))
	})

	t.Run("the file of --config raises a severity", func(t *testing.T) {
		strict := files.with(repoFiles{"ci/strict.txt": "version: 1\nseverity: {UnknownValue: error}"})
		strict.expectRun(t, "validate --config ci/strict.txt .", cli.ExitFaults, matches("error: .*region"))
	})

	t.Run("no ignore is unused in a run on one file", func(t *testing.T) {
		configured := files.with(repoFiles{".portcullis.yaml": "version: 1\nignores: [{key: x, reason: r}]"})
		configured.expectRun(t, "validate apps/a.yaml", cli.ExitOK, doesNotMatch("IgnoreUnused"))
	})
}

// A comment in a values file ignores a finding on its own line, or on the next line with a value.
// The chart knows only the integer replicas, so region and zone are unknown values.
func TestInlineIgnores(t *testing.T) {
	const onlyZoneIsReported = `(?s)\A[^\n]*zone.*1 warning,.*1 ignored`
	files := webChart().with(repoFiles{"a.yaml": argoApp{name: "a", helm: "{valueFiles: [prod.yaml]}"}.yaml()})

	tests := []struct {
		name       string
		values     string
		wantOutput outputCheck
	}{
		{
			name:       "covers its own line",
			values:     "region: a # portcullis:ignore UnknownValue a script reads it",
			wantOutput: matches("0 warnings.*1 ignored"),
		},
		{
			name:       "covers only the next value, with CRLF",
			values:     "# portcullis:ignore UnknownValue why\r\n# more\r\nregion: a\r\nzone: b\r\n",
			wantOutput: matches(onlyZoneIsReported),
		},
		{
			name:       "needs a reason",
			values:     "region: a # portcullis:ignore UnknownValue",
			wantOutput: matches("(?s)UnknownValue.*needs a code and a reason"),
		},
		{
			name:       "needs a known code",
			values:     "region: a # portcullis:ignore UnknownValues why",
			wantOutput: matches(`did you mean "UnknownValue"`),
		},
		{
			name:       "has no effect inside a string",
			values:     "region: 'a # portcullis:ignore UnknownValue why'",
			wantOutput: doesNotMatch("ignored"),
		},
		{
			name:       "is reported if unused",
			values:     "replicas: 2 # portcullis:ignore UnknownValue why",
			wantOutput: matches("prod.yaml:1:13: .*IgnoreUnused"),
		},
		{
			name:       "leaves a release with an accepted error unrendered",
			values:     "replicas: x # portcullis:ignore SchemaViolation why",
			wantOutput: matches("not rendered because of an accepted error: Application argocd/a"),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files.with(repoFiles{"web/prod.yaml": tt.values}).
				expectRun(t, "validate --all-warnings .", cli.ExitOK, tt.wantOutput)
		})
	}
}
