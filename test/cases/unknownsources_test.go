//go:build bridge

package cases_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// wholeFile stands for an entry of valuesFrom without a targetPath.
const wholeFile = "file"

// harmfulEdit is a change of a HelmRelease that is an error where all values are known.
type harmfulEdit struct {
	code string
	// from and to are the chart versions. An empty to is the same as from.
	from, to string
	// before and after are the values of the two revisions.
	before, after string
	// wantErrorWith has the unknown target paths beside which it stays an error, as a loss always does.
	wantErrorWith []string
	// wantWarningWith has the unknown target paths that can prevent any other harm.
	wantWarningWith []string
}

// otherGitLabValues are values that the published charts need in addition to workingValues.
const otherGitLabValues = "{certmanager-issuer: {email: ops@example.com}, registry: {storage: {secret: registry}}}"

// A loss in GitLab's values stays an error beside a Secret of unknown content, even if that Secret could prevent
// it. PUBLISHED_CHARTS takes the place of the stand-in charts.
func TestUnknownSourcesOfGitLab(t *testing.T) {
	folder := gitLabChartFolder(t)
	_, published := os.LookupEnv("PUBLISHED_CHARTS")

	const check = "{upgradeCheck: {enabled: true}, global: {gitlabVersion: %s}}"

	edits := map[string]harmfulEdit{
		"keys are named": {
			code:          "DataDetached",
			from:          "10.3.0",
			after:         "global: {railsSecrets: {secret: new}}",
			wantErrorWith: []string{"global.email.from", "global.psql.host", wholeFile},
		},
		"keys are renamed": {
			code:          "DataDetached",
			from:          "10.3.0",
			before:        "global: {railsSecrets: {secret: old}}",
			after:         "global: {railsSecrets: {secret: new}}",
			wantErrorWith: []string{wholeFile},
		},
		"keys are no longer named": {
			code:          "DataDetached",
			from:          "10.3.0",
			before:        "global: {railsSecrets: {secret: old}}",
			wantErrorWith: []string{"global.smtp.enabled", wholeFile},
		},
		"PostgreSQL is removed": {
			code:          "ServerRemoved",
			from:          "9.11.4",
			before:        "global: {psql: null}",
			after:         "{global: {psql: {host: null}}, postgresql: {install: false}}",
			wantErrorWith: []string{"global.email.from", wholeFile},
		},
		"PostgreSQL is left with the upgrade": {
			code:          "ServerRemoved",
			from:          "9.11.4",
			to:            "10.0.2",
			before:        "global: {psql: null}",
			wantErrorWith: []string{"global.email.from", wholeFile},
		},
		"Ingress is lost": {
			code:          "RouteRemoved",
			from:          "9.11.4",
			to:            "10.0.2",
			before:        noServers,
			wantErrorWith: []string{"global.email.from", "global.hosts.domain", wholeFile},
		},
		"stop is skipped": {
			code:          "UpgradePathBroken",
			from:          "10.1.2",
			to:            "10.3.0",
			wantErrorWith: []string{"global.email.from", wholeFile},
		},
	}
	if published { // The stand-ins have no upgradeCheck.enabled.
		edits["stop is skipped in writing"] = harmfulEdit{
			code: "UpgradePathBroken", from: "10.1.2", to: "10.3.0",
			before: fmt.Sprintf(check, "19.1.2"), after: fmt.Sprintf(check, "19.3.0"),
			wantErrorWith: []string{wholeFile, "upgradeCheck.enabled"},
		}
	}

	for name, edit := range edits {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			edit.check(t, folder, "gitlab", workingValues, otherGitLabValues)
		})
	}
}

const (
	shopDefaults = `
mode: single
password: ""
token: ""
metrics: {enabled: false}
cache: {enabled: true}
data: {enabled: true, class: slow, keep: false}
mail: {enabled: false, host: ""}`

	shopClaims = `{{- if and .Values.data.enabled (ne .Values.mode "stateless") }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
  annotations:
    checksum/password: {{ sha256sum .Values.password | quote }}
    {{- if eq (toString .Values.data.keep) "true" }}
    helm.sh/resource-policy: keep
    {{- end }}
spec: {storageClassName: {{ .Values.data.class }}, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
{{- end }}`

	shopCache = `{{- if .Values.cache.enabled }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: cache}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
{{- end }}`

	shopSettings = `apiVersion: v1
kind: Secret
metadata: {name: settings}
stringData:
  password: {{ quote .Values.password }}
  metrics: {{ quote .Values.metrics.enabled }}
  {{- if .Values.mail.enabled }}
  mail: {{ required "set mail.host" .Values.mail.host | quote }}
  {{- end }}
  {{- if and .Values.signed (ne (len .Values.token) 64) }}{{ fail "cannot sign" }}{{ end }}`
)

