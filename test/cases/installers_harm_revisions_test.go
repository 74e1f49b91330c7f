//go:build bridge

package cases_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/chart/v2/loader"

	"github.com/portcullis-operator/portcullis/internal/finding/accept"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// following returns the harmful edit of a user who takes a way past the refusal.
func (h harm) following(t *testing.T, past wayPast, refusal string) gitLabRevision {
	t.Helper()

	revision := h.edited(t, cmp.Or(past.to, h.to), h.edit, past.edit)
	revision.upgrade = cmp.Or(past.upgrade, h.upgrade)
	if past.copies {
		revision.copyFrom(refusal)
	}
	return revision
}

// edited is like revision, in the namespace that the release has after the edit.
func (h harm) edited(t *testing.T, chartVersion string, edits ...string) gitLabRevision {
	t.Helper()

	revision := h.revision(t, chartVersion, edits...)
	revision.core.Namespace = cmp.Or(h.toNamespace, revision.core.Namespace)
	return revision
}

// revision returns the running values with further edits.
func (h harm) revision(t *testing.T, chartVersion string, edits ...string) gitLabRevision {
	t.Helper()

	patches := append([]string{h.before}, edits...)
	revision := revisionWithEdits(t, chartVersion, append(slices.Clip(patches), "orbit: null")...)
	if h.copiesDefaults {
		written := revision.core.Spec.Chart.Values
		written.Raw = mergedValues(t, []string{defaultsOf(t, chartVersion), string(written.Raw)})
	}

	revision.upgrade = h.upgrade
	revision.beside = addOnsOf(t, patches)
	if h.storageSecret != "" {
		revision.storageSecret = h.storageSecret
		revision.beside = fmt.Sprintf(storageSecretFormat, h.storageSecret)
	}
	return revision
}

// defaultsOf returns the values.yaml of a chart.
func defaultsOf(t *testing.T, chartVersion string) string {
	t.Helper()

	loaded, err := loader.Load(filepath.Join(harmChartFolder(t), "gitlab-"+chartVersion+".tgz"))
	must(t, err)
	text, err := json.Marshal(loaded.Values)
	must(t, err)

	return string(text)
}

// addOnsOf returns a Siphon and an Orbit if the edits have the key "orbit", which holds the spec of that Orbit.
func addOnsOf(t *testing.T, edits []string) string {
	t.Helper()

	var merged struct{ Orbit json.RawMessage }
	must(t, json.Unmarshal(mergedValues(t, edits), &merged))
	if merged.Orbit == nil {
		return ""
	}
	return fmt.Sprintf(addOnsFormat, merged.Orbit)
}

const addOnsFormat = `
---
apiVersion: apps.gitlab.com/v2alpha1
kind: Siphon
metadata: {name: events, namespace: code}
spec:
  gitlabRef: {name: gitlab}
  version: {type: Static, version: 1.18.0}
  source: {host: db.example.com, passwordSecretRef: {name: servers, key: siphon}}
  queue: {url: "nats://nats.example.com:4222"}
  sink:
    host: lake.example.com
    port: 9440
    ssl: true
    database: analytics
    username: siphon
    passwordSecretRef: {name: servers, key: sink}
---
apiVersion: apps.gitlab.com/v2alpha1
kind: Orbit
metadata: {name: graph, namespace: code}
spec: %s`

const storageSecretFormat = `
---
apiVersion: v1
kind: Secret
metadata: {name: registry-storage, namespace: code}
stringData: {config: %q}`

var (
	printedAnnotation = regexp.MustCompile(`(operator\.gitlab\.com/[\w-]+)(?:: |=)([\w.-]*\w)`)
	printedAcceptance = regexp.MustCompile(regexp.QuoteMeta(accept.Annotation) + `: (\w+ [\w.]*\w)`)
	printedFlag       = regexp.MustCompile(`--` + binding.FlagAccept + `=[\w.-]*\w`)
	printedIgnore     = regexp.MustCompile(`\{code: [^}]*\}`)
)

// copyFrom takes over the annotations, flags and ignore entry that some errors print.
func (r *gitLabRevision) copyFrom(refusal string) {
	r.helmFlags = printedFlag.FindAllString(refusal, -1)
	r.ignore = printedIgnore.FindString(refusal)

	r.annotations = map[string]string{}
	for _, match := range printedAnnotation.FindAllStringSubmatch(refusal, -1) {
		key, entry := match[1], match[2]
		r.annotations[key] = strings.TrimPrefix(r.annotations[key]+","+entry, ",")
	}
	if match := printedAcceptance.FindStringSubmatch(refusal); match != nil {
		r.annotations[accept.Annotation] = match[1]
	}
}
