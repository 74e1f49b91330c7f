package pods_test

import (
	"flag"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var switchesPerSetup = flag.Int("switches", 3, "how many switches are flipped on each base of the comparison with Helm")

// helmSetup is a way to install GitLab, both with Helm and with the operator.
type helmSetup struct {
	name   string
	values string
	// operatorSpec, if set, has the fields of the spec that the operator gets in place of the values.
	operatorSpec string
}

// Each object and setting that Helm renders must be applied by the operator too, unless an excuse covers its loss.
// Each setup is compared as it is, and with a few random switches of the chart flipped.
func TestEverythingThatHelmRendersIsAppliedOrExcused(t *testing.T) {
	setups := []helmSetup{
		{
			name:   "the chart's defaults",
			values: `{}`,
		},
		{
			name:   "an Ingress",
			values: `{global: {ingress: {enabled: true, class: nginx, tls: {secretName: gitlab-tls}}}}`,
		},
		{
			name: "an Ingress with the chart's issuer",
			values: `
global: {ingress: {enabled: true, class: nginx}}
gitlab: {gitlab-shell: {service: {type: LoadBalancer}}}`,
		},
		{
			name:         "a Gateway",
			values:       `{global: {gatewayApi: {enabled: true, gatewayRef: {name: gitlab, namespace: prod}}}}`,
			operatorSpec: `{networking: {gateway: {name: gitlab}}}`,
		},
		{
			name:   "copied defaults",
			values: `{shared-secrets: {rbac: {create: true}, serviceAccount: {create: true, name: ""}}}`,
		},
	}
	onEachChart(t, func(t *testing.T, env environment) {
		t.Helper()
		env.created = gatewayOfTheManual(t, "GatewayClass", "Gateway")
		switches := env.switches(t)
		random := rand.New(rand.NewPCG(*seed, 0))

		for _, setup := range setups {
			t.Run(setup.name, func(t *testing.T) {
				if lost := env.compareWithHelm(t, setup, "{}"); lost == 0 {
					t.Error("nothing was compared, or Helm gives nothing more")
				}

				for _, i := range random.Perm(len(switches))[:min(*switchesPerSetup, len(switches))] {
					t.Run(switches[i].String(), func(t *testing.T) {
						env.compareWithHelm(t, setup, switches[i].values())
					})
				}
			})
		}
	})
}

// excuse allows something that Helm renders to be missing, if all of its conditions hold.
type excuse struct {
	// loss is a pattern for "TEMPLATE: KIND NAME" or "TEMPLATE: KIND NAME: FIELD=VALUE".
	loss string
	// ifFinding is a pattern for "CODE: TEXT" of a finding that tells the user of the loss.
	ifFinding string
	// ifSet are the chart values with which the user has replaced what is lost.
	ifSet []string
	// ifUnset is a chart value that the user has left at its default.
	ifUnset string
}

// These patterns match losses.
const (
	webRoute         = `: (HTTPRoute|Gateway|GatewayClass|Issuer) |: EnvoyProxy |^charts/nginx-ingress/`
	sshRoute         = `: TCPRoute |^charts/nginx-ingress/.*: Service \S+-controller$`
	policies         = `: (Client|Backend)TrafficPolicy `
	certificate      = `cert-manager\.io/|\.tls\[\]\.secretName=|^charts/certmanager-issuer/|: Gateway \S+$`
	secretsJobRights = `shared-secrets.*: (Role|RoleBinding|ServiceAccount) |shared-secrets.*serviceAccountName=`
)

// excuses lists everything that may be missing.
func excuses() []excuse {
	const noRoute = `^NoRoute: (no Ingress|the Ingress has the class|the Gateway has the class)`
	ownIngress := []string{"global.ingress.enabled", "global.ingress.class"}
	ownGateway := []string{"global.gatewayApi.gatewayRef.name"}

	return []excuse{
		{loss: webRoute + "|" + sshRoute + "|" + policies + "|" + certificate, ifFinding: noRoute},
		{loss: webRoute + "|" + policies, ifSet: ownIngress},
		// Only a Gateway reads a BackendTLSPolicy.
		{loss: `: BackendTLSPolicy `, ifFinding: noRoute},
		{loss: `: BackendTLSPolicy `, ifSet: ownIngress},
		{loss: webRoute, ifSet: ownGateway},
		{loss: sshRoute, ifFinding: `^NoRoute: .*SSH`},
		{loss: sshRoute, ifSet: []string{"gitlab.gitlab-shell.service.type"}},
		{loss: sshRoute, ifSet: ownGateway},
		{loss: policies, ifFinding: `^NotProvided: .*traffic policies`},
		{loss: `: SecurityPolicy `, ifFinding: `^NotProvided: the chart's SecurityPolicy`},
		{loss: certificate, ifFinding: `^NotProvided: .*certificate`},
		{loss: certificate, ifSet: []string{"global.ingress.tls.secretName"}},
		{loss: certificate, ifSet: ownGateway},
		{loss: secretsJobRights, ifFinding: `^NotProvided: the shared-secrets Job`},
		{loss: `: (Cluster)?Role(Binding)? |: CustomResourceDefinition `, ifFinding: `^ObjectSkipped: `},

		// A bundled controller or the Runner, which the manual installs separately.
		{loss: `^charts/(certmanager|gitlab-runner|envoy-gateway|haproxy|traefik)/`},
		// The registry is off by default, and GitLab then shows no address of it.
		{loss: `^charts/registry/|registry|REGISTRY`, ifUnset: "registry.enabled"},
		// The image has a user of its own, and OpenShift refuses a fixed one.
		{loss: `shared-secrets.*securityContext\.(runAsUser|fsGroup)=`},
		// A random value, which is another in each render.
		{loss: `: Secret \S+: data\.`},
		// A digest of a file whose lines are compared.
		{loss: `annotations\.checksum/`},
	}
}

// compareWithHelm requires an excuse for each loss, and returns how many there are.
func (env environment) compareWithHelm(t *testing.T, setup helmSetup, change string) int {
	t.Helper()

	core := env.defaultCore(t, "{}", setup.values, change)
	if setup.operatorSpec != "" {
		core = env.defaultCore(t, setup.operatorSpec, change)
	}
	review, err := env.reviewer().Review(t.Context(), admit.Request{New: core})
	must(t, err)

	written := env.defaultValues(t, setup.values, change)
	helm, err := env.renderWithHelm(t, env.defaultValues(t, setup.values, change), review.Plan.Capabilities.APIVersions)
	if err != nil || review.Verdict.Refused() {
		t.Logf("Helm (%v) or the operator (%v) refuses the values", err, review.Verdict.Errors())
		return 0
	}

	var findings []string
	for _, fault := range review.Verdict.Faults {
		findings = append(findings, string(fault.Code)+": "+fault.Text())
	}
	applied := slices.DeleteFunc(review.Plan.Rendered.WithHooks(), func(obj *unstructured.Unstructured) bool {
		return strings.HasPrefix(obj.GetAPIVersion(), "rbac.authorization.k8s.io/") ||
			obj.GetKind() == "CustomResourceDefinition"
	})

	lost := losses(helm, applied)
	for _, loss := range lost {
		for _, side := range sidesOf(loss) {
			if !isExcused(side, findings, written, applied) {
				t.Errorf("the operator leaves out, without an excuse: %s\nfindings: %q", side, findings)
			}
		}
	}
	return len(lost)
}

// sidesOf splits the loss of an object with two purposes, so that each needs its own excuse. A Gateway is a route and
// a source of certificates. The bundled NGINX is a route for the web and one for SSH.
func sidesOf(loss string) []string {
	switch {
	case regexp.MustCompile(`: Gateway \S+$`).MatchString(loss):
		return []string{
			loss + " as a route",
			"cert-manager.io/issuer of " + strings.ReplaceAll(loss, ": Gateway ", " "),
		}
	case regexp.MustCompile(`^charts/nginx-ingress/.*: Service \S+-controller$`).MatchString(loss):
		return []string{loss + " as a route", "nginx: TCPRoute for SSH"}
	}
	return []string{loss}
}

// isExcused reports whether any excuse covers a loss.
func isExcused(loss string, findings []string, written map[string]any, applied []*unstructured.Unstructured) bool {
	// The rights of the Secrets Job are hooks, which no finding lists. The manual's account has them.
	ofHook := regexp.MustCompile(secretsJobRights).MatchString(loss)
	if ofHook && slices.ContainsFunc(applied, usesManagerAccount) {
		return true
	}

	return slices.ContainsFunc(excuses(), func(e excuse) bool {
		if ofHook && strings.Contains(e.ifFinding, "ObjectSkipped") {
			return false
		}
		return regexp.MustCompile(e.loss).MatchString(loss) && e.holds(findings, written)
	})
}

// holds reports whether the findings and the user's values meet the conditions of the excuse.
func (e excuse) holds(findings []string, written map[string]any) bool {
	valueAt := func(path string) any { return values.At(written, strings.Split(path, ".")...) }

	for _, path := range e.ifSet {
		if value := valueAt(path); value == nil || value == false {
			return false
		}
	}
	if e.ifUnset != "" && valueAt(e.ifUnset) != nil {
		return false
	}
	return e.ifFinding == "" || slices.ContainsFunc(findings, regexp.MustCompile(e.ifFinding).MatchString)
}

// usesManagerAccount reports whether a workload runs with the ServiceAccount that the manual creates.
func usesManagerAccount(obj *unstructured.Unstructured) bool {
	return values.StringAt(obj.Object, "spec", "template", "spec", "serviceAccountName") == "gitlab-manager"
}
