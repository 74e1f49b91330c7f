package routes_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
)

// These tests write a value that a default makes useless, follow the first fix as printed, and read the render.

// advisedEdit matches "set a.b to X" and ", and c.d, e.f to Y" in a fix.
var advisedEdit = regexp.MustCompile(`(?:set|and) ((?:[\w.-]+, )*[\w.-]+) to ([\w-]+)`)

func TestTheAdviceOnAnExistingAccountCreatesExactlyTheOtherAccounts(t *testing.T) {
	components := []string{
		"gitlab.gitaly", "gitlab.gitlab-exporter", "gitlab.gitlab-shell", "gitlab.kas", "gitlab.migrations",
		"gitlab.sidekiq", "gitlab.toolbox", "gitlab.webservice", "registry",
	}
	const seeds = 4

	onBothMajorCharts(t, func(t *testing.T, reviewer *admit.Reviewer, version string) {
		t.Helper()
		for seed := range uint64(seeds) {
			t.Run(fmt.Sprintf("seed %d", seed), func(t *testing.T) {
				order := rand.New(rand.NewPCG(seed, 0)).Perm(len(components))
				isShared := seed%2 == 1
				spec := []string{nginxIngress, sshLoadBalancer, backupStorage, registryWithStorage}
				spec = append(
					spec,
					withChartValue("global.serviceAccount.enabled", strconv.FormatBool(seed >= seeds/2)),
					withChartValue(
						components[order[0]]+".serviceAccount",
						"{enabled: true, create: false, name: mine}",
					),
					withChartValue(components[order[1]]+".serviceAccount", "{enabled: true, name: made}"),
				)
				if isShared {
					spec = append(
						spec,
						withChartValue(components[order[2]]+".serviceAccount", "{enabled: true, name: mine}"),
					)
				}

				mistaken := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))
				code := finding.SettingInvalid
				if isShared {
					code = finding.DuplicateObject
				}
				spec = append(spec, advisedValues(t, onlyFinding(t, mistaken, code))...)
				corrected := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))

				expectAdmitted(t, corrected)
				expectFindings(t, withCode(corrected.Verdict.Faults, finding.SettingInvalid))
				used := accountsInUse(t, corrected)
				if !slices.Contains(used, "mine") {
					t.Errorf("the pods run as %q, want mine among them", used)
				}
				want := slices.DeleteFunc(used, func(name string) bool { return name == "mine" })
				created := renderedField(t, corrected, "ServiceAccount", "{.metadata.name}")
				if slices.Sort(created); !slices.Equal(created, want) {
					t.Errorf("created accounts = %q, want %q", created, want)
				}
			})
		}
	})
}

func TestTheAdviceOnAnOverruledFalseGivesItItsEffect(t *testing.T) {
	tests := []struct {
		path     string
		wantGone string
		wantKept string
	}{
		{
			path:     "global.hosts.gitlab.https",
			wantGone: "https://gitlab.example.com",
			wantKept: "http://gitlab.example.com",
		},
		{path: "global.hosts.kas.https", wantGone: "wss://kas.example.com", wantKept: "ws://kas.example.com"},
		{path: "global.appConfig.gitlab_kas.enabled", wantGone: "gitlab_kas:", wantKept: "https://gitlab.example.com"},
	}
	onBothMajorCharts(t, func(t *testing.T, reviewer *admit.Reviewer, version string) {
		t.Helper()
		for _, tt := range tests {
			t.Run(tt.path, func(t *testing.T) {
				spec := []string{nginxIngress, sshLoadBalancer, backupStorage, registryWithStorage}
				spec = append(spec, withChartValue(tt.path, "false"))
				mistaken := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))
				expectRendered(t, mistaken, anyComponent, tt.wantGone)

				spec = append(spec, advisedValues(t, onlyFinding(t, mistaken, finding.SettingInvalid))...)
				corrected := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))

				expectNotRendered(t, corrected, tt.wantGone)
				expectRendered(t, corrected, anyComponent, tt.wantKept)
				expectNoNewFindings(t, mistaken, corrected)
			})
		}
	})
}

