package settings

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// chartDefaults are those of the published charts, as far as a rule reads them.
const chartDefaults = `
global:
  time_zone: UTC
  psql: {}
  hosts: {domain: example.com}
  pages: {enabled: false, objectStore: {enabled: true, bucket: gitlab-pages}}
  smtp: {enabled: false, address: smtp.mailgun.org, port: 2525, user_name: "", authentication: plain, starttls_auto: false, openssl_verify_mode: peer}
  appConfig:
    omniauth: {enabled: false, providers: []}
    incomingEmail: {enabled: false, port: 993, ssl: true}
    serviceDeskEmail: {enabled: false, port: 993, ssl: true}
    object_store: {enabled: false}
    artifacts: {bucket: gitlab-artifacts}
    lfs: {bucket: git-lfs}
    terraformState: {enabled: false, bucket: gitlab-terraform-state}
    backups: {bucket: gitlab-backups, tmpBucket: tmp}
gitlab:
  webservice: {enabled: true}
  sidekiq: {enabled: true, pods: [{name: all-in-1}]}
registry: {enabled: true}
`

func decode(t *testing.T, text string) map[string]any {
	t.Helper()
	tree, err := values.Decode([]byte(text))
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return tree
}

func written(tree map[string]any) values.Effective {
	return values.Merge(values.Tree(values.FreeForm, "v", tree))
}

func release(t *testing.T, text string) Release {
	t.Helper()
	return New(written(decode(t, text)), decode(t, chartDefaults))
}

func places(faults []finding.Fault) string {
	var out []string
	for _, f := range faults {
		out = append(out, f.Severity.String()+" "+f.Field[strings.LastIndex(f.Field, ".")+1:])
	}
	return strings.Join(out, ", ")
}

type example struct{ wrong, want, right string }

