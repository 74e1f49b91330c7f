package routes_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
)

func TestAnEverydayMistakeGetsOneWarningWhoseAdviceWorks(t *testing.T) {
	const (
		ldap = `global: {appConfig: {ldap: {servers: {main: {base: dc=example, uid: uid}}}}}`
		smtp = `global: {smtp: {enabled: true, user_name: git, starttls_auto: true, password: {secret: mail}}}`

		mailbox = `
global: {appConfig: {incomingEmail: {enabled: true, address: "git+%{key}@example.com", password: {secret: mail}}}}`
	)

	tests := []struct {
		name         string
		baseValues   string
		mistake      string
		wantAdvice   string
		corrected    string // The values that replace the mistake.
		wantRendered string // A text in the corrected objects, as fmt prints them.
	}{
		{
			name:       "a URL as the host of LDAP",
			baseValues: ldap,
			mistake:    `global: {appConfig: {ldap: {servers: {main: {host: "ldaps://reader:Hunter2@ad"}}}}}`,
			wantAdvice: "set port beside it; in place of ldaps://, set encryption: simple_tls, usually with port 636",
			corrected: `
global: {appConfig: {ldap: {servers: {main: {host: ad, port: 636, encryption: simple_tls}}}}}`,
			wantRendered: "encryption: simple_tls\n",
		},
		{
			name:         "a port in the address of SMTP",
			baseValues:   smtp,
			mistake:      `global: {smtp: {address: "mail:587"}}`,
			wantAdvice:   "write only the host, and set port beside it (",
			corrected:    `global: {smtp: {address: mail, port: 587}}`,
			wantRendered: "address: \"mail\",\n  port: 587,",
		},
		{
			name:         "a URL with TLS as the address of SMTP",
			baseValues:   smtp,
			mistake:      `global: {smtp: {address: "smtps://mail"}}`,
			wantAdvice:   "in place of smtps://, set tls: true and starttls_auto: false, usually with port 465",
			corrected:    `global: {smtp: {address: mail, port: 465, tls: true, starttls_auto: false}}`,
			wantRendered: "tls: true,",
		},
		{
			name:         "a URL with TLS as the host of a mailbox",
			baseValues:   mailbox,
			mistake:      `global: {appConfig: {incomingEmail: {host: "imaps://mail"}}}`,
			wantAdvice:   "in place of imaps://, set ssl: true and startTls: false, usually with port 993",
			corrected:    `global: {appConfig: {incomingEmail: {host: mail, port: 993, ssl: true, startTls: false}}}`,
			wantRendered: ":ssl: true\n",
		},
		{
			name:         "a URL as a component's host of the registry",
			mistake:      `gitlab: {webservice: {registry: {host: "https://images.example.net"}}}`,
			wantAdvice:   "write only the host",
			corrected:    `gitlab: {webservice: {registry: {host: images.example.net}}}`,
			wantRendered: "host: images.example.net\n",
		},
		{
			name:         "a port in the host of a replica",
			baseValues:   `postgresql: {install: false}`,
			mistake:      `global: {psql: {load_balancing: {hosts: ["replica:5432"]}}}`,
			wantAdvice:   "write only the host, and serve the replica on the primary's port",
			corrected:    `global: {psql: {load_balancing: {hosts: [replica]}}}`,
			wantRendered: "- replica\n",
		},
		{
			name:         "a URL as the host of Gitaly",
			mistake:      `global: {gitaly: {external: [{name: far, hostname: "tls://far:9999"}]}}`,
			wantAdvice:   "write only the host, and set port and tlsEnabled beside it",
			corrected:    `global: {gitaly: {external: [{name: far, hostname: far, port: 9999, tlsEnabled: true}]}}`,
			wantRendered: "gitaly_address: tls://far:9999\n",
		},
		{
			name:         "a backup in every minute",
			mistake:      `gitlab: {toolbox: {backups: {cron: {enabled: true, schedule: "* 2 * * *"}}}}`,
			wantAdvice:   `as in "0 2 * * *"`,
			corrected:    `gitlab: {toolbox: {backups: {cron: {enabled: true, schedule: "0 2 * * *"}}}}`,
			wantRendered: "schedule:0 2 * * *",
		},
	}
	onBothMajorCharts(t, func(t *testing.T, reviewer *admit.Reviewer, version string) {
		t.Helper()
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				spec := []string{nginxIngress, sshLoadBalancer, backupStorage, chartValues(tt.baseValues)}

				mistaken := reviewCreate(t, reviewer, gitLabCore(t, version, append(spec, chartValues(tt.mistake))...))

				expectAdmitted(t, mistaken)
				expectMessage(t, []finding.Fault{onlyFinding(t, mistaken, finding.SettingInvalid)}, tt.wantAdvice)
				expectNoFindingText(t, mistaken.Verdict.Faults, "Hunter2")

				spec = append(spec, chartValues(tt.corrected))
				corrected := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))

				expectFindings(t, withCode(corrected.Verdict.Faults, finding.SettingInvalid))
				expectRendered(t, corrected, anyComponent, tt.wantRendered)
			})
		}
	})
}