func TestASettingOfAnotherModeIsRenderedOnlyAfterTheAdvice(t *testing.T) {
	const (
		mailbox = `
global:
  pages: {enabled: true}
  appConfig:
    incomingEmail: {enabled: true, address: "a+%{key}@example.com", password: {secret: mail}}
    serviceDeskEmail: {enabled: true, address: "b+%{key}@example.com", password: {secret: mail}}`
		graph = `{tenantId: "MARK", clientId: "MARK", clientSecret: {secret: mail-MARK}}`
	)

	// Each value gets a number of its own in place of MARK. One release has all values of a group.
	groups := map[string]map[string]string{
		"first": {
			"gitlab.webservice.hpa.cpu.targetAverageUtilization":   "MARK",
			"gitlab.sidekiq.hpa.cpu.targetAverageUtilization":      "MARK",
			"gitlab.kas.hpa.cpu.targetAverageUtilization":          "MARK",
			"gitlab.gitlab-shell.hpa.cpu.targetAverageUtilization": "MARK",
			"gitlab.gitlab-pages.hpa.cpu.targetAverageUtilization": "MARK",
			"gitlab.mailroom.hpa.cpu.targetAverageValue":           "MARKm",
			"registry.hpa.cpu.targetAverageValue":                  "MARKm",
			"gitlab.webservice.service.loadBalancerIP":             "2001:db8::MARK",
			"gitlab.kas.service.loadBalancerSourceRanges":          `["2001:db8::MARK/128"]`,
			"registry.service.loadBalancerIP":                      "2001:db8::MARK",
			"gitlab.gitlab-shell.service.nodePort":                 "3MARK",
			"gitlab.gitlab-shell.config.ciphers":                   "[cMARK]",
			"global.appConfig.incomingEmail":                       graph,
			"global.appConfig.serviceDeskEmail":                    graph,
		},
		"second": {
			"gitlab.webservice.deployments.web":      "{ingress: {path: /}, hpa: {cpu: {targetAverageUtilization: MARK}}}",
			"gitlab.kas.hpa.memory":                  "{targetAverageValue: MARKMi}",
			"gitlab.gitaly.service.loadBalancerIP":   "2001:db8::MARK",
			"gitlab.gitlab-shell.config.macs":        "[mMARK]",
			"gitlab.kas.service.loadBalancerIP":      "2001:db8::MARK",
			"gitlab.webservice.service":              `{loadBalancerSourceRanges: ["2001:db8::MARK/128"]}`,
			"gitlab.sidekiq.hpa.memory":              "{targetAverageValue: MARKMi}",
			"gitlab.gitlab-pages.hpa.memory":         "{targetAverageValue: MARKMi}",
			"gitlab.gitlab-shell.service.nodePort":   "3MARK",
			"registry.hpa.memory.targetAverageValue": "MARKMi",
		},
		"key exchange":   {"gitlab.gitlab-shell.config.kexAlgorithms": "[kMARK]"},
		"public keys":    {"gitlab.gitlab-shell.config.publicKeyAlgorithms": "[pMARK]"},
		"header timeout": {"gitlab.gitlab-shell.config.proxyHeaderTimeout": "MARKms"},
	}
	onBothMajorCharts(t, func(t *testing.T, reviewer *admit.Reviewer, version string) {
		t.Helper()
		for name, settings := range groups {
			t.Run(name, func(t *testing.T) {
				spec := []string{nginxIngress, backupStorage, registryWithStorage}
				spec = append(spec, "chart:\n  values:"+strings.ReplaceAll(mailbox, "\n", "\n    "))
				var marks []*regexp.Regexp
				for path, value := range settings {
					mark := strconv.Itoa(1871 + len(marks))
					spec = append(spec, withChartValue(path, strings.ReplaceAll(value, "MARK", mark)))
					marks = append(marks, regexp.MustCompile(`[\s:"'-][a-z3]?`+mark+`(Mi|ms?)?\b`))
				}

				mistaken := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))
				for _, warning := range withCode(mistaken.Verdict.Faults, finding.SettingInvalid) {
					if strings.Contains(warning.Message, "reads it only if") {
						spec = append(spec, advisedValues(t, warning)...)
					}
					if strings.Contains(warning.Remedy, "add loadBalancerSourceRanges beside it") {
						spec = append(
							spec,
							withChartValue("gitlab.webservice.service.loadBalancerSourceRanges", "[10.0.0.0/8]"),
						)
					}
				}
				corrected := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))

				expectAdmitted(t, corrected)
				expectNoFindingText(t, corrected.Verdict.Faults, "reads it only if")
				before, after := renderedText(t, mistaken), renderedText(t, corrected)
				for _, mark := range marks {
					if mark.MatchString(before) {
						t.Errorf("%s is rendered without its mode, in %q", mark, spec)
					}
					if !mark.MatchString(after) {
						t.Errorf("%s is not rendered after the advice, in %q", mark, spec)
					}
				}
			})
		}
	})
}

