package pods_test

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This test acts as a user who follows the first finding until none is left, and tries each alternative that it offers.
// No step may be refused, and each path must end with a GitLab that starts and can be reached.
func TestFollowingAnyAdviceEndsWithAWorkingGitLab(t *testing.T) {
	tests := []struct {
		name      string
		onlyChart string // Empty for all charts.
		values    string
		upgradeTo string // If set, the instance runs with the values, and the advice is for its upgrade.
	}{
		{
			name:   "the defaults",
			values: `{}`,
		},
		{
			name: "defaults that were copied from the chart",
			values: `
registry: {enabled: false}
shared-secrets:
  rbac: {create: true}
  serviceAccount: {create: true, name: ""}`,
		},
		{
			name:      "values that were imported from Helm",
			onlyChart: "10.3.0",
			values:    `{registry: {enabled: true}, global: {gatewayApi: {enabled: true}}}`,
		},
		{
			name:      "an upgrade with the default Ingress",
			onlyChart: "9.11.4",
			values:    `{registry: {enabled: false}, global: {ingress: {class: nginx}}}`,
			upgradeTo: "10.0.2",
		},
		{
			name:      "an upgrade with an explicit Ingress",
			onlyChart: "9.11.4",
			values:    `{registry: {enabled: false}, global: {ingress: {enabled: true, class: nginx}}}`,
			upgradeTo: "10.0.2",
		},
	}
	onEachChart(t, func(t *testing.T, env environment) {
		t.Helper()
		env.created = gatewayOfTheManual(t, "GatewayClass", "Gateway")
		for _, tt := range tests {
			if tt.onlyChart != "" && tt.onlyChart != env.version {
				continue
			}
			t.Run(tt.name, func(t *testing.T) {
				first := attempt{environment: env, steps: []remedy{{advice: tt.name, values: tt.values}}}
				if tt.upgradeTo == "" {
					followAllAdvice(t, nil, first)
				} else {
					followUpgradeAdvice(t, first, tt.upgradeTo)
				}
			})
		}
	})
}

// remedy is what a user does on reading a piece of advice.
type remedy struct {
	advice  string // A part of the finding's text.
	values  string // Chart values to add.
	spec    string // Fields of the spec to set.
	creates string // The kind of an object to create.
}

// remedies lists the advice that the test can follow. New advice needs a row here.
func remedies() []remedy {
	return []remedy{
		{
			advice: "set global.ingress.enabled: true, global.ingress.class and global.ingress.tls.secretName",
			values: `{global: {ingress: {enabled: true, class: nginx, tls: {secretName: gitlab-tls}}}}`,
		},
		{
			advice: "name a Gateway that you created in spec.networking.gateway",
			spec:   `{networking: {gateway: {name: gitlab}}}`,
		},
		{
			advice: "name the class of your controller in global.ingress.class",
			values: `{global: {ingress: {class: nginx}}}`,
		},
		{
			advice: "name the class of your controller in gatewayApiResources.class.name",
			values: `{gatewayApiResources: {class: {name: envoy}}}`,
		},
		{
			advice: "set gitlab.gitlab-shell.service.type: LoadBalancer, and a DNS name for it in global.hosts.ssh",
			values: `
gitlab: {gitlab-shell: {service: {type: LoadBalancer}}}
global: {hosts: {ssh: ssh.example.com}}`,
		},
		{
			advice:  "create a ClientTrafficPolicy for the Gateway with path.escapedSlashesAction: KeepUnchanged",
			creates: "ClientTrafficPolicy",
		},
		{
			advice:  "give the Gateway the listeners that the routes name",
			creates: "Gateway",
		},
		{
			advice: "name your certificate in global.ingress.tls.secretName",
			values: `{global: {ingress: {tls: {secretName: gitlab-tls}}}}`,
		},
		{
			advice: "set global.ingress.configureCertmanager: true and certmanager-issuer.email",
			values: `{global: {ingress: {configureCertmanager: true}}}`,
		},
		{
			advice: "if you provide this certificate, set global.ingress.configureCertmanager: false",
			values: `{global: {ingress: {configureCertmanager: false}}}`,
		},
		{
			advice: "set registry.enabled to true",
			values: `{registry: {enabled: true}}`,
		},
		{
			advice: "set global.ingress.enabled to true",
			values: `{global: {ingress: {enabled: true}}}`,
		},
		{
			advice: "global.ingress.enabled to true, or to false",
			values: `{global: {ingress: {enabled: false}}}`,
		},
		{
			advice: "set global.gatewayApi.enabled to true",
			values: `{global: {gatewayApi: {enabled: true}}}`,
		},
		{
			advice: "remove shared-secrets.rbac and shared-secrets.serviceAccount",
			values: `{shared-secrets: null}`,
		},
	}
}

// attempt is an installation with the advice that was followed so far.
type attempt struct {
	environment

	steps     []remedy
	ownRoutes string // The value of the annotation external-routes.
}

func (a attempt) String() string {
	advice := make([]string, len(a.steps))
	for i, step := range a.steps {
		advice[i] = step.advice
	}
	return fmt.Sprintf("chart %s, own routes %q, after %q", a.version, a.ownRoutes, advice)
}

