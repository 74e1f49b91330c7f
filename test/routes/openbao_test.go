package routes_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
)

// Parts of a spec, for core.
const (
	openBao = `
openbao:
  postgresql: {host: bao-db, passwordSecretRef: {name: bao, key: password}}
  serviceAccount: {name: bao}`
	openBaoPort  = `openbao: {postgresql: {port: 25060}}`
	nightly      = `chart: {values: {gitlab: {toolbox: {backups: {cron: {enabled: true}}}}}}`
	workhorseTLS = `chart: {values: {global: {workhorse: {tls: {enabled: true}}}, gitlab: {webservice: {workhorse: {tls: {secretName: tls}}}}}}`
	auditTimeout = `chart: {values: {openbao: {config: {audit: {http: {requestTimeout: 5s}}}}}}`
)

// withOpenBao adds parts to those of an instance with OpenBao.
func withOpenBao(parts ...string) []string {
	return append([]string{backups, exposed, openBao}, parts...)
}

// onCharts runs a test on the published charts, and on the stand-ins unless they lack its feature.
func onCharts(t *testing.T, name string, publishedOnly bool, test func(*testing.T, *admit.Reviewer)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		if publishedOnly {
			test(t, reviewerOf(t, published(t)))
			return
		}
		onBoth(t, test)
	})
}

func expectVerdict(t *testing.T, faults []finding.Fault, want ...string) {
	t.Helper()
	if got := verdict(faults); !slices.Equal(got, want) {
		t.Errorf("findings = %q, want %q\n%v", got, want, faults)
	}
}

func expectRendered(t *testing.T, found admit.Review, consumer, want string) {
	t.Helper()
	if found.Plan.Rendered == nil {
		t.Fatalf("the chart does not render: %v", found.Verdict.Errors())
	}
	if !strings.Contains(configurationsByConsumer(found.Plan.Rendered.Objects)[consumer], want) {
		t.Errorf("the objects of %s lack %q", consumer, want)
	}
}

