package gitlabcore_test

import (
	"context"
	"encoding/json"
	"strconv"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	policyv1alpha1 "github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/policy"
)

// everydayAction is something that a person does to a running GitLab. It works after any other action.
// To add one, write its steps, and list it in everydayActions.
type everydayAction struct {
	name string
	// editsValues is true if the action has to wait wherever other values wait.
	editsValues bool
	// needsGenerator is true if the action needs a GitLabSecrets.
	needsGenerator bool
	// steps are taken in order. After each step, the operator comes to rest and the twins are compared.
	steps []actionStep
}

type actionStep struct {
	do func(context.Context, *twin)
	// expect checks the result, so that two equally wrong twins do not pass. It may be nil.
	expect func(context.Context, *twin)
}

func everydayActions() []everydayAction {
	return []everydayAction{
		editValue, correctTypo, failOver, turnShellOffAndOn, breakPolicy,
		causeDrift, loseRailsKeys, renewCertificates, suspendAndRestart,
	}
}

var editValue = everydayAction{
	name:        "edit a value",
	editsValues: true,
	steps:       []actionStep{applyMaxReplicas(5), applyMaxReplicas(30)},
}

var correctTypo = everydayAction{
	name:        "make a typo and correct it",
	editsValues: true,
	steps: []actionStep{
		{
			do: func(ctx context.Context, t *twin) { t.setMaxReplicas(ctx, "six") },
			expect: func(ctx context.Context, t *twin) {
				Expect(t.core(ctx).Status.Phase).To(Equal(v2alpha1.PhaseFailed))
			},
		},
		applyMaxReplicas(6),
		applyMaxReplicas(30),
	},
}

var correctBrokenYAML = everydayAction{
	name:        "break the YAML of the values and correct it",
	editsValues: true,
	steps: []actionStep{
		{
			do: func(ctx context.Context, t *twin) { t.setMaxReplicas(ctx, "[") },
			expect: func(ctx context.Context, t *twin) {
				t.expectFalse(ctx, v2alpha1.ConditionInitialized, v2alpha1.ReasonValuesReferenceInvalid)
			},
		},
		applyMaxReplicas(7),
		applyMaxReplicas(30),
	},
}

var failOver = everydayAction{
	name:        "fail over to another database host",
	editsValues: true,
	steps:       []actionStep{applyDatabaseHost("standby.example.com"), applyDatabaseHost("postgresql.example.com")},
}

var turnShellOffAndOn = everydayAction{
	name:        "turn a component off and on",
	editsValues: true,
	steps: []actionStep{
		{
			do: patching("spec: {chart: {values: {gitlab: {gitlab-shell: {enabled: false}}}}}"),
			expect: func(ctx context.Context, t *twin) {
				Expect(t.objects(ctx)).NotTo(HaveKey("Deployment gitlab-gitlab-shell"))
			},
		},
		suspendAndRestart.steps[0],
		{do: patching("spec: {suspend: null, chart: {values: {gitlab: {gitlab-shell: {enabled: null}}}}}")},
	},
}

var breakPolicy = everydayAction{
	name:        "add a policy that the instance breaks, and break it further",
	editsValues: true,
	steps: []actionStep{
		{do: func(_ context.Context, t *twin) { t.policies = denyMoreThan20Replicas() }},
		{
			do: func(ctx context.Context, t *twin) { t.setMaxReplicas(ctx, "90") },
			expect: func(ctx context.Context, t *twin) {
				Expect(t.maxReplicas(ctx)).To(Equal(30))
				t.expectFalse(ctx, v2alpha1.ConditionInitialized, v2alpha1.ReasonAdmissionRefused)
			},
		},
		{
			do:     func(_ context.Context, t *twin) { t.policies = policy.Set{} },
			expect: func(ctx context.Context, t *twin) { Expect(t.maxReplicas(ctx)).To(Equal(90)) },
		},
		applyMaxReplicas(30),
	},
}

var causeDrift = everydayAction{
	name: "delete a Service and a Deployment",
	steps: []actionStep{{
		do: func(ctx context.Context, t *twin) {
			mustDelete(ctx, &corev1.Service{ObjectMeta: objectMeta(t.namespace, "gitlab-gitaly")})
			mustDelete(ctx, t.webservice(ctx))
		},
		expect: func(ctx context.Context, t *twin) {
			t.mustGet(ctx, "gitlab-gitaly", &corev1.Service{})
			t.mustGet(ctx, "gitlab-webservice-default", &appsv1.Deployment{})
		},
	}},
}

