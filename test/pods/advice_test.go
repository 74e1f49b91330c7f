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

// remedy is what a person does on reading some words of a finding.
type remedy struct{ words, values, spec, creates string }

func remedies() []remedy {
	return []remedy{
		{
			words:  "set global.ingress.enabled: true, global.ingress.class and global.ingress.tls.secretName",
			values: `{global: {ingress: {enabled: true, class: nginx, tls: {secretName: gitlab-tls}}}}`,
		},
		{words: "name a Gateway that you created in spec.networking.gateway", spec: `{networking: {gateway: {name: gitlab}}}`},
		{words: "name the class of your controller in global.ingress.class", values: `{global: {ingress: {class: nginx}}}`},
		{words: "name the class of your controller in gatewayApiResources.class.name", values: `{gatewayApiResources: {class: {name: envoy}}}`},
		{
			words:  "set gitlab.gitlab-shell.service.type: LoadBalancer, and a DNS name for it in global.hosts.ssh",
			values: `{gitlab: {gitlab-shell: {service: {type: LoadBalancer}}}, global: {hosts: {ssh: ssh.example.com}}}`,
		},
		{words: "create a ClientTrafficPolicy for the Gateway with path.escapedSlashesAction: KeepUnchanged", creates: "ClientTrafficPolicy"},
		{words: "give the Gateway the listeners that the routes name", creates: "Gateway"},
		{words: "name your certificate in global.ingress.tls.secretName", values: `{global: {ingress: {tls: {secretName: gitlab-tls}}}}`},
		{words: "set global.ingress.configureCertmanager: true and certmanager-issuer.email", values: `{global: {ingress: {configureCertmanager: true}}}`},
		{words: "if you provide this certificate, set global.ingress.configureCertmanager: false", values: `{global: {ingress: {configureCertmanager: false}}}`},
		{words: "set registry.enabled to true", values: `{registry: {enabled: true}}`},
		{words: "set global.ingress.enabled to true", values: `{global: {ingress: {enabled: true}}}`},
		{words: "global.ingress.enabled to true, or to false", values: `{global: {ingress: {enabled: false}}}`},
		{words: "set global.gatewayApi.enabled to true", values: `{global: {gatewayApi: {enabled: true}}}`},
		{words: "remove shared-secrets.rbac and shared-secrets.serviceAccount", values: `{shared-secrets: null}`},
	}
}

// ownRoutes finds the annotation that a finding offers.
var ownRoutes = regexp.MustCompile(`annotate the GitLabCore with operator\.gitlab\.com/external-routes=([\w,]+)`)

// followed is an installation with the advice that was followed so far.
type followed struct {
	trial

	steps     []remedy
	ownRoutes string
}

func (f followed) core(t *testing.T) *unstructured.Unstructured {
	t.Helper()
	spec, parts := "{}", []string{}
	for _, step := range f.steps {
		if step.spec != "" {
			spec = step.spec
		}
		if step.values != "" {
			parts = append(parts, step.values)
		}
	}
	u := f.installation(t, spec, parts...)
	u.SetAnnotations(map[string]string{"operator.gitlab.com/external-routes": f.ownRoutes})
	return u
}

func (f followed) String() string {
	words := make([]string, len(f.steps))
	for i, step := range f.steps {
		words[i] = step.words
	}
	return fmt.Sprintf("chart %s, own routes %q, after %q", f.version, f.ownRoutes, words)
}

// TestAdviceLeadsOut follows every alternative that the findings offer, from the chart's default installation. Each way must end
// without a finding and with an instance that the judge can reach, and no step may be refused.
func TestAdviceLeadsOut(t *testing.T) {
	onEachChart(t, func(t *testing.T, tr trial) {
		t.Helper()
		tr.created = gatewayOfTheManual(t, "GatewayClass", "Gateway")
		starts := map[string]string{
			"the defaults":    `{}`,
			"copied defaults": `{registry: {enabled: false}, shared-secrets: {rbac: {create: true}, serviceAccount: {create: true, name: ""}}}`,
		}
		if tr.version != "9.11.4" {
			starts["as import writes them"] = `{registry: {enabled: true}, global: {gatewayApi: {enabled: true}}}`
		}
		for name, start := range starts {
			t.Run(name, func(t *testing.T) { follow(t, nil, followed{trial: tr, steps: []remedy{{words: name, values: start}}}) })
		}
		if tr.version != "9.11.4" {
			return
		}
		for name, ingress := range map[string]string{"the default Ingress": "{class: nginx}", "a written Ingress": "{enabled: true, class: nginx}"} {
			t.Run(name+" goes to chart 10", func(t *testing.T) {
				steps := []remedy{{words: name, values: `{registry: {enabled: false}, global: {ingress: ` + ingress + `}}`}}
				running := followed{trial: tr, steps: steps, ownRoutes: "ssh"}
				upgraded := running
				upgraded.version = "10.0.2"
				if got := running.start(t, running.core(t)); !got.clean() || len(upgraded.findings(t, &running)) == 0 {
					t.Fatalf("want a GitLab that works on chart 9, and a finding on the way to 10: %s", got)
				}
				follow(t, &running, upgraded)
			})
		}
	})
}