func TestTheAdviceForABrokenOpenBaoRepairsIt(t *testing.T) {
	const (
		caVolume      = `{name: ca, secret: {secretName: ca}}`
		caMount       = `{name: ca, mountPath: /etc/ssl/certs/ca.crt, subPath: ca.crt}`
		chartsVolumes = `\n- {name: unseal, secret: {secretName: gitlab-openbao-unseal}}\n- {name: audit, secret: {secretName: gitlab-openbao-audit-secret}}`
		chartsMounts  = `\n- {name: unseal, mountPath: /srv/openbao/keys/gl-unseal-1, subPath: key}\n- {name: audit, mountPath: /srv/openbao/audit/gitlab-auth, subPath: token}`
		backupLogin   = `{backupUser: dumper, restoreUser: loader, password: {secret: dumps}}`
		atNightly     = "warning BackupIncomplete spec.chart.values.gitlab.toolbox.backups.cron.enabled"
	)
	mounts := func(volumes, volumeMounts string) string {
		return chartValues(`openbao: {extraVolumes: "- ` + volumes + `", extraVolumeMounts: "- ` + volumeMounts + `"}`)
	}

	tests := []struct {
		name          string
		publishedOnly bool
		parts         []string
		want          string
		// advisedPath is the chart value that the finding must name, and advisedValue is what the user writes there.
		advisedPath, advisedValue string
		// otherEdit is the whole edit, if a single value is not enough.
		otherEdit string
		// wantRendered is a text that the objects of wantConsumer have after the edit.
		wantConsumer, wantRendered string
	}{
		{
			name: "a global certificate", parts: []string{ingress},
			want:        "warning NotProvided spec.openbao",
			advisedPath: "openbao.ingress.tls.secretName", advisedValue: "bao-tls",
			wantConsumer: "Ingress", wantRendered: "secretName:bao-tls",
		},
		{
			name:          "the chart's issuer",
			publishedOnly: true,
			parts: []string{
				chartValues(
					"global: {ingress: {enabled: true, class: nginx, configureCertmanager: true}}, certmanager-issuer: {email: a@example.com}",
				),
			},
			want:         "warning NotProvided spec.openbao",
			advisedPath:  "openbao.ingress.configureCertmanager",
			advisedValue: "true",
			wantConsumer: "openbao",
			wantRendered: "cert-manager.io/issuer:gitlab-issuer",
		},
		{
			name: "a Gateway in the chart values",
			parts: []string{
				chartValues("global: {gatewayApi: {enabled: true, gatewayRef: {name: shared, namespace: prod}}}"),
			},
			want:         "warning NoRoute spec.chart.values.global.gatewayApi.gatewayRef.name",
			advisedPath:  "openbao.gatewayRoute.gatewayName",
			advisedValue: "shared",
			wantConsumer: "openbao",
			wantRendered: "name:shared",
		},
		{
			name:         "a Gateway in another namespace",
			parts:        []string{`networking: {gateway: {name: gateway, namespace: edge}}`},
			want:         "warning NoRoute spec.networking.gateway.name",
			advisedPath:  "openbao.gatewayRoute.enabled",
			advisedValue: "false",
			wantConsumer: "Service",
			wantRendered: "name:gitlab-openbao",
		},
		{
			name:          "mounts that replace the unseal key",
			publishedOnly: true,
			parts:         []string{gateway, mounts(caVolume, caMount)},
			want:          "warning NotProvided spec.chart.values.openbao.extraVolumeMounts",
			advisedPath:   "openbao.extraVolumeMounts",
			otherEdit:     mounts(caVolume+chartsVolumes, caMount+chartsMounts),
			wantConsumer:  "Deployment",
			wantRendered:  "mountPath:/srv/openbao/keys/gl-unseal-1",
		},
		{
			name: "a nightly backup without a login", parts: []string{gateway, nightly},
			want:        atNightly,
			advisedPath: "gitlab.toolbox.backups.openbao.database", advisedValue: backupLogin,
			wantConsumer: "ConfigMap", wantRendered: "OPENBAO_DATABASE_USER=dumper",
		},
		{
			name: "a nightly backup with a login for OpenBao but not for the registry", publishedOnly: true,
			parts: []string{
				gateway, nightly, storage,
				withChartValue("gitlab.toolbox.backups.openbao.database", backupLogin),
				withChartValue("registry.database", "{enabled: true, host: pg, password: {secret: registry}}"),
			},
			want:        atNightly,
			advisedPath: "gitlab.toolbox.backups.registry.database", advisedValue: backupLogin,
			wantConsumer: "ConfigMap", wantRendered: "REGISTRY_DATABASE_USER=dumper",
		},
	}
	for _, tt := range tests {
		onCharts(t, tt.name, tt.publishedOnly, func(t *testing.T, r *admit.Reviewer) {
			t.Helper()
			parts := withOpenBao(tt.parts...)

			faults := review(t, r, nil, core(t, "10.3.0", parts...)).Verdict.Faults
			expectVerdict(t, faults, tt.want)
			if got := fmt.Sprint(faults); !strings.Contains(got, tt.advisedPath) {
				t.Errorf("findings = %s, want them to advise %s", got, tt.advisedPath)
			}

			edit := tt.otherEdit
			if edit == "" {
				edit = withChartValue(tt.advisedPath, tt.advisedValue)
			}
			repaired := review(t, r, nil, core(t, "10.3.0", append(parts, edit)...))
			expectVerdict(t, repaired.Verdict.Faults)
			expectRendered(t, repaired, tt.wantConsumer, tt.wantRendered)
		})
	}
}

func TestAWorkingOpenBaoGetsNoFinding(t *testing.T) {
	const passthrough = "{tlsSecretName: bao-tls, config: {tlsDisable: false}, ingress: {sslPassthroughNginx: true}}"
	tests := []struct {
		name                       string
		parts                      []string
		wantConsumer, wantRendered string
	}{
		{
			name:         "TLS that ends in its pods",
			parts:        []string{ingress, withChartValue("openbao", passthrough)},
			wantConsumer: "Deployment",
			wantRendered: "secretName:bao-tls",
		},
		{
			name: "a pooler on the host of its database",
			parts: []string{
				gateway, openBaoPort, withChartValue("openbao.config.storage.postgresql.connection.port", "25061"),
			},
			wantConsumer: "openbao",
			wantRendered: "@bao-db:25061/",
		},
	}
	r := reviewerOf(t, published(t))
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			found := review(t, r, nil, core(t, "10.3.0", withOpenBao(tt.parts...)...))

			expectVerdict(t, found.Verdict.Faults)
			expectRendered(t, found, tt.wantConsumer, tt.wantRendered)
		})
	}
}

func TestOpenBaoIsNotAdvisedAnIssuerThatNeedsNGINX(t *testing.T) {
	parts := withOpenBao(
		withChartValue("global.ingress", "{enabled: true, provider: traefik, class: traefik, configureCertmanager: true}"),
		withChartValue("certmanager-issuer.email", "a@example.com"),
	)

	found := review(t, reviewerOf(t, published(t)), nil, core(t, "10.3.0", parts...))

	got := fmt.Sprint(found.Verdict.Faults)
	advisesSecret := strings.Contains(got, "openbao.ingress.tls.secretName")
	advisesIssuer := strings.Contains(got, "openbao.ingress.configureCertmanager")
	if !advisesSecret || advisesIssuer {
		t.Errorf("findings = %s, want them to advise only a Secret for OpenBao", got)
	}
}

