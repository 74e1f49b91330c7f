package pods_test

import (
	"fmt"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// The chart renders each of these mistakes without complaint.
func TestHarmfulValuesGetAWarningWhoseAdviceWorks(t *testing.T) {
	const (
		ownIssuer = `
global:
  ingress:
    tls: {secretName: site}
    annotations: {cert-manager.io/cluster-issuer: public}`

		chartsIssuer = `
global: {ingress: {tls: {secretName: site}, configureCertmanager: true}}
certmanager-issuer: {email: admin@example.com}`

		secretPerIngress = `
global: {ingress: {tls: {enabled: true}}}
gitlab:
  webservice: {ingress: {tls: {secretName: a}}}
  kas: {ingress: {tls: {secretName: b}}}`

		noProxyHosts = "localhost,127.0.0.1,.svc,.cluster.local"
	)

	tests := []struct {
		name        string
		mistake     string // Chart values that are added to the example.
		wantFailure string // What the simulated pods then miss.
		wantAdvice  string
		remedy      string // Chart values that follow the advice. A null removes a value.
	}{
		{
			name:        "an issuer with a shared Secret, fixed with a Secret for each Ingress",
			mistake:     ownIssuer,
			wantFailure: "certificate to",
			wantAdvice:  "give each Ingress its own Secret",
			remedy:      secretPerIngress,
		},
		{
			name:        "an issuer with a shared Secret, fixed by removing the issuer",
			mistake:     ownIssuer,
			wantFailure: "certificate to",
			wantAdvice:  "remove cert-manager's annotation",
			remedy:      `{global: {ingress: {annotations: null}}}`,
		},
		{
			name:        "the chart's issuer with a shared Secret",
			mistake:     chartsIssuer,
			wantFailure: "certificate to",
			wantAdvice:  "configureCertmanager: false",
			remedy:      `{global: {ingress: {configureCertmanager: false}}, certmanager-issuer: null}`,
		},
		{
			name:        "a feature with a default bucket that nobody created",
			mistake:     `{global: {appConfig: {terraformState: {enabled: true}}}}`,
			wantFailure: "bucket gitlab-terraform-state",
			wantAdvice:  "name it in global.appConfig.terraformState.bucket",
			remedy:      `{global: {appConfig: {terraformState: {bucket: example-gitlab-state}}}}`,
		},
		{
			name:        "backups in the bucket of LFS",
			mistake:     `{global: {appConfig: {backups: {bucket: example-gitlab-lfs}}}}`,
			wantFailure: "for backups",
			wantAdvice:  "a bucket of their own",
			remedy:      `{global: {appConfig: {backups: {bucket: archives}}}}`,
		},
		{
			name:        "temporary backup files in the bucket of LFS",
			mistake:     `{global: {appConfig: {backups: {tmpBucket: example-gitlab-lfs}}}}`,
			wantFailure: "for backups",
			wantAdvice:  "holds nothing else",
			remedy:      `{global: {appConfig: {backups: {tmpBucket: spare}}}}`,
		},
		{
			name:        "a proxy for all pods without exceptions",
			mistake:     `{global: {extraEnv: {http_proxy: "http://proxy.example.com"}}}`,
			wantFailure: "past the proxy",
			wantAdvice:  noProxyHosts,
			remedy:      `{global: {extraEnv: {no_proxy: "` + noProxyHosts + `"}}}`,
		},
		{
			name:        "a proxy for Sidekiq without exceptions",
			mistake:     `{gitlab: {sidekiq: {extraEnv: {HTTPS_PROXY: "http://proxy.example.com"}}}}`,
			wantFailure: "past the proxy",
			wantAdvice:  noProxyHosts,
			remedy:      `{gitlab: {sidekiq: {extraEnv: {no_proxy: "` + noProxyHosts + `"}}}}`,
		},
		{
			name: "nightly backups through PgBouncer",
			mistake: `
gitlab:
  toolbox:
    psql: {host: pgbouncer.example.com}
    backups: {cron: {enabled: true}}`,
			wantFailure: "without the pooler",
			wantAdvice:  "set GITLAB_BACKUP_PGHOST",
			remedy: `
gitlab:
  toolbox:
    extraEnv:
      GITLAB_BACKUP_PGHOST: postgresql.example.com
      GITLAB_BACKUP_PGPORT: "5432"`,
		},
	}
	onEachPublishedChart(t, func(t *testing.T, env environment) {
		t.Helper()
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				broken := env.reviewAndStart(t, env.loadCore(t, exampleFile, tt.mistake))
				broken.expectFailureAndAdvice(t, tt.wantFailure, tt.wantAdvice)

				repaired := env.reviewAndStart(t, env.loadCore(t, exampleFile, tt.mistake, tt.remedy))
				repaired.expectNoProblem(t)
			})
		}
	})
}

func TestMaxReplicasGetsAWarningExactlyIfNoAutoscalerReceivesIt(t *testing.T) {
	tests := []struct {
		name          string
		limit         string
		mustBeApplied bool
	}{
		{
			name:  "under hpa",
			limit: "{hpa: {maxReplicas: 7}}",
		},
		{
			name:          "at the top",
			limit:         "{maxReplicas: 7}",
			mustBeApplied: true,
		},
	}
	onEachPublishedChart(t, func(t *testing.T, env environment) {
		t.Helper()
		for _, component := range []string{"webservice", "sidekiq", "gitlab-shell", "kas"} {
			for _, tt := range tests {
				t.Run(component+" "+tt.name, func(t *testing.T) {
					written := fmt.Sprintf("{gitlab: {%s: %s}}", component, tt.limit)

					got := env.reviewAndStart(t, env.loadCore(t, exampleFile, written))

					applied := slices.ContainsFunc(got.objects, func(obj *unstructured.Unstructured) bool {
						return fmt.Sprint(values.At(obj.Object, "spec", "maxReplicas")) == "7"
					})
					if tt.mustBeApplied && !applied {
						t.Errorf("no autoscaler has the limit of %s", written)
					}
					if warned := len(got.otherWarnings) > 0; warned == applied {
						t.Errorf("warned = %t and applied = %t, want exactly one of them:%s", warned, applied, got)
					}
				})
			}
		}
	})
}
