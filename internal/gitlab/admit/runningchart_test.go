package admit_test

import (
	"context"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// stalled is a webhook's view of a repository that delivers nothing.
type stalled struct {
	build.Facts
	fetches *int
}

func (s stalled) Chart(ref chart.Ref) (*chart.Chart, error) {
	if opened, err := s.Facts.Chart(ref); err == nil {
		return opened, nil
	}
	return nil, &chart.PendingError{Ref: ref}
}

func (s stalled) FetchCharts(context.Context, string, []string) bool {
	*s.fetches++
	return false
}

func TestWhileAChartIsMissingTheRunningOneChecksTheValues(t *testing.T) {
	const (
		ran      = "status: {version: 10.4.1}\n"
		noVolume = "{gitlab: {gitaly: {persistence: {enabled: false}}}}"
		instead  = "checked against the running chart 10.4.1 instead"
	)
	spec := func(version, values string) string {
		return "  version: {type: Static, version: " + version + "}\n" + storage + "  chart: {values: " + values + "}\n"
	}
	catalogue := build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.4.1"))
	for name, c := range map[string]struct {
		old, status, values string
		// want are the findings beside those of the missing chart, and says is a part of the last of those.
		want, says string
	}{
		"only the version changes": {old: spec("10.4.1", "{}"), status: ran, values: "{}", says: "running instance are not checked; the operator"},
		"nothing runs":             {values: noVolume, says: "running instance are not checked; the operator"},
		"a harmless value":         {old: spec("10.4.1", "{}"), status: ran, values: "{global: {time_zone: UTC}}", says: instead},
		"Gitaly loses its volume": {
			old: spec("10.4.1", "{}"), status: ran, values: noVolume, says: instead,
			want: "error spec.chart.values.gitlab.gitaly.persistence.enabled DataDetached",
		},
		"the version was stored before the edit": {
			old: spec("10.5.0", "{}"), status: ran, values: noVolume, says: instead,
			want: "error spec.chart.values.gitlab.gitaly.persistence.enabled DataDetached",
		},
		"an invalid object": {
			old: spec("10.4.1", "{}"), status: ran, values: "{global: {ingress: {enabled: true, class: NGINX, tls: {secretName: tls}}}}", says: instead,
			want: "error spec.chart.values.global.ingress.class ObjectInvalid",
		},
		"a value that the newer chart may accept": {
			old: spec("10.4.1", "{}"), status: ran, values: "{global: {hosts: {https: 'yes'}}}", says: "did not render the values either",
			want: "warning spec.chart.values.global.hosts.https SchemaViolation",
		},
		"the running chart is missing too": {
			old: spec("10.4.0", "{}"), status: "status: {version: 10.4.0}\n", values: noVolume, says: "could not be checked against the running chart 10.4.0",
		},
	} {
		t.Run(name, func(t *testing.T) {
			facts := stalled{build.Facts{Charts: catalogue, Reader: new(plan.AnyCaller)}, new(int)}
			req := admit.Request{New: object(t, spec("10.5.0", c.values), "")}
			if c.old != "" {
				req.Old = object(t, c.old, c.status)
			}
			review, err := build.Reviewer(t, facts, render.Render).Review(t.Context(), req)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, line := range codes(review.Verdict) {
				if !strings.HasSuffix(line, "ChartPending") {
					got = append(got, line)
				}
			}
			if diff := cmp.Diff(c.want, strings.Join(got, "\n")); diff != "" {
				t.Errorf("findings (-want +got):\n%s", diff)
			}
			var said strings.Builder
			for _, f := range review.Verdict.Warnings() {
				said.WriteString(f.Text() + "\n")
			}
			if !strings.Contains(said.String(), "the chart of this version is not available yet") || !strings.Contains(said.String(), c.says) {
				t.Errorf("the warnings do not say %q:\n%s", c.says, &said)
			}
		})
	}
}

func TestAChartThatIsThereTakesOneRenderAndNoFetch(t *testing.T) {
	facts := stalled{build.Facts{Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.4.1")), Reader: new(plan.AnyCaller)}, new(int)}
	renders := 0
	counting := func(ctx context.Context, req render.Request) (render.Result, error) {
		renders++
		return render.Render(ctx, req)
	}
	verdict, err := build.Reviewer(t, facts, counting).Verdict(t.Context(), object(t, good, ""), nil)
	if err != nil || len(codes(verdict)) > 0 || renders != 1 || *facts.fetches != 0 {
		t.Errorf("%d renders and %d fetches; findings %v, error %v", renders, *facts.fetches, codes(verdict), err)
	}
}
