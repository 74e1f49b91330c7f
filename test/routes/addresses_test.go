package routes_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// asWebhook returns the reviewer with the audience of a webhook, and with other facts.
func asWebhook(r *admit.Reviewer, change func(*build.Facts)) *admit.Reviewer {
	webhook, caller := *r, plan.AnyCaller
	facts, _ := r.Facts.(build.Facts)
	facts.Reader = &caller
	change(&facts)
	webhook.Facts = facts
	return &webhook
}

func beside(t *testing.T, objects ...string) func(*build.Facts) {
	t.Helper()
	return func(facts *build.Facts) {
		for _, text := range objects {
			facts.Beside = append(facts.Beside, &unstructured.Unstructured{Object: decode(t, text)})
		}
	}
}

func TestTheWebhookWarnsOfAGapWhenItAppears(t *testing.T) {
	const (
		edited    = `chart: {values: {global: {time_zone: Europe/Berlin}}}`
		api       = `apiVersion: gateway.networking.k8s.io/v1, `
		envoy     = `{` + api + `kind: GatewayClass, metadata: {name: edge}, spec: {controllerName: gateway.envoyproxy.io/gatewayclass-controller}}`
		cilium    = `{` + api + `kind: GatewayClass, metadata: {name: edge}, spec: {controllerName: io.cilium/gateway-controller}}`
		listeners = `{` + api + `kind: Gateway, metadata: {name: shared, namespace: prod}, spec: {gatewayClassName: edge, listeners: [
  {name: gitlab-web, protocol: HTTPS, port: 443}, {name: kas-web, protocol: HTTPS, port: 443}, {name: gitlab-ssh, protocol: TCP, port: 22}]}}`
		policy = `{apiVersion: gateway.envoyproxy.io/v1alpha1, kind: ClientTrafficPolicy, metadata: {name: own, namespace: prod},
  spec: {targetRefs: [{kind: Gateway, name: shared}], path: {escapedSlashesAction: KeepUnchanged}}}`
		ownWeb = `{` + api + `kind: HTTPRoute, metadata: {name: own, namespace: prod},
  spec: {hostnames: [gitlab.example.com], rules: [{backendRefs: [{name: gitlab-webservice-default}]}]}}`
		ownSSH = `{apiVersion: v1, kind: Service, metadata: {name: own, namespace: prod}, spec: {type: LoadBalancer, selector: {app: gitlab-shell}}}`

		ssh, atGateway = "warning NoRoute spec.networking", " spec.networking.gateway.name"
	)
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		for name, c := range map[string]struct{ before, after, beside, want []string }{
			"created without SSH":          {after: []string{ingress}, want: []string{ssh}},
			"it has run without SSH":       {before: []string{ingress}, after: []string{ingress, edited}},
			"an edit removes SSH":          {before: []string{ingress, exposed}, after: []string{ingress}, want: []string{ssh}},
			"the user's own load balancer": {after: []string{ingress}, beside: []string{ownSSH}},
			"the user's own routes":        {beside: []string{ownWeb, ownSSH}},
			"a route of another host":      {beside: []string{strings.Replace(ownWeb, "gitlab.example", "wiki.example", 1)}, want: []string{"warning NoRoute spec.hostname"}},
			"Envoy without the policy":     {after: []string{gateway}, beside: []string{envoy, listeners}, want: []string{"warning NotProvided" + atGateway}},
			"Envoy with the policy":        {after: []string{gateway}, beside: []string{envoy, listeners, policy}},
			"the policy of another Gateway": {
				after: []string{gateway}, beside: []string{envoy, listeners, strings.Replace(policy, "shared", "other", 1)}, want: []string{"warning NotProvided" + atGateway},
			},
			"another controller": {after: []string{gateway}, beside: []string{cilium, listeners}},
			"a listener of another name": {
				after: []string{gateway}, beside: []string{cilium, strings.Replace(listeners, "gitlab-web", "https", 1)}, want: []string{"warning RouteNotAccepted" + atGateway},
			},
		} {
			var old *unstructured.Unstructured
			if c.before != nil {
				old = running(t, "10.3.0", append(c.before, backups)...)
			}
			found := review(t, asWebhook(r, beside(t, c.beside...)), old, core(t, "10.3.0", append(c.after, backups)...))
			if diff := cmp.Diff(c.want, verdict(found.Verdict.Faults)); diff != "" {
				t.Errorf("%s (-want +got):\n%s%v", name, diff, found.Verdict.Faults)
			}
		}
	})
}

