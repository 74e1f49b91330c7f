package routes_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
)

func TestTheAdviceForABrokenOpenBaoRepairsIt(t *testing.T) {
	const (
		caVolume      = `{name: ca, secret: {secretName: ca}}`
		caMount       = `{name: ca, mountPath: /etc/ssl/certs/ca.crt, subPath: ca.crt}`
		chartsVolumes = `\n- {name: unseal, secret: {secretName: gitlab-openbao-unseal}}` +
			`\n- {name: audit, secret: {secretName: gitlab-openbao-audit-secret}}`
		chartsMounts = `\n- {name: unseal, mountPath: /srv/openbao/keys/gl-unseal-1, subPath: key}` +
			`\n- {name: audit, mountPath: /srv/openbao/audit/gitlab-auth, subPath: token}`
		backupLogin      = `{backupUser: dumper, restoreUser: loader, password: {secret: dumps}}`
		incompleteBackup = "error BackupIncomplete spec.chart.values.gitlab.toolbox.backups.cron.enabled"
	)
	// The chart takes both lists as strings of YAML, which replace its own volumes and mounts.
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
			name:         "a global certificate",
			parts:        []string{nginxIngress},
			want:         "warning NotProvided spec.openbao",
			advisedPath:  "openbao.ingress.tls.secretName",
			advisedValue: "bao-tls",
			wantConsumer: "Ingress",
			wantRendered: "secretName:bao-tls",
		},
		{
			name:          "the chart's issuer",
			publishedOnly: true,
			parts: []string{
				chartValues("global: {ingress: {enabled: true, class: nginx, configureCertmanager: true}}"),
				chartValues("certmanager-issuer: {email: a@example.com}"),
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
			parts:         []string{sharedGateway, mounts(caVolume, caMount)},
			want:          "warning NotProvided spec.chart.values.openbao.extraVolumeMounts",
			advisedPath:   "openbao.extraVolumeMounts",
			otherEdit:     mounts(caVolume+chartsVolumes, caMount+chartsMounts),
			wantConsumer:  "Deployment",
			wantRendered:  "mountPath:/srv/openbao/keys/gl-unseal-1",
		},
		{
			name:         "a nightly backup without a login",
			parts:        []string{sharedGateway, nightlyBackup},
			want:         incompleteBackup,
			advisedPath:  "gitlab.toolbox.backups.openbao.database",
			advisedValue: backupLogin,
			wantConsumer: "ConfigMap",
			wantRendered: "OPENBAO_DATABASE_USER=dumper",
		},
		{
			name:          "a nightly backup with a login for OpenBao but not for the registry",
			publishedOnly: true,
			parts: []string{
				sharedGateway, nightlyBackup, registryWithStorage,
				withChartValue("gitlab.toolbox.backups.openbao.database", backupLogin),
				withChartValue("registry.database", "{enabled: true, host: pg, password: {secret: registry}}"),
			},
			want:         incompleteBackup,
			advisedPath:  "gitlab.toolbox.backups.registry.database",
			advisedValue: backupLogin,
			wantConsumer: "ConfigMap",
			wantRendered: "REGISTRY_DATABASE_USER=dumper",
		},
	}
	for _, tt := range tests {
		runOnCharts(t, tt.name, tt.publishedOnly, func(t *testing.T, reviewer *admit.Reviewer) {
			t.Helper()
			parts := withOpenBao(tt.parts...)

			faults := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", parts...)).Verdict.Faults
			expectFindings(t, faults, tt.want)
			expectFindingText(t, faults, tt.advisedPath)

			edit := tt.otherEdit
			if edit == "" {
				edit = withChartValue(tt.advisedPath, tt.advisedValue)
			}
			repaired := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", append(parts, edit)...))
			expectNoFindings(t, repaired.Verdict.Faults)
			expectRendered(t, repaired, tt.wantConsumer, tt.wantRendered)
		})
	}
}

func TestOpenBaoIsNotAdvisedAnIssuerThatNeedsNGINX(t *testing.T) {
	parts := withOpenBao(
		withChartValue(
			"global.ingress",
			"{enabled: true, provider: traefik, class: traefik, configureCertmanager: true}",
		),
		withChartValue("certmanager-issuer.email", "a@example.com"),
	)

	review := reviewCreate(t, newReviewer(t, publishedCharts(t)), gitLabCore(t, "10.3.0", parts...))

	expectFindingText(t, review.Verdict.Faults, "openbao.ingress.tls.secretName")
	expectNoFindingText(t, review.Verdict.Faults, "openbao.ingress.configureCertmanager")
}

func TestOpenBaoIsAdvisedTheGatewayOfTheReleaseByName(t *testing.T) {
	reviewer := newReviewer(t, publishedCharts(t))
	parts := withOpenBao(
		withChartValue("global.gatewayApi", "{enabled: true, configureCertmanager: false}"),
		withChartValue("gatewayApiResources.class.name", "edge"),
	)

	review := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", parts...))
	expectRendered(t, review, "Gateway", "name:gitlab-gw")
	expectFindingText(t, review.Verdict.Faults, `"gitlab-gw" in openbao.gatewayRoute.gatewayName`)

	parts = append(parts, withChartValue("openbao.gatewayRoute.gatewayName", "gitlab-gw"))
	repaired := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", parts...))
	expectNoFindings(t, repaired.Verdict.Faults)
	expectRendered(t, repaired, "openbao", "name:gitlab-gw")
}
