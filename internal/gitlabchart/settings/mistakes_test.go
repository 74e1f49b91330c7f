package settings

import (
	"fmt"
	"slices"
	"testing"
)

// mistake pairs wrong chart values with a close variant that is right. Every rule needs one.
type mistake struct {
	name      string
	context   string // The surrounding values, in which %s stands for wrong or corrected.
	wrong     string
	corrected string
	want      string // The severity of the only finding, and the last key of its field.
}

func (m mistake) wrongValues() string { return fmt.Sprintf(m.context, m.wrong) }

func (m mistake) correctedValues() string { return fmt.Sprintf(m.context, m.corrected) }

func TestEachMistakeIsFoundAtItsValueAndItsCorrectionHasNoFinding(t *testing.T) {
	for _, tt := range mistakes {
		t.Run(tt.name, func(t *testing.T) {
			got := severitiesAndKeys(releaseWith(t, tt.wrongValues()).Check(false))
			if !slices.Equal(got, []string{tt.want}) {
				t.Errorf("findings = %q, want only %q; values:\n%s", got, tt.want, tt.wrongValues())
			}

			if got := releaseWith(t, tt.correctedValues()).Check(false); len(got) > 0 {
				t.Errorf("findings = %v, want none; values:\n%s", got, tt.correctedValues())
			}
		})
	}
}

// Contexts of the mistakes.
const (
	inGlobal             = "global: {%s}"
	inAppConfig          = "global: {appConfig: {%s}}"
	inLDAPServer         = "global: {appConfig: {ldap: {servers: {main: {%s}}}}}"
	inCompleteLDAPServer = "global: {appConfig: {ldap: {servers: {main: {host: h, base: b, uid: u, %s}}}}}"
	inSMTP               = "global: {smtp: {enabled: true, address: a, user_name: u, %s}}"
	inCronJobs           = "global: {appConfig: {cron_jobs: {%s}}}"
	inSidekiq            = "gitlab: {sidekiq: {%s}}"
	inBackupCron         = "gitlab: {toolbox: {backups: {cron: {%s}}}}"
	inScheduledBackups   = `
gitlab: {toolbox: {backups: {cron: {enabled: true}}}}
global: {appConfig: {artifacts: {bucket: a}, lfs: {bucket: b}, backups: {%s}}}`

	besideCustomBuckets = "global: {appConfig: {artifacts: {bucket: a}, lfs: {bucket: b}, %s}}"
	besideRoutingRules  = "global: {appConfig: {sidekiq: {routingRules: [[urgency=high, urgent], ['*', default]]}}}\n%s"
	besideObjectStore   = "global: {appConfig: {object_store: {enabled: true, connection: {secret: s}}}}\n%s"
)

