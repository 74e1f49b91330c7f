//go:build bridge

package cases_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

const (
	ingressOff  = `global: {ingress: {enabled: false}}`
	sshInternal = `gitlab: {gitlab-shell: {service: {type: ClusterIP}}}`

	warnsOfHTTP = `warning: .*no Ingress or HTTPRoute`
	warnsOfSSH  = `warning: .*no route leads to gitlab-shell`
	notesHTTP   = `the release has no route for http`
)

// routedRelease is a folder with the values of a GitLab that has an Ingress, and a load balancer for SSH.
type routedRelease struct {
	work string
	args []string
}

// A route that was turned off in writing is a note, unless the running release has that route.
func TestHelmNotesOnlyRoutesThatWereOff(t *testing.T) {
	tests := []struct {
		name         string
		before       []string // Edits of the running values, or nil for an install.
		after        []string // Edits of the new values.
		config       string
		wantExitCode int
		wantMatch    string
		wantNoMatch  string // Defaults to any NoRoute finding.
	}{
		{name: "notes an Ingress that is turned off", after: []string{ingressOff}, wantMatch: notesHTTP},
		{
			name: "notes an Ingress that is turned off for webservice",
			after: []string{
				`global: {ingress: {enabled: null}}`,
				`gitlab: {webservice: {ingress: {enabled: false}}}`,
			},
			wantMatch: notesHTTP,
		},
		{
			name:      "notes both routes if SSH is internal too",
			after:     []string{ingressOff, sshInternal},
			wantMatch: notesHTTP + ", ssh",
		},
		{
			name:      "notes an SSH route that is turned off",
			after:     []string{sshInternal, `gitlab: {gitlab-shell: {gatewayRoute: {enabled: false}}}`},
			wantMatch: "the release has no route for ssh;",
		},
		{
			name:        "warns of a forgotten Ingress",
			after:       []string{`global: {ingress: {enabled: null}}`, sshInternal},
			wantMatch:   warnsOfHTTP,
			wantNoMatch: warnsOfSSH,
		},
		{
			name:        "warns of a forgotten SSH route",
			after:       []string{sshInternal},
			wantMatch:   warnsOfSSH,
			wantNoMatch: warnsOfHTTP,
		},
		{
			name:   "accepts an Ingress that was off before",
			before: []string{ingressOff},
			after:  []string{ingressOff, `global: {time_zone: CET}`},
		},
		{
			name:        "warns of a removed Ingress",
			before:      []string{},
			after:       []string{ingressOff},
			wantMatch:   warnsOfHTTP,
			wantNoMatch: notesHTTP,
		},
		{
			name:        "warns only of SSH if the Ingress was off before",
			before:      []string{ingressOff},
			after:       []string{ingressOff, sshInternal},
			wantMatch:   warnsOfSSH,
			wantNoMatch: warnsOfHTTP,
		},
		{
			name:         "fails if the severity is raised",
			after:        []string{ingressOff},
			config:       "severity: {NoRoute: error}",
			wantExitCode: 1,
			wantMatch:    "error: .*no Ingress",
			wantNoMatch:  notesHTTP,
		},
		{
			name:   "an ignore without a route covers both",
			before: []string{},
			after:  []string{ingressOff, sshInternal},
			config: "ignores: [{code: NoRoute, reason: r}]",
		},
		{
			name:         "refuses an ignore of an unknown route",
			config:       "ignores: [{code: NoRoute, route: web, reason: r}]",
			wantExitCode: 2,
			wantMatch:    `unknown route "web"`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()

			release := newRoutedRelease(t)
			release.writeValues(t, "values.yaml", tt.after...)
			writeText(t, release.work, ".portcullis.yaml", "version: 1\n"+tt.config)
			if tt.before != nil {
				release.writeValues(t, "running.yaml", tt.before...)
				release.args = append(release.args, "--base-values", "running.yaml")
			}

			want := testCase{
				Args:  release.args,
				Exit:  []int{tt.wantExitCode},
				Has:   []string{tt.wantMatch},
				Lacks: []string{cmp.Or(tt.wantNoMatch, `\[NoRoute\]`)},
			}
			want.check(t, inProcess, release.work)
		})
	}
}

// The ignore that a warning suggests silences that warning, and not the one about the other route.
func TestTheAdvisedIgnoreCoversOneRoute(t *testing.T) {
	for name, c := range map[string]struct{ edit, ignored, other string }{
		"http": {edit: ingressOff, ignored: warnsOfHTTP, other: warnsOfSSH},
		"ssh":  {edit: sshInternal, ignored: warnsOfSSH, other: warnsOfHTTP},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			release := newRoutedRelease(t)
			release.args = append(release.args, "--base-values", "running.yaml")
			release.writeValues(t, "running.yaml")
			release.writeValues(t, "values.yaml", c.edit)

			text, _ := output(t, inProcess, release.work, release.args...)
			ignore := regexp.MustCompile(`\{code: NoRoute.*?\}`).Find(text)
			if ignore == nil {
				t.Fatalf("no ignore is advised:\n%s", text)
			}
			writeText(t, release.work, ".portcullis.yaml", fmt.Sprintf("version: 1\nignores: [%s]", ignore))

			want := testCase{Args: release.args, Exit: []int{0}, Lacks: []string{c.ignored}}
			want.check(t, inProcess, release.work)

			release.writeValues(t, "values.yaml", ingressOff, sshInternal)
			want.Has = []string{c.other}
			want.check(t, inProcess, release.work)
		})
	}
}

// newRoutedRelease uses the chart of a case, or the published chart if PUBLISHED_CHARTS is set.
func newRoutedRelease(t *testing.T) routedRelease {
	t.Helper()

	work := filepath.Join(t.TempDir(), "case")
	checkout(t, "real-values/chosen-own-route-warned", work)

	chart := "charts/gitlab-10.0.2"
	if folder := os.Getenv("PUBLISHED_CHARTS"); folder != "" {
		chart = filepath.Join(folder, "gitlab-10.3.0.tgz")
	}

	return routedRelease{work: work, args: []string{"helm", "validate", "gitlab", chart, "-f", "values.yaml"}}
}

// writeValues writes working values with some merge patches.
func (r routedRelease) writeValues(t *testing.T, file string, edits ...string) {
	t.Helper()

	const others = `
registry: {enabled: false}
global: {gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}}`
	text := mergedValues(t, append([]string{workingValues, withIngress, others}, edits...))
	writeText(t, r.work, file, string(text))
}
