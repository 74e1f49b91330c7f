//go:build bridge

package cases_test

import "github.com/portcullis-operator/portcullis/internal/finding"

const (
	unrelatedEdit = `global: {time_zone: Europe/Berlin}`

	withOpenBao = `
global: {openbao: {enabled: true, psql: {host: bao.example.com, password: {secret: servers, key: openbao}}}}
openbao: {install: true, ingress: {tls: {secretName: tls}}}`

	withOnlyGateway = `
global:
  ingress: {enabled: false}
  gatewayApi: {enabled: true, configureCertmanager: false, gatewayRef: {name: edge, namespace: code}}`

	withoutVolumes = `
global: {gitaly: {enabled: false, external: [{name: default, hostname: git.example.com}], authToken: {secret: servers}}}
gitlab: {gitaly: {persistence: {enabled: false}}, toolbox: {persistence: {enabled: false}}}
prometheus: {install: false}`

	// With a claim, leaving the server would be a loss of its own, because Argo CD prunes that claim.
	withMinIOWithoutClaim = `
global: {minio: {enabled: true}, appConfig: {object_store: null}}
minio: {persistence: {enabled: false}}`

	withCertManager = `
global: {ingress: {configureCertmanager: true, tls: null}}
certmanager-issuer: {email: admin@example.com}`
)

// acceptDataChange copies the annotation or the flag that accepts a move of data.
var acceptDataChange = []wayPast{{advice: "accept-data-change", copies: true}}

