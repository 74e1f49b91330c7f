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

var flipped = flag.Int("switches", 3, "how many switches are flipped on each base of the comparison with Helm")

// excuse is why something that only Helm gives may be missing. Exactly one of finding, replacement and reason is set.
type excuse struct {
	// loss is a pattern of the lines of losses.
	loss string
	// finding is a pattern of "CODE: TEXT".
	finding string
	// replacement lists values that the user must all have written, each a dotted path or several separated by |.
	replacement string
	reason      string
}

func excuses() []excuse {
	const (
		webRoute    = `: (HTTPRoute|Gateway|GatewayClass|Issuer) |: EnvoyProxy |^charts/nginx-ingress/`
		sshRoute    = `: TCPRoute |^charts/nginx-ingress/.*: Service \S+-controller$`
		policies    = `: (Client|Backend)TrafficPolicy `
		certificate = `cert-manager\.io/|\.tls\[\]\.secretName=|^charts/certmanager-issuer/|: Gateway \S+$`
		ownIngress  = "global.ingress.enabled global.ingress.class"
		ownGateway  = "global.gatewayApi.gatewayRef.name"
		noRoute     = `^NoRoute: (no Ingress|the Ingress has the class|the Gateway has the class)`
	)
	return []excuse{
		{loss: webRoute + "|" + sshRoute + "|" + policies + "|" + certificate, finding: noRoute},
		{loss: webRoute + "|" + policies, replacement: ownIngress},
		// Only a Gateway reads a BackendTLSPolicy.
		{loss: `: BackendTLSPolicy `, finding: noRoute},
		{loss: `: BackendTLSPolicy `, replacement: ownIngress},
		{loss: webRoute, replacement: ownGateway},
		{loss: sshRoute, finding: `^NoRoute: .*SSH`},
		{loss: sshRoute, replacement: "gitlab.gitlab-shell.service.type|" + ownGateway},
		{loss: policies, finding: `^NotProvided: .*traffic policies`},
		{loss: `: SecurityPolicy `, finding: `^NotProvided: the chart's SecurityPolicy`},
		{loss: certificate, finding: `^NotProvided: .*certificate`},
		{loss: certificate, replacement: "global.ingress.tls.secretName|" + ownGateway},
		{loss: `shared-secrets.*: (Role|RoleBinding|ServiceAccount) |shared-secrets.*serviceAccountName=`, finding: `^NotProvided: the shared-secrets Job`},
		{loss: `: (Cluster)?Role(Binding)? |: CustomResourceDefinition `, finding: `^ObjectSkipped: `},

		{loss: `^charts/(certmanager|gitlab-runner|envoy-gateway|haproxy|traefik)/`, reason: "a bundled controller or the Runner, which the manual installs separately"},
		{loss: `^charts/registry/|registry|REGISTRY`, reason: "the registry is off by default, and GitLab then shows no address of it"},
		{loss: `shared-secrets.*securityContext\.(runAsUser|fsGroup)=`, reason: "the image has a user of its own, and OpenShift refuses a fixed one"},
		{loss: `: Secret \S+: data\.`, reason: "a random value, which is another in each render"},
		{loss: `annotations\.checksum/`, reason: "a digest of a file whose lines are compared"},
	}
}

// sidesOf splits a loss that has more than one side: a Gateway is a route and a source of certificates, and the bundled NGINX a route
// for the web and one for SSH. Each side needs an excuse of its own.
func sidesOf(loss string) []string {
	switch {
	case regexp.MustCompile(`: Gateway \S+$`).MatchString(loss):
		return []string{loss + " as a route", "cert-manager.io/issuer of " + strings.ReplaceAll(loss, ": Gateway ", " ")}
	case regexp.MustCompile(`^charts/nginx-ingress/.*: Service \S+-controller$`).MatchString(loss):
		return []string{loss + " as a route", "nginx: TCPRoute for SSH"}
	}
	return []string{loss}
}

// base is a way to install GitLab. Helm gets the values, and the operator gets them too, unless fields of the spec say the same.
type base struct{ name, values, instead string }

