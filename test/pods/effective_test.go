package pods_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var edges = flag.Int("edges", 4, "how many Gateways with random names and policies are tried on each chart")

const withoutIngress = `{global: {ingress: null, hosts: null}, gitlab: {gitlab-shell: null}}`

// valuesUnder returns the last block of YAML in a section of a page, on one line.
func valuesUnder(t *testing.T, page, heading string) string {
	t.Helper()
	_, section, _ := strings.Cut(testfile.Text(t, page), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n##")
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(section, -1)
	if len(blocks) == 0 {
		t.Fatalf("%s has no YAML under %q", page, heading)
	}
	line, err := json.Marshal(merged(t, blocks[len(blocks)-1][1]))
	must(t, err)
	return string(line)
}

// withoutTimeout returns the values that the entry of RouteTimeout links to, for a chart that needs them.
func (tr trial) withoutTimeout(t *testing.T) string {
	t.Helper()
	if tr.version == "10.3.0" {
		return "{}"
	}
	return valuesUnder(t, networkingPage, "Lift the timeout of charts before 10.2")
}

// beside returns the trial as a webhook sees it, in a namespace with some objects.
func (tr trial) beside(t *testing.T, objects ...string) trial {
	t.Helper()
	webhook := *tr.gate
	facts, _ := webhook.Facts.(build.Facts)
	facts.Reader = new(plan.AnyCaller)
	webhook.Facts = facts
	tr.gate, tr.created = &webhook, nil
	for _, text := range objects {
		o := &unstructured.Unstructured{Object: merged(t, text)}
		if o.GetKind() != "GatewayClass" {
			o.SetNamespace("prod")
		}
		tr.created = append(tr.created, o)
	}
	return tr
}

func (v verdicts) requireQuiet(t *testing.T) {
	t.Helper()
	if !v.clean() || len(v.others) > 0 {
		t.Errorf("want no finding and no failure: %s", v)
	}
}

func (v verdicts) requireBoth(t *testing.T, failure, advice string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(v.failures), failure) || !strings.Contains(fmt.Sprint(v.findings, v.others), advice) {
		t.Errorf("want the failure %q and the advice %q: %s", failure, advice, v)
	}
}

func TestARouteCountsOnlyIfItReachesTheRightPort(t *testing.T) {
	const (
		noWeb   = `{global: {ingress: {enabled: false}, kas: {enabled: false}}}`
		noSSH   = `{gitlab: {gitlab-shell: null}}`
		service = `{apiVersion: v1, kind: Service, metadata: {name: front}, spec: {type: LoadBalancer, `
		ingress = `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: front}, spec: {tls: [{hosts: [gitlab.example.com], secretName: gitlab-tls}],
  rules: [{host: gitlab.example.com, http: {paths: [{path: /, backend: {service: {name: gitlab-webservice-default, port: %s}}}]}}]}}`
		tcpRoute = `{apiVersion: gateway.networking.k8s.io/v1, kind: TCPRoute, metadata: {name: front},
  spec: {parentRefs: [{name: edge}], rules: [{backendRefs: [{name: gitlab-gitlab-shell, port: %s}]}]}}`
		gateway = `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: edge}, spec: {listeners: [{name: git, protocol: TCP, port: 22}]}}`
	)
	onEachChart(t, func(t *testing.T, tr trial) {
		t.Helper()
		for _, c := range []struct{ values, route, wrong, failure, advice, right string }{
			{noWeb, ingress, "{number: 8080}", "route to GitLab", "backend to 8181", "{number: 8181}"},
			{noWeb, ingress, "{name: http-webservice}", "route to GitLab", "backend to 8181", "{name: http-workhorse}"},
			{noWeb, service + `selector: {app: webservice}, ports: [{port: 443, targetPort: %s}]}}`, "8080", "route to GitLab", "targetPort to 8181", "8181"},
			{noSSH, service + `selector: {app: gitlab-shell}, ports: [{port: 22, targetPort: %s}]}}`, "null", "route to SSH", "targetPort to 2222", "2222"},
			{noSSH, tcpRoute, "2222", "route to SSH", "backend to 22", "22"},
		} {
			core := tr.instance(t, example, c.values)
			tr.beside(t, gateway, fmt.Sprintf(c.route, c.wrong)).start(t, core).requireBoth(t, c.failure, c.advice)
			tr.beside(t, gateway, fmt.Sprintf(c.route, c.right)).start(t, core).requireQuiet(t)
		}
	})
}