// examples pair each mistake with what following its advice gives.
func examples() []example {
	in := func(format string) func(wrong, want, right string) example {
		return func(wrong, want, right string) example {
			return example{fmt.Sprintf(format, wrong), want, fmt.Sprintf(format, right)}
		}
	}
	global, app := in("global: {%s}"), in("global: {appConfig: {%s}}")
	server := in("global: {appConfig: {ldap: {servers: {main: {%s}}}}}")
	ldap := in("global: {appConfig: {ldap: {servers: {main: {host: h, base: b, uid: u, %s}}}}}")
	mail, jobs := in("global: {smtp: {enabled: true, address: a, user_name: u, %s}}"), in("global: {appConfig: {cron_jobs: {%s}}}")
	sidekiq, routed := in("gitlab: {sidekiq: {%s}}"), "global: {appConfig: {sidekiq: {routingRules: [[urgency=high, urgent], ['*', default]]}}}\n"
	store := "global: {appConfig: {object_store: {enabled: true, connection: {secret: s}}}}\n"
	const renamed = "artifacts: {bucket: a}, lfs: {bucket: b}"
	named, state := in("global: {appConfig: {"+renamed+", %s}}"), "terraformState: {enabled: true}"
	return []example{
		named(state, "warning bucket", "terraformState: {enabled: true, bucket: gitlab-terraform-state}"),
		app(renamed+", "+state, "warning bucket", "artifacts: {bucket: gitlab-artifacts}, lfs: {bucket: b}, "+state),
		in("global: {%s, appConfig: {"+renamed+"}}")("pages: {enabled: true}", "warning bucket", "pages: {enabled: true}, minio: {enabled: true}"),
		in("{gitlab: {toolbox: {backups: {cron: {enabled: true}}}}, global: {appConfig: {"+renamed+", backups: {%s}}}}")("bucket: c", "warning tmpBucket", "bucket: c, tmpBucket: d"),
		named("backups: {bucket: a/backups}", "warning bucket", "backups: {bucket: a-backups}"),
		named("backups: {tmpBucket: b}", "warning tmpBucket", "backups: {bucket: c, tmpBucket: c}"),
		global("extraEnv: {HTTPS_PROXY: p}", "warning extraEnv", "extraEnv: {HTTPS_PROXY: p}, extraEnvFrom: {NO_PROXY: {configMapKeyRef: {name: a}}}"),
		global("edition: community", "warning edition", "edition: ce"),
		global("edition: CE", "warning edition", "edition: EE"),
		sidekiq("extraEnv: {http_proxy: p, no_proxy: ''}", "warning extraEnv", "extraEnv: {http_proxy: p, no_proxy: .svc}"),
		global("extraEnv: {http_proxy: p, no_proxy: .cluster.local}", "warning no_proxy", "clusterDomain: cluster.local, extraEnv: {http_proxy: p, no_proxy: .cluster.local}"),
		global("clusterDomain: c.example, extraEnv: {http_proxy: p, no_proxy: .svc}", "warning no_proxy", "extraEnv: {no_proxy: localhost}"),
		sidekiq("extraEnv: {http_proxy: p, NO_PROXY: 10.0.0.0/8}", "warning NO_PROXY", "extraEnv: {http_proxy: p, NO_PROXY: 'a, .code.svc'}"),
		global("psql: {sslMode: require}", "warning sslMode", "psql: {sslMode: require}, openbao: {enabled: true}"),
		in("gitlab: {gitaly: {extraEnv: {%s}}}")("http_proxy: p", "warning extraEnv", "https_proxy: p"),
		sidekiq("hpa: {maxReplicas: 2}", "warning maxReplicas", "hpa: {maxReplicas: 2}, keda: {enabled: true}"),
		sidekiq("pods: [{name: a, hpa: {minReplicas: 2}}]", "warning minReplicas", "minReplicas: 2, pods: [{name: a, hpa: {minReplicas: 2}}]"),
		global("time_zone: Shanghai", "error time_zone", "time_zone: Beijing"),
		global("time_zone: Local", "error time_zone", "time_zone: Eastern Time (US & Canada)"),
		global("time_zone: 8", "error time_zone", "time_zone: '${ZONE}'"),
		global("time_zone: ''", "error time_zone", "time_zone: null"),
		ldap("encryption: starttls", "error encryption", "encryption: tls"),
		ldap("encryption: START_TLS", "warning encryption", "encryption: PLAIN"),
		ldap("port: 636", "warning port", "port: 636, method: ssl"),
		ldap("port: '389', encryption: simple_tls", "warning port", "port: 389, encryption: start_tls"),
		ldap("user_filter: '(&(a=b)(c=d)'", "error user_filter", "user_filter: '( & (a=b) (!(c:1.2.840:=cn=x, dc=y)) )'"),
		ldap("user_filter: admins", "error user_filter", "user_filter: ''"),
		ldap("user_filter: '((a=b))'", "error user_filter", `user_filter: '<%= ENV["FILTER"] %>'`),
		ldap("bindDn: x", "warning bindDn", "bind_dn: x, duo_add_on_groups: [a]"),
		server("base: b, uid: u", "warning main", "hosts: [[h, 389]], base: b, uid: u"),
		server("host: h, uid: u", "warning main", "host: h, base: b, uid: u"),
		server("host: h, base: b", "warning main", "host: h, base: b, uid: u"),
		app("omniauth: {enabled: true, autoSignInWithProvider: saml}", "warning autoSignInWithProvider",
			"omniauth: {enabled: true, autoSignInWithProvider: saml, providers: [{secret: s}]}"),
		app("omniauth: {enabled: true, providers: [{name: saml}]}", "warning name", "omniauth: {enabled: true, providers: [{name: kerberos}]}"),
		global("smtp: {enabled: true, user_name: u}", "warning address", "smtp: {enabled: true, user_name: u, address: smtp.mailgun.org}"),
		global("smtp: {enabled: true, authentication: ''}", "warning address", "smtp: {enabled: false, port: 465, authentication: LOGIN}"),
		global("smtp: {enabled: true, address: a}", "warning user_name", "smtp: {enabled: true, address: a, authentication: ''}"),
		mail("authentication: LOGIN", "warning authentication", "authentication: login"),
		mail("port: 465, tls: true, starttls_auto: true", "error starttls_auto", "port: 465, tls: true"),
		mail("port: 465, tls: 'true'", "warning port", "port: 465, tls: '${TLS}'"),
		mail("port: 587, tls: true", "warning port", "port: 587, tls: false, starttls_auto: true"),
		mail("port: 587", "warning port", "port: 587, starttls_auto: false"),
		mail("tls: true, openssl_verify_mode: full", "error openssl_verify_mode", "tls: true, openssl_verify_mode: NONE"),
		app("incomingEmail: {enabled: true, port: 143}", "warning port", "incomingEmail: {enabled: true, port: 143, ssl: false}"),
		app("serviceDeskEmail: {enabled: true, ssl: false}", "warning port", "serviceDeskEmail: {enabled: true}"),
		jobs("a: {cron: '0 25 * * *'}", "warning cron", "a: {cron: '0 24 L * mon#1 Europe/Berlin'}"),
		jobs("a: {cron: '*/5 * * *'}", "warning cron", "a: {cron: every day at five}, b: {cron: '@daily'}, c: {cron: '0 0 31 2 *'}"),
		jobs("a: '0 * * * *'", "warning a", "poll_interval: 30, a: {args: [1]}"),
		jobs("ldap_sync: {cron: '0 * * * *'}", "warning ldap_sync", "ldap_sync_worker: {cron: '0 * * * *'}"),
		app("sidekiq: {routingRules: [['urgency = high', default]]}", "error routingRules[0][0]", "sidekiq: {routingRules: [['urgency=high&tags!=a,b', x]]}"),
		app("sidekiq: {routingRules: [[urgent=high, default]]}", "warning routingRules[0][0]", "sidekiq: {routingRules: [['*', null]]}"),
		sidekiq("pods: [{queues: mailers}]", "warning pods", "pods: [{queues: mailers}, {name: rest}]"),
		sidekiq("queues: default", "warning queues", "queues: 'default, mailers'"),
		sidekiq("pods: [{queues: a}]", "warning pods", "enabled: false, pods: [{queues: a}]"),
		{routed + "gitlab: {sidekiq: {pods: [{queues: 'default,mailers'}]}}", "warning pods", routed + "gitlab: {sidekiq: {pods: [{queues: 'default,mailers,urgent'}]}}"},
		{routed + "gitlab: {sidekiq: {queues: 'default,mailers'}}", "warning queues", routed + "gitlab: {sidekiq: {queues: 'default,mailers,urgent'}}"},
		global("pages: {enabled: true, host: GitLab.example.com}", "warning host", "pages: {host: gitlab.example.com}"),
		global("pages: {enabled: true}, hosts: {gitlab: {name: a.b}, pages: {name: a.b}}", "warning name", "pages: {enabled: true}, hosts: {pages: {name: a.b}}"),
		sidekiq("pods: [{resources: {limits: {memory: 4000m}}}]", "warning memory", "resources: {limits: {cpu: 500m, memory: 1181116006400m}}"),
		{store + "registry: {storage: {secret: s, key: connection}}", "error storage", store + "registry: {storage: {secret: s}}"},
		{store + "registry: {storage: {secret: s, key: connection}}", "error storage", store + "registry: {enabled: false, storage: {secret: s, key: connection}}"},
		{store + "gitlab: {toolbox: {backups: {objectStorage: {config: {secret: s, key: connection}}}}}", "warning config",
			store + "gitlab: {toolbox: {backups: {objectStorage: {backend: azure, config: {secret: s, key: connection}}}}}"},
	}
}

