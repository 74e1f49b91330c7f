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

// Most tests run on small imitations of GitLab's chart, which must behave as the published charts do.
func TestTheStandInsAgreeWithThePublishedCharts(t *testing.T) {
	tests := []struct {
		name string
		spec []string
	}{
		{
			name: "fields alone",
			spec: []string{`chart: {values: {gitlab: {toolbox: {backups: {objectStorage: {backend: s3}}}}}}`},
		},
		{
			name: "no networking",
			spec: []string{backupStorage},
		},
		{
			name: "an Ingress",
			spec: []string{backupStorage, nginxIngress, sshLoadBalancer},
		},
		{
			name: "a Gateway",
			spec: []string{backupStorage, sharedGateway, noSSHRoute},
		},
		{
			name: "a Gateway by values",
			spec: []string{backupStorage, chartGateway, nginxIngress},
		},
		{
			name: "no toolbox or shell",
			spec: []string{`chart: {values: {gitlab: {toolbox: {enabled: false}, gitlab-shell: {enabled: false}}}}`},
		},
		{
			name: "the class's older key",
			spec: []string{backupStorage, `chart: {values: {global: {gatewayApi: {enabled: true, class: other}}}}`},
		},
	}
	onPublished := newReviewer(t, publishedCharts(t))
	onStandIn := newReviewer(t, standInCharts(t))
	for _, version := range charts.Published() {
		for _, tt := range tests {
			t.Run(version+" "+tt.name, func(t *testing.T) {
				instance := gitLabCore(t, version, tt.spec...)

				want := outcomeOf(reviewCreate(t, onPublished, instance))
				got := outcomeOf(reviewCreate(t, onStandIn, instance))

				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("the outcomes differ (-published +stand-in):\n%s", diff)
				}
			})
		}
	}
}

// chartOutcome is what the operator makes of a chart.
type chartOutcome struct {
	Verdict []string
	Routes  gitlabchart.Routes
	// Objects are the workloads, Jobs, Gateways and classes, and the hooks that are Jobs.
	Objects []string
}

// jobSuffix is the hash of the values in the name of a Job.
var jobSuffix = regexp.MustCompile(`-[0-9a-f]{7,}(-|$)`)

// outcomeOf reduces a review to the parts that a stand-in must imitate.
func outcomeOf(review admit.Review) chartOutcome {
	outcome := chartOutcome{Verdict: summarize(review.Verdict.Faults), Routes: review.Plan.Revision().Routes()}
	if review.Plan.Rendered == nil {
		return outcome
	}

	for _, obj := range review.Plan.Rendered.Objects {
		kind, name, labels := obj.GetKind(), obj.GetName(), obj.GetLabels()
		switch {
		case kind == "Job":
			target := strings.TrimPrefix(labels["gitlab.com/target-version"], "v")
			outcome.Objects = append(outcome.Objects, "Job of "+labels["app"]+" for "+target)
		case labels["app"] == "sidekiq" && kind == "Deployment":
			outcome.Objects = append(outcome.Objects, "Deployment of sidekiq")
		case kind == "Gateway":
			class, _ := values.At(obj.Object, "spec", "gatewayClassName").(string)
			outcome.Objects = append(outcome.Objects, "Gateway "+name+" of class "+class)
		case slices.Contains([]string{"Deployment", "StatefulSet", "DaemonSet", "CronJob", "GatewayClass"}, kind):
			outcome.Objects = append(outcome.Objects, kind+" "+name)
		}
	}

	for _, hook := range review.Plan.Rendered.Hooks {
		if hook.Object.GetKind() == "Job" {
			name := jobSuffix.ReplaceAllString(hook.Object.GetName(), "$1")
			outcome.Objects = append(outcome.Objects, fmt.Sprintf("hook %s at %v", name, hook.Events))
		}
	}

	slices.Sort(outcome.Objects)
	return outcome
}
