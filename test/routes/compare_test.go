package routes_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// observed is what the operator makes of a chart.
type observed struct {
	Verdict []string
	Routes  gitlabchart.Routes
	// Objects are the workloads, Jobs, Gateways and classes, and the hooks that are Jobs.
	Objects []string
}

// jobSuffix is the hash of the values in the name of a Job.
var jobSuffix = regexp.MustCompile(`-[0-9a-f]{7,}(-|$)`)

func observe(found admit.Review) observed {
	out := observed{Verdict: verdict(found.Verdict.Faults), Routes: found.Plan.Revision().Routes()}
	if found.Plan.Rendered == nil {
		return out
	}
	for _, o := range found.Plan.Rendered.Objects {
		kind, name, labels := o.GetKind(), o.GetName(), o.GetLabels()
		switch {
		case kind == "Job":
			out.Objects = append(out.Objects, "Job of "+labels["app"]+" for "+strings.TrimPrefix(labels["gitlab.com/target-version"], "v"))
		case labels["app"] == "sidekiq" && kind == "Deployment":
			out.Objects = append(out.Objects, "Deployment of sidekiq")
		case kind == "Gateway":
			class, _ := values.At(o.Object, "spec", "gatewayClassName").(string)
			out.Objects = append(out.Objects, "Gateway "+name+" of class "+class)
		case slices.Contains([]string{"Deployment", "StatefulSet", "DaemonSet", "CronJob", "GatewayClass"}, kind):
			out.Objects = append(out.Objects, kind+" "+name)
		}
	}
	for _, h := range found.Plan.Rendered.Hooks {
		if h.Object.GetKind() == "Job" {
			out.Objects = append(out.Objects, fmt.Sprintf("hook %s at %v", jobSuffix.ReplaceAllString(h.Object.GetName(), "$1"), h.Events))
		}
	}
	slices.Sort(out.Objects)
	return out
}

func TestTheStandInsAgreeWithThePublishedCharts(t *testing.T) {
	theirs, ours := reviewerOf(t, published(t)), reviewerOf(t, standIns(t))
	for _, version := range charts.Published() {
		for name, parts := range map[string][]string{
			"fields alone":          {`chart: {values: {gitlab: {toolbox: {backups: {objectStorage: {backend: s3}}}}}}`},
			"no networking":         {backups},
			"an Ingress":            {backups, ingress, exposed},
			"a Gateway":             {backups, gateway, noTCP},
			"a Gateway by values":   {backups, byValues, ingress},
			"no toolbox or shell":   {`chart: {values: {gitlab: {toolbox: {enabled: false}, gitlab-shell: {enabled: false}}}}`},
			"the class's older key": {backups, `chart: {values: {global: {gatewayApi: {enabled: true, class: other}}}}`},
		} {
			t.Run(version+" "+name, func(t *testing.T) {
				u := core(t, version, parts...)
				if diff := cmp.Diff(observe(review(t, theirs, nil, u)), observe(review(t, ours, nil, u))); diff != "" {
					t.Errorf("-published +stand-in:\n%s", diff)
				}
			})
		}
	}
}