// followUpgradeAdvice upgrades a working instance, and follows the advice that the upgrade gets.
func followUpgradeAdvice(t *testing.T, running attempt, version string) {
	t.Helper()

	running.ownRoutes = "ssh"
	if got := running.reviewAndStart(t, running.core(t)); !got.works() {
		t.Fatalf("want a working GitLab before the upgrade, got:%s", got)
	}

	upgraded := running
	upgraded.version = version
	if len(upgraded.findings(t, &running)) == 0 {
		t.Fatalf("the upgrade to %s gets no finding, want one to follow", version)
	}
	followAllAdvice(t, &running, upgraded)
}

// followAllAdvice applies an attempt over the running one, if any, and recurses into each alternative of its advice.
func followAllAdvice(t *testing.T, running *attempt, current attempt) {
	t.Helper()

	const maxSteps = 8
	faults := current.findings(t, running)
	refused := finding.Refused(faults)
	switch {
	case len(current.steps) > maxSteps:
		t.Fatalf("the advice goes in a circle: %s: %v", current, faults)
	case refused && len(current.steps) > 1:
		t.Fatalf("the advice is refused: %s: %v", current, faults)
	case !refused && running != nil:
		faults = append(faults, current.findings(t, nil)...) // What earlier steps have left.
	}
	if !refused {
		running = &current
	}

	if len(faults) == 0 {
		if got := current.reviewAndStart(t, current.core(t)); !got.works() {
			t.Errorf("no finding is left, and GitLab does not work: %s: %s", current, got)
		}
		return
	}

	alternatives := current.alternatives(t, faults[0].Text())
	if len(alternatives) == 0 {
		t.Fatalf("no known remedy for %q: %s", faults[0].Text(), current)
	}
	for _, next := range alternatives {
		followAllAdvice(t, running, next)
	}
}

// core returns the GitLabCore with all steps applied.
func (a attempt) core(t *testing.T) *unstructured.Unstructured {
	t.Helper()

	spec, parts := "{}", []string{}
	for _, step := range a.steps {
		if step.spec != "" {
			spec = step.spec
		}
		if step.values != "" {
			parts = append(parts, step.values)
		}
	}

	core := a.defaultCore(t, spec, parts...)
	core.SetAnnotations(map[string]string{"operator.gitlab.com/external-routes": a.ownRoutes})
	return core
}

// findings returns what the webhook says of a new instance, or of a change to one that runs.
func (a attempt) findings(t *testing.T, running *attempt) []finding.Fault {
	t.Helper()

	request := admit.Request{New: a.core(t)}
	if running != nil {
		request.Old = running.core(t)
		request.Old.Object["status"] = map[string]any{"version": running.version}
	}

	webhook, caller := a.reviewer(), plan.AnyCaller
	if facts, ok := webhook.Facts.(build.Facts); ok {
		facts.Reader = &caller
		webhook.Facts = facts
	}

	review, err := webhook.Review(t.Context(), request)
	must(t, err)
	return slices.DeleteFunc(review.Verdict.Faults, func(fault finding.Fault) bool {
		return fault.Code == finding.ObjectSkipped
	})
}

// offeredAnnotation finds the annotation that a finding offers.
var offeredAnnotation = regexp.MustCompile(
	`annotate the GitLabCore with operator\.gitlab\.com/external-routes=([\w,]+)`,
)

// alternatives returns the installation after each alternative that the text of a finding offers.
func (a attempt) alternatives(t *testing.T, text string) []attempt {
	t.Helper()

	var out []attempt
	for _, step := range append(remedies(), remedy{advice: "explain RouteTimeout", values: a.routeTimeoutFix(t)}) {
		if !strings.Contains(text, step.advice) {
			continue
		}
		next := a
		next.steps = append(slices.Clone(a.steps), step)
		if step.creates != "" {
			next.created = slices.DeleteFunc(slices.Clone(a.created), func(obj *unstructured.Unstructured) bool {
				return obj.GetKind() == step.creates
			})
			next.created = append(next.created, a.advisedObject(t, step.creates))
		}
		out = append(out, next)
	}

	if offered := offeredAnnotation.FindStringSubmatch(text); offered != nil {
		next := a
		next.steps = append(slices.Clone(a.steps), remedy{advice: offered[0]})
		next.ownRoutes = offered[1]
		out = append(out, next)
	}
	return out
}

// advisedObject returns the manual's Gateway with a listener for the registry, or its policy for the routes' Gateway.
func (a attempt) advisedObject(t *testing.T, kind string) *unstructured.Unstructured {
	t.Helper()

	obj := gatewayOfTheManual(t, kind)[0]
	if kind == "Gateway" {
		listeners, _ := values.At(obj.Object, "spec", "listeners").([]any)
		registry := mergeYAML(t, `
name: registry-web
protocol: HTTPS
port: 443
hostname: registry.example.com
tls: {certificateRefs: [{name: gitlab-tls}]}`)
		must(t, unstructured.SetNestedSlice(obj.Object, append(listeners, registry), "spec", "listeners"))
		return obj
	}

	gateway := cmp.Or(values.StringAt(a.core(t).Object, "spec", "networking", "gateway", "name"), "gitlab-gw")
	targets := []any{map[string]any{"kind": "Gateway", "name": gateway}}
	must(t, unstructured.SetNestedSlice(obj.Object, targets, "spec", "targetRefs"))
	return obj
}