// TestTheGateAgreesWithTheJudgeOnAnyGateway draws all names at random, so that no check passes because two of them are alike.
func TestTheGateAgreesWithTheJudgeOnAnyGateway(t *testing.T) {
	const (
		class   = `{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: public}, spec: {controllerName: gateway.envoyproxy.io/controller}}`
		gateway = `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: %s}, spec: {gatewayClassName: public, listeners: [
  {name: %s, protocol: HTTPS, port: 443, hostname: gitlab.example.com, tls: {certificateRefs: [{name: %s}]}},
  {name: %s, protocol: HTTPS, port: 443, hostname: kas.example.com, tls: {certificateRefs: [{name: %[3]s}]}}, {name: gitlab-ssh, protocol: TCP, port: 22}]}}`
		policy = `{apiVersion: gateway.envoyproxy.io/v1alpha1, kind: ClientTrafficPolicy, metadata: {name: %s, creationTimestamp: "202%d-01-01T00:00:00Z"},
  spec: {targetRefs: [{kind: Gateway, name: %s, sectionName: %q}], path: {escapedSlashesAction: %s}}}`
	)
	onEachChart(t, func(t *testing.T, tr trial) {
		t.Helper()
		for n := range uint64(*edges) {
			t.Run(fmt.Sprint("seed ", *seed+n), func(t *testing.T) {
				random := rand.New(rand.NewPCG(*seed+n, 0))
				name := func() string { return fmt.Sprintf("n%06x", random.IntN(1<<24)) }
				pick := func(among ...string) string { return among[random.IntN(len(among))] }
				edge, web, agents, sections := name(), "gitlab-web", name(), "{}"
				if tr.published { // The stand-in has fixed listeners.
					web = name()
					sections = fmt.Sprintf(`{gitlab: {webservice: {gatewayRoute: {sectionName: %s}}, kas: {gatewayRoute: {sectionName: %s}}}}`, web, agents)
				}
				core := tr.instance(t, example, withoutIngress, tr.withoutTimeout(t), sections)
				core.SetName(name())
				must(t, unstructured.SetNestedField(core.Object, edge, "spec", "networking", "gateway", "name"))
				drawn := []string{class, fmt.Sprintf(gateway, edge, pick(web, web, web, name()), name(), agents)}
				advised := []string{class, fmt.Sprintf(gateway, edge, web, name(), agents)}
				for i, year := range random.Perm(3) {
					section := pick("", web, agents)
					if i == 0 {
						section = pick("", web)
					}
					drawn = append(drawn, fmt.Sprintf(policy, name(), year, edge, section, pick("KeepUnchanged", "null")))
					advised = append(advised, fmt.Sprintf(policy, name(), year, edge, section, "KeepUnchanged"))
				}
				got := tr.beside(t, drawn...).start(t, core)
				if !got.agree() || len(got.refusals) > 0 {
					t.Errorf("%s\n%s", strings.Join(drawn, "\n"), got)
				}
				t.Logf("the judge finds %q", got.failures)
				if !got.clean() {
					tr.beside(t, advised...).start(t, core).requireQuiet(t)
				}
			})
		}
	})
}

func TestTheTimeoutOfOlderChartsIsFoundAndLifted(t *testing.T) {
	onEachChart(t, func(t *testing.T, tr trial) {
		t.Helper()
		versions := []string{tr.version}
		if tr.published && tr.version == "9.11.4" {
			versions = append(versions, "10.0.2", "10.1.2", "10.2.1")
		}
		const throughGateway = `{global: {gatewayApi: {enabled: true, gatewayRef: {name: edge}}}}`
		for _, tr.version = range versions {
			got := tr.start(t, tr.instance(t, example, withoutIngress, throughGateway))
			if tr.version != "10.2.1" && tr.version != "10.3.0" {
				got.requireBoth(t, "time to GitLab", "explain RouteTimeout")
				got = tr.start(t, tr.instance(t, example, withoutIngress, throughGateway, tr.withoutTimeout(t)))
			}
			got.requireQuiet(t)
		}
	})
}

// onPublished is for what the stand-ins leave out: a second Ingress, Pages, most buckets, and Sidekiq's autoscaler.
func onPublished(t *testing.T, test func(*testing.T, trial)) {
	t.Helper()
	onEachChart(t, func(t *testing.T, tr trial) {
		t.Helper()
		if !tr.published {
			t.Skip("needs the published chart")
		}
		for name := range strings.FieldsSeq("artifacts lfs uploads packages pages state") {
			tr.buckets = append(tr.buckets, "example-gitlab-"+name)
		}
		test(t, tr)
	})
}

