package webhooks

import (
	"maps"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
)

// ConfigurationName is the name of both webhook configurations.
const ConfigurationName = "portcullis"

// TimeoutSeconds is how long the API server waits for an answer.
const TimeoutSeconds = 10

// annotationDisableAKSEnforcer stops AKS from editing the namespaceSelector of each entry in a configuration.
// After such an edit, a server-side apply fails for every entry that has a selector of its own.
const annotationDisableAKSEnforcer = "admissions.enforcer/disabled"

// MutatePath and ValidatePath are where the two entries of an API group are served.
func MutatePath(group string) string { return "/mutate/" + group }

// ValidatePath is the path of the entry that is asked last.
func ValidatePath(group string) string { return "/validate/" + group }

// Target says where the API server finds the webhooks: a Service, or a URL where the manager runs outside the cluster.
type Target struct {
	// ServiceNamespace and ServiceName name a Service that serves port 443.
	ServiceNamespace, ServiceName string
	// URL is the base of the address, such as https://localhost:9443; it wins over the Service.
	URL string
	// CABundle is left out where it is empty: whoever injects it owns it.
	CABundle []byte
}

func (t Target) client(path string) admissionregistrationv1.WebhookClientConfig {
	c := admissionregistrationv1.WebhookClientConfig{CABundle: t.CABundle}
	if t.URL != "" {
		url := strings.TrimSuffix(t.URL, "/") + path
		c.URL = &url
		return c
	}
	c.Service = &admissionregistrationv1.ServiceReference{
		Namespace: t.ServiceNamespace, Name: t.ServiceName, Path: &path, Port: new(int32(443)),
	}
	return c
}

// rule matches the writes of a group that are checked: never a deletion, never a subresource.
func rule(version schema.GroupVersion, resources []string) []admissionregistrationv1.RuleWithOperations {
	return []admissionregistrationv1.RuleWithOperations{{
		Operations: []admissionregistrationv1.OperationType{admissionregistrationv1.Create, admissionregistrationv1.Update},
		Rule: admissionregistrationv1.Rule{
			APIGroups:   []string{version.Group},
			APIVersions: []string{version.Version},
			Resources:   resources,
			Scope:       new(admissionregistrationv1.AllScopes),
		},
	}}
}

// conditions keep the API server from even calling when an object is on its way out or its spec is as it was: finalizers,
// labels and annotations can always be edited, also while the Operator is away. The two guards on spec let an update
// that drops it through to the definition, which says so in plain words.
func conditions() []admissionregistrationv1.MatchCondition {
	return []admissionregistrationv1.MatchCondition{
		{Name: "not-being-deleted", Expression: "!has(object.metadata.deletionTimestamp)"},
		{Name: "spec-changed", Expression: "request.operation == 'CREATE' || !has(object.spec) || !has(oldObject.spec) || object.spec != oldObject.spec" +
			" && !(" + onlySuspends + ")"},
	}
}

// onlySuspends matches an update that changes nothing but to suspend. That is the brake, so it must work while the webhook is slow or away.
const onlySuspends = "has(object.spec.suspend) && object.spec.suspend == true && oldObject.spec.all(key, key in object.spec) && " +
	"object.spec.all(key, key == 'suspend' || key in oldObject.spec && object.spec[key] == oldObject.spec[key])"

// ownConditions are the conditions for our own kinds. A change of the metadata alone is sent too if it is invalid or adds the options
// with which Argo CD deletes the object. The operator does not wait for its own webhook to update the GitLabSecrets that it renders.
func ownConditions() []admissionregistrationv1.MatchCondition {
	recreated := func(object string) string {
		return "['Force=true', 'Replace=true'].all(option, " + object + ".metadata.?annotations[?'" + argocd.AnnotationSyncOptions + "'].orValue('').contains(option))"
	}
	out := conditions()
	out[1].Expression += " || " + recreated("object") + " && !" + recreated("oldObject") + " || " + badMetadata
	return append(out, admissionregistrationv1.MatchCondition{
		Name: "not-rendered", Expression: "request.kind.kind != 'GitLabSecrets' || !has(object.metadata.ownerReferences)",
	})
}