func TestTheAdviceOnTwoIssuersLeavesEachObjectOneIssuerAndItsSecrets(t *testing.T) {
	const (
		clusterIssuer = `{annotations: {cert-manager.io/cluster-issuer: company}}`
		email         = `certmanager-issuer: {email: admin@example.com}`
		ingress       = `global: {ingress: {enabled: true, class: nginx, configureCertmanager: true}}`
		gateway       = `
global: {ingress: {enabled: false}, gatewayApi: {enabled: true, configureCertmanager: true}},
gatewayApiResources: {class: {name: envoy}}`
		issuers = `{.metadata.annotations.cert-manager\.io/issuer}` +
			`{.metadata.annotations.cert-manager\.io/cluster-issuer}`
	)

	tests := []struct {
		name        string
		kind        string
		routing     string
		annotated   string   // The section that gets the ClusterIssuer.
		wantIssuers []string // Each once, in sorted order.
	}{
		{
			name:        "all Ingresses",
			kind:        "Ingress",
			routing:     ingress,
			annotated:   "global.ingress",
			wantIssuers: []string{"company"},
		},
		{
			name:        "one Ingress",
			kind:        "Ingress",
			routing:     ingress,
			annotated:   "gitlab.kas.ingress",
			wantIssuers: []string{"company", "gitlab-issuer"},
		},
		{
			name:        "the Gateway",
			kind:        "Gateway",
			routing:     gateway,
			annotated:   "gatewayApiResources.gateway",
			wantIssuers: []string{"company"},
		},
	}
	advisedSwitch := regexp.MustCompile(`[\w.-]+\.configureCertmanager`)
	onBothMajorCharts(t, func(t *testing.T, reviewer *admit.Reviewer, version string) {
		t.Helper()
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				spec := []string{
					sshLoadBalancer, backupStorage, registryWithStorage,
					chartValues(email), chartValues(tt.routing), withChartValue(tt.annotated, clusterIssuer),
				}
				mistaken := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))

				warning := findingWithText(t, mistaken, "beside this ClusterIssuer")
				if !strings.Contains(warning.Field, tt.annotated+".annotations") {
					t.Errorf("the warning is at %s, want it at the annotation in %s", warning.Field, tt.annotated)
				}

				for _, path := range advisedSwitch.FindAllString(warning.Remedy, -1) {
					spec = append(spec, withChartValue(path, "false"))
				}
				corrected := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))

				got := slices.Sorted(slices.Values(renderedField(t, corrected, tt.kind, issuers)))
				if got = slices.Compact(got); !slices.Equal(got, tt.wantIssuers) {
					t.Errorf("issuers = %q, want %q", got, tt.wantIssuers)
				}

				const secrets = `{..secretName}{..certificateRefs[*].name}`
				before := renderedField(t, mistaken, tt.kind, secrets)
				if after := renderedField(t, corrected, tt.kind, secrets); !slices.Equal(after, before) {
					t.Errorf("Secrets = %q, want %q as before", after, before)
				}
				expectNoNewFindings(t, mistaken, corrected)
				expectNoFindingText(t, corrected.Verdict.Faults, "ClusterIssuer")
			})
		}
	})
}

