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

func (r routedRelease) writeValues(t *testing.T, file string, edits ...string) {
	t.Helper()

	const others = `
registry: {enabled: false}
global: {gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}}`
	text := mergedValues(t, append([]string{workingValues, withIngress, others}, edits...))
	writeText(t, r.work, file, string(text))
}

// Law G7: a route that was turned off in writing is a note, unless the running release has that route.
func TestHelmNotesOnlyRoutesThatWereOff(t *testing.T) {
	for name, c := range map[string]struct {
		before, after []string
		config        string
		exit          int
		has, lacks    string
	}{
		"turned off": {after: []string{ingressOff}, has: notesHTTP},
		"turned off for webservice": {
			after: []string{`global: {ingress: {enabled: null}}`, `gitlab: {webservice: {ingress: {enabled: false}}}`},
			has:   notesHTTP,
		},
		"no SSH either": {after: []string{ingressOff, sshInternal}, has: notesHTTP + ", ssh"},
		"SSH turned off": {
			after: []string{sshInternal, `gitlab: {gitlab-shell: {gatewayRoute: {enabled: false}}}`},
			has:   "the release has no route for ssh;",
		},
		"Ingress forgotten": {
			after: []string{`global: {ingress: {enabled: null}}`, sshInternal}, has: warnsOfHTTP, lacks: warnsOfSSH,
		},
		"SSH forgotten":   {after: []string{sshInternal}, has: warnsOfSSH, lacks: warnsOfHTTP},
		"off in the base": {before: []string{ingressOff}, after: []string{ingressOff, `global: {time_zone: CET}`}},
		"Ingress removed": {before: []string{}, after: []string{ingressOff}, has: warnsOfHTTP, lacks: notesHTTP},
		"SSH removed beside an own route": {
			before: []string{ingressOff}, after: []string{ingressOff, sshInternal}, has: warnsOfSSH, lacks: warnsOfHTTP,
		},
		"raised to an error": {
			after: []string{ingressOff}, config: "severity: {NoRoute: error}",
			exit: 1, has: "error: .*no Ingress", lacks: notesHTTP,
		},
		"ignore without a route": {
			before: []string{}, after: []string{ingressOff, sshInternal}, config: "ignores: [{code: NoRoute, reason: r}]",
		},
		"unknown route": {
			config: "ignores: [{code: NoRoute, route: web, reason: r}]", exit: 2, has: `unknown route "web"`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			release := newRoutedRelease(t)
			release.writeValues(t, "values.yaml", c.after...)
			writeText(t, release.work, ".portcullis.yaml", "version: 1\n"+c.config)
			if c.before != nil {
				release.writeValues(t, "running.yaml", c.before...)
				release.args = append(release.args, "--base-values", "running.yaml")
			}

			lacks := cmp.Or(c.lacks, `\[NoRoute\]`)
			want := testCase{Args: release.args, Exit: []int{c.exit}, Has: []string{c.has}, Lacks: []string{lacks}}
			want.check(t, inProcess, release.work)
		})
	}
}

func TestTheAdvisedIgnoreCoversOneRoute(t *testing.T) {
	for name, c := range map[string]struct{ edit, ignored, other string }{
		"http": {ingressOff, warnsOfHTTP, warnsOfSSH},
		"ssh":  {sshInternal, warnsOfSSH, warnsOfHTTP},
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