// Configurations returns both webhook configurations, with one entry for each API group of the resources and one for the policies about them: every
// further one costs the callers of the API server latency. They spell out the API server's defaults, so that a GitOps tool
// sees no difference between what is written and what is stored. The selectors are empty, and never nil.
func Configurations(
	target Target, checked ...schema.GroupVersionResource,
) (*admissionregistrationv1.MutatingWebhookConfiguration, *admissionregistrationv1.ValidatingWebhookConfiguration) {
	meta := metav1.ObjectMeta{
		Name:        ConfigurationName,
		Labels:      map[string]string{"app.kubernetes.io/name": "portcullis"},
		Annotations: map[string]string{annotationDisableAKSEnforcer: "true"},
	}
	mutating := &admissionregistrationv1.MutatingWebhookConfiguration{
		TypeMeta: metav1.TypeMeta{APIVersion: "admissionregistration.k8s.io/v1", Kind: "MutatingWebhookConfiguration"}, ObjectMeta: meta,
	}
	validating := &admissionregistrationv1.ValidatingWebhookConfiguration{
		TypeMeta: metav1.TypeMeta{APIVersion: "admissionregistration.k8s.io/v1", Kind: "ValidatingWebhookConfiguration"}, ObjectMeta: meta,
	}
	resources := map[schema.GroupVersion][]string{}
	if len(checked) > 0 {
		resources[v1alpha1.GroupVersion] = []string{v1alpha1.ResourceReleasePolicies}
	}
	for _, r := range checked {
		resources[r.GroupVersion()] = append(resources[r.GroupVersion()], r.Resource)
	}
	for _, version := range slices.SortedFunc(maps.Keys(resources), func(a, b schema.GroupVersion) int { return strings.Compare(a.String(), b.String()) }) {
		rules := rule(version, resources[version])
		mutating.Webhooks = append(mutating.Webhooks, mutate(version.Group, target, slices.Concat(rules, secretsRule(version))))
		validating.Webhooks = append(validating.Webhooks, validate(version.Group, target, rules))
	}
	return mutating, validating
}

// secretsRule matches the updates of a GitLabSecrets. Its CRD has all its rules, but would refuse an update as Invalid.
func secretsRule(version schema.GroupVersion) []admissionregistrationv1.RuleWithOperations {
	if version.Group != "apps.gitlab.com" {
		return nil
	}
	rules := rule(version, []string{"gitlabsecrets"})
	rules[0].Operations = []admissionregistrationv1.OperationType{admissionregistrationv1.Update}
	return rules
}

func mutate(group string, target Target, rules []admissionregistrationv1.RuleWithOperations) admissionregistrationv1.MutatingWebhook {
	return admissionregistrationv1.MutatingWebhook{
		Name: "mutate." + group, ClientConfig: target.client(MutatePath(group)), Rules: rules,
		FailurePolicy:           new(admissionregistrationv1.Fail),
		MatchPolicy:             new(admissionregistrationv1.Equivalent),
		NamespaceSelector:       &metav1.LabelSelector{},
		ObjectSelector:          &metav1.LabelSelector{},
		SideEffects:             new(admissionregistrationv1.SideEffectClassNone),
		TimeoutSeconds:          new(int32(TimeoutSeconds)),
		AdmissionReviewVersions: []string{"v1"},
		ReinvocationPolicy:      new(admissionregistrationv1.NeverReinvocationPolicy),
		MatchConditions:         ownConditions(),
	}
}

func validate(group string, target Target, rules []admissionregistrationv1.RuleWithOperations) admissionregistrationv1.ValidatingWebhook {
	return admissionregistrationv1.ValidatingWebhook{
		Name: "validate." + group, ClientConfig: target.client(ValidatePath(group)), Rules: rules,
		FailurePolicy:           new(admissionregistrationv1.Fail),
		MatchPolicy:             new(admissionregistrationv1.Equivalent),
		NamespaceSelector:       &metav1.LabelSelector{},
		ObjectSelector:          &metav1.LabelSelector{},
		SideEffects:             new(admissionregistrationv1.SideEffectClassNone),
		TimeoutSeconds:          new(int32(TimeoutSeconds)),
		AdmissionReviewVersions: []string{"v1"},
		MatchConditions:         conditions(),
	}
}
