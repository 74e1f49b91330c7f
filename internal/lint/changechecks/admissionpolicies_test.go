package changechecks_test

import (
	"regexp"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

// admissionPolicy returns a policy about one resource, with a binding. Spec and binding are further fields of the two.
func admissionPolicy(resource, expression, spec, binding string) string {
	const version = "admissionregistration.k8s.io/v1"
	return Object(version, "ValidatingAdmissionPolicy", "rule", `spec: {matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], `+
		`operations: [CREATE, UPDATE], resources: [`+resource+`]}]}, validations: [{expression: "`+expression+`"}], `+spec+`}`) +
		Object(version, "ValidatingAdmissionPolicyBinding", "rule", "spec: {policyName: rule, validationActions: [Deny], "+binding+"}")
}

func TestAdmissionPolicies(t *testing.T) {
	const pinned = "object.spec.template.spec.containers.all(c, !c.image.endsWith(':latest'))"
	const selected = "matchResources: {namespaceSelector: {matchExpressions: [{key: stage, operator: %s, values: [dev]}]}}"
	workload := Workload("Deployment", "web", "web", "{{ .Values.image }}", "")
	release := func(image, policies string) Files {
		return Flux(workload, "values:\n    other: a\n    image: '"+image+"'").With(Files{"apps/policy.yaml": policies})
	}
	bumped := func(policies string) Files { return release("web:<<1|latest>>", policies) }
	webhook := Object("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration", "pin", `webhooks: [{name: pin.example.com, sideEffects: None, `+
		`admissionReviewVersions: [v1], clientConfig: {url: "https://pin.example.com"}, rules: [{apiGroups: [apps], apiVersions: [v1], operations: ["*"], resources: ["*"]}]}]`)
	added := func(policies string) string { return "<<|" + policies + ">>" }
	for name, c := range map[string]struct {
		files Files
		want  string
		code  int
	}{
		"at the value of a release": {
			bumped(admissionPolicy("deployments", pinned, "", "")), `web.yaml:9:5: error: .*spec.values.image: renders Deployment web, whose .*image makes the update fail`, 1,
		},
		"the applier's labels are seen": {
			release("web:<<1|2>>", admissionPolicy("deployments", "object.metadata.labels['helm.toolkit.fluxcd.io/name'] == 'web'", "", "")), ` 0 warnings`, 0,
		},
		"pods of a workload": {
			bumped(admissionPolicy("pods", strings.Replace(pinned, "spec.template.", "", 1), "", "")), `web.yaml:9:5: warning: .*its pods are refused`, 0,
		},
		"pods of a workload have an owner": {
			bumped(added(admissionPolicy("pods", "has(object.metadata.ownerReferences)", "", ""))), ` 0 warnings`, 0,
		},
		"a condition on the user": {
			bumped(admissionPolicy("deployments", pinned, `matchConditions: [{name: a, expression: "!('admins' in request.userInfo.groups)"}]`, "")),
			`rule is not checked for Deployment web/web: it depends on the requesting user`, 0,
		},
		"a question to the authorizer": {
			bumped(admissionPolicy("deployments", "authorizer.requestResource.check('approve').allowed()", "", "")), `not checked for .* the requesting user`, 0,
		},
		"the user does not matter": {
			bumped(admissionPolicy("deployments", "request.userInfo.username != 'guest' && "+pinned, "", "")), `web.yaml:9:5: error: `, 1,
		},
		"an encrypted value": {
			release("<<web:1|ENC[a]:latest>>", admissionPolicy("deployments", pinned, "", "")), `not checked for .* values that only the cluster knows`, 0,
		},
		"a Namespace that may be exempt": {
			bumped(admissionPolicy("deployments", pinned, "", strings.Replace(selected, "%s", "NotIn", 1))), `warning: .*unless the Namespace has labels`, 0,
		},
		"a Namespace that may be selected": {
			bumped(admissionPolicy("deployments", pinned, "", strings.Replace(selected, "%s", "In", 1))), `not checked for .* labels that the files do not show`, 0,
		},
		"a mutating webhook": {bumped(admissionPolicy("deployments", pinned, "", "") + webhook), `warning: .*mutating admission may correct it`, 0},
		"a missing parameter": {
			bumped(admissionPolicy("deployments", pinned, "paramKind: {apiVersion: v1, kind: ConfigMap}", "paramRef: {name: limits, parameterNotFoundAction: Deny}")),
			`its parameter ConfigMap limits is not among the objects of the cluster, and binding rule denies every request`, 0,
		},
		"a new policy and an unchanged release": {release("web:latest", added(admissionPolicy("deployments", pinned, "", ""))), `warning: .*its next update is refused`, 0},
		"a new policy and an unchanged manifest": {
			release("web:1", added(admissionPolicy("deployments", pinned, "", ""))).With(Files{"apps/db.yaml": Workload("Deployment", "db, namespace: web", "db", "db:latest", "")}),
			`db.yaml:5:\d+: error: Deployment web/db: spec.template.spec.containers\[0\].image: fails`, 1,
		},
		"an old violation": {
			release("web:latest", admissionPolicy("deployments", pinned, "", "")).With(Files{"apps/more.yaml": Object("v1", "ConfigMap", "<<a|b>>, namespace: web", "")}),
			` 0 warnings`, 0,
		},
		"a message about a Secret": {
			release("web:1", strings.Replace(admissionPolicy("secrets", "false", "", ""), `"false"`, `"false", messageExpression: object.data.token`, 1)).
				With(Files{"apps/secret.yaml": added(Object("v1", "Secret", "a, namespace: web", "data: {token: aHVudGVyMg==}"))}),
			`error: Secret web/a: fails ValidatingAdmissionPolicy rule: failed expression: false`, 1,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, code := Run(t, c.files.Write(t), "validate")
			if code != c.code || !regexp.MustCompile(c.want).MatchString(out) {
				t.Errorf("exit code %d, want %d and /%s/:\n%s", code, c.code, c.want, out)
			}
		})
	}
}