func TestTheAdviceOnTwoIssuersKeepsTheGatewaysPortForHTTP01(t *testing.T) {
	const noRedirect = `
certmanager-issuer: {email: admin@example.com},
global: {gatewayApi: {enabled: true, configureCertmanager: true, httpToHttpsRedirect: false}},
gatewayApiResources: {class: {name: envoy}, gateway: {annotations: {cert-manager.io/cluster-issuer: company}}}`

	reviewer := asWebhook(newReviewer(t, publishedCharts(t)))
	spec := []string{backupStorage, chartValues(noRedirect)}
	mistaken := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", spec...))
	warning := []finding.Fault{findingWithText(t, mistaken, "beside this ClusterIssuer")}

	spec = append(spec,
		withChartValue(advisedPath(warning, "set"), "false"),
		withChartValue(advisedPath(warning, "HTTP-01 also needs"), "true"),
	)
	corrected := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", spec...))

	expectOnGateway(t, corrected, `{.spec.listeners[?(@.port==80)].protocol}`, "HTTP")
	expectNoFindingText(t, corrected.Verdict.Faults, "ClusterIssuer")
}

func TestTheAdviceOnASharedBucketSeparatesTheDataAndAsksForACopyFirst(t *testing.T) {
	const shared = `global: {appConfig: {
  artifacts: {bucket: acme}, lfs: {bucket: acme}, uploads: {bucket: acme},
  packages: {bucket: packages}, backups: {bucket: backups, tmpBucket: restores}}}`

	advisedBucket := regexp.MustCompile(`in (global\.appConfig\.(\w+)\.bucket)`)
	onBothMajorCharts(t, func(t *testing.T, reviewer *admit.Reviewer, version string) {
		t.Helper()
		spec := []string{nginxIngress, sshLoadBalancer, backupStorage, chartValues(shared)}
		stored := runningCore(t, version, spec...)
		mistaken := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))

		warning := onlyFinding(t, mistaken, finding.SettingInvalid)
		expectMessage(t, []finding.Fault{warning}, "first copy all objects")

		for _, match := range advisedBucket.FindAllStringSubmatch(warning.Remedy, -1) {
			spec = append(spec, withChartValue(match[1], "acme-"+match[2]))
		}
		corrected := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))

		expectFindings(t, withCode(corrected.Verdict.Faults, finding.SettingInvalid))
		expectNoNewFindings(t, mistaken, corrected)
		expectRendered(t, corrected, anyComponent, "name:ARTIFACTS_BUCKET_NAME value:acme]")
		expectRendered(t, corrected, anyComponent, "name:LFS_BUCKET_NAME value:acme-lfs]")
		expectRendered(t, corrected, anyComponent, "name:UPLOADS_BUCKET_NAME value:acme-uploads]")

		// The guard of a running instance asks for the same copy.
		moved := reviewUpdate(t, reviewer, stored, gitLabCore(t, version, spec...))
		expectMessage(t, withCode(moved.Verdict.Faults, finding.DataDetached), "copy the objects")
	})
}

