package plan_test

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// repository has charts that are not on disk, beside those that are.
type repository struct {
	build.Facts
	listed []string
	failed map[string]error
	unread error
}

func (r repository) Versions(name string) ([]string, error) {
	onDisk, err := r.Facts.Versions(name)
	if err != nil || r.unread != nil {
		return onDisk, r.unread
	}
	return append(onDisk, r.listed...), nil
}

func (r repository) Chart(ref chart.Ref) (*chart.Chart, error) {
	for _, v := range r.listed {
		if v == ref.Version {
			return nil, &chart.PendingError{Ref: ref, Err: r.failed[v]}
		}
	}
	return r.Facts.Chart(ref)
}

func TestWhatIsSaidOfAVersion(t *testing.T) {
	onDisk := build.Facts{Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.2.1", "10.3.0", "10.4.1", "10.5.0"))}
	static := func(v string) v2alpha1.VersionSpec {
		return v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: v}
	}
	latest := func(major int32) v2alpha1.VersionSpec {
		return v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: major}
	}
	down := errors.New("connection refused")
	cases := map[string]struct {
		facts repository
		spec  v2alpha1.VersionSpec
		ran   string
		path  []string
		says  []string
	}{
		"an upgrade takes the newest patch of each minor": {
			facts: repository{listed: []string{"10.3.2"}}, spec: static("10.5.0"), ran: "10.2.1", path: []string{"10.3.2", "10.4.1", "10.5.0"}},
		"a patch that cannot be pulled is passed over where another one is there": {
			facts: repository{listed: []string{"10.3.2"}, failed: map[string]error{"10.3.2": down}},
			spec:  static("10.5.0"), ran: "10.2.1", path: []string{"10.3.0", "10.4.1", "10.5.0"}},
		"a minor that cannot be pulled at all stays on the path": {
			facts: repository{listed: []string{"10.6.0"}, failed: map[string]error{"10.6.0": down}},
			spec:  static("10.6.0"), ran: "10.5.0", path: []string{"10.6.0"},
			says: []string{"warning spec.version.version: chart gitlab 10.6.0 is in the repository and not pulled yet, so the values are not checked against it"}},
		"a minor without a chart is named": {
			facts: repository{}, spec: static("10.5.0"), ran: "10.0.0",
			says: []string{"error spec.version.version: the upgrade from chart 10.0.0 to 10.5.0 goes through each minor, and there is no chart of 10.1"}},
		"a major that a type goes on to is told": {
			facts: repository{listed: []string{"10.6.0", "10.7.0", "10.8.0", "10.9.0", "10.10.0", "10.11.0", "11.0.0"}}, spec: latest(11), ran: "10.5.0",
			path: []string{"10.6.0", "10.7.0", "10.8.0", "10.9.0", "10.10.0", "10.11.0", "11.0.0"},
			says: []string{
				"warning spec.version.major: chart gitlab 11.0.0 is in the repository and not pulled yet, so the values are not checked against it",
				"warning spec.version.major: this upgrades from major 10 to 11: chart 10.5.0 ran, and type Latest selects 11.0.0; " +
					"before you upgrade, check that you use no feature that GitLab 20 removes",
			}},
		"versions are not known before the index was read": {
			facts: repository{unread: &chart.IndexError{Repository: "https://charts.example.com", Err: down}}, spec: latest(10), ran: "10.5.0",
			says: []string{"warning spec.version.major: the index of chart repository https://charts.example.com cannot be read: connection refused, so the version is not checked"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.facts.Facts = onDisk
			core := build.GitLabCore(func(c *v2alpha1.GitLabCore) { c.Spec.Version, c.Status.Version = tc.spec, tc.ran })
			in, err := plan.Gather(t.Context(), tc.facts, plan.OfGitLabCore(core), derive.Settings{})
			if err != nil {
				t.Fatal(err)
			}
			var path []string
			for _, hop := range in.Path {
				path = append(path, hop.Version)
			}
			if diff := cmp.Diff(tc.path, path); diff != "" {
				t.Errorf("path (-want +got):\n%s", diff)
			}
			p, err := plan.Compose(t.Context(), build.Tools(render.Render), in, plan.Options{})
			if err != nil {
				t.Fatal(err)
			}
			var says []string
			for _, f := range p.Faults {
				says = append(says, f.Severity.String()+" "+f.Field+": "+f.Text())
			}
			if diff := cmp.Diff(tc.says, says); diff != "" {
				t.Errorf("says (-want +got):\n%s", diff)
			}
		})
	}
}
