package pods_test

import (
	"fmt"
	"strings"
	"testing"
)

// Admission and the simulated start must both find each of these mistakes. Other tests only compare the two, and
// would pass if both found nothing.
func TestAKnownMistakeFailsThePodsAndIsReportedAtItsValue(t *testing.T) {
	tests := []struct {
		name          string
		onlyChart     string // Empty for all versions.
		publishedOnly bool
		mistake       string // Chart values that are added to the example.
		wantFailure   string // What the simulated pods then miss.
		wantFindingAt string
		remedy        string // Chart values that repair the mistake, if any do. A null removes a value.
	}{
		{
			name:          "a registry for Rails alone",
			mistake:       `{global: {registry: {enabled: true}}}`,
			wantFailure:   "Service gitlab-registry",
			wantFindingAt: "global.registry.enabled",
			remedy:        `{global: {registry: {api: {host: images.example.com}}}}`,
		},
		{
			name:          "a registry for webservice alone",
			publishedOnly: true,
			mistake:       `{gitlab: {webservice: {registry: {enabled: true}}}}`,
			wantFailure:   "Service gitlab-registry",
			wantFindingAt: "gitlab.webservice.registry.enabled",
			remedy:        `{gitlab: {webservice: {registry: null}}}`,
		},
		{
			name:          "a registry without Rails",
			onlyChart:     "10.3.0",
			mistake:       `{registry: {enabled: true}, global: {registry: {enabled: false}}}`,
			wantFailure:   "registry's tokens",
			wantFindingAt: "global.registry.enabled",
			remedy:        `{global: {registry: {enabled: true}}}`,
		},
		{
			name:          "repositories on a pod's disk",
			mistake:       `{gitlab: {gitaly: {persistence: {enabled: false}}}}`,
			wantFailure:   "store repositories",
			wantFindingAt: "gitlab.gitaly.persistence.enabled",
			remedy:        `{gitlab: {gitaly: {persistence: null}}}`,
		},
		{
			name:          "a renamed Gitaly",
			publishedOnly: true,
			mistake:       `{gitlab: {gitaly: {nameOverride: repos}}}`,
			wantFailure:   "StatefulSet gitlab-gitaly",
			wantFindingAt: "gitlab.gitaly.nameOverride",
			remedy:        `{gitlab: {gitaly: {nameOverride: null}}}`,
		},
		{
			name:          "a registry without storage",
			onlyChart:     "9.11.4",
			mistake:       `{registry: {enabled: true}}`,
			wantFailure:   "store images",
			wantFindingAt: "registry.enabled",
			remedy:        `{registry: {storage: {secret: images}}}`,
		},
		{
			name:          "Pages without a store",
			mistake:       `{global: {pages: {enabled: true, objectStore: {enabled: false}}}}`,
			wantFailure:   "store pages",
			wantFindingAt: "global.pages.objectStore.enabled",
			remedy:        `{global: {pages: {objectStore: {enabled: true}}}}`,
		},
		{
			name:      "Pages on a pod's disk",
			onlyChart: "10.3.0",
			mistake: `
global:
  pages:
    enabled: true
    objectStore: {enabled: false}
    localStore: {enabled: true}`,
			wantFailure:   "store pages",
			wantFindingAt: "global.pages.localStore.enabled",
		},
		{
			name:      "uploads on a pod's disk",
			onlyChart: "10.3.0",
			mistake: `
global:
  appConfig:
    object_store: {enabled: false}
    uploads: {enabled: false}
    lfs: {enabled: false}
    artifacts: {enabled: false}
    packages: {enabled: false}`,
			wantFailure:   "store uploads",
			wantFindingAt: "global.appConfig.uploads.enabled",
			remedy:        `{global: {appConfig: {object_store: {enabled: true}, uploads: {enabled: true}}}}`,
		},
		{
			name:          "a toolbox without its file",
			onlyChart:     "10.3.0",
			mistake:       `{gitlab: {toolbox: {backups: {objectStorage: {config: null}}}}}`,
			wantFailure:   "file /etc/gitlab/.s3cfg",
			wantFindingAt: "gitlab.toolbox.backups.objectStorage.backend",
			remedy:        `{gitlab: {toolbox: {enabled: false}}}`,
		},
		{
			name:          "Redis without a Secret",
			mistake:       `{global: {redis: {host: cache.example.com, auth: {secret: ""}}}}`,
			wantFailure:   "Secret gitlab-redis-secret",
			wantFindingAt: "global.redis.host",
			remedy:        `{global: {redis: {auth: {enabled: false}}}}`,
		},
		{
			name:          "Praefect without a database",
			onlyChart:     "10.3.0",
			mistake:       `{global: {praefect: {enabled: true}}}`,
			wantFailure:   "database",
			wantFindingAt: "global.praefect.enabled",
			remedy:        `{global: {praefect: {psql: {host: db.example.com}, dbSecret: {secret: praefect}}}}`,
		},
		{
			name:          "OpenBao is not installed",
			onlyChart:     "10.3.0",
			mistake:       `{global: {openbao: {enabled: true}}}`,
			wantFailure:   "route to OpenBao",
			wantFindingAt: "global.openbao.enabled",
			remedy:        `{global: {openbao: {host: bao.example.org}}}`,
		},
		{
			name:          "no route for SSH",
			mistake:       `{gitlab: {gitlab-shell: {service: {type: ClusterIP}}}}`,
			wantFailure:   "route to SSH",
			wantFindingAt: "gitlab.gitlab-shell.service.type",
			remedy:        `{gitlab: {gitlab-shell: {service: {type: NodePort}}}}`,
		},
		{
			name:          "no route to the registry",
			onlyChart:     "10.3.0",
			mistake:       `{registry: {enabled: true, ingress: {enabled: false}}}`,
			wantFailure:   "route to the registry",
			wantFindingAt: "registry.ingress.enabled",
			remedy:        `{registry: {ingress: {enabled: true}}}`,
		},
		{
			name:          "no route to KAS",
			publishedOnly: true,
			mistake:       `{gitlab: {kas: {ingress: {enabled: false}}}}`,
			wantFailure:   "route to KAS",
			wantFindingAt: "gitlab.kas.ingress.enabled",
			remedy:        `{gitlab: {kas: {ingress: {enabled: true}}}}`,
		},
		{
			name:          "no route to Pages",
			publishedOnly: true,
			mistake:       `{global: {pages: {enabled: true}}, gitlab: {gitlab-pages: {ingress: {enabled: false}}}}`,
			wantFailure:   "route to Pages",
			wantFindingAt: "gitlab.gitlab-pages.ingress.enabled",
			remedy:        `{gitlab: {gitlab-pages: {ingress: {enabled: true}}}}`,
		},
		{
			name:          "a self-signed certificate",
			mistake:       `{global: {ingress: {tls: null}}}`,
			wantFailure:   "certificate to GitLab",
			wantFindingAt: "global.ingress.enabled",
			remedy: `
global: {ingress: {configureCertmanager: true}}
certmanager-issuer: {email: admin@example.com}`,
		},
		{
			name:          "a wildcard from the chart's issuer",
			publishedOnly: true,
			mistake: `
global:
  pages: {enabled: true}
  ingress: {tls: null, configureCertmanager: true}
certmanager-issuer: {email: admin@example.com}`,
			wantFailure:   "certificate to Pages",
			wantFindingAt: "global.pages.enabled",
			remedy:        `{gitlab: {gitlab-pages: {ingress: {tls: {secretName: pages-tls}}}}}`,
		},
		{
			name:          "OpenBao with only the global certificate",
			onlyChart:     "9.11.4",
			publishedOnly: true,
			mistake:       `{openbao: {install: true}}`,
			wantFailure:   "certificate to OpenBao",
			wantFindingAt: "openbao.install",
			remedy:        `{openbao: {ingress: {tls: {secretName: openbao-tls}}}}`,
		},
		{
			name:      "a Gateway without certificates",
			onlyChart: "10.3.0",
			mistake: `
global: {ingress: null, gatewayApi: {enabled: true}}
gatewayApiResources: {class: {name: cilium}}`,
			wantFailure:   "certificate to GitLab",
			wantFindingAt: "global.gatewayApi.enabled",
			remedy: `
global: {gatewayApi: {configureCertmanager: true}}
certmanager-issuer: {email: admin@example.com}`,
		},
		{
			name:          "the Secrets Job without its Role",
			mistake:       `{shared-secrets: {rbac: {create: true}, serviceAccount: {create: true, name: ""}}}`,
			wantFailure:   "rights to create Secrets",
			wantFindingAt: "shared-secrets.serviceAccount.name",
			remedy:        `{shared-secrets: null}`,
		},
		{
			name:          "an account that only Helm gives the Role",
			mistake:       `{shared-secrets: {rbac: {create: true}, serviceAccount: {name: own}}}`,
			wantFailure:   "rights to create Secrets",
			wantFindingAt: "shared-secrets.serviceAccount.name",
			remedy:        `{shared-secrets: {rbac: {create: false}}}`,
		},
		{
			name:          "a route to a Gateway that nothing creates",
			onlyChart:     "10.3.0",
			mistake:       `{gitlab: {gitlab-shell: {service: null, gatewayRoute: {enabled: true}}}}`,
			wantFailure:   "route to SSH",
			wantFindingAt: "gitlab.gitlab-shell.gatewayRoute.enabled",
			remedy:        `{global: {gatewayApi: {enabled: true, gatewayRef: {name: edge}}}}`,
		},
		{
			name:          "the class of the bundled NGINX",
			onlyChart:     "10.3.0",
			mistake:       `{global: {ingress: {class: null}}}`,
			wantFailure:   "route to GitLab",
			wantFindingAt: "global.ingress.enabled",
			remedy:        `{global: {ingress: {class: traefik}}}`,
		},
	}
	onEachChart(t, func(t *testing.T, env environment) {
		t.Helper()
		for _, tt := range tests {
			if tt.onlyChart != "" && tt.onlyChart != env.version {
				continue
			}
			if tt.publishedOnly && !env.isPublished {
				continue
			}
			t.Run(tt.name, func(t *testing.T) {
				t.Parallel()
				chartValues := append(env.baseValues(), tt.mistake)

				broken := env.reviewAndStart(t, env.loadCore(t, exampleFile, chartValues...))

				broken.expectFailure(t, tt.wantFailure)
				if !strings.Contains(fmt.Sprint(broken.findings), "spec.chart.values."+tt.wantFindingAt+": ") {
					t.Errorf("want a finding at %s, got:%s", tt.wantFindingAt, broken)
				}
				if tt.remedy == "" {
					return
				}

				repaired := env.reviewAndStart(t, env.loadCore(t, exampleFile, append(chartValues, tt.remedy)...))

				if !repaired.works() {
					t.Errorf("want a working GitLab after the remedy, got:%s", repaired)
				}
			})
		}
	})
}
