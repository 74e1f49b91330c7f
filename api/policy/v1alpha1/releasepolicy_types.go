package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ReleasePolicy holds rules over the effective values and the rendered objects of releases.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:scope=Cluster,path=releasepolicies,categories=portcullis
// +kubebuilder:printcolumn:name="ACTIONS",type=string,JSONPath=`.spec.validationActions`
// +kubebuilder:printcolumn:name="RESOURCES",type=string,JSONPath=`.spec.matchConstraints.resourceRules[*].resources`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
type ReleasePolicy struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ReleasePolicySpec `json:"spec"`
}

// ReleasePolicyList is a list of ReleasePolicy resources.
//
// +kubebuilder:object:root=true
type ReleasePolicyList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ReleasePolicy `json:"items"`
}

// ReleasePolicySpec says which resources a policy is about, and what holds for them.
type ReleasePolicySpec struct {
	// MatchConstraints select the resources that the policy is about.
	MatchConstraints MatchConstraints `json:"matchConstraints"`
	// MatchConditions are further conditions. The policy applies where all of them are true.
	// +kubebuilder:validation:MaxItems=64
	// +listType=map
	// +listMapKey=name
	// +optional
	MatchConditions []MatchCondition `json:"matchConditions,omitempty"`
	// Variables are expressions with a name, which later variables and the validations use as variables.NAME.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	// +optional
	Variables []Variable `json:"variables,omitempty"`
	// Validations are the rules. Each has to be true.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	Validations []Validation `json:"validations"`
	// ValidationActions say what happens to a resource that breaks a rule: Deny refuses it, Warn lets it pass with a warning.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:XValidation:rule="size(self) < 2",message="must be either Deny or Warn, since a refusal needs no warning"
	// +kubebuilder:validation:MaxItems=2
	// +listType=set
	ValidationActions []ValidationAction `json:"validationActions"`
	// FailurePolicy says what happens where an expression cannot be evaluated: Fail counts the rule as broken, Ignore as kept.
	// Absent means Fail.
	// +optional
	FailurePolicy FailurePolicy `json:"failurePolicy,omitempty"`
}

// ValidationAction is what happens to a resource that breaks a rule.
//
// +kubebuilder:validation:Enum=Deny;Warn
type ValidationAction string

const (
	// Deny refuses the resource.
	Deny ValidationAction = "Deny"
	// Warn lets the resource pass with a warning.
	Warn ValidationAction = "Warn"
)

// FailurePolicy is what happens where an expression cannot be evaluated.
//
// +kubebuilder:validation:Enum=Fail;Ignore
type FailurePolicy string

const (
	// Fail counts the rule as broken.
	Fail FailurePolicy = "Fail"
	// Ignore counts the rule as kept.
	Ignore FailurePolicy = "Ignore"
)

// MatchConstraints select resources. All that are set have to match.
type MatchConstraints struct {
	// ResourceRules name the resources. One of them has to match.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	ResourceRules []ResourceRule `json:"resourceRules"`
	// ExcludeResourceRules name resources that the policy is not about, whatever resourceRules say.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	ExcludeResourceRules []ResourceRule `json:"excludeResourceRules,omitempty"`
	// NamespaceSelector selects by the labels of the resource's namespace. Absent matches every namespace.
	// +optional
	NamespaceSelector *metav1.LabelSelector `json:"namespaceSelector,omitempty"`
	// ObjectSelector selects by the labels of the resource, which its author chooses. Absent matches every resource.
	// +optional
	ObjectSelector *metav1.LabelSelector `json:"objectSelector,omitempty"`
	// MatchPolicy is accepted as in a ValidatingAdmissionPolicy. With Equivalent, the default, a rule for one version of a resource
	// matches its other versions too.
	// +kubebuilder:validation:Enum=Exact;Equivalent
	// +optional
	MatchPolicy string `json:"matchPolicy,omitempty"`
}

// ResourceRule names resources by group, version and plural. "*" stands for all, except that HelmReleases and Applications
// are selected only by a rule that names their group or their plural.
type ResourceRule struct {
	// APIGroups are the groups, such as apps.gitlab.com.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	APIGroups []string `json:"apiGroups"`
	// APIVersions are the versions, such as v2alpha1.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	APIVersions []string `json:"apiVersions"`
	// Resources are the plurals: gitlabcores, siphons, orbits, helmreleases, applications.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	Resources []string `json:"resources"`
	// ResourceNames are names of resources. Absent matches every name.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	ResourceNames []string `json:"resourceNames,omitempty"`
	// Operations is accepted as in a ValidatingAdmissionPolicy. A release is checked on both CREATE and UPDATE if either is listed, and
	// excluded only if both are. Absent means both.
	// +kubebuilder:validation:MaxItems=5
	// +kubebuilder:validation:items:Enum=CREATE;UPDATE;DELETE;CONNECT;"*"
	// +listType=atomic
	// +optional
	Operations []string `json:"operations,omitempty"`
	// Scope is accepted as in a ValidatingAdmissionPolicy. Every resource with a release is namespaced.
	// +kubebuilder:validation:Enum=Namespaced;"*"
	// +optional
	Scope string `json:"scope,omitempty"`
}

// MatchCondition is a condition for a policy to apply.
type MatchCondition struct {
	// Name tells the condition from others.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// Expression is a CEL expression that is true or false. It has the same variables as those of the validations, but for variables.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=4096
	Expression string `json:"expression"`
}

// Variable is an expression with a name.
type Variable struct {
	// Name is what the variable is called in later expressions: variables.NAME.
	// +kubebuilder:validation:Pattern=`^[A-Za-z_][A-Za-z0-9_]*$`
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name"`
	// Expression is a CEL expression of any type. It is evaluated once for each resource, when it is first used.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=4096
	Expression string `json:"expression"`
}

// Validation is a rule.
type Validation struct {
	// Expression is a CEL expression that is true for a resource that keeps the rule. Beside the functions of the API server it has
	// values, the effective chart values with the chart's defaults; objects, the rendered objects; object and oldObject, the resource
	// as it is written and as it is stored; chart, with name and version; namespaceObject; and variables.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=4096
	Expression string `json:"expression"`
	// Message says what is expected. Everyone who writes a resource may read it.
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="!self.contains('\\n')",message="must have a single line"
	// +optional
	Message string `json:"message,omitempty"`
	// MessageExpression is a CEL expression for the message, which wins over Message. Secrets are masked in it. Where it depends on
	// what the reader of the message may be unable to read, Message takes its place.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	MessageExpression string `json:"messageExpression,omitempty"`
	// Reason is the reason of the API server's answer where a resource is refused for this rule alone. Absent means Invalid.
	// +optional
	Reason Reason `json:"reason,omitempty"`
}

// Reason is a reason of the API server for refusing a request.
//
// +kubebuilder:validation:Enum=Unauthorized;Forbidden;Invalid;RequestEntityTooLarge
type Reason string