// harmfulChanges strand data, skip a safeguard or cut all clients off.
var harmfulChanges = []harm{
	{
		name:     "another database name",
		from:     "10.3.0",
		to:       "10.3.0",
		before:   `global: {psql: {database: staging}}`,
		edit:     `global: {psql: {database: null}}`,
		wantCode: finding.DataDetached,
		waysPast: acceptDataChange,
		lookAlikes: map[string]string{
			"a failover": `global: {psql: {host: replica.example.com, port: 5433}}`,
			"a pooler's alias for Sidekiq": `
gitlab: {sidekiq: {extraEnv: {DATABASE_URL: "postgresql://pgbouncer.example.com:6432/staging_sidekiq"}}}`,
		},
	},
	{
		name:     "another database name on the bundled PostgreSQL",
		from:     "9.11.4",
		to:       "9.11.4",
		before:   `{postgresql: {install: true}, global: {psql: null}}`,
		edit:     `global: {psql: {database: other}}`,
		wantCode: finding.DataDetached,
		waysPast: acceptDataChange,
		lookAlikes: map[string]string{
			"leaving the bundled server": `
postgresql: {install: false}
global: {psql: {host: db.example.com, database: other, password: {secret: servers, key: postgresql}}}`,
		},
	},
	{
		name:     "the database falls back to the bundled PostgreSQL",
		from:     "9.11.4",
		to:       "9.11.4",
		edit:     `{postgresql: {install: true}, global: {psql: null}}`,
		wantCode: finding.DataDetached,
		waysPast: acceptDataChange,
		lookAlikes: map[string]string{
			"a failover": `{postgresql: {install: true}, global: {psql: {host: replica.example.com}}}`,
		},
	},
	{
		name:     "another bucket",
		from:     "10.3.0",
		to:       "10.3.0",
		before:   `global: {appConfig: {lfs: {bucket: acme-lfs}, dependencyProxy: {enabled: true}}}`,
		edit:     `global: {appConfig: {lfs: null}}`,
		wantCode: finding.DataDetached,
		waysPast: acceptDataChange,
		lookAlikes: map[string]string{
			"a rotation":           `global: {appConfig: {object_store: {connection: {secret: rotated}}}}`,
			"backups":              `global: {appConfig: {backups: {bucket: other}}}`,
			"the dependency proxy": `global: {appConfig: {dependencyProxy: {bucket: other}}}`,
		},
	},
	{
		name:          "another bucket in the bundled MinIO",
		publishedOnly: true,
		from:          "9.11.4",
		to:            "9.11.4",
		before:        withMinIOWithoutClaim,
		edit:          `global: {appConfig: {lfs: {bucket: acme-lfs}}}`,
		wantCode:      finding.DataDetached,
		waysPast:      acceptDataChange,
		lookAlikes: map[string]string{
			"leaving the bundled server": `
registry: {storage: {secret: servers, key: registry}}
global:
  minio: {enabled: false}
  appConfig:
    lfs: {bucket: acme-lfs}
    object_store: {enabled: true, connection: {secret: servers, key: storage}}`,
		},
	},
	{
		name:     "images fall back to the bundled MinIO",
		from:     "9.11.4",
		to:       "9.11.4",
		before:   `{global: {minio: {enabled: true}}, registry: {enabled: true, storage: {secret: registry-storage, key: config}}}`,
		edit:     `registry: {storage: null}`,
		wantCode: finding.DataDetached,
		waysPast: acceptDataChange,
		lookAlikes: map[string]string{
			"a rotation": `registry: {storage: {secret: rotated}}`,
		},
	},
	{
		name:          "objects fall back to the bundled MinIO",
		publishedOnly: true,
		from:          "9.11.4",
		to:            "9.11.4",
		before:        `global: {minio: {enabled: true}}`,
		edit:          `global: {appConfig: {object_store: null}}`,
		wantCode:      finding.DataDetached,
		waysPast:      acceptDataChange,
	},
	{
		name:          "the bundled PostgreSQL gets a new claim",
		ways:          []string{byReconciler}, // With the old StatefulSet in view, its update is refused as well.
		publishedOnly: true,
		from:          "9.11.4",
		to:            "9.11.4",
		before:        `{global: {psql: null}, postgresql: {install: true, primary: {persistence: {existingClaim: data}}}}`,
		edit:          `postgresql: {primary: null}`,
		wantCode:      finding.DataDetached,
		waysPast:      acceptDataChange,
	},
	{
		name:        "another namespace leaves the keys behind",
		ways:        []string{byOperator, byFlux, byArgoCD},
		from:        "10.3.0",
		to:          "10.3.0",
		before:      withoutVolumes,
		toNamespace: "forge",
		wantCode:    finding.DataDetached,
		waysPast: []wayPast{
			{advice: "name it in the values", edit: `global: {railsSecrets: {secret: gitlab-rails-secret}}`},
			{advice: "accept-data-change", copies: true},
		},
		lookAlikes: map[string]string{
			"a second instance": `global: {psql: {host: other.example.com}}`,
		},
	},
	{
		name:     "another issuer for OpenBao",
		from:     "10.3.0",
		to:       "10.3.0",
		before:   withOpenBao,
		edit:     `global: {hosts: {gitlab: {name: git.example.com}}}`,
		wantCode: finding.DataDetached,
		waysPast: acceptDataChange,
		lookAlikes: map[string]string{
			"a failover": `global: {openbao: {psql: {host: replica.example.com}}}`,
		},
	},
	{
		name:          "other options for OpenBao's audit device",
		publishedOnly: true,
		from:          "10.3.0",
		to:            "10.3.0",
		before:        withOpenBao,
		edit:          `{global: {workhorse: {tls: {enabled: true}}}, gitlab: {webservice: {workhorse: {tls: {secretName: tls}}}}}`,
		wantCode:      finding.DataDetached,
		waysPast: []wayPast{
			{advice: "accept-data-change", copies: true},
			{
				advice: "set openbao.config.audit.http.requestTimeout: 5s",
				edit:   `openbao: {config: {audit: {http: {requestTimeout: 5s}}}}`,
			},
		},
	},
	{
		name:     "a pinned patch skips the approval",
		ways:     operatorWays,
		from:     "10.2.1",
		to:       "10.2.1",
		upgrade:  `{requireApproval: true}`,
		edit:     `global: {gitlabVersion: 19.2.9}`,
		wantCode: finding.UpgradePathBroken,
		waysPast: []wayPast{
			{advice: "raise spec.version in the same change", to: "10.2.4"},
			{advice: "remove spec.upgrade.requireApproval for this change", upgrade: "{}"},
		},
		lookAlikes: map[string]string{
			"pinning the running version": `global: {gitlabVersion: 19.2.1}`,
		},
	},
	{
		name:     "a pinned patch skips the backup",
		ways:     operatorWays,
		from:     "10.2.1",
		to:       "10.2.1",
		upgrade:  `{backup: {enabled: true}}`,
		edit:     `global: {gitlabVersion: 19.2.9}`,
		wantCode: finding.UpgradePathBroken,
		waysPast: []wayPast{
			{
				advice:  "remove spec.upgrade.backup for this change",
				upgrade: `{window: {schedule: "0 2 * * *", duration: 2h}}`,
			},
		},
	},
	{
		name:     "a removed pin skips the approval",
		ways:     operatorWays,
		from:     "10.2.1",
		to:       "10.2.1",
		upgrade:  `{requireApproval: true}`,
		before:   `global: {gitlabVersion: 19.2.0}`,
		edit:     `global: {gitlabVersion: null}`,
		wantCode: finding.UpgradePathBroken,
		waysPast: []wayPast{
			{advice: "keep the pinned version", edit: `global: {gitlabVersion: 19.2.0}`},
			{advice: "raise spec.version in the same change", to: "10.2.4"},
			{advice: "remove spec.upgrade.requireApproval for this change", upgrade: "{}"},
		},
		lookAlikes: map[string]string{
			"a pin that moves to the migrations": `
global: {gitlabVersion: null}
gitlab: {migrations: {image: {tag: v19.2.0}}}`,
		},
	},
	{
		name:     "a removed tag of the migrations skips the backup",
		ways:     operatorWays,
		from:     "10.2.1",
		to:       "10.2.1",
		upgrade:  `{backup: {enabled: true}}`,
		before:   `gitlab: {migrations: {image: {tag: v19.2.0}}}`,
		edit:     `gitlab: {migrations: null}`,
		wantCode: finding.UpgradePathBroken,
		waysPast: []wayPast{
			{advice: "keep the pinned version", edit: `gitlab: {migrations: {image: {tag: v19.2.0}}}`},
			{advice: "raise spec.version in the same change", to: "10.2.4"},
			{advice: "remove spec.upgrade.backup for this change", upgrade: "{}"},
		},
	},
	{
		name:     "the Ingress loses its class",
		ways:     operatorWays,
		from:     "10.3.0",
		to:       "10.3.0",
		edit:     `global: {ingress: {class: null}}`,
		wantCode: finding.RouteRemoved,
		waysPast: []wayPast{
			{advice: "set global.ingress.enabled: false", edit: `global: {ingress: {enabled: false}}`},
			{advice: "for a route of your own", copies: true},
		},
		lookAlikes: map[string]string{
			"another class": `global: {ingress: {class: haproxy}}`,
		},
	},
	{
		name:     "the route of a Gateway is dropped",
		ways:     []string{byWebhook, byReconciler}, // The files have the operator's defaults as written values.
		from:     "10.3.0",
		to:       "10.3.0",
		before:   withOnlyGateway,
		edit:     `global: {gatewayApi: null}`,
		wantCode: finding.RouteRemoved,
		waysPast: []wayPast{
			{advice: "set global.gatewayApi.enabled: false", edit: `global: {gatewayApi: {enabled: false}}`},
		},
	},
	{
		name:     "the last web route is dropped",
		from:     "10.3.0",
		to:       "10.3.0",
		edit:     `global: {ingress: {enabled: null}, hosts: {domain: example.org}}`,
		wantCode: finding.RouteRemoved,
		waysPast: []wayPast{
			{advice: "set global.ingress.enabled: false", edit: `global: {ingress: {enabled: false}}`},
			{advice: "for a route of your own", copies: true},
		},
		lookAlikes: map[string]string{
			"no route for SSH":       `gitlab: {gitlab-shell: null}`,
			"a Service in its place": `{global: {ingress: null}, gitlab: {webservice: {service: {type: NodePort}}}}`,
		},
	},
	{
		name:     "an edit loses the issued certificate",
		from:     "10.3.0",
		to:       "10.3.0",
		before:   withCertManager,
		edit:     `global: {ingress: {configureCertmanager: null}}`,
		wantCode: finding.NotProvided,
		waysPast: keepOrNameCertificate,
	},
	{
		name: "an edit loses the named certificate",
		from: "10.3.0",
		to:   "10.3.0",
		before: `{global: {ingress: {configureCertmanager: false, tls: {secretName: example-wildcard-tls}}},
  shared-secrets: {selfsign: {keyAlgorithm: rsa}}}`,
		edit:     `global: {ingress: {tls: null}}`,
		wantCode: finding.NotProvided,
		waysPast: []wayPast{
			{advice: "to use the self-signed one", copies: true},
			{
				advice: "set global.ingress.configureCertmanager: true and certmanager-issuer.email",
				edit:   withCertManager,
			},
			nameCertificate,
		},
		lookAlikes: map[string]string{
			"another Secret": `global: {ingress: {tls: {secretName: renewed-wildcard-tls}}}`,
		},
	},
	{
		name: "an edit loses the certificate of the user's issuer",
		ways: []string{byWebhook, byReconciler, byFlux},
		from: "10.3.0",
		to:   "10.3.0",
		before: `global: {ingress: {configureCertmanager: false, tls: {secretName: site},
  annotations: {cert-manager.io/cluster-issuer: own}}}`,
		edit:     `global: {ingress: {tls: null, annotations: null}}`,
		wantCode: finding.NotProvided,
		waysPast: []wayPast{nameCertificate},
		lookAlikes: map[string]string{
			"a certificate that is no longer issued": `global: {ingress: {annotations: null}}`,
		},
	},
	{
		name:          "an edit loses the certificate of a listener",
		publishedOnly: true,
		from:          "10.3.0",
		to:            "10.3.0",
		before: `{global: {ingress: {enabled: false}, gatewayApi: {enabled: true, configureCertmanager: false}},
  gatewayApiResources: {gateway: {listeners: {gitlab-web: {tls: {certificateRefs: [{name: site}]}}}}}}`,
		edit:     `gatewayApiResources: null`,
		wantCode: finding.NotProvided,
		waysPast: []wayPast{
			{
				advice: "name your certificate in gatewayApiResources.gateway.listeners.gitlab-web.tls.certificateRefs",
				edit:   `gatewayApiResources: {gateway: {listeners: {gitlab-web: {tls: {certificateRefs: [{name: gitlab-tls}]}}}}}`,
			},
		},
	},
	{
		name: "an edit leaves the host to a Gateway without certificates",
		// Without the operator, chart 10 issues them by default. The files have the operator's defaults written.
		ways:          []string{byWebhook, byReconciler},
		publishedOnly: true,
		from:          "10.3.0",
		to:            "10.3.0",
		before: `{global: {ingress: {tls: {secretName: site}}, gatewayApi: {enabled: true}},
  gitlab: {webservice: {deployments: {default: {ingress: {path: /}}, api: {ingress: {path: /api}}}}}}`,
		edit:     `global: {ingress: {enabled: false, tls: null}}`,
		wantCode: finding.NotProvided,
		waysPast: []wayPast{{
			advice: "set global.gatewayApi.configureCertmanager: false",
			edit:   `global: {gatewayApi: {configureCertmanager: false}}`,
		}},
		lookAlikes: map[string]string{
			"another Secret for the Ingress": `global: {ingress: {tls: {secretName: renewed}}}`,
			"one Ingress less":               `gitlab: {webservice: {deployments: {api: null}}}`,
		},
	},
	{
		name:     "chart 10 loses the issued certificate",
		from:     "9.11.4",
		to:       "10.0.2",
		before:   `{global: {ingress: {configureCertmanager: null, tls: null}}, certmanager-issuer: {email: a@example.com}}`,
		wantCode: finding.NotProvided,
		waysPast: keepOrNameCertificate,
		lookAlikes: map[string]string{
			"asking for cert-manager": withCertManager,
		},
	},
	{
		name:          "an upgrade skips a required stop without the chart's check",
		ways:          otherWays,
		publishedOnly: true,
		from:          "10.1.2",
		to:            "10.3.0",
		before:        `upgradeCheck: {enabled: false}`,
		wantCode:      finding.UpgradePathBroken,
		waysPast: []wayPast{
			{advice: "upgrade to the latest 10.2.x first", to: "10.2.4"},
			{advice: `add this to "ignores"`, copies: true},
		},
		lookAlikes: map[string]string{
			"images that stay on the running version": `global: {gitlabVersion: 19.1.2}`,
		},
	},
}

var keepOrNameCertificate = []wayPast{
	{
		advice: "set global.ingress.configureCertmanager: false",
		edit:   `global: {ingress: {configureCertmanager: false}}`,
	},
	nameCertificate,
}

var nameCertificate = wayPast{
	advice: "name your certificate in global.ingress.tls.secretName",
	edit:   `global: {ingress: {tls: {secretName: own}}}`,
}