func TestWhatThePublishedChartLeavesOutIsWarnedOf(t *testing.T) {
	const (
		allowList = `chart: {values: {gatewayApiResources: {envoy: {securityPolicySpec: {authorization: {defaultAction: Deny}}}}}}`
		policy    = `{apiVersion: gateway.envoyproxy.io/v1alpha1, kind: SecurityPolicy, metadata: {name: own, namespace: prod}}`
		issuer    = `chart: {values: {global: {ingress: {enabled: true, class: nginx, annotations: {cert-manager.io/cluster-issuer: acme}}}}}`
		secrets   = `chart: {values: {gitlab: {webservice: {ingress: {tls: {secretName: web}}}, kas: {ingress: {tls: {secretName: agents}}}}}}`
		withTLS   = `chart: {values: {global: {ingress: {tls: {enabled: true}}}}}`
		registry  = `chart: {values: {registry: {enabled: true, storage: {secret: images}}}}`
		ownWeb    = `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: own, namespace: prod}, spec: {defaultBackend: {service: {name: gitlab-webservice-default}}}}`
	)
	r := reviewerOf(t, published(t))
	for name, c := range map[string]struct{ parts, beside, want []string }{
		"an allow-list":                 {parts: []string{gateway, allowList}, want: []string{"warning NotProvided spec.chart.values.gatewayApiResources.envoy.securityPolicySpec"}},
		"the user has created it":       {parts: []string{gateway, allowList}, beside: []string{policy}},
		"one Secret for two issuances":  {parts: []string{issuer, exposed}, want: []string{"warning NotProvided spec.chart.values.global.ingress.enabled"}},
		"a Secret for each":             {parts: []string{issuer, exposed, secrets, withTLS}},
		"a CA that nothing generates":   {parts: []string{issuer, exposed, secrets}, want: []string{"warning NotProvided spec.chart.values.gitlab.webservice.ingress.tls.secretName"}},
		"a registry beside a web route": {parts: []string{registry, exposed}, beside: []string{ownWeb}, want: []string{"warning NoRoute spec.chart.values.registry.enabled"}},
	} {
		found := review(t, asWebhook(r, beside(t, c.beside...)), nil, core(t, "10.3.0", append(c.parts, backups)...))
		if diff := cmp.Diff(c.want, verdict(found.Verdict.Faults)); diff != "" {
			t.Errorf("%s (-want +got):\n%s%v", name, diff, found.Verdict.Faults)
		}
	}
}

func TestAGatewayThatTheRoutesNameIsNotPruned(t *testing.T) {
	const (
		own     = `networking: {gateway: {name: gitlab-gw}}`
		keep    = `chart: {values: {gatewayApiResources: {gateway: {annotations: {helm.sh/resource-policy: keep}}}}}`
		foreign = `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: gitlab-gw, namespace: prod}}`
	)
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		for name, c := range map[string]struct {
			before, after, beside []string
			refused               bool
		}{
			"it names its own Gateway":    {before: []string{byValues}, after: []string{own}, refused: true},
			"it moves to another":         {before: []string{byValues}, after: []string{gateway}},
			"the remedy is followed":      {before: []string{byValues, keep}, after: []string{own}},
			"the user has one by then":    {before: []string{byValues}, after: []string{own}, beside: []string{foreign}},
			"it was the user's all along": {before: []string{own}, after: []string{own, exposed}},
		} {
			found := review(t, asWebhook(r, beside(t, c.beside...)), running(t, "10.3.0", append(c.before, backups)...), core(t, "10.3.0", append(c.after, backups)...))
			if want := []string{"error RouteRemoved spec.networking.gateway.name"}; slices.Equal(verdict(found.Verdict.Errors()), want) != c.refused || found.Verdict.Refused() != c.refused {
				t.Errorf("%s: got %v", name, found.Verdict.Faults)
			}
		}
	})
}

