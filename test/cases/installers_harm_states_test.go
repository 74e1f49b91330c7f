//go:build bridge

package cases_test

import "github.com/portcullis-operator/portcullis/internal/finding"

const (
	withSMTP = `
global: {smtp: {enabled: true, address: mail.example.com, user_name: git, password: {secret: servers, key: smtp}}}`

	withLDAP = `
global: {appConfig: {ldap: {servers: {main: {label: LDAP, host: ldap.example.com, port: 389, uid: uid, base: "dc=example"}}}}}`

	withPages = `
global: {pages: {enabled: true, objectStore: {connection: {secret: servers, key: storage}}}}`

	withRegistry = `
global: {registry: {enabled: true}}
registry: {enabled: true, storage: {secret: registry-storage, key: config}}`

	withRegistryDatabase = `
global: {registry: {enabled: true}}
registry:
  enabled: true
  storage: {secret: registry-storage, key: config}
  database: {enabled: true, host: db.example.com, password: {secret: servers, key: registry}}`

	withOrbit = `
global:
  clickhouse:
    enabled: true
    main: {url: "https://lake.example.com:8443", database: analytics, username: gitlab, password: {secret: servers}}
orbit:
  gitlabRef: {name: gitlab}
  siphonRef: {name: events}
  version: {type: Static, version: 4.1.0}
  jwtSecretRef: {name: servers, key: jwt}
  tls: {secretName: tls}
  datalake: {username: reader, passwordSecretRef: {name: servers, key: datalake}}
  graph:
    host: lake.example.com
    port: 8443
    ssl: true
    database: graph
    username: writer
    passwordSecretRef: {name: servers, key: graph}`

	scheduleBackup   = `gitlab: {toolbox: {backups: {cron: {enabled: true}}}}`
	skipRegistry     = `gitlab: {toolbox: {backups: {cron: {extraArgs: "--skip registry"}}}}`
	adviceToSkip     = "add --skip registry to gitlab.toolbox.backups.cron.extraArgs"
	imagesInMyBucket = "s3: {bucket: my-images, region: eu-west-1}"
)

// acceptSetting copies the annotation or the ignore entry that accepts an unsafe setting.
var acceptSetting = wayPast{advice: "to keep the setting", copies: true}

