package admit_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func runningCore(t *testing.T, chart, values, status string) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(fmt.Appendf(nil, `{apiVersion: apps.gitlab.com/v2alpha1, kind: GitLabCore, metadata: {name: instance, namespace: prod},
spec: {hostname: gitlab.example.com, version: {type: Static, version: %s}, chart: {values: {%s}}}, status: {%s}}`, chart, values, status), u); err != nil {
		t.Fatal(err)
	}
	return u
}

// said returns the findings with one of the codes.
func said(v finding.Verdict, wanted ...finding.Code) string {
	var out []string
	for _, f := range v.Faults {
		for _, code := range wanted {
			if f.Code == code {
				out = append(out, fmt.Sprintf("%s %s: %s", f.Severity, f.Code, f.Text()))
			}
		}
	}
	return strings.Join(out, "\n")
}

func TestTheGitLabVersionThatRunsKeepsItsFloorAndItsPath(t *testing.T) {
	const at3, at4 = "version: 10.3.0, gitlabVersion: 19.3.0", "version: 10.4.1, gitlabVersion: 19.4.1"
	pin := func(v string) string { return "global: {gitlabVersion: " + v + "}" }
	tag := func(component, v string) string { return "gitlab: {" + component + ": {image: {tag: " + v + "}}}" }
	facts := build.Facts{Offline: true, Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.3.0", "10.4.1", "10.5.0"))}
	r := build.Reviewer(t, facts, render.Render)
	for name, tc := range map[string]struct{ chart, values, stored, status, want string }{
		"no pin over two minors":      {chart: "10.5.0", status: at3},
		"the next minor and its pin":  {chart: "10.4.1", values: pin("19.4.1"), status: at3},
		"a pin that stays behind":     {chart: "10.5.0", values: pin("19.3.0"), status: at3},
		"a lower patch":               {chart: "10.4.1", values: pin("19.4.0"), status: at4, want: "error VersionDowngrade: cannot downgrade GitLab from 19.4.1 to 19.4.0"},
		"a lower tag":                 {chart: "10.4.1", values: tag("migrations", "v19.2.1-ee"), status: at4, want: "error VersionDowngrade"},
		"an older webservice":         {chart: "10.4.1", values: tag("webservice", "v19.2.1"), status: at4, want: "error VersionDowngrade: with chart 10.4.1, webservice"},
		"a webservice left behind":    {chart: "10.4.1", values: tag("webservice", "v19.3.0"), status: at3, want: "error VersionDowngrade"},
		"a patched webservice":        {chart: "10.4.1", values: tag("webservice", "v19.4.1-fix"), status: at4},
		"a pin raised with the chart": {chart: "10.5.0", values: pin("19.5.0"), status: at3, want: "error UpgradePathBroken"},
		"a pin raised alone":          {chart: "10.3.0", values: pin("19.4.1"), status: at3, want: "warning UpgradePathBroken"},
		"a late pin removed":          {chart: "10.5.0", stored: pin("19.3.0"), status: "version: 10.5.0, gitlabVersion: 19.3.0", want: "error UpgradePathBroken"},
		"an early pin removed":        {chart: "10.3.0", stored: pin("19.4.1"), status: "version: 10.3.0, gitlabVersion: 19.4.1", want: "error VersionDowngrade"},
		"a fault that is stored":      {chart: "10.4.1", values: pin("19.4.0"), stored: pin("19.4.0"), status: at4, want: "warning VersionDowngrade"},
		"a tag that is no version":    {chart: "10.4.1", values: pin("master"), status: at4, want: "warning VersionUnresolved"},
		"a GitLab version as a chart": {chart: "19.4.1", status: at3, want: "19.4.1 is a version of GitLab, and its chart is 10.4.1"},
	} {
		t.Run(name, func(t *testing.T) {
			ran, _, _ := strings.Cut(strings.TrimPrefix(tc.status, "version: "), ",")
			review, err := r.Review(t.Context(), admit.Request{
				New: runningCore(t, tc.chart, tc.values, ""), Old: runningCore(t, ran, tc.stored, tc.status), NoRender: true,
			})
			got := said(review.Verdict, finding.VersionDowngrade, finding.UpgradePathBroken, finding.VersionUnresolved, finding.VersionUnavailable)
			if err != nil || !strings.Contains(got, tc.want) || tc.want == "" && got != "" {
				t.Errorf("got %q, %v; want %q", got, err, tc.want)
			}
		})
	}
}

type recordedFacts struct {
	build.Facts

	records map[string]map[string]string
}

func (f recordedFacts) Records(context.Context, string) (map[string]map[string]string, error) {
	return f.records, nil
}

func TestARecordedDatabaseIsRefusedToAnotherInstance(t *testing.T) {
	facts := build.Facts{Offline: true, Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.4.1"))}
	r := build.Reviewer(t, facts, render.Render)
	review := func(psql, uses string) (string, plan.Plan) {
		u := runningCore(t, "10.4.1", "global: {psql: {"+psql+"}}", "")
		u.SetAnnotations(map[string]string{version.AnnotationUseDatabaseOf: uses})
		got, err := r.Review(t.Context(), admit.Request{New: u, NoRender: true})
		if err != nil {
			t.Fatal(err)
		}
		return said(got.Verdict, finding.InstanceConflict), got.Plan
	}
	_, first := review("host: db", "")
	r.Facts = recordedFacts{facts, map[string]map[string]string{"first": {"version": "10.4.1", "database": first.DatabaseID()}}}
	for _, tc := range []struct {
		psql, uses string
		refused    bool
	}{
		{"host: db", "", true},
		{"host: DB.prod.svc.cluster.local, port: 5432", "", true},
		{"host: db", "another", true},
		{"host: db", "first", false},
		{"host: db, database: second", "", false},
		{"host: db.staging", "", false},
	} {
		if got, _ := review(tc.psql, tc.uses); strings.HasPrefix(got, "error") != tc.refused {
			t.Errorf("%+v: got %q", tc, got)
		}
	}
}