func TestTheAdviceOnPlainHTTPGivesEachListenerTheSchemeOfItsAddress(t *testing.T) {
	const plainHTTP = `global: {hosts: {https: false}}`
	tests := []struct {
		name   string
		values string
		// want holds the protocols of the listeners for GitLab and for KAS.
		want string
	}{
		{name: "all hosts", want: "HTTP HTTP"},
		{name: "KAS keeps TLS", values: `global: {hosts: {kas: {https: true}}}`, want: "HTTP HTTPS"},
		{
			name:   "the listener has a protocol of its own",
			values: `gatewayApiResources: {gateway: {protocol: HTTP, listeners: {gitlab-web: {protocol: HTTPS}}}}`,
			want:   "HTTP HTTP",
		},
	}
	const protocols = `{.spec.listeners[?(@.name=="gitlab-web")].protocol} {.spec.listeners[?(@.name=="kas-web")].protocol}`

	onBothMajorCharts(t, func(t *testing.T, reviewer *admit.Reviewer, version string) {
		t.Helper()
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				spec := []string{
					backupStorage, chartGateway, withChartValue("gatewayApiResources.class.name", "envoy"),
					withChartValue("global.ingress.enabled", "false"), chartValues(plainHTTP), chartValues(tt.values),
				}
				mistaken := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))

				spec = append(spec, advisedValues(t, onlyFinding(t, mistaken, finding.SettingInvalid))...)
				corrected := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))

				expectAdmitted(t, corrected)
				if got := renderedField(t, corrected, "Gateway", protocols); !slices.Equal(got, []string{tt.want}) {
					t.Errorf("protocols = %q, want %q", got, tt.want)
				}
				expectFindings(t, withCode(corrected.Verdict.Faults, finding.SettingInvalid))
				expectNoNewFindings(t, mistaken, corrected)
			})
		}
	})
}

// advisedValues returns the edits of a finding's first fix that sets a value, as parts of a spec.
func advisedValues(t *testing.T, fault finding.Fault) []string {
	t.Helper()

	fixes := fault.AllFixes()
	first := max(0, slices.IndexFunc(fixes, func(fix finding.Fix) bool { return advisedEdit.MatchString(fix.Do) }))

	var parts []string
	for _, edit := range advisedEdit.FindAllStringSubmatch(fixes[first].Do, -1) {
		for path := range strings.SplitSeq(edit[1], ", ") {
			parts = append(parts, withChartValue(path, edit[2]))
		}
	}
	if len(parts) == 0 {
		t.Fatalf("finding = %v, want a fix that sets a value", fault)
	}
	return parts
}

// accountsInUse returns the sorted and distinct ServiceAccounts of the workloads.
func accountsInUse(t *testing.T, review admit.Review) []string {
	t.Helper()

	var names []string
	for _, kind := range []string{"Deployment", "StatefulSet", "Job"} {
		for _, printed := range renderedField(t, review, kind, "{..serviceAccountName}") {
			names = append(names, strings.Fields(printed)...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// renderedText returns all rendered objects, as fmt prints them.
func renderedText(t *testing.T, review admit.Review) string {
	t.Helper()

	requireRender(t, review)
	return configurationsByConsumer(review.Plan.Rendered.Objects)[anyComponent]
}

func expectNotRendered(t *testing.T, review admit.Review, unwanted string) {
	t.Helper()

	if strings.Contains(renderedText(t, review), unwanted) {
		t.Errorf("the objects contain %q, want them not to", unwanted)
	}
}
