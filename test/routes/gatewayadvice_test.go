package routes_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/util/jsonpath"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

func skipWithoutChart(t *testing.T, version string) {
	t.Helper()
	archive := filepath.Join(os.Getenv("PUBLISHED_CHARTS"), "gitlab-"+version+".tgz")
	if _, err := os.Stat(archive); err != nil {
		t.Skipf("PUBLISHED_CHARTS lacks this chart: %v", err)
	}
}

// onGatewayCharts runs a test on published charts from before and after each move of the Gateway's values.
func onGatewayCharts(t *testing.T, test func(t *testing.T, r *admit.Reviewer, version string)) {
	t.Helper()
	r := asWebhook(reviewerOf(t, published(t)), beside(t))
	for _, version := range []string{"9.7.1", "9.8.2", "9.9.3", "9.10.0", "9.11.4", "10.3.0"} {
		t.Run(version, func(t *testing.T) {
			skipWithoutChart(t, version)
			test(t, r, version)
		})
	}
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

// withChartValue returns a part of a spec that sets one chart value.
func withChartValue(path, value string) string {
	for _, key := range slices.Backward(strings.Split("chart.values."+path, ".")) {
		value = "{" + key + ": " + value + "}"
	}
	return value
}

// renderedField prints a field of the rendered objects of a kind. The field is a JSONPath template.
func renderedField(t *testing.T, found admit.Review, kind, field string) []string {
	t.Helper()
	if found.Plan.Rendered == nil {
		t.Fatalf("nothing is rendered: %v", found.Verdict.Errors())
	}
	template := jsonpath.New(kind).AllowMissingKeys(true)
	if err := template.Parse(field); err != nil {
		t.Fatal(err)
	}

	var printed []string
	for _, obj := range found.Plan.Rendered.Objects {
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

func expectOnGateway(t *testing.T, found admit.Review, field, want string) {
	t.Helper()
	if got := renderedField(t, found, "Gateway", field); !slices.Equal(got, []string{want}) {
		t.Errorf("the Gateway's %s is %q, want %q", field, got, want)
	}
}

// followAdvice sets the chart value that a finding names after the given words, and requires that this ends the
// finding. It returns the parts of the spec with that value.
func followAdvice(t *testing.T, r *admit.Reviewer, version string, parts []string, words, value string) []string {
	t.Helper()
	before := review(t, r, nil, core(t, version, parts...)).Verdict
	path := advisedPath(before.Faults, words)
	if path == "" {
		t.Fatalf("no finding says %q: %v", words, verdict(before.Faults))
	}

	parts = append(parts, withChartValue(path, value))
	after := review(t, r, nil, core(t, version, parts...)).Verdict
	if after.Refused() || advisedPath(after.Faults, words) != "" {
		t.Fatalf("setting %s does not help: %v", path, verdict(after.Faults))
	}
	return parts
}

func TestAdviceOnTheGatewayNamesAValueThatTheChartReads(t *testing.T) {
	const pages = `chart: {values: {certmanager-issuer: {email: admin@example.com}, global: {
  ingress: {enabled: false}, gatewayApi: {configureCertmanager: true},
  pages: {enabled: true, objectStore: {connection: {secret: storage}}}}}}`

	onGatewayCharts(t, func(t *testing.T, r *admit.Reviewer, version string) {
		t.Helper()
		parts := followAdvice(t, r, version, []string{backups, byValues}, "name the class of your controller in", "envoy")
		expectOnGateway(t, review(t, r, nil, core(t, version, parts...)), "{.spec.gatewayClassName}", "envoy")

		// Older charts give the listener of Pages no wildcard.
		if !versioning.Older(version, "9.10.0") {
			parts = followAdvice(t, r, version, append(parts, pages), "name your certificate in", "[{name: wildcard}]")
			const certificate = `{.spec.listeners[?(@.name=="pages-web")].tls.certificateRefs[*].name}`
			expectOnGateway(t, review(t, r, nil, core(t, version, parts...)), certificate, "wildcard")
		}
	})
}

func TestKeepingTheGatewayIsAdvisedOnlyWhereItWorks(t *testing.T) {
	r := asWebhook(reviewerOf(t, published(t)), beside(t))
	for _, c := range []struct {
		from, to    string
		canAnnotate bool
	}{
		{"9.9.3", "9.9.3", false},
		{"9.9.3", "9.10.0", false},
		{"9.10.0", "9.10.0", true},
		{"9.10.0", "9.11.4", true},
		{"9.11.4", "9.11.4", true},
	} {
		t.Run(c.from+" to "+c.to, func(t *testing.T) {
			skipWithoutChart(t, c.from)
			skipWithoutChart(t, c.to)
			next := core(t, c.to, backups, `networking: {gateway: {name: gitlab-gw}}`)
			before := review(t, r, running(t, c.from, backups, byValues), next).Verdict
			path := advisedPath(before.Faults, "first apply")
			if !before.Refused() || (path != "") != c.canAnnotate {
				t.Fatalf("want a refusal, with advice to keep the Gateway: %t; got %v", c.canAnnotate, before.Errors())
			}
			if !c.canAnnotate {
				return
			}

			keep := withChartValue(path, "{helm.sh/resource-policy: keep}")
			annotated := review(t, r, nil, core(t, c.from, backups, byValues, keep))
			expectOnGateway(t, annotated, `{.metadata.annotations.helm\.sh/resource-policy}`, "keep")

			after := review(t, r, running(t, c.from, backups, byValues, keep), next).Verdict
			if after.Refused() {
				t.Errorf("setting %s does not help: %v", path, after.Errors())
			}
		})
	}
}

func TestNamingAGatewayNeedsAnUpgradeWhereTheChartIgnoresIt(t *testing.T) {
	const noIngress = `chart: {values: {global: {ingress: {enabled: false}}}}`
	onGatewayCharts(t, func(t *testing.T, r *admit.Reviewer, version string) {
		t.Helper()
		before := review(t, r, nil, core(t, version, backups, noIngress)).Verdict
		if advisedPath(before.Faults, "name a Gateway that you created in") == "" {
			t.Fatalf("no finding advises a Gateway: %v", before.Faults)
		}
		advisesUpgrade := advisedPath(before.Faults, "upgrade to chart") != ""

		named := review(t, r, nil, core(t, version, backups, noIngress, gateway))
		parents := renderedField(t, named, "HTTPRoute", "{.spec.parentRefs[0].name}")
		if advisesUpgrade == slices.Contains(parents, "shared") {
			t.Errorf("an upgrade is advised: %t; without one, the routes attach to %q", advisesUpgrade, parents)
		}

		after := named.Verdict
		lacksRoute := slices.ContainsFunc(after.Faults, func(fault finding.Fault) bool { return fault.Code == finding.NoRoute })
		if after.Refused() || advisesUpgrade != lacksRoute {
			t.Errorf("an upgrade is advised: %t; without one, the Gateway gets %v", advisesUpgrade, after.Faults)
		}
	})
}
