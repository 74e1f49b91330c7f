package pods_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var pairs = flag.Int("pairs", 8, "how many pairs of switches are flipped on each chart")

// knownDisagreements has the flips for which admission and the simulated start may differ, with the reason.
var knownDisagreements = map[string]string{
	"shared-secrets.enabled=false":     "the user then creates the Secrets, which only a cluster can confirm",
	"global.ingress.tls.enabled=false": "TLS then ends before the ingress controller",

	"global.appConfig.smartcard.enabled=true": "its Ingress has a configuration snippet, which the tenant rules refuse",
}

// A switch is a chart value named "enabled" or "install". This test flips each one, and some random pairs.
// A GitLab that is admitted without a finding must start, and one that starts must get no finding.
func TestAdmissionReportsAFlippedSwitchExactlyIfThePodsFail(t *testing.T) {
	onEachChart(t, func(t *testing.T, env environment) {
		t.Helper()
		if got := env.reviewAndStart(t, env.loadCore(t, exampleFile, env.baseValues()...)); !got.works() {
			t.Fatalf("before any switch is flipped: %s", got)
		}

		for _, flips := range singlesAndRandomPairs(env.switches(t)) {
			var names []string
			chartValues := env.baseValues()
			for _, f := range flips {
				names = append(names, f.String())
				chartValues = append(chartValues, f.values())
			}

			t.Run(strings.Join(names, ","), func(t *testing.T) {
				t.Parallel()

				got := env.reviewAndStart(t, env.loadCore(t, exampleFile, chartValues...))

				reason := reasonToDisagree(flips)
				switch {
				case got.refusedByChart:
					t.Log("the chart refuses it")
				case len(got.refusals) == 0 && got.findingsMatchFailures():
					t.Logf("both find %d: %q", len(got.findings), got.findings)
				case reason != "":
					t.Log("they differ, since " + reason)
				default:
					t.Errorf("want no refusal, and findings exactly for the failures, got:%s", got)
				}
			})
		}
	})
}

// flip sets a switch to the opposite of what it is.
type flip struct {
	path string
	to   bool
}

func (f flip) String() string { return fmt.Sprintf("%s=%t", f.path, f.to) }

// values returns the flip as chart values, such as "{registry: {enabled: true}}".
func (f flip) values() string {
	text := strconv.FormatBool(f.to)
	for _, key := range slices.Backward(strings.Split(f.path, ".")) {
		text = "{" + key + ": " + text + "}"
	}
	return text
}

// singlesAndRandomPairs returns each flip alone, followed by as many pairs as -pairs asks for.
func singlesAndRandomPairs(switches []flip) [][]flip {
	var combinations [][]flip
	for _, one := range switches {
		combinations = append(combinations, []flip{one})
	}

	random := rand.New(rand.NewPCG(*seed, 0))
	for range *pairs {
		order := random.Perm(len(switches))
		combinations = append(combinations, []flip{switches[order[0]], switches[order[1]]})
	}
	return combinations
}

// reasonToDisagree returns the entry of knownDisagreements for any of the flips, or "".
func reasonToDisagree(flips []flip) string {
	for _, f := range flips {
		if reason := knownDisagreements[f.String()]; reason != "" {
			return reason
		}
	}
	return ""
}

// ownSwitch matches the switches of GitLab's components, and those of the global settings at any depth.
var ownSwitch = regexp.MustCompile(
	`^(global\..*|(gitlab\.)?[\w-]+|gitlab\.[\w-]+\.(persistence|registry)|registry\.database)\.(enabled|install)$`,
)

// switches returns a flip for each switch in the chart's own defaults.
func (env environment) switches(t *testing.T) []flip {
	t.Helper()

	request := admit.Request{New: env.loadCore(t, exampleFile, env.baseValues()...), NoRender: true}
	review, err := env.admission.Review(t.Context(), request)
	if err != nil || review.Plan.Chart == nil {
		t.Fatalf("no chart: %v, %v", err, review.Verdict.Faults)
	}
	defaults := env.admission.Tools.Schemas.Known(review.Plan.Chart)
	current := values.MergePatch(defaults, review.Plan.Effective.Values())

	var flips []flip
	for path, on := range values.All[bool](current, nil) {
		name := strings.Join(path, ".")
		if !ownSwitch.MatchString(name) || path[0] == "prometheus" {
			continue
		}
		if review.Plan.Effective.Origin(path).Kind != values.Override { // The user cannot change an override.
			flips = append(flips, flip{path: name, to: !on})
		}
	}
	slices.SortFunc(flips, func(a, b flip) int { return strings.Compare(a.path, b.path) })
	return flips
}
