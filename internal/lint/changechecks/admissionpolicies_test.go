package changechecks_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A change is checked against the ValidatingAdmissionPolicies of its cluster.
func TestAdmissionPoliciesAreEvaluatedOnChangedObjects(t *testing.T) {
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
	noLatestPolicy := admissionPolicy{Resource: "deployments", Expression: noLatestTag}.YAML()
	policyThatPrintsTheToken := strings.Replace(
		admissionPolicy{Resource: "secrets", Expression: "false"}.YAML(),
		`"false"`,
		`"false", messageExpression: object.data.token`,
		1,
	)

	RunCases(t, []Case{
		{
			Name:         "refuses a denied image, at the value that sets it",
			Files:        switchToLatest(noLatestPolicy),
			WantExitCode: 1,
			WantFindings: []string{"error AdmissionDenied"},
			WantMatch: "web.yaml:9:5: error: .*spec.values.image: renders Deployment web, " +
				"whose .*image makes the update fail",
		},
		{
			Name: "accepts an object that passes thanks to a label that Flux adds",
			Files: releaseWithImage(Changed("web:1", "web:2"), admissionPolicy{
				Resource:   "deployments",
				Expression: "object.metadata.labels['helm.toolkit.fluxcd.io/name'] == 'web'",
			}.YAML()),
			WantOutput: " 0 warnings",
		},
		{
			Name: "warns of a workload whose pods are denied",
			Files: switchToLatest(admissionPolicy{
				Resource:   "pods",
				Expression: "object.spec.containers.all(c, !c.image.endsWith(':latest'))",
			}.YAML()),
			WantFindings: []string{"warning AdmissionDenied"},
			WantMatch:    "web.yaml:9:5: warning: .*its pods are refused",
		},
		{
			Name: "accepts a policy that requires pods to have an owner",
			Files: switchToLatest(Added(admissionPolicy{
				Resource:   "pods",
				Expression: "has(object.metadata.ownerReferences)",
			}.YAML())),
			WantOutput: " 0 warnings",
		},
		{
			Name: "refuses an object that is denied whoever the user is",
			Files: switchToLatest(admissionPolicy{
				Resource:   "deployments",
				Expression: "request.userInfo.username != 'guest' && " + noLatestTag,
			}.YAML()),
			WantExitCode: 1,
			WantFindings: []string{"error AdmissionDenied"},
			WantOutput:   "web.yaml:9:5: error: ", // The line of values.image.
		},
		{
			Name:         "warns of a new policy that an unchanged release violates",
			Files:        releaseWithImage("web:latest", Added(noLatestPolicy)),
			WantFindings: []string{"warning AdmissionDenied"},
			WantMatch:    "warning: .*its next update is refused",
		},
		{
			Name: "refuses a new policy that an unchanged manifest violates",
			Files: releaseWithImage("web:1", Added(noLatestPolicy)).With(Files{
				"apps/db.yaml": Workload{
					Kind:      "Deployment",
					Name:      "db",
					Namespace: "web",
					AppLabel:  "db",
					Image:     "db:latest",
				}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error AdmissionDenied"},
			WantMatch:    `db.yaml:5:\d+: error: Deployment web/db: spec.template.spec.containers\[0\].image: fails`,
		},
		{
			Name: "accepts a violation that the base already had",
			Files: releaseWithImage("web:latest", noLatestPolicy).With(Files{
				"apps/more.yaml": EmptyConfigMap(Changed("a", "b")),
			}),
			WantOutput: " 0 warnings",
		},
		{
			Name: "refuses a Secret without printing a message made from its data",
			Files: releaseWithImage("web:1", policyThatPrintsTheToken).With(Files{
				"apps/secret.yaml": Added(Object{
					Kind:      "Secret",
					Name:      "a",
					Namespace: "web",
					Body:      "data: {token: aHVudGVyMg==}",
				}.YAML()),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error AdmissionDenied"},
			WantOutput:   "error: Secret web/a: fails ValidatingAdmissionPolicy rule: failed expression: false",
			WantNoMatch:  "aHVudGVyMg", // The token.
		},
	})
}

// admissionPolicy is the ValidatingAdmissionPolicy rule, with a binding that denies what fails its expression.
type admissionPolicy struct {
	Resource    string
	Expression  string
	Spec        string // Further entries of the policy's spec.
	BindingSpec string // Further entries of the binding's spec.
}

func (p admissionPolicy) YAML() string {
	const apiVersion = "admissionregistration.k8s.io/v1"
	rule := `{apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: [` + p.Resource + "]}"
	policy := Object{
		APIVersion: apiVersion,
		Kind:       "ValidatingAdmissionPolicy",
		Name:       "rule",
		Body: fmt.Sprintf(
			"spec: {matchConstraints: {resourceRules: [%s]}, validations: [{expression: %q}], %s}",
			rule,
			p.Expression,
			p.Spec,
		),
	}.YAML()
	binding := Object{
		APIVersion: apiVersion,
		Kind:       "ValidatingAdmissionPolicyBinding",
		Name:       "rule",
		Body:       "spec: {policyName: rule, validationActions: [Deny], " + p.BindingSpec + "}",
	}.YAML()

	return policy + binding
}