// harmfulStates leak a credential, or lose data later. They are refused at an install too.
var harmfulStates = []harm{
	{
		name:     "the SMTP password goes to the default server",
		from:     "10.2.1",
		to:       "10.2.1",
		before:   withSMTP,
		edit:     `global: {smtp: {address: null, host: mail.example.com}}`,
		wantCode: finding.SettingInvalid,
		waysPast: []wayPast{
			{advice: "set global.smtp.address", edit: `global: {smtp: {address: smtp.mailgun.org, host: null}}`},
		},
		lookAlikes: map[string]string{
			"no password": `global: {smtp: {address: null, authentication: ""}}`,
		},
	},
	{
		name:     "the SMTP password goes to the copied default server",
		from:     "10.2.1",
		to:       "10.2.1",
		before:   withSMTP,
		edit:     `global: {smtp: {address: smtp.mailgun.org, host: mail.example.com}}`,
		wantCode: finding.SettingInvalid,
		waysPast: []wayPast{
			{
				advice: "move this value to global.smtp.address",
				edit:   `global: {smtp: {address: mail.example.com, host: null}}`,
			},
			{advice: "remove this key", edit: `global: {smtp: {host: null}}`},
		},
		lookAlikes: map[string]string{
			"a customer of the default server": `global: {smtp: {address: smtp.mailgun.org, domain: example.com}}`,
		},
	},
	{
		name:     "the SMTP password is sent with the copied default of STARTTLS",
		from:     "10.2.1",
		to:       "10.2.1",
		before:   withSMTP,
		edit:     `global: {smtp: {port: 587, starttls_auto: false}}`,
		wantCode: finding.SettingInvalid,
		waysPast: []wayPast{acceptSetting},
	},
	{
		name:     "the SMTP password is sent without STARTTLS",
		from:     "10.2.1",
		to:       "10.2.1",
		before:   withSMTP,
		edit:     `global: {smtp: {port: 587}}`,
		wantCode: finding.SettingInvalid,
		waysPast: []wayPast{
			{advice: "set starttls_auto: true", edit: `global: {smtp: {starttls_auto: true}}`},
			acceptSetting,
		},
		lookAlikes: map[string]string{
			"no password": `global: {smtp: {port: 587, authentication: ""}}`,
		},
	},
	{
		name:     "LDAP runs without encryption",
		from:     "10.2.1",
		to:       "10.2.1",
		before:   withLDAP,
		edit:     `global: {appConfig: {ldap: {servers: {main: {encryption: START_TLS}}}}}`,
		wantCode: finding.SettingInvalid,
		waysPast: []wayPast{
			{advice: "in lower case", edit: `global: {appConfig: {ldap: {servers: {main: {encryption: start_tls}}}}}`},
			{advice: `write "plain"`, edit: `global: {appConfig: {ldap: {servers: {main: {encryption: plain}}}}}`},
		},
		lookAlikes: map[string]string{
			"plain in upper case": `global: {appConfig: {ldap: {servers: {main: {encryption: PLAIN}}}}}`,
		},
	},
	{
		name:     "Pages is on GitLab's host",
		from:     "10.2.1",
		to:       "10.2.1",
		before:   withPages,
		edit:     `global: {pages: {host: gitlab.example.com}}`,
		wantCode: finding.SettingInvalid,
		waysPast: []wayPast{
			{advice: "a domain of its own", edit: `global: {pages: {host: example.io}}`},
			acceptSetting,
		},
		lookAlikes: map[string]string{
			"Pages is off": `global: {pages: {enabled: false, host: gitlab.example.com}}`,
		},
	},
	{
		name:        "Orbit sends the datalake's password in plain text",
		ways:        []string{byOperator},
		standInOnly: true,
		from:        "10.4.0",
		to:          "10.4.0",
		before:      withOrbit,
		edit:        `orbit: {graph: {ssl: null, port: null}}`,
		wantCode:    finding.SettingInvalid,
		waysPast: []wayPast{
			{advice: "set spec.graph.ssl to true", edit: `orbit: {graph: {ssl: true, port: 8443}}`},
			{
				advice: "set spec.chart.values.clickhouse.datalake.ssl to false",
				edit:   `orbit: {chart: {values: {clickhouse: {datalake: {ssl: false}}}}}`,
			},
		},
		lookAlikes: map[string]string{
			"another port with TLS": `orbit: {graph: {port: 443}}`,
		},
	},
	{
		name:     "images go onto a pod's disk",
		from:     "9.11.4",
		to:       "9.11.4",
		edit:     `{global: {registry: {enabled: true}}, registry: {enabled: true}}`,
		wantCode: finding.NotProvided,
		waysPast: []wayPast{{advice: "registry.storage.secret", edit: withRegistry}},
		lookAlikes: map[string]string{
			"the bundled MinIO": `{global: {registry: {enabled: true}, minio: {enabled: true}}, registry: {enabled: true}}`,
		},
	},
	{
		name:        "the scheduled backup has no storage",
		standInOnly: true, // The charts before 10.4 get another error for it.
		from:        "10.4.0",
		to:          "10.4.0",
		before:      `gitlab: {toolbox: {backups: {cron: {enabled: false}, objectStorage: {backend: s3, config: null}}}}`,
		edit:        scheduleBackup,
		wantCode:    finding.NotProvided,
		waysPast: []wayPast{
			{
				advice: "gitlab.toolbox.backups.objectStorage.config",
				edit:   `gitlab: {toolbox: {backups: {objectStorage: {config: {secret: servers, key: s3cfg}}}}}`,
			},
			{
				advice: "set gitlab.toolbox.backups.cron.enabled: false",
				edit:   `gitlab: {toolbox: {backups: {cron: {enabled: false}}}}`,
			},
		},
		lookAlikes: map[string]string{
			"no backup": unrelatedEdit,
		},
	},
	{
		name:          "the backup lacks the images",
		ways:          []string{byReconciler, byOperator, byFlux, byArgoCD}, // The others read no Secret.
		from:          "10.2.1",
		to:            "10.2.1",
		before:        withRegistry,
		storageSecret: imagesInMyBucket,
		edit:          scheduleBackup,
		wantCode:      finding.BackupIncomplete,
		waysPast: []wayPast{
			{advice: "set global.registry.bucket", edit: `global: {registry: {bucket: my-images}}`},
			{advice: adviceToSkip, edit: skipRegistry},
		},
		lookAlikes: map[string]string{
			"no backup": unrelatedEdit,
		},
	},
	{
		name:          "the backup lacks the registry's database",
		publishedOnly: true,
		from:          "10.2.1",
		to:            "10.2.1",
		before:        withRegistryDatabase,
		edit:          scheduleBackup,
		wantCode:      finding.BackupIncomplete,
		waysPast: []wayPast{
			{
				advice: "set backupUser and restoreUser",
				edit: `gitlab: {toolbox: {backups: {registry: {database: {
  backupUser: reader, restoreUser: writer, password: {secret: servers}}}}}}`,
			},
			{advice: adviceToSkip, edit: skipRegistry},
		},
		lookAlikes: map[string]string{
			"no backup": unrelatedEdit,
		},
	},
	{
		name:     "access rules protect nothing",
		from:     "10.2.1",
		to:       "10.2.1",
		before:   withOnlyGateway,
		edit:     `gatewayApiResources: {envoy: {securityPolicySpec: {authorization: {defaultAction: Deny}}}}`,
		wantCode: finding.NotProvided,
		waysPast: []wayPast{{advice: "remove this value", edit: `gatewayApiResources: null`}},
		lookAlikes: map[string]string{
			"other settings of Envoy": `gatewayApiResources: {envoy: {clientTrafficPolicySpec: {http3: {}}}}`,
		},
	},
}