func TestEachMistakeIsFoundAtItsValueAndItsCorrectionIsQuiet(t *testing.T) {
	for _, e := range examples() {
		if got := places(release(t, e.wrong).Check(false)); got != e.want {
			t.Errorf("%s: got %q, want %q", e.wrong, got, e.want)
		}
		if got := release(t, e.right).Check(false); len(got) > 0 {
			t.Errorf("%s: %v", e.right, got)
		}
	}
}

func TestEveryRuleHasASourceAndAnExample(t *testing.T) {
	for _, rule := range rules() {
		shown := slices.ContainsFunc(examples(), func(e example) bool { return len(release(t, e.wrong).checkRule(rule)) > 0 })
		if !shown || rule.source == "" || rule.remedy == "" || rule.dependsOnUnset && rule.severity == finding.Error {
			t.Errorf("%s: %s", rule.path, rule.problem)
		}
	}
}

func TestEveryErrorHasAStoredKey(t *testing.T) {
	for _, rule := range rules() {
		if rule.severity == finding.Error && rule.storedKey == "" {
			t.Errorf("the rule at %s has no key, so its wording would be stored", rule.path)
		}
	}
}

func TestAKeyThatUnknownValuesMaySetIsNotMissed(t *testing.T) {
	r := release(t, "global: {time_zone: Mars, smtp: {enabled: true, port: 465}, appConfig: {ldap: {servers: {main: {label: a}}}}}")
	if got := places(r.Check(true)); got != "error time_zone" {
		t.Errorf("got %q", got)
	}
}