func TestOpenBaoIsAdvisedTheGatewayOfTheReleaseByName(t *testing.T) {
	r := reviewerOf(t, published(t))
	parts := withOpenBao(
		withChartValue("global.gatewayApi", "{enabled: true, configureCertmanager: false}"),
		withChartValue("gatewayApiResources.class.name", "edge"),
	)

	found := review(t, r, nil, core(t, "10.3.0", parts...))
	expectRendered(t, found, "Gateway", "name:gitlab-gw")
	const want = `"gitlab-gw" in openbao.gatewayRoute.gatewayName`
	if got := fmt.Sprint(found.Verdict.Faults); !strings.Contains(got, want) {
		t.Errorf("findings = %s, want them to advise %s", got, want)
	}

	parts = append(parts, withChartValue("openbao.gatewayRoute.gatewayName", "gitlab-gw"))
	repaired := review(t, r, nil, core(t, "10.3.0", parts...))
	expectVerdict(t, repaired.Verdict.Faults)
	expectRendered(t, repaired, "openbao", "name:gitlab-gw")
}

func TestOpenBaosPortGoesOnlyWithItsHost(t *testing.T) {
	tests := []struct{ name, version, values, wantAddress string }{
		{name: "the field alone", version: "10.3.0", wantAddress: "@bao-db:25060/"},
		{name: "a chart that uses GitLab's database", version: "9.10.0", wantAddress: "@postgresql:5432/"},
		{
			name:        "values that replace the port",
			version:     "10.3.0",
			values:      "global: {openbao: {psql: {port: 5432}}}",
			wantAddress: "@bao-db:5432/",
		},
		{
			name:        "values that name a pooler",
			version:     "10.3.0",
			values:      "openbao: {config: {storage: {postgresql: {connection: {host: pooler}}}}}",
			wantAddress: "@pooler:5432/",
		},
	}
	r := reviewerOf(t, published(t))
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			skipWithoutChart(t, tt.version)

			found := review(t, r, nil, core(t, tt.version, withOpenBao(openBaoPort, chartValues(tt.values))...))

			expectRendered(t, found, "openbao", tt.wantAddress)
		})
	}
}

func TestAnEditThatLocksGitLabOutOfOpenBaoGetsAWarning(t *testing.T) {
	const (
		newHostname = `hostname: git.example.com`
		atValues    = "warning DataDetached spec.chart.values."
	)
	newAddress := withChartValue("global.openbao.host", "vault.example.com")

	tests := []struct {
		name                string
		publishedOnly       bool
		before, after, want []string
	}{
		{name: "a new hostname", after: []string{newHostname}, want: []string{"warning DataDetached spec.hostname"}},
		{
			name:          "a new hostname beside a pinned issuer",
			publishedOnly: true,
			after: []string{
				newHostname,
				withChartValue("openbao.config.initialize.boundIssuer", `"https://gitlab.example.com"`),
			},
			want: []string{"warning DataDetached spec.hostname"},
		},
		{
			name:  "a new address of OpenBao",
			after: []string{newAddress},
			want:  []string{atValues + "global.openbao.host"},
		},
		{
			name: "a new address that keeps the audience", publishedOnly: true,
			after: []string{newAddress, withChartValue("global.openbao.jwt_audience", `"https://openbao.example.com"`)},
		},
		{
			name:          "TLS for Workhorse",
			publishedOnly: true,
			after:         []string{workhorseTLS},
			want:          []string{atValues + "global.workhorse.tls.enabled"},
		},
		{
			name:          "TLS for Workhorse, with a first timeout as advised",
			publishedOnly: true,
			after:         []string{workhorseTLS, auditTimeout},
		},
		{
			name:          "TLS for Workhorse, with the timeout removed as advised",
			publishedOnly: true,
			before:        []string{auditTimeout},
			after:         []string{workhorseTLS},
		},
		{
			name:   "another timeout",
			before: []string{auditTimeout},
			after:  []string{strings.Replace(auditTimeout, "5s", "9s", 1)},
			want:   []string{atValues + "openbao.config.audit.http.requestTimeout"},
		},
		{
			name:  "another port of its database",
			after: []string{openBaoPort},
			want:  []string{"warning DataDetached spec.openbao.postgresql.port"},
		},
		{name: "an unrelated edit", after: []string{nightly}},
	}
	for _, tt := range tests {
		onCharts(t, tt.name, tt.publishedOnly, func(t *testing.T, r *admit.Reviewer) {
			t.Helper()
			old := running(t, "10.3.0", withOpenBao(tt.before...)...)

			found := review(t, r, old, core(t, "10.3.0", withOpenBao(tt.after...)...))

			expectVerdict(t, found.Verdict.Errors())
			expectVerdict(t, detached(found), tt.want...)
		})
	}
}