// In any chart, a loss stays an error too. Other errors become warnings if the Secret could prevent them.
func TestUnknownSourcesOfAnyChart(t *testing.T) {
	folder := t.TempDir()
	must(t, os.CopyFS(folder, fstest.MapFS{
		"shop/Chart.yaml":              {Data: []byte("{apiVersion: v2, name: shop, version: 1.0.0}")},
		"shop/values.yaml":             {Data: []byte(shopDefaults)},
		"shop/templates/claims.yaml":   {Data: []byte(shopClaims)},
		"shop/templates/cache.yaml":    {Data: []byte(shopCache)},
		"shop/templates/settings.yaml": {Data: []byte(shopSettings)},
	}))

	edits := map[string]harmfulEdit{
		"claim that values can keep": {
			code:          "DataLoss",
			before:        "data: {enabled: true}",
			after:         "data: {enabled: false}",
			wantErrorWith: []string{"password", "metrics.enabled", wholeFile, "data.keep", "mode"},
		},
		"claim that no value can keep": {
			code:          "DataLoss",
			before:        "cache: {enabled: true}",
			after:         "cache: {enabled: false}",
			wantErrorWith: []string{wholeFile, "mode"},
		},
		"claim that was on by default": {
			code:          "DataLoss",
			after:         "cache: {enabled: false}",
			wantErrorWith: []string{"password", wholeFile},
		},
		"class is changed": {
			code:            "UpdateRefused",
			before:          "data: {class: slow}",
			after:           "data: {class: fast}",
			wantErrorWith:   []string{wholeFile, "password"},
			wantWarningWith: []string{"data.enabled"},
		},
		"class is named": {
			code:            "UpdateRefused",
			after:           "data: {class: fast}",
			wantErrorWith:   []string{"password"},
			wantWarningWith: []string{wholeFile},
		},
		"required value is missing": {
			code:            "RenderFailed",
			after:           "mail: {enabled: true}",
			wantErrorWith:   []string{"password", "token", "metrics.enabled"},
			wantWarningWith: []string{wholeFile},
		},
		"form of a value is checked": {
			code:            "RenderFailed",
			after:           "signed: true",
			wantErrorWith:   []string{"password"},
			wantWarningWith: []string{"token"},
		},
	}

	for name, edit := range edits {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			edit.from = "1.0.0"
			edit.check(t, folder, "shop")
		})
	}
}

// gitLabChartFolder returns PUBLISHED_CHARTS, or else a folder with the stand-ins.
func gitLabChartFolder(t *testing.T) string {
	t.Helper()

	folder, published := os.LookupEnv("PUBLISHED_CHARTS")
	if !published {
		folder = t.TempDir()
		must(t, charts.GitLab().WriteArchives(folder, charts.Published()...))
	}

	return folder
}

// check requires an error with each unrelated source, and a warning with each related source.
func (e harmfulEdit) check(t *testing.T, chartFolder, chart string, common ...string) {
	t.Helper()

	before := mergedValues(t, append(slices.Clip(common), e.before))
	after := mergedValues(t, append(slices.Clip(common), e.after))

	for want, targets := range map[string][]string{"error": e.wantErrorWith, "warning": e.wantWarningWith} {
		for _, target := range targets {
			work := t.TempDir()
			must(t, os.CopyFS(work, fstest.MapFS{
				"old/release.yaml": releaseWithSecret(chart, e.from, before, target),
				"new/release.yaml": releaseWithSecret(chart, cmp.Or(e.to, e.from), after, target),
			}))

			run := testCase{
				Why:  "the unknown source is " + target,
				Args: []string{"validate", "--charts", chartFolder, "--base", "old", "new"},
				Exit: []int{1},
				Has:  []string{want + ": .*" + e.code},
			}
			if want == "warning" {
				run.Exit = []int{0, 2}
			}

			t.Run(target, func(t *testing.T) { run.check(t, commandUnderTest(sharedCaches), work) })
		}
	}
}

// mergedValues applies YAML texts as merge patches, and returns JSON.
func mergedValues(t *testing.T, edits []string) []byte {
	t.Helper()

	tree := map[string]any{}
	for _, edit := range edits {
		var patch map[string]any
		must(t, yaml.Unmarshal([]byte(edit), &patch))
		tree = values.MergePatch(tree, patch)
	}

	text, err := json.Marshal(tree)
	must(t, err)

	return text
}

// releaseWithSecret returns a HelmRelease with inline values, which takes the target from an unknown Secret.
func releaseWithSecret(chart, version string, inline []byte, target string) *fstest.MapFile {
	format := strings.Replace(fluxWithSecret(target), "chart: gitlab", "chart: "+chart, 1)

	return &fstest.MapFile{Data: fmt.Appendf(nil, format, chart, "code", version, inline)}
}

// fluxWithSecret is the format of a HelmRelease that takes a target path, or wholeFile, from an unknown Secret.
func fluxWithSecret(target string) string {
	entry := "kind: Secret, name: site"
	if target != wholeFile {
		entry += ", valuesKey: value, targetPath: " + target
	}

	return strings.Replace(resources[byFlux], "  values:", "  valuesFrom: [{"+entry+"}]\n  values:", 1)
}