var mistakes = []mistake{
	{
		name:      "bucket/default name beside custom ones",
		context:   besideCustomBuckets,
		wrong:     "terraformState: {enabled: true}",
		corrected: "terraformState: {enabled: true, bucket: gitlab-terraform-state}",
		want:      "warning bucket",
	},
	{
		name:      "bucket/default name for Duo's session capsules",
		context:   besideCustomBuckets,
		wrong:     "duoSessionCapsules: {enabled: true}",
		corrected: "duoSessionCapsules: {enabled: true, bucket: capsules}",
		want:      "warning bucket",
	},
	{
		name:      "bucket/default name beside two custom ones, not one",
		context:   inAppConfig,
		wrong:     "artifacts: {bucket: a}, lfs: {bucket: b}, terraformState: {enabled: true}",
		corrected: "artifacts: {bucket: gitlab-artifacts}, lfs: {bucket: b}, terraformState: {enabled: true}",
		want:      "warning bucket",
	},
	{
		name:      "bucket/default name for Pages",
		context:   "global: {%s, appConfig: {artifacts: {bucket: a}, lfs: {bucket: b}}}",
		wrong:     "pages: {enabled: true}",
		corrected: "pages: {enabled: true}, minio: {enabled: true}",
		want:      "warning bucket",
	},
	{
		name:      "bucket/default name for temporary backups",
		context:   inScheduledBackups,
		wrong:     "bucket: c",
		corrected: "bucket: c, tmpBucket: d",
		want:      "warning tmpBucket",
	},
	{
		name:      "bucket/backups inside a bucket that is backed up",
		context:   besideCustomBuckets,
		wrong:     "backups: {bucket: a/backups}",
		corrected: "backups: {bucket: a-backups}",
		want:      "warning bucket",
	},
	{
		name:      "bucket/temporary backups in a bucket that is backed up",
		context:   besideCustomBuckets,
		wrong:     "backups: {tmpBucket: b}",
		corrected: "backups: {bucket: c, tmpBucket: c}",
		want:      "warning tmpBucket",
	},
	{
		name:      "bucket/one for three kinds of data",
		context:   inAppConfig,
		wrong:     "artifacts: {bucket: a}, lfs: {bucket: a}, terraformState: {enabled: true, bucket: a}",
		corrected: "artifacts: {bucket: a/artifacts}, lfs: {bucket: a/lfs}, terraformState: {bucket: a}",
		want:      "warning bucket",
	},
	{
		name:      "bucket/a folder in the bucket of another kind",
		context:   inAppConfig,
		wrong:     "artifacts: {bucket: a/}, lfs: {bucket: a/lfs}",
		corrected: "artifacts: {bucket: a}, lfs: {bucket: a-lfs}",
		want:      "warning bucket",
	},
	{
		name:      "bucket/one name in one storage, not in two",
		context:   "global: {appConfig: {artifacts: {bucket: a, connection: {secret: s}}, lfs: {bucket: a, %s}}}",
		wrong:     "connection: {secret: s, key: connection}",
		corrected: "connection: {secret: s, key: lfs}",
		want:      "warning bucket",
	},
	{
		name:      "bucket/Pages in the default bucket of LFS",
		context:   "global: {pages: {enabled: true, objectStore: {%s}}}",
		wrong:     "bucket: git-lfs",
		corrected: "bucket: git-lfs, connection: {secret: pages}",
		want:      "warning bucket",
	},
	{
		name:      "backup/in every minute of an hour",
		context:   inBackupCron,
		wrong:     "enabled: true, schedule: '* 2 * * *'",
		corrected: "enabled: true, schedule: '0 * * * *'",
		want:      "warning schedule",
	},
	{
		name:      "backup/a step of one minute",
		context:   inBackupCron,
		wrong:     "enabled: true, schedule: '*/1 * * * *'",
		corrected: "enabled: true, schedule: '*/30 * * * *'",
		want:      "warning schedule",
	},
	{
		name:      "backup/a range of all minutes, unless suspended",
		context:   inBackupCron,
		wrong:     "enabled: true, schedule: '0-59 2 * * *'",
		corrected: "enabled: true, schedule: '0-59 2 * * *', suspend: true",
		want:      "warning schedule",
	},
	{
		name:      "backup/an interval of a minute",
		context:   inBackupCron,
		wrong:     "enabled: true, schedule: '@every 1m'",
		corrected: "enabled: true, schedule: '@every 12h'",
		want:      "warning schedule",
	},
	{
		name:      "host/URL of LDAP",
		context:   "global: {appConfig: {ldap: {servers: {main: {base: b, uid: u, %s}}}}}",
		wrong:     "host: 'ldaps://ad'",
		corrected: "host: '2001:db8::5'",
		want:      "warning host",
	},
	{
		name:      "host/URL among the hosts of LDAP",
		context:   inCompleteLDAPServer,
		wrong:     "hosts: [[a, 636], ['ldaps://b', 636]]",
		corrected: "hosts: [[a, 636], [b, 636]]",
		want:      "warning hosts[1][0]",
	},
	{
		name:      "host/port of SMTP",
		context:   "global: {smtp: {user_name: u, address: 'mail:587', %s}}",
		wrong:     "enabled: true",
		corrected: "enabled: false",
		want:      "warning address",
	},
	{
		name:      "host/URL of a mailbox",
		context:   inAppConfig,
		wrong:     "incomingEmail: {enabled: true, host: 'imaps://a'}",
		corrected: "incomingEmail: {enabled: true, host: a}",
		want:      "warning host",
	},
	{
		name:      "host/port of the Service Desk",
		context:   inAppConfig,
		wrong:     "serviceDeskEmail: {enabled: true, host: 'a:993'}",
		corrected: "serviceDeskEmail: {host: 'a:993'}",
		want:      "warning host",
	},
	{
		name:      "host/port of Gitaly",
		context:   inGlobal,
		wrong:     "gitaly: {host: 'a:8075'}",
		corrected: "gitaly: {host: 'a:8075', address: 'tcp://a:8075'}",
		want:      "warning host",
	},
	{
		name:      "host/URL of an external Gitaly",
		context:   inGlobal,
		wrong:     "gitaly: {external: [{hostname: 'tcp://a'}]}",
		corrected: "gitaly: {external: [{hostname: a}]}",
		want:      "warning hostname",
	},
	{
		name:      "host/URL of the registry's API",
		context:   inGlobal,
		wrong:     "registry: {api: {host: 'http://a'}}",
		corrected: "registry: {api: {host: a}}",
		want:      "warning host",
	},
	{
		name:      "host/port of the registry's API for Sidekiq",
		context:   inSidekiq,
		wrong:     "registry: {api: {host: 'a:5000'}}",
		corrected: "registry: {api: {host: '${HOST:=a}'}}",
		want:      "warning host",
	},
	{
		name:      "host/port of Workhorse",
		context:   inGlobal,
		wrong:     "workhorse: {host: 'a:8181'}",
		corrected: "workhorse: {host: a}",
		want:      "warning host",
	},
	{
		name:      "host/URL of Workhorse for GitLab Shell",
		context:   "gitlab: {gitlab-shell: {workhorse: {%s}}}",
		wrong:     "host: 'http://a'",
		corrected: "host: a",
		want:      "warning host",
	},
	{
		name:      "host/port of SSH",
		context:   inGlobal,
		wrong:     "hosts: {ssh: 'a:2222'}",
		corrected: "hosts: {ssh: a}",
		want:      "warning ssh",
	},
	{
		name:      "host/URL of the registry, not its port",
		context:   inGlobal,
		wrong:     "registry: {host: 'https://a'}",
		corrected: "registry: {host: 'a:5050'}",
		want:      "warning host",
	},
	{
		name:      "host/URL of the registry for Sidekiq, not its port",
		context:   inSidekiq,
		wrong:     "registry: {host: 'https://a'}",
		corrected: "registry: {host: 'a:5050'}",
		want:      "warning host",
	},
	{
		name:      "host/port of a replica",
		context:   "global: {psql: {load_balancing: {hosts: [%s]}}}",
		wrong:     "'a:5432'",
		corrected: "a",
		want:      "warning hosts[0]",
	},
	{
		name:      "host/port of a replica of one database",
		context:   "global: {psql: {main: {load_balancing: {hosts: [%s]}}}}",
		wrong:     "'a:5432'",
		corrected: "a",
		want:      "warning hosts[0]",
	},
	{
		name:      "host/URL of Pages",
		context:   inGlobal,
		wrong:     "pages: {host: 'https://a'}",
		corrected: "pages: {host: a}",
		want:      "warning host",
	},
	{
		name:      "proxy/no exceptions",
		context:   inGlobal,
		wrong:     "extraEnv: {HTTPS_PROXY: p}",
		corrected: "extraEnv: {HTTPS_PROXY: p}, extraEnvFrom: {NO_PROXY: {configMapKeyRef: {name: a}}}",
		want:      "warning extraEnv",
	},
	{
		name:      "edition/unknown name",
		context:   inGlobal,
		wrong:     "edition: community",
		corrected: "edition: ce",
		want:      "warning edition",
	},
	{
		name:      "edition/CE in capitals",
		context:   inGlobal,
		wrong:     "edition: CE",
		corrected: "edition: EE",
		want:      "warning edition",
	},
	{
		name:      "proxy/empty exceptions",
		context:   inSidekiq,
		wrong:     "extraEnv: {http_proxy: p, no_proxy: ''}",
		corrected: "extraEnv: {http_proxy: p, no_proxy: .svc}",
		want:      "warning extraEnv",
	},
	{
		name:      "proxy/exception for a cluster domain that is not set",
		context:   inGlobal,
		wrong:     "extraEnv: {http_proxy: p, no_proxy: .cluster.local}",
		corrected: "clusterDomain: cluster.local, extraEnv: {http_proxy: p, no_proxy: .cluster.local}",
		want:      "warning no_proxy",
	},
	{
		name:      "proxy/exception without the cluster domain",
		context:   inGlobal,
		wrong:     "clusterDomain: c.example, extraEnv: {http_proxy: p, no_proxy: .svc}",
		corrected: "extraEnv: {no_proxy: localhost}",
		want:      "warning no_proxy",
	},
	{
		name:      "proxy/exception only for IP addresses",
		context:   inSidekiq,
		wrong:     "extraEnv: {http_proxy: p, NO_PROXY: 10.0.0.0/8}",
		corrected: "extraEnv: {http_proxy: p, NO_PROXY: 'a, .code.svc'}",
		want:      "warning NO_PROXY",
	},
	{
		name:      "database/sslMode without OpenBao",
		context:   inGlobal,
		wrong:     "psql: {sslMode: require}",
		corrected: "psql: {sslMode: require}, openbao: {enabled: true}",
		want:      "warning sslMode",
	},
	{
		name:      "proxy/HTTP proxy for Gitaly",
		context:   "gitlab: {gitaly: {extraEnv: {%s}}}",
		wrong:     "http_proxy: p",
		corrected: "https_proxy: p",
		want:      "warning extraEnv",
	},
	{
		name:      "autoscaler/hpa.maxReplicas without KEDA",
		context:   inSidekiq,
		wrong:     "hpa: {maxReplicas: 2}",
		corrected: "hpa: {maxReplicas: 2}, keda: {enabled: true}",
		want:      "warning maxReplicas",
	},
	{
		name:      "autoscaler/hpa.minReplicas of a Sidekiq pod",
		context:   inSidekiq,
		wrong:     "pods: [{name: a, hpa: {minReplicas: 2}}]",
		corrected: "minReplicas: 2, pods: [{name: a, hpa: {minReplicas: 2}}]",
		want:      "warning minReplicas",
	},
	{
		name:      "time zone/a city that Rails does not list",
		context:   inGlobal,
		wrong:     "time_zone: Shanghai",
		corrected: "time_zone: Beijing",
		want:      "error time_zone",
	},
	{
		name:      "time zone/Local",
		context:   inGlobal,
		wrong:     "time_zone: Local",
		corrected: "time_zone: Eastern Time (US & Canada)",
		want:      "error time_zone",
	},
	{
		name:      "time zone/a number",
		context:   inGlobal,
		wrong:     "time_zone: 8",
		corrected: "time_zone: '${ZONE}'",
		want:      "error time_zone",
	},
	{
		name:      "time zone/empty",
		context:   inGlobal,
		wrong:     "time_zone: ''",
		corrected: "time_zone: null",
		want:      "error time_zone",
	},
	{
		name:      "LDAP/unknown encryption",
		context:   inCompleteLDAPServer,
		wrong:     "encryption: starttls",
		corrected: "encryption: tls",
		want:      "error encryption",
	},
	{
		name:      "LDAP/encryption in capitals",
		context:   inCompleteLDAPServer,
		wrong:     "encryption: START_TLS",
		corrected: "encryption: PLAIN",
		want:      "error encryption",
	},
	{
		name:      "LDAP/port 636 without TLS",
		context:   inCompleteLDAPServer,
		wrong:     "port: 636",
		corrected: "port: 636, method: ssl",
		want:      "warning port",
	},
	{
		name:      "LDAP/port 389 with TLS",
		context:   inCompleteLDAPServer,
		wrong:     "port: '389', encryption: simple_tls",
		corrected: "port: 389, encryption: start_tls",
		want:      "warning port",
	},
	{
		name:      "LDAP/unclosed filter",
		context:   inCompleteLDAPServer,
		wrong:     "user_filter: '(&(a=b)(c=d)'",
		corrected: "user_filter: '( & (a=b) (!(c:1.2.840:=cn=x, dc=y)) )'",
		want:      "error user_filter",
	},
	{
		name:      "LDAP/filter without a comparison",
		context:   inCompleteLDAPServer,
		wrong:     "user_filter: admins",
		corrected: "user_filter: ''",
		want:      "error user_filter",
	},
	{
		name:      "LDAP/filter in double parentheses",
		context:   inCompleteLDAPServer,
		wrong:     "user_filter: '((a=b))'",
		corrected: `user_filter: '<%= ENV["FILTER"] %>'`,
		want:      "error user_filter",
	},
	{
		name:      "LDAP/key in camel case",
		context:   inCompleteLDAPServer,
		wrong:     "bindDn: x",
		corrected: "bind_dn: x, duo_add_on_groups: [a]",
		want:      "warning bindDn",
	},
	{
		name:      "LDAP/no host",
		context:   inLDAPServer,
		wrong:     "base: b, uid: u",
		corrected: "hosts: [[h, 389]], base: b, uid: u",
		want:      "warning main",
	},
	{
		name:      "LDAP/no base",
		context:   inLDAPServer,
		wrong:     "host: h, uid: u",
		corrected: "host: h, base: b, uid: u",
		want:      "warning main",
	},
	{
		name:      "LDAP/no uid",
		context:   inLDAPServer,
		wrong:     "host: h, base: b",
		corrected: "host: h, base: b, uid: u",
		want:      "warning main",
	},
	{
		name:      "OmniAuth/automatic sign-in without a provider",
		context:   inAppConfig,
		wrong:     "omniauth: {enabled: true, autoSignInWithProvider: saml}",
		corrected: "omniauth: {enabled: true, autoSignInWithProvider: saml, providers: [{secret: s}]}",
		want:      "warning autoSignInWithProvider",
	},
	{
		name:      "OmniAuth/inline provider without credentials",
		context:   inAppConfig,
		wrong:     "omniauth: {enabled: true, providers: [{name: saml}]}",
		corrected: "omniauth: {enabled: true, providers: [{name: kerberos}]}",
		want:      "warning name",
	},
	{
		name:      "SMTP/default server",
		context:   inGlobal,
		wrong:     "smtp: {enabled: true, user_name: u}",
		corrected: "smtp: {enabled: true, user_name: u, address: smtp.mailgun.org}",
		want:      "error address",
	},
	{
		name:      "SMTP/default server without authentication",
		context:   inGlobal,
		wrong:     "smtp: {enabled: true, authentication: ''}",
		corrected: "smtp: {enabled: false, port: 465, authentication: LOGIN}",
		want:      "warning address",
	},
	{
		name:      "SMTP/authentication without a user",
		context:   inGlobal,
		wrong:     "smtp: {enabled: true, address: a}",
		corrected: "smtp: {enabled: true, address: a, authentication: ''}",
		want:      "warning user_name",
	},
	{
		name:      "SMTP/authentication in capitals",
		context:   inSMTP,
		wrong:     "authentication: LOGIN",
		corrected: "authentication: login",
		want:      "warning authentication",
	},
	{
		name:      "SMTP/both TLS and STARTTLS",
		context:   inSMTP,
		wrong:     "port: 465, tls: true, starttls_auto: true",
		corrected: "port: 465, tls: true",
		want:      "error starttls_auto",
	},
	{
		name:      "SMTP/tls as a string",
		context:   inSMTP,
		wrong:     "port: 465, tls: 'true'",
		corrected: "port: 465, tls: '${TLS}'",
		want:      "warning port",
	},
	{
		name:      "SMTP/port 587 with TLS",
		context:   inSMTP,
		wrong:     "port: 587, tls: true",
		corrected: "port: 587, tls: false, starttls_auto: true",
		want:      "warning port",
	},
	{
		name:      "SMTP/port 587 without STARTTLS",
		context:   inSMTP,
		wrong:     "port: 587",
		corrected: "port: 587, starttls_auto: true",
		want:      "error port",
	},
	{
		name:      "SMTP/port 587 with the copied default of STARTTLS",
		context:   inSMTP,
		wrong:     "port: 587, starttls_auto: false",
		corrected: "port: 25, starttls_auto: false",
		want:      "error port",
	},
	{
		name:      "SMTP/another server beside the copied default address",
		context:   inGlobal,
		wrong:     "smtp: {enabled: true, user_name: u, address: smtp.mailgun.org, host: mail.example.com}",
		corrected: "smtp: {enabled: true, user_name: u, address: smtp.mailgun.org, host: smtp.mailgun.org}",
		want:      "error host",
	},
	{
		name:      "SMTP/the key of the Linux package beside the copied default address",
		context:   inGlobal,
		wrong:     "smtp: {enabled: true, user_name: u, address: smtp.mailgun.org, smtp_address: mail.example.com}",
		corrected: "smtp: {enabled: true, user_name: u, address: smtp.mailgun.org, domain: mail.example.com}",
		want:      "error smtp_address",
	},
	{
		name:      "SMTP/unknown verify mode",
		context:   inSMTP,
		wrong:     "tls: true, openssl_verify_mode: full",
		corrected: "tls: true, openssl_verify_mode: NONE",
		want:      "error openssl_verify_mode",
	},
	{
		name:      "IMAP/port 143 with TLS",
		context:   inAppConfig,
		wrong:     "incomingEmail: {enabled: true, port: 143}",
		corrected: "incomingEmail: {enabled: true, port: 143, ssl: false}",
		want:      "warning port",
	},
	{
		name:      "IMAP/port 993 without TLS",
		context:   inAppConfig,
		wrong:     "serviceDeskEmail: {enabled: true, ssl: false}",
		corrected: "serviceDeskEmail: {enabled: true}",
		want:      "warning port",
	},
	{
		name:      "cron/hour 25",
		context:   inCronJobs,
		wrong:     "a: {cron: '0 25 * * *'}",
		corrected: "a: {cron: '0 24 L * mon#1 Europe/Berlin'}",
		want:      "warning cron",
	},
	{
		name:      "cron/four fields",
		context:   inCronJobs,
		wrong:     "a: {cron: '*/5 * * *'}",
		corrected: "a: {cron: every day at five}, b: {cron: '@daily'}, c: {cron: '0 0 31 2 *'}",
		want:      "warning cron",
	},
	{
		name:      "cron/schedule without its key",
		context:   inCronJobs,
		wrong:     "a: '0 * * * *'",
		corrected: "poll_interval: 30, a: {args: [1]}",
		want:      "warning a",
	},
	{
		name:      "cron/misspelled job",
		context:   inCronJobs,
		wrong:     "ldap_sync: {cron: '0 * * * *'}",
		corrected: "ldap_sync_worker: {cron: '0 * * * *'}",
		want:      "warning ldap_sync",
	},
	{
		name:      "Sidekiq/spaces in a query",
		context:   inAppConfig,
		wrong:     "sidekiq: {routingRules: [['urgency = high', default]]}",
		corrected: "sidekiq: {routingRules: [['urgency=high&tags!=a,b', x]]}",
		want:      "error routingRules[0][0]",
	},
	{
		name:      "Sidekiq/unknown attribute in a query",
		context:   inAppConfig,
		wrong:     "sidekiq: {routingRules: [[urgent=high, default]]}",
		corrected: "sidekiq: {routingRules: [['*', null]]}",
		want:      "warning routingRules[0][0]",
	},
	{
		name:      "Sidekiq/no pod for the default queue",
		context:   inSidekiq,
		wrong:     "pods: [{queues: mailers}]",
		corrected: "pods: [{queues: mailers}, {name: rest}]",
		want:      "warning pods",
	},
	{
		name:      "Sidekiq/no mailers queue",
		context:   inSidekiq,
		wrong:     "queues: default",
		corrected: "queues: 'default, mailers'",
		want:      "warning queues",
	},
	{
		name:      "Sidekiq/only a custom queue",
		context:   inSidekiq,
		wrong:     "pods: [{queues: a}]",
		corrected: "enabled: false, pods: [{queues: a}]",
		want:      "warning pods",
	},
	{
		name:      "Sidekiq/no pod for a routed queue",
		context:   besideRoutingRules,
		wrong:     "gitlab: {sidekiq: {pods: [{queues: 'default,mailers'}]}}",
		corrected: "gitlab: {sidekiq: {pods: [{queues: 'default,mailers,urgent'}]}}",
		want:      "warning pods",
	},
	{
		name:      "Sidekiq/a routed queue is not listed",
		context:   besideRoutingRules,
		wrong:     "gitlab: {sidekiq: {queues: 'default,mailers'}}",
		corrected: "gitlab: {sidekiq: {queues: 'default,mailers,urgent'}}",
		want:      "warning queues",
	},
	{
		name:      "Pages/GitLab's default host",
		context:   inGlobal,
		wrong:     "pages: {enabled: true, host: GitLab.example.com}",
		corrected: "pages: {host: gitlab.example.com}",
		want:      "error host",
	},
	{
		name:      "Pages/GitLab's custom host",
		context:   inGlobal,
		wrong:     "pages: {enabled: true}, hosts: {gitlab: {name: a.b}, pages: {name: a.b}}",
		corrected: "pages: {enabled: true}, hosts: {pages: {name: a.b}}",
		want:      "error name",
	},
	{
		name:      "resources/memory in millibytes",
		context:   inSidekiq,
		wrong:     "pods: [{resources: {limits: {memory: 4000m}}}]",
		corrected: "resources: {limits: {cpu: 500m, memory: 1181116006400m}}",
		want:      "warning memory",
	},
	{
		name:      "Secret/Rails connection for the registry",
		context:   besideObjectStore,
		wrong:     "registry: {storage: {secret: s, key: connection}}",
		corrected: "registry: {storage: {secret: s}}",
		want:      "error storage",
	},
	{
		name:      "Secret/Rails connection for the registry, unless it is off",
		context:   besideObjectStore,
		wrong:     "registry: {storage: {secret: s, key: connection}}",
		corrected: "registry: {enabled: false, storage: {secret: s, key: connection}}",
		want:      "error storage",
	},
	{
		name:    "Secret/Rails connection for s3cmd",
		context: besideObjectStore,
		wrong:   "gitlab: {toolbox: {backups: {objectStorage: {config: {secret: s, key: connection}}}}}",
		corrected: `
gitlab: {toolbox: {backups: {objectStorage: {backend: azure, config: {secret: s, key: connection}}}}}`,
		want: "warning config",
	},
}