func TestAZoneIsSuggested(t *testing.T) {
	for wrong, want := range map[string]string{
		"Europe/Berln": "Europe/Berlin", "Shanghai": "Asia/Shanghai", "Asia/Beijing": "Beijing", "America/New York": "America/New_York", "+08:00": "",
	} {
		if got := nearestZone(wrong); got != want {
			t.Errorf("%s: got %q, want %q", wrong, got, want)
		}
	}
}

func TestTheRulesFollowTheChart(t *testing.T) {
	gitlab := decode(t, chartDefaults)
	wrapper := map[string]any{"global": gitlab["global"], "forge": map[string]any{"gitlab": gitlab["gitlab"]}}
	for _, c := range []struct {
		chart    string
		defaults map[string]any
		values   string
		want     []string
	}{
		{"gitlab", gitlab, "global: {time_zone: Mars}", []string{"v.global.time_zone"}},
		{"gitlab", decode(t, "global: {time_zone: UTC}"), "global: {time_zone: Mars}", nil},
		{"site", wrapper, "global: {time_zone: Mars}", []string{"v.global.time_zone"}},
		{"site", wrapper, "{global: {edition: ce}, forge: {global: {time_zone: Mars}, gitlab: {sidekiq: {queues: a}}}}",
			[]string{"v.forge.global.time_zone", "v.forge.gitlab.sidekiq.queues"}},
		{"site", wrapper, "{global: {time_zone: UTC}, forge: {global: {time_zone: Mars}}}", nil},
		{"site", wrapper, "{global: {time_zone: Mars}, forge: {enabled: false}}", nil},
	} {
		var got []string
		if r, ok := Find(c.chart, written(decode(t, c.values)), c.defaults); ok {
			for _, f := range r.Check(false) {
				got = append(got, f.Field)
			}
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: %s", c.values, diff)
		}
	}
}

func TestTheFormatOfASecret(t *testing.T) {
	const rails, registry, s3cmd = "provider: AWS\nregion: x\n", "s3:\n  bucket: b\nredirect: {disable: true}\n", "[default]\naccess_key = a\n"
	for _, c := range []struct {
		format        Format
		content, want string
	}{
		{RailsConnection, rails, ""}, {RegistryStorage, registry, ""}, {S3cmdConfig, s3cmd, ""}, {S3cmdConfig, "", ""}, {OmniAuthProvider, "name: saml", ""},
		{RailsConnection, "ENC[AES256_GCM,data:x]", ""}, {RailsConnection, "provider: ${CLOUD}", ""},
		{RailsConnection, registry, "holds the registry's storage settings"},
		{RailsConnection, s3cmd, "holds an s3cmd file"},
		{RailsConnection, "provider: aws", "has an unknown provider"},
		{RailsConnection, "", "is not a YAML map"},
		{RegistryStorage, rails, "holds a Rails connection"},
		{RegistryStorage, "storage: {s3: {}}", "has its driver one level too deep, below storage"},
		{S3cmdConfig, rails, "holds a Rails connection"},
		{OmniAuthProvider, "- name: saml", "is not a YAML map"},
	} {
		if got := c.format.Problem(c.content); got != c.want {
			t.Errorf("%s in %q: got %q, want %q", c.format.name(), c.content, got, c.want)
		}
	}
}

// Whatever stands at whichever key, the check ends, gives the same findings twice, and repeats no value that comes from a Secret.
func TestAnyValueAnywhere(t *testing.T) {
	const mark = "Zanzibar"
	junk := []any{nil, true, false, 0.0, 465.0, "", mark, mark + "=x", []any{}, []any{mark}, []any{[]any{"a=b", mark}}, map[string]any{}}
	all, defaults := examples(), decode(t, chartDefaults)
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		tree := values.MergePatch(decode(t, all[random.IntN(len(all))].wrong), decode(t, all[random.IntN(len(all))].wrong))
		leaves := written(tree).Leaves()
		path := leaves[random.IntN(len(leaves))].Path
		path = path[:max(1, len(path)-random.IntN(3))]
		mapOf(values.At(tree, path[:len(path)-1]...))[path[len(path)-1]] = junk[random.IntN(len(junk))]
		r := New(values.Merge(values.ReferenceTree("spec.valuesFrom[0]", "Secret s", true, tree)), defaults)
		first := fmt.Sprint(r.Check(false))
		if strings.Contains(first, mark) || first != fmt.Sprint(r.Check(false)) {
			t.Fatalf("seed %d: %v gives %s", seed, tree, first)
		}
	}
}
