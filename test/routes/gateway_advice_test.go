package routes_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/util/jsonpath"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

func TestAdviceOnTheGatewayNamesAValueThatTheChartReads(t *testing.T) {
	const pages = `
chart:
  values:
    certmanager-issuer: {email: admin@example.com}
    global:
      ingress: {enabled: false}
      gatewayApi: {configureCertmanager: true}
      pages:
        enabled: true
        objectStore: {connection: {secret: storage}}`

	onGatewayCharts(t, func(t *testing.T, reviewer *admit.Reviewer, version string) {
		t.Helper()
		spec := []string{backupStorage, chartGateway}

		spec = followAdvice(t, reviewer, version, spec, "name the class of your controller in", "envoy")
		withClass := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))
		expectOnGateway(t, withClass, "{.spec.gatewayClassName}", "envoy")

		if versioning.Older(version, "9.10.0") {
			return // Older charts give the listener of Pages no wildcard.
		}

		spec = followAdvice(t, reviewer, version, append(spec, pages), "name your certificate in", "[{name: wildcard}]")
		withCertificate := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))
		const certificate = `{.spec.listeners[?(@.name=="pages-web")].tls.certificateRefs[*].name}`
		expectOnGateway(t, withCertificate, certificate, "wildcard")
	})
}

// Naming the chart's own Gateway would prune it. An annotation prevents that, but only charts since 9.10 can set it.
func TestKeepingTheGatewayIsAdvisedOnlyWhereItWorks(t *testing.T) {
	tests := []struct {
		from, to   string
		wantAdvice bool
	}{
		{from: "9.9.3", to: "9.9.3"},
		{from: "9.9.3", to: "9.10.0"},
		{from: "9.10.0", to: "9.10.0", wantAdvice: true},
		{from: "9.10.0", to: "9.11.4", wantAdvice: true},
		{from: "9.11.4", to: "9.11.4", wantAdvice: true},
	}
	reviewer := asWebhook(newReviewer(t, publishedCharts(t)))
	for _, tt := range tests {
		t.Run(tt.from+" to "+tt.to, func(t *testing.T) {
			skipWithoutChart(t, tt.from)
			skipWithoutChart(t, tt.to)
			next := gitLabCore(t, tt.to, backupStorage, `networking: {gateway: {name: gitlab-gw}}`)

			before := reviewUpdate(t, reviewer, runningCore(t, tt.from, backupStorage, chartGateway), next).Verdict

			if !before.Refused() {
				t.Fatalf("findings = %v, want a refusal", before.Faults)
			}
			path := advisedPath(before.Faults, "first apply")
			if got := path != ""; got != tt.wantAdvice {
				t.Fatalf("advises keeping the Gateway = %t, want %t; errors: %v", got, tt.wantAdvice, before.Errors())
			}
			if !tt.wantAdvice {
				return
			}

			keep := withChartValue(path, "{helm.sh/resource-policy: keep}")
			annotated := reviewCreate(t, reviewer, gitLabCore(t, tt.from, backupStorage, chartGateway, keep))
			expectOnGateway(t, annotated, `{.metadata.annotations.helm\.sh/resource-policy}`, "keep")

			after := reviewUpdate(t, reviewer, runningCore(t, tt.from, backupStorage, chartGateway, keep), next).Verdict
			if after.Refused() {
				t.Errorf("setting %s does not help: %v", path, after.Errors())
			}
		})
	}
}

func TestNamingAGatewayNeedsAnUpgradeWhereTheChartIgnoresIt(t *testing.T) {
	const noIngress = `chart: {values: {global: {ingress: {enabled: false}}}}`
	onGatewayCharts(t, func(t *testing.T, reviewer *admit.Reviewer, version string) {
		t.Helper()
		before := reviewCreate(t, reviewer, gitLabCore(t, version, backupStorage, noIngress)).Verdict
		if advisedPath(before.Faults, "name a Gateway that you created in") == "" {
			t.Fatalf("no finding advises a Gateway: %v", before.Faults)
		}
		advisesUpgrade := advisedPath(before.Faults, "upgrade to chart") != ""

		named := reviewCreate(t, reviewer, gitLabCore(t, version, backupStorage, noIngress, sharedGateway))
		parents := renderedField(t, named, "HTTPRoute", "{.spec.parentRefs[0].name}")
		if chartIgnoresName := !slices.Contains(parents, "shared"); advisesUpgrade != chartIgnoresName {
			t.Errorf("advises an upgrade = %t, want %t; routes attach to %q", advisesUpgrade, chartIgnoresName, parents)
		}

		expectAdmitted(t, named)
		if got := hasFinding(named, finding.NoRoute); got != advisesUpgrade {
			t.Errorf("NoRoute = %t, want %t; findings: %v", got, advisesUpgrade, named.Verdict.Faults)
		}
	})
}

// onGatewayCharts runs a test on published charts from before and after each move of the Gateway's values.
func onGatewayCharts(t *testing.T, test func(t *testing.T, reviewer *admit.Reviewer, version string)) {
	t.Helper()

	reviewer := asWebhook(newReviewer(t, publishedCharts(t)))
	for _, version := range []string{"9.7.1", "9.8.2", "9.9.3", "9.10.0", "9.11.4", "10.3.0"} {
		t.Run(version, func(t *testing.T) {
			skipWithoutChart(t, version)
			test(t, reviewer, version)
		})
	}
}

// followAdvice sets the chart value that a finding names after the given words, and requires that this ends the
// finding. It returns the parts of the spec with that value.
func followAdvice(t *testing.T, reviewer *admit.Reviewer, version string, spec []string, words, value string) []string {
	t.Helper()

	before := reviewCreate(t, reviewer, gitLabCore(t, version, spec...)).Verdict
	path := advisedPath(before.Faults, words)
	if path == "" {
		t.Fatalf("no finding says %q: %v", words, summarize(before.Faults))
	}

	spec = append(spec, withChartValue(path, value))
	after := reviewCreate(t, reviewer, gitLabCore(t, version, spec...)).Verdict
	if after.Refused() || advisedPath(after.Faults, words) != "" {
		t.Fatalf("setting %s does not help: %v", path, summarize(after.Faults))
	}
	return spec
}

// advisedPath returns the path that follows the given words in a finding, or "".
func advisedPath(faults []finding.Fault, words string) string {
	advice := regexp.MustCompile(regexp.QuoteMeta(words) + ` ([\w.-]+)`)
	for _, fault := range faults {
		if match := advice.FindStringSubmatch(fault.Text()); match != nil {
			return match[1]
		}
	}
	return ""
}

// expectOnGateway requires one rendered Gateway, whose field at a JSONPath has the wanted value.
func expectOnGateway(t *testing.T, review admit.Review, field, want string) {
	t.Helper()

	if got := renderedField(t, review, "Gateway", field); !slices.Equal(got, []string{want}) {
		t.Errorf("the Gateway's %s is %q, want %q", field, got, want)
	}
}

// renderedField prints a field of the rendered objects of a kind. The field is a JSONPath template.
func renderedField(t *testing.T, review admit.Review, kind, field string) []string {
	t.Helper()

	requireRender(t, review)
	template := jsonpath.New(kind).AllowMissingKeys(true)
	if err := template.Parse(field); err != nil {
		t.Fatal(err)
	}

	var printed []string
	for _, obj := range review.Plan.Rendered.Objects {
		if obj.GetKind() != kind {
			continue
		}
		var text strings.Builder
		if err := template.Execute(&text, obj.Object); err != nil {
			t.Fatal(err)
		}
		printed = append(printed, text.String())
	}
	return printed
}