var loseRailsKeys = everydayAction{
	name: "lose the Rails keys and restore them",
	steps: []actionStep{
		{
			do:     func(ctx context.Context, t *twin) { t.deleteSecrets(ctx, "gitlab-rails-secret") },
			expect: func(ctx context.Context, t *twin) { t.expectKeysLost(ctx) },
		},
		{
			do: func(ctx context.Context, t *twin) { t.restoreRailsKeys(ctx) },
			expect: func(ctx context.Context, t *twin) {
				t.expectTrue(ctx, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonKeysFound)
			},
		},
	},
}

var renewCertificates = everydayAction{
	name:           "renew the certificate set",
	needsGenerator: true,
	steps: []actionStep{{
		do: func(ctx context.Context, t *twin) {
			t.deleteSecrets(ctx, "gitlab-wildcard-tls", "gitlab-wildcard-tls-ca", "gitlab-wildcard-tls-chain")
			t.deleteGenerator(ctx)
		},
		expect: func(ctx context.Context, t *twin) {
			t.mustGet(ctx, "gitlab", &v2alpha1.GitLabSecrets{})
			t.mustGet(ctx, "gitlab-wildcard-tls", &corev1.Secret{})
		},
	}},
}

var suspendAndRestart = everydayAction{
	name: "suspend, restart the operator and resume",
	steps: []actionStep{
		{
			do: func(ctx context.Context, t *twin) {
				t.patch(ctx, "spec: {suspend: true}")
				t.restartOperator()
			},
			expect: func(ctx context.Context, t *twin) { Expect(t.core(ctx).Status.Serving).To(BeTrue()) },
		},
		{do: patching("spec: {suspend: null}")},
	},
}

func patching(text string) func(context.Context, *twin) {
	return func(ctx context.Context, t *twin) { t.patch(ctx, text) }
}

func applyMaxReplicas(count int) actionStep {
	return actionStep{
		do:     func(ctx context.Context, t *twin) { t.setMaxReplicas(ctx, strconv.Itoa(count)) },
		expect: func(ctx context.Context, t *twin) { Expect(t.maxReplicas(ctx)).To(Equal(count)) },
	}
}

func applyDatabaseHost(host string) actionStep {
	return actionStep{
		do: patching("spec: {postgresql: {host: " + host + "}}"),
		expect: func(ctx context.Context, t *twin) {
			Expect(t.objects(ctx)["ConfigMap gitlab-webservice"]).To(ContainSubstring(host))
		},
	}
}

func denyMoreThan20Replicas() policy.Set {
	GinkgoHelper()
	var ceiling policyv1alpha1.ReleasePolicy
	Expect(json.Unmarshal(toJSON(`
metadata: {name: ceiling, uid: ceiling, generation: 1}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], resources: [gitlabcores]}]
  validationActions: [Deny]
  validations:
    - message: at most 20 replicas
      expression: objects.filter(o, o.kind == 'HorizontalPodAutoscaler').all(o, o.spec.maxReplicas <= 20)
`), &ceiling)).To(Succeed())

	compiled, err := policy.NewCache().Compile([]policyv1alpha1.ReleasePolicy{ceiling})
	Expect(err).NotTo(HaveOccurred())
	return policy.Set{Policies: compiled}
}

func (t *twin) maxReplicas(ctx context.Context) int {
	GinkgoHelper()
	autoscaler := &autoscalingv2.HorizontalPodAutoscaler{}
	t.mustGet(ctx, "gitlab-webservice-default", autoscaler)
	return int(autoscaler.Spec.MaxReplicas)
}

func (t *twin) deleteSecrets(ctx context.Context, names ...string) {
	GinkgoHelper()
	for _, name := range names {
		mustDelete(ctx, &corev1.Secret{ObjectMeta: objectMeta(t.namespace, name)})
	}
}

func (t *twin) deleteGenerator(ctx context.Context) {
	GinkgoHelper()
	mustDelete(ctx, &v2alpha1.GitLabSecrets{ObjectMeta: objectMeta(t.namespace, "gitlab")})
}

func (t *twin) restoreRailsKeys(ctx context.Context) {
	GinkgoHelper()
	mustCreate(ctx, &corev1.Secret{ObjectMeta: objectMeta(t.namespace, t.railsKeys.Name), Data: t.railsKeys.Data})
}
