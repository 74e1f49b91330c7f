package plan_test

import (
	"io/fs"
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// addOnCharts are those of a Siphon and an Orbit.
func addOnCharts(t *testing.T) *chart.Catalogue {
	t.Helper()
	shelf := build.Archives(t, charts.Siphon(), "1.18.0")
	maps.Copy(shelf, build.Archives(t, charts.Orbit(), "4.1.0"))
	return build.Catalogue(t, fs.FS(shelf))
}

// TestMonitorsAreRenderedOnlyWhereTheClusterServesThem looks at what is rendered: a kind that is not served is on no record
// of a release, rendered or not.
func TestMonitorsAreRenderedOnlyWhereTheClusterServesThem(t *testing.T) {
	const api, monitor, rule = "monitoring.coreos.com/v1", "monitoring.coreos.com/v1/PodMonitor", "monitoring.coreos.com/v1/PrometheusRule"
	cases := map[string]struct {
		served        []string
		siphon, orbit map[string]bool
	}{
		"none of the API":          {served: []string{"example.com/v1/Other"}, siphon: map[string]bool{}, orbit: map[string]bool{}},
		"another kind of that API": {served: []string{api, api + "/ServiceMonitor"}, siphon: map[string]bool{}, orbit: map[string]bool{}},
		"PodMonitors":              {served: []string{api, monitor}, siphon: map[string]bool{"PodMonitor": true}, orbit: map[string]bool{"PodMonitor": true}},
		"both": {
			served: []string{api, monitor, rule}, siphon: map[string]bool{"PodMonitor": true},
			orbit: map[string]bool{"PodMonitor": true, "PrometheusRule": true},
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			facts := around(gitLab(nil), events(nil))
			facts.Charts, facts.Served = addOnCharts(t), c.served
			for resource, want := range map[plan.Resource]map[string]bool{
				plan.OfSiphon(build.Siphon()): c.siphon, plan.OfOrbit(build.Orbit()): c.orbit,
			} {
				p, err := plan.Compose(t.Context(), build.Tools(render.Render), gathered(t, facts, resource), plan.Options{Render: true})
				if err != nil || p.Rendered == nil {
					t.Fatalf("%s: %v, %+v", resource.Release(), err, p.Faults)
				}
				got := map[string]bool{}
				for _, o := range p.Rendered.Objects {
					if o.GroupVersionKind().Group == "monitoring.coreos.com" {
						got[o.GetKind()] = true
					}
				}
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("%s (-want +got):\n%s", resource.Release(), diff)
				}
			}
		})
	}
}
