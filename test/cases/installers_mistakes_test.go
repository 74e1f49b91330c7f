//go:build bridge

package cases_test

// workingValues are values that GitLab's chart accepts.
const workingValues = `
global:
  hosts: {domain: example.com}
  psql: {host: db.example.com, password: {secret: servers, key: postgresql}}
  redis: {host: redis.example.com, auth: {secret: servers, key: redis}}
  appConfig: {object_store: {enabled: true, connection: {secret: servers, key: storage}}}
  ingress: {class: traefik, configureCertmanager: false, tls: {secretName: tls}}
gitlab:
  gitlab-shell: {service: {type: LoadBalancer}}
  toolbox: {backups: {objectStorage: {config: {secret: servers, key: s3cfg}}}}`

const (
	withIngress = `global: {ingress: {enabled: true}}`
	withGateway = `global: {gatewayApi: {enabled: true, configureCertmanager: false,
  gatewayRef: {name: edge, namespace: code}}}`
	noServers = `{postgresql: {install: false}, redis: {install: false}, global: {minio: {enabled: false}}}`
)

// mistake is an edit of working values, or of the chart version. Want is a finding that a GitLabCore gets for it.
type mistake struct {
	from string // The running chart version, or empty for an install.
	to   string // The new chart version.
	edit string // A merge patch for the values.
	want string
}

// mistakes are the inputs of the tests that compare installers, and of those that make values unknown.
var mistakes = map[string]mistake{
	"none": {
		from: "10.2.4",
		to:   "10.3.0",
	},
	"lower patch": {
		from: "10.2.4",
		to:   "10.2.1",
		want: "error VersionDowngrade",
	},
	"lower minor": {
		from: "10.3.0",
		to:   "10.2.4",
		want: "error VersionDowngrade",
	},
	"lower major": {
		from: "10.0.2",
		to:   "9.11.4",
		edit: noServers,
		want: "error VersionDowngrade",
	},
	"lower pin": {
		from: "10.3.0",
		to:   "10.3.0",
		edit: `global: {gitlabVersion: 19.2.1}`,
		want: "error VersionDowngrade",
	},
	"one older tag": {
		to:   "10.3.0",
		edit: `gitlab: {sidekiq: {image: {tag: v19.2.1}}}`,
		want: "error VersionDowngrade",
	},
	"skipped stop": {
		from: "10.1.2",
		to:   "10.3.0",
	},
	"lost Ingress": {
		from: "9.11.4",
		to:   "10.0.2",
		edit: `global: {ingress: {enabled: null}}`,
		want: "error RouteRemoved",
	},
	"other Rails keys": {
		from: "10.3.0",
		to:   "10.3.0",
		edit: `global: {railsSecrets: {secret: other}}`,
		want: "error DataDetached",
	},
	"host with port": {
		to:   "10.3.0",
		edit: `global: {psql: {host: "db:5432"}}`,
		want: "error HostInvalid",
	},
	"host with scheme": {
		to:   "10.3.0",
		edit: `global: {redis: {host: "redis://redis"}}`,
		want: "error HostInvalid",
	},
	"images held back": {
		from: "10.2.1",
		to:   "10.2.4",
		edit: `global: {gitlabVersion: 19.2.1}`,
		want: "warning ImagesHeldBack",
	},
	"unmaintained minor": {
		to:   "10.0.2",
		want: "warning MinorUnmaintained",
	},
	"Ingress turned off": {
		from: "10.3.0",
		to:   "10.3.0",
		edit: `global: {ingress: {enabled: false}}`,
		want: "warning NoRoute",
	},
	"no route": {
		to:   "10.3.0",
		edit: `global: {ingress: {enabled: null}}`,
		want: "warning NoRoute",
	},
	"no SSH": {
		to:   "10.3.0",
		edit: `gitlab: {gitlab-shell: null}`,
		want: "warning NoRoute",
	},
	"no controller": {
		to:   "10.3.0",
		edit: `global: {ingress: {class: null}}`,
		want: "warning NoRoute",
	},
	"short timeout": {
		to:   "10.1.2",
		edit: withGateway,
		want: "warning RouteTimeout",
	},
	"no Secret for Redis": {
		to:   "10.3.0",
		edit: `global: {redis: {auth: null}}`,
		want: "warning NotProvided",
	},
	"text for a port": {
		to:   "10.3.0",
		edit: `global: {psql: {port: abc}}`,
		want: "warning ValueMisread",
	},
	"bundled server": {
		to:   "9.11.4",
		edit: `redis: null`,
		want: "warning BundledServer",
	},
	"backup left off": {
		to:   "10.3.0",
		edit: `gitlab: {toolbox: {backups: {cron: {schedule: "0 2 * * *"}}}}`,
		want: "warning SettingInvalid",
	},
	"own account created anyway": {
		to:   "10.3.0",
		edit: `gitlab: {sidekiq: {serviceAccount: {enabled: true, create: false, name: storage}}}`,
		want: "warning SettingInvalid",
	},
	"setting of another mode": {
		to:   "10.3.0",
		edit: `gitlab: {webservice: {hpa: {cpu: {targetAverageUtilization: 70}}}}`,
		want: "warning SettingInvalid",
	},
	"bundled chart left off": {
		to:   "10.3.0",
		edit: `gitlab-zoekt: {replicas: 2}`,
		want: "warning SettingInvalid",
	},
	"ignored image globals": {
		to:   "10.3.0",
		edit: `global: {imagePullSecrets: [{name: login}], imageRegistry: mirror}`,
		want: "warning SettingInvalid",
	},
	"shared certificate": {
		to:   "10.3.0",
		edit: `global: {ingress: {annotations: {cert-manager.io/cluster-issuer: acme}}}`,
		want: "warning NotProvided",
	},
	"backup through pooler": {
		to:   "10.3.0",
		edit: `{global: {psql: {host: pgbouncer}}, gitlab: {toolbox: {backups: {cron: {enabled: true}}}}}`,
		want: "warning BackupThroughPooler",
	},
	"external Gitaly": {
		from: "10.2.4",
		to:   "10.3.0",
		edit: `global: {gitaly: {external: [{name: far, hostname: gitaly.example.com}]}}`,
		want: "warning ExternalGitalyNotUpgraded",
	},
}