// findings returns what the webhook says of a new instance, or of a change to one that runs.
func (f followed) findings(t *testing.T, running *followed) []finding.Fault {
	t.Helper()
	request := admit.Request{New: f.core(t)}
	if running != nil {
		request.Old = running.core(t)
		request.Old.Object["status"] = map[string]any{"version": running.version}
	}
	webhook, caller := f.reviewer(), plan.AnyCaller
	if facts, ok := webhook.Facts.(build.Facts); ok {
		facts.Reader = &caller
		webhook.Facts = facts
	}
	review, err := webhook.Review(t.Context(), request)
	must(t, err)
	return slices.DeleteFunc(review.Verdict.Faults, func(found finding.Fault) bool { return found.Code == finding.ObjectSkipped })
}

func follow(t *testing.T, running *followed, at followed) {
	t.Helper()
	found := at.findings(t, running)
	refused := finding.Refused(found)
	switch {
	case len(at.steps) > 8:
		t.Fatalf("the advice goes in a circle: %s: %v", at, found)
	case refused && len(at.steps) > 1:
		t.Fatalf("the advice is refused: %s: %v", at, found)
	case !refused && running != nil:
		found = append(found, at.findings(t, nil)...) // What earlier steps have left.
	}
	if !refused {
		running = &at
	}
	if len(found) == 0 {
		if got := at.start(t, at.core(t)); !got.clean() {
			t.Errorf("no finding is left, and GitLab does not work: %s: %s", at, got)
		}
		return
	}
	ways := at.waysOut(t, found[0].Text())
	if len(ways) == 0 {
		t.Fatalf("no known remedy for %q: %s", found[0].Text(), at)
	}
	for _, next := range ways {
		follow(t, running, next)
	}
}

// waysOut returns the installation after each alternative that the text of a finding offers.
func (f followed) waysOut(t *testing.T, text string) []followed {
	t.Helper()
	var out []followed
	for _, r := range append(remedies(), remedy{words: "explain RouteTimeout", values: f.withoutTimeout(t)}) {
		if !strings.Contains(text, r.words) {
			continue
		}
		next := f
		next.steps = append(slices.Clone(f.steps), r)
		if r.creates != "" {
			next.created = slices.DeleteFunc(slices.Clone(f.created), func(o *unstructured.Unstructured) bool { return o.GetKind() == r.creates })
			next.created = append(next.created, f.write(t, r.creates))
		}
		out = append(out, next)
	}
	if offered := ownRoutes.FindStringSubmatch(text); offered != nil {
		next := f
		next.steps, next.ownRoutes = append(slices.Clone(f.steps), remedy{words: offered[0]}), offered[1]
		out = append(out, next)
	}
	return out
}

// write returns the manual's Gateway with a listener for the registry, or its policy for the Gateway that the routes name.
func (f followed) write(t *testing.T, kind string) *unstructured.Unstructured {
	t.Helper()
	o := gatewayOfTheManual(t, kind)[0]
	if kind == "Gateway" {
		listeners, _ := values.At(o.Object, "spec", "listeners").([]any)
		registry := merged(t, `{name: registry-web, protocol: HTTPS, port: 443, hostname: registry.example.com, tls: {certificateRefs: [{name: gitlab-tls}]}}`)
		must(t, unstructured.SetNestedSlice(o.Object, append(listeners, registry), "spec", "listeners"))
		return o
	}
	gateway := cmp.Or(values.StringAt(f.core(t).Object, "spec", "networking", "gateway", "name"), "gitlab-gw")
	must(t, unstructured.SetNestedSlice(o.Object, []any{map[string]any{"kind": "Gateway", "name": gateway}}, "spec", "targetRefs"))
	return o
}