func TestAnOldPatchIsWarnedOfWhenItIsWritten(t *testing.T) {
	const follows = `version: {type: Patch, minor: "10.2", version: ""}`
	plain := reviewerOf(t, standIns(t))
	r := asWebhook(plain, func(facts *build.Facts) {
		facts.Patches = map[string]chart.Patch{"10.2.1": {Version: "10.2.4", AppVersion: "19.2.3"}}
	})
	for name, c := range map[string]struct {
		reviewer  *admit.Reviewer
		old, next *unstructured.Unstructured
		warned    bool
	}{
		"it is created":          {r, nil, core(t, "10.2.1", backups), true},
		"the version is changed": {r, running(t, "10.1.2", backups), core(t, "10.2.1", backups), true},
		"another value changes":  {r, running(t, "10.2.1", backups), core(t, "10.2.1", backups, ingress), false},
		"it is the newest":       {r, nil, core(t, "10.2.4", backups), false},
		"it follows patches":     {r, nil, core(t, "10.2.1", backups, follows), false},
		"there is no index":      {plain, nil, core(t, "10.2.1", backups), false},
	} {
		faults := review(t, c.reviewer, c.old, c.next).Verdict.Faults
		warned := slices.ContainsFunc(faults, func(f finding.Fault) bool {
			return f.Code == finding.NewerPatch && f.Severity == finding.Warning && strings.Contains(f.Text(), "10.2.4 (GitLab 19.2.3)")
		})
		if warned != c.warned {
			t.Errorf("%s: got %v", name, faults)
		}
	}
}

func TestTheBucketOfTheRegistryIsTheOneThatBackupsRead(t *testing.T) {
	const (
		registry = `chart: {values: {registry: {enabled: true, storage: {secret: images}}}}`
		named    = `chart: {values: {global: {registry: {bucket: team-images}}}}`
	)
	r := reviewerOf(t, standIns(t))
	for name, c := range map[string]struct {
		content, part string
		warned        bool
	}{
		"the default name":     {"s3: {bucket: team-images}", "{}", true},
		"another name":         {"gcs: {bucket: old-images}", named, true},
		"a container of Azure": {"azure_v2: {container: team-images}", "{}", true},
		"the same name":        {"s3_v2: {bucket: team-images}", named, false},
		"the default in both":  {"s3: {bucket: registry}", "{}", false},
		"a variable":           {"s3: {bucket: '${BUCKET}'}", "{}", false},
		"backups skip it":      {"s3: {bucket: team-images}", `upgrade: {backup: {extraArgs: [--skip, registry]}}`, false},
		"no toolbox":           {"s3: {bucket: team-images}", `chart: {values: {gitlab: {toolbox: {enabled: false}}}}`, false},
	} {
		facts, _ := r.Facts.(build.Facts)
		facts.Objects = map[string]plan.Content{"Secret images": {Presence: plan.Present, Data: map[string]string{"config": c.content}}}
		r.Facts = facts
		faults := review(t, r, nil, core(t, "10.3.0", backups, registry, c.part)).Verdict.Faults
		if slices.ContainsFunc(faults, func(f finding.Fault) bool { return f.Code == finding.BackupIncomplete }) != c.warned {
			t.Errorf("%s: got %v", name, faults)
		}
	}
}

func TestTheNameOfAMissingSecretIsPrinted(t *testing.T) {
	r := reviewerOf(t, standIns(t))
	facts, _ := r.Facts.(build.Facts)
	facts.Named = map[string]plan.Presence{"Secret storage": plan.Missing, "Secret gitlab-storage": plan.Missing}
	r.Facts = facts
	for _, name := range []string{"storage", "gitlab-storage"} {
		faults := review(t, r, nil, core(t, "10.3.0", backups, `objectStorage: {connectionSecretRef: {name: `+name+`}}`)).Verdict.Faults
		if !slices.ContainsFunc(faults, func(f finding.Fault) bool { return strings.HasPrefix(f.Text(), "Secret "+name+" is not") }) {
			t.Errorf("%s: got %v", name, faults)
		}
	}
}
