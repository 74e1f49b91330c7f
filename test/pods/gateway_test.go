package pods_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

var edges = flag.Int("edges", 4, "how many Gateways with random names and policies are tried on each chart")

// All names are drawn at random, so that no check passes because two of them happen to be alike.
func TestAdmissionWarnsOfARandomGatewayExactlyIfClientsFail(t *testing.T) {
	onEachChart(t, func(t *testing.T, env environment) {
		t.Helper()
		for n := range uint64(*edges) {
			t.Run(fmt.Sprint("seed ", *seed+n), func(t *testing.T) {
				random := chooser{rand.New(rand.NewPCG(*seed+n, 0))}
				core, parents := drawInstance(t, env, random)
				drawn, corrected := drawGateways(random, parents)

				got := env.withObjects(t, drawn...).reviewAndStart(t, core)
				if !got.findingsMatchFailures() || len(got.refusals) > 0 {
					objects := strings.Join(drawn, "\n---")
					t.Errorf("want findings exactly for the failures, got:%s\nwith:%s", got, objects)
				}

				if !got.works() {
					got = env.withObjects(t, corrected...).reviewAndStart(t, core)
					got.expectNoProblem(t)
				}
			})
		}
	})
}

// Before chart 10.2, the HTTPRoute has a timeout that ends long clones and uploads.
func TestTheRouteTimeoutOfOlderChartsIsReportedAndTheManualsFixWorks(t *testing.T) {
	const throughGateway = `{global: {gatewayApi: {enabled: true, gatewayRef: {name: edge}}}}`

	onEachChart(t, func(t *testing.T, env environment) {
		t.Helper()
		versions := []string{env.version}
		if env.isPublished && env.version == "9.11.4" {
			versions = append(versions, "10.0.2", "10.1.2", "10.2.1")
		}

		for _, env.version = range versions {
			t.Run(env.version, func(t *testing.T) {
				got := env.reviewAndStart(t, env.loadCore(t, exampleFile, withoutIngress, throughGateway))
				if hasTimeout := env.version != "10.2.1" && env.version != "10.3.0"; hasTimeout {
					got.expectFailureAndAdvice(t, "time to GitLab", "explain RouteTimeout")

					fixed := env.loadCore(t, exampleFile, withoutIngress, throughGateway, env.routeTimeoutFix(t))
					got = env.reviewAndStart(t, fixed)
				}
				got.expectNoProblem(t)
			})
		}
	})
}

func TestTheGatewayOfTheManualKeepsHTTP2ForAgents(t *testing.T) {
	const agentsOverGRPC = `{global: {appConfig: {gitlab_kas: {externalUrl: "grpcs://kas.example.com"}}}}`

	onEachPublishedChart(t, func(t *testing.T, env environment) {
		t.Helper()
		core := env.loadCore(t, exampleFile, withoutIngress, env.routeTimeoutFix(t), agentsOverGRPC)
		must(t, unstructured.SetNestedField(core.Object, "gitlab", "spec", "networking", "gateway", "name"))

		env.created = gatewayOfTheManual(t, "GatewayClass", "Gateway", "ClientTrafficPolicy")
		withPolicy := env.reviewAndStart(t, core)
		withPolicy.expectNoProblem(t)

		env.created = slices.DeleteFunc(env.created, func(obj *unstructured.Unstructured) bool {
			return obj.GetName() == "gitlab-agents"
		})
		withoutPolicy := env.reviewAndStart(t, core)
		withoutPolicy.expectFailure(t, "policy to KAS")
	})
}

// routeParents names the Gateway and the listeners that the routes of an instance attach to.
type routeParents struct{ gateway, web, agents string }

// drawInstance returns the example with random names for itself, its Gateway and the listeners.
func drawInstance(t *testing.T, env environment, random chooser) (*unstructured.Unstructured, routeParents) {
	t.Helper()

	parents := routeParents{gateway: random.name(), web: "gitlab-web", agents: random.name()}
	sections := "{}"
	if env.isPublished { // The stand-in has fixed listeners.
		parents.web = random.name()
		sections = fmt.Sprintf(`
gitlab:
  webservice: {gatewayRoute: {sectionName: %s}}
  kas: {gatewayRoute: {sectionName: %s}}`, parents.web, parents.agents)
	}

	core := env.loadCore(t, exampleFile, withoutIngress, env.routeTimeoutFix(t), sections)
	core.SetName(random.name())
	must(t, unstructured.SetNestedField(core.Object, parents.gateway, "spec", "networking", "gateway", "name"))
	return core, parents
}

// drawGateways returns two sets of manifests, each with an Envoy Gateway and three policies of different ages.
// The first set may misname the web listener or fail to keep escaped slashes. The second has neither mistake.
func drawGateways(random chooser, parents routeParents) (drawn, corrected []string) {
	const (
		class = `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: public}
spec: {controllerName: gateway.envoyproxy.io/controller}`

		gateway = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: %s}
spec:
  gatewayClassName: public
  listeners:
    - name: %s
      protocol: HTTPS
      port: 443
      hostname: gitlab.example.com
      tls: {certificateRefs: [{name: %s}]}
    - name: %s
      protocol: HTTPS
      port: 443
      hostname: kas.example.com
      tls: {certificateRefs: [{name: %[3]s}]}
    - {name: gitlab-ssh, protocol: TCP, port: 22}`

		policy = `
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: ClientTrafficPolicy
metadata: {name: %s, creationTimestamp: "202%d-01-01T00:00:00Z"}
spec:
  targetRefs: [{kind: Gateway, name: %s, sectionName: %q}]
  path: {escapedSlashesAction: %s}`
	)

	webListener := random.pick(parents.web, parents.web, parents.web, random.name())
	drawn = []string{class, fmt.Sprintf(gateway, parents.gateway, webListener, random.name(), parents.agents)}
	corrected = []string{class, fmt.Sprintf(gateway, parents.gateway, parents.web, random.name(), parents.agents)}

	for i, year := range random.Perm(3) {
		section := random.pick("", parents.web, parents.agents)
		if i == 0 { // At least one policy must cover the web listener.
			section = random.pick("", parents.web)
		}

		name, action := random.name(), random.pick("KeepUnchanged", "null")
		drawn = append(drawn, fmt.Sprintf(policy, name, year, parents.gateway, section, action))

		name, action = random.name(), "KeepUnchanged"
		corrected = append(corrected, fmt.Sprintf(policy, name, year, parents.gateway, section, action))
	}
	return drawn, corrected
}

// chooser draws names and alternatives.
type chooser struct{ *rand.Rand }

func (c chooser) name() string { return fmt.Sprintf("n%06x", c.IntN(1<<24)) }

func (c chooser) pick(among ...string) string { return among[c.IntN(len(among))] }