func TestTheAdviceOnAnAllowListBesideTheGatewayLeavesNoOpenRoute(t *testing.T) {
	const (
		allowList  = "{allow: 10.0.0.0/8}"
		gatewayOff = "turn off enabled, installEnvoy and configureCertmanager in global.gatewayApi"
		turnedOff  = `global: {gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}}`
	)
	ofWebservice := withChartValue("gitlab.webservice.ingress.annotations", allowList)

	tests := []struct {
		name      string
		mistake   []string
		wantField string
		wantText  string
	}{
		{
			name:      "a component's list",
			mistake:   []string{ofWebservice},
			wantField: "gitlab.webservice.ingress",
			wantText:  `"annotations" has no effect`,
		},
		{
			name:      "a global list",
			mistake:   []string{withChartValue("global.ingress.annotations", allowList)},
			wantField: "global.ingress",
			wantText:  `"annotations" has no effect`,
		},
		{
			name:      "a component's list beside a leftover class",
			mistake:   []string{ofWebservice, withChartValue("global.ingress.class", "nginx")},
			wantField: "global.ingress",
			wantText:  "gitlab.webservice.ingress has no effect either",
		},
	}
	gateways := []struct {
		name, before, advice, after string
	}{
		{name: "chart", before: chartGateway, advice: gatewayOff, after: chartValues(turnedOff)},
		{name: "shared", before: sharedGateway, advice: "remove spec.networking.gateway", after: "chart: {}"},
	}

	reviewer := asWebhook(newReviewer(t, publishedCharts(t)))
	for _, gateway := range gateways {
		for _, tt := range tests {
			t.Run(gateway.name+"/"+tt.name, func(t *testing.T) {
				spec := func(more ...string) []string {
					return slices.Concat([]string{backupStorage, sshLoadBalancer}, tt.mistake, more)
				}
				stored := runningCore(t, "10.3.0", spec(gateway.before)...)
				update := func(more ...string) admit.Review {
					return reviewUpdate(t, reviewer, stored, gitLabCore(t, "10.3.0", spec(more...)...))
				}

				mistaken := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", spec(gateway.before)...))
				warning := onlyFinding(t, mistaken, finding.SettingInvalid)
				if want := "spec.chart.values." + tt.wantField; warning.Field != want {
					t.Errorf("the warning is at %s, want %s", warning.Field, want)
				}
				for _, text := range []string{tt.wantText, "never applies to the Gateway's routes", gateway.advice} {
					expectMessage(t, []finding.Fault{warning}, text)
				}

				kept := update(gateway.before, withChartValue("global.ingress.enabled", "false"))
				expectAdmitted(t, kept)
				expectFindings(t, withCode(kept.Verdict.Faults, finding.SettingInvalid))

				expectAdmitted(t, update(gateway.before, nginxIngress)) // DNS moves while both serve GitLab.
				moved := update(gateway.after, nginxIngress)
				expectAdmitted(t, moved)
				expectFindings(t, withCode(moved.Verdict.Faults, finding.SettingInvalid))
				if open := renderedField(t, moved, "HTTPRoute", "{.metadata.name}"); len(open) > 0 {
					t.Errorf("the HTTPRoutes %q still bypass the allow-list", open)
				}
				allowed := renderedField(t, moved, "Ingress", "{.metadata.annotations.allow}")
				if !slices.Contains(allowed, "10.0.0.0/8") {
					t.Errorf("the Ingresses allow %q, want 10.0.0.0/8", allowed)
				}
			})
		}
	}
}

// onBothMajorCharts runs a test on a published chart 9 and a published chart 10, whose default routes differ.
func onBothMajorCharts(t *testing.T, test func(t *testing.T, reviewer *admit.Reviewer, version string)) {
	t.Helper()

	reviewer := asWebhook(newReviewer(t, publishedCharts(t)))
	for _, version := range []string{"9.11.4", "10.3.0"} {
		t.Run(version, func(t *testing.T) { test(t, reviewer, version) })
	}
}

// onlyFinding returns the finding with a code, and stops the test unless there is exactly one.
func onlyFinding(t *testing.T, review admit.Review, code finding.Code) finding.Fault {
	t.Helper()

	faults := withCode(review.Verdict.Faults, code)
	if len(faults) != 1 {
		t.Fatalf("findings = %v, want exactly one %s", review.Verdict.Faults, code)
	}
	return faults[0]
}

// findingWithText returns the first finding that contains a text, and stops the test if there is none.
func findingWithText(t *testing.T, review admit.Review, text string) finding.Fault {
	t.Helper()

	faults := review.Verdict.Faults
	i := slices.IndexFunc(faults, func(fault finding.Fault) bool { return strings.Contains(fault.Text(), text) })
	if i < 0 {
		t.Fatalf("findings = %v, want one that contains %q", faults, text)
	}
	return faults[i]
}

// expectNoNewFindings requires that a correction brings no finding that the mistaken values did not have.
func expectNoNewFindings(t *testing.T, mistaken, corrected admit.Review) {
	t.Helper()

	before := summarize(mistaken.Verdict.Faults)
	for _, line := range summarize(corrected.Verdict.Faults) {
		if !slices.Contains(before, line) {
			t.Errorf("the correction brings %q: %v", line, corrected.Verdict.Faults)
		}
	}
}
