package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// If the result of a policy depends on something that the files do not show, the output says so and the change passes.
// The policy is named rule. Most cases switch a Deployment to the tag latest, which the policy would deny.
func TestAdmissionPoliciesThatDependOnUnknownFactsRefuseNothing(t *testing.T) {
	const noLatestTag = "object.spec.template.spec.containers.all(c, !c.image.endsWith(':latest'))"
	workload := Workload{Kind: "Deployment", Name: "web", AppLabel: "web", Image: "{{ .Values.image }}"}.YAML()
	releaseWithImage := func(image, policies string) Files {
		return FluxRelease{
			Template: workload,
			Spec:     "values:\n    other: a\n    image: '" + image + "'",
		}.Files().With(Files{"apps/policy.yaml": policies})
	}
	switchToLatest := func(policies string) Files {
		return releaseWithImage(Changed("web:1", "web:latest"), policies)
	}
	mutatingWebhook := Object{
		APIVersion: "admissionregistration.k8s.io/v1",
		Kind:       "MutatingWebhookConfiguration",
		Name:       "pin",
		Body: `webhooks:
  - name: pin.example.com
    sideEffects: None
    admissionReviewVersions: [v1]
    clientConfig: {url: "https://pin.example.com"}
    rules: [{apiGroups: [apps], apiVersions: [v1], operations: ["*"], resources: ["*"]}]`,
	}.YAML()
	noLatestPolicy := admissionPolicy{Resource: "deployments", Expression: noLatestTag}.YAML()
	devNamespaceSelector := func(operator string) string {
		return "matchResources: {namespaceSelector: {matchExpressions: [{key: stage, operator: " + operator +
			", values: [dev]}]}}"
	}

	RunCases(t, []Case{
		{
			Name: "skips a policy with a condition on the user",
			Files: switchToLatest(admissionPolicy{
				Resource:   "deployments",
				Expression: noLatestTag,
				Spec:       `matchConditions: [{name: a, expression: "!('admins' in request.userInfo.groups)"}]`,
			}.YAML()),
			WantOutput: "rule is not checked for Deployment web/web: it depends on the requesting user",
		},
		{
			Name: "skips a policy that asks the authorizer",
			Files: switchToLatest(admissionPolicy{
				Resource:   "deployments",
				Expression: "authorizer.requestResource.check('approve').allowed()",
			}.YAML()),
			WantMatch: "not checked for .* the requesting user",
		},
		{
			Name:      "skips a policy that reads an encrypted value",
			Files:     releaseWithImage(Changed("web:1", "ENC[a]:latest"), noLatestPolicy),
			WantMatch: "not checked for .* values that only the cluster knows",
		},
		{
			Name: "warns if the Namespace may be exempt",
			Files: switchToLatest(admissionPolicy{
				Resource:    "deployments",
				Expression:  noLatestTag,
				BindingSpec: devNamespaceSelector("NotIn"),
			}.YAML()),
			WantFindings: []string{"warning AdmissionDenied"},
			WantMatch:    "warning: .*unless the Namespace has labels",
		},
		{
			Name: "skips a policy that may not select the Namespace",
			Files: switchToLatest(admissionPolicy{
				Resource:    "deployments",
				Expression:  noLatestTag,
				BindingSpec: devNamespaceSelector("In"),
			}.YAML()),
			WantMatch: "not checked for .* labels that the files do not show",
		},
		{
			Name:         "warns if a mutating webhook may correct the object",
			Files:        switchToLatest(noLatestPolicy + mutatingWebhook),
			WantFindings: []string{"warning AdmissionDenied"},
			WantMatch:    "warning: .*mutating admission may correct it",
		},
		{
			Name: "notes a missing parameter",
			Files: switchToLatest(admissionPolicy{
				Resource:    "deployments",
				Expression:  noLatestTag,
				Spec:        "paramKind: {apiVersion: v1, kind: ConfigMap}",
				BindingSpec: "paramRef: {name: limits, parameterNotFoundAction: Deny}",
			}.YAML()),
			WantOutput: "its parameter ConfigMap limits is not among the objects of the cluster, " +
				"and binding rule denies every request",
		},
	})
}