func bases() []base {
	return []base{
		{"the chart's defaults", `{}`, ""},
		{"an Ingress", `{global: {ingress: {enabled: true, class: nginx, tls: {secretName: gitlab-tls}}}}`, ""},
		{"an Ingress with the chart's issuer", `{global: {ingress: {enabled: true, class: nginx}}, gitlab: {gitlab-shell: {service: {type: LoadBalancer}}}}`, ""},
		{"a Gateway", `{global: {gatewayApi: {enabled: true, gatewayRef: {name: gitlab, namespace: prod}}}}`, `{networking: {gateway: {name: gitlab}}}`},
		{"copied defaults", `{shared-secrets: {rbac: {create: true}, serviceAccount: {create: true, name: ""}}}`, ""},
	}
}

// TestNothingThatHelmGivesDisappearsInSilence is law G8. Helm is the judge, so nothing lists what matters: only what may be missing.
func TestNothingThatHelmGivesDisappearsInSilence(t *testing.T) {
	onEachChart(t, func(t *testing.T, tr trial) {
		t.Helper()
		tr.created = gatewayOfTheManual(t, "GatewayClass", "Gateway")
		all, random := tr.switches(t), rand.New(rand.NewPCG(*seed, 0))
		for _, b := range bases() {
			t.Run(b.name, func(t *testing.T) {
				if lost := tr.compareWithHelm(t, b, "{}"); lost == 0 {
					t.Error("nothing was compared, or Helm gives nothing more")
				}
				for _, i := range random.Perm(len(all))[:min(*flipped, len(all))] {
					t.Run(all[i].String(), func(t *testing.T) { tr.compareWithHelm(t, b, all[i].values()) })
				}
			})
		}
	})
}

// compareWithHelm requires an excuse for each loss, and returns how many there are.
func (tr trial) compareWithHelm(t *testing.T, b base, change string) int {
	t.Helper()
	core := tr.installation(t, "{}", b.values, change)
	if b.instead != "" {
		core = tr.installation(t, b.instead, change)
	}
	review, err := tr.reviewer().Review(t.Context(), admit.Request{New: core})
	must(t, err)
	written := tr.defaultValues(t, b.values, change)
	helm, err := tr.helm(t, tr.defaultValues(t, b.values, change), review.Plan.Capabilities.APIVersions)
	if err != nil || review.Verdict.Refused() {
		t.Logf("Helm (%v) or the operator (%v) refuses the values", err, review.Verdict.Errors())
		return 0
	}
	var findings []string
	for _, f := range review.Verdict.Faults {
		findings = append(findings, string(f.Code)+": "+f.Text())
	}
	applied := slices.DeleteFunc(review.Plan.Rendered.WithHooks(), func(o *unstructured.Unstructured) bool {
		return strings.HasPrefix(o.GetAPIVersion(), "rbac.authorization.k8s.io/") || o.GetKind() == "CustomResourceDefinition"
	})
	lost := losses(helm, applied)
	for _, loss := range lost {
		for _, side := range sidesOf(loss) {
			if !isExcused(side, findings, written, applied) {
				t.Errorf("only Helm gives %s\nfindings: %q", side, findings)
			}
		}
	}
	return len(lost)
}

func isExcused(loss string, findings []string, written map[string]any, applied []*unstructured.Unstructured) bool {
	// The rights of the Secrets Job are hooks, which no finding lists. The manual's account has them.
	ofHook := regexp.MustCompile(`shared-secrets.*: (Role|RoleBinding|ServiceAccount) |shared-secrets.*serviceAccountName=`).MatchString(loss)
	if ofHook && slices.ContainsFunc(applied, func(o *unstructured.Unstructured) bool {
		return values.StringAt(o.Object, "spec", "template", "spec", "serviceAccountName") == "gitlab-manager"
	}) {
		return true
	}
	return slices.ContainsFunc(excuses(), func(e excuse) bool {
		switch {
		case !regexp.MustCompile(e.loss).MatchString(loss), ofHook && strings.Contains(e.finding, "ObjectSkipped"):
			return false
		case e.finding != "":
			return slices.ContainsFunc(findings, regexp.MustCompile(e.finding).MatchString)
		case strings.Contains(e.loss, "registry"):
			return values.At(written, "registry", "enabled") == nil
		}
		return !slices.ContainsFunc(strings.Fields(e.replacement), func(alternatives string) bool {
			return !slices.ContainsFunc(strings.Split(alternatives, "|"), func(path string) bool {
				value := values.At(written, strings.Split(path, ".")...)
				return value != nil && value != false
			})
		})
	})
}