func TestValuesThatHarmInSilenceAreFoundAndTheirAdviceWorks(t *testing.T) {
	const (
		ownIssuer    = `{global: {ingress: {tls: {secretName: site}, annotations: {cert-manager.io/cluster-issuer: public}}}}`
		chartsIssuer = `{global: {ingress: {tls: {secretName: site}, configureCertmanager: true}}, certmanager-issuer: {email: admin@example.com}}`
		ownSecrets   = `{global: {ingress: {tls: {enabled: true}}}, gitlab: {webservice: {ingress: {tls: {secretName: a}}}, kas: {ingress: {tls: {secretName: b}}}}}`
		exceptions   = "localhost,127.0.0.1,.svc,.cluster.local"
	)
	onPublished(t, func(t *testing.T, tr trial) {
		t.Helper()
		for _, c := range []struct{ mistake, failure, advice, remedy string }{
			{ownIssuer, "certificate to", "give each Ingress its own Secret", ownSecrets},
			{ownIssuer, "certificate to", "remove cert-manager's annotation", `{global: {ingress: {annotations: null}}}`},
			{chartsIssuer, "certificate to", "configureCertmanager: false", `{global: {ingress: {configureCertmanager: false}}, certmanager-issuer: null}`},
			{
				`{global: {appConfig: {terraformState: {enabled: true}}}}`, "bucket gitlab-terraform-state", "name it in global.appConfig.terraformState.bucket",
				`{global: {appConfig: {terraformState: {bucket: example-gitlab-state}}}}`,
			},
			{`{global: {appConfig: {backups: {bucket: example-gitlab-lfs}}}}`, "for backups", "a bucket of their own", `{global: {appConfig: {backups: {bucket: archives}}}}`},
			{`{global: {appConfig: {backups: {tmpBucket: example-gitlab-lfs}}}}`, "for backups", "holds nothing else", `{global: {appConfig: {backups: {tmpBucket: spare}}}}`},
			{`{global: {extraEnv: {http_proxy: "http://proxy.example.com"}}}`, "past the proxy", exceptions, `{global: {extraEnv: {no_proxy: "` + exceptions + `"}}}`},
			{
				`{gitlab: {sidekiq: {extraEnv: {HTTPS_PROXY: "http://proxy.example.com"}}}}`, "past the proxy", exceptions,
				`{gitlab: {sidekiq: {extraEnv: {no_proxy: "` + exceptions + `"}}}}`,
			},
			{
				`{gitlab: {toolbox: {psql: {host: pgbouncer.example.com}, backups: {cron: {enabled: true}}}}}`, "without the pooler", "set GITLAB_BACKUP_PGHOST",
				`{gitlab: {toolbox: {extraEnv: {GITLAB_BACKUP_PGHOST: postgresql.example.com, GITLAB_BACKUP_PGPORT: "5432"}}}}`,
			},
		} {
			tr.start(t, tr.instance(t, example, c.mistake)).requireBoth(t, c.failure, c.advice)
			tr.start(t, tr.instance(t, example, c.mistake, c.remedy)).requireQuiet(t)
		}
	})
}

func TestALimitIsWarnedOfExactlyIfNoAutoscalerGetsIt(t *testing.T) {
	onPublished(t, func(t *testing.T, tr trial) {
		t.Helper()
		for _, component := range []string{"webservice: %s", "sidekiq: %s", "gitlab-shell: %s", "kas: %s"} {
			for _, limit := range []string{"{hpa: {maxReplicas: 7}}", "{maxReplicas: 7}"} {
				written := "{gitlab: {" + fmt.Sprintf(component, limit) + "}}"
				got := tr.start(t, tr.instance(t, example, written))
				applied := slices.ContainsFunc(got.objects, func(o *unstructured.Unstructured) bool {
					return fmt.Sprint(values.At(o.Object, "spec", "maxReplicas")) == "7"
				})
				if applied != (len(got.others) == 0) || !applied && !strings.Contains(limit, "hpa") {
					t.Errorf("%s: applied is %t: %s", written, applied, got)
				}
			}
		}
	})
}

func TestTheRecipeForPagesWorks(t *testing.T) {
	onPublished(t, func(t *testing.T, tr trial) {
		t.Helper()
		tr.start(t, tr.instance(t, example, valuesUnder(t, configurePage, "Add Pages"))).requireQuiet(t)
	})
}

func TestTheGatewayOfTheManualKeepsHTTP2ForAgents(t *testing.T) {
	onPublished(t, func(t *testing.T, tr trial) {
		t.Helper()
		core := tr.instance(t, example, withoutIngress, tr.withoutTimeout(t), `{global: {appConfig: {gitlab_kas: {externalUrl: "grpcs://kas.example.com"}}}}`)
		must(t, unstructured.SetNestedField(core.Object, "gitlab", "spec", "networking", "gateway", "name"))
		tr.created = gatewayOfTheManual(t, "GatewayClass", "Gateway", "ClientTrafficPolicy")
		tr.start(t, core).requireQuiet(t)
		tr.created = slices.DeleteFunc(tr.created, func(o *unstructured.Unstructured) bool { return o.GetName() == "gitlab-agents" })
		got := tr.start(t, core)
		if !strings.Contains(fmt.Sprint(got.failures), "policy to KAS") {
			t.Errorf("the judge does not miss the policy: %s", got)
		}
	})
}
