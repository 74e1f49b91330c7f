package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ImmutableTagRule keeps tags of a project from being overwritten or deleted.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=harbor
// +kubebuilder:printcolumn:name="PROJECT",type=string,JSONPath=`.spec.projectRef.name`
// +kubebuilder:printcolumn:name="DISABLED",type=boolean,JSONPath=`.spec.disabled`
// +kubebuilder:printcolumn:name="READY",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="REASON",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="MESSAGE",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="WARNING",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="SpecWarning")].reason`
type ImmutableTagRule struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ImmutableTagRuleSpec `json:"spec"`
	// +optional
	// +kubebuilder:default={"observedGeneration":-1}
	Status ImmutableTagRuleStatus `json:"status,omitempty"`
}

// ImmutableTagRuleList is a list of ImmutableTagRule resources.
//
// +kubebuilder:object:root=true
type ImmutableTagRuleList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ImmutableTagRule `json:"items"`
}

// ImmutableTagRuleSpec chooses tags.
type ImmutableTagRuleSpec struct {
	OwnedSpec `json:",inline"`
	// ProjectRef names the Project it belongs to.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="cannot be changed: create another resource for another project"
	ProjectRef ResourceReference `json:"projectRef"`
	// Disabled keeps the rule without effect.
	// +optional
	Disabled bool `json:"disabled,omitempty"`
	// Action is immutable.
	// +kubebuilder:validation:Enum=immutable
	// +optional
	Action string `json:"action,omitempty"`
	// Template is immutable_template. The value repoMatches means the same: Harbor does not read the template.
	// +kubebuilder:validation:Enum=immutable_template;repoMatches
	// +optional
	Template string `json:"template,omitempty"`
	// TagSelectors choose the tags. Absent means all. Harbor before 2.13.6, 2.14.5 and 2.15.3 reads only the first selector.
	// +kubebuilder:validation:MaxItems=15
	// +listType=atomic
	// +optional
	TagSelectors []Selector `json:"tagSelectors,omitempty"`
	// ScopeSelectors choose the repositories, under the key repository. Absent means all. Harbor before 2.13.6, 2.14.5 and 2.15.3 reads only the first selector.
	// +kubebuilder:validation:MaxProperties=1
	// +kubebuilder:validation:XValidation:rule="self.all(k, k == 'repository')",message="knows one key: repository"
	// +optional
	ScopeSelectors map[string][]Selector `json:"scopeSelectors,omitempty"`
	// Priority has no effect: Harbor applies every rule.
	// +optional
	Priority int64 `json:"priority,omitempty"`
}

// Selector chooses tags or repositories by a pattern.
type Selector struct {
	// Kind is doublestar: ** stands for anything, * for anything without a slash.
	// +kubebuilder:validation:Enum=doublestar
	// +optional
	Kind string `json:"kind,omitempty"`
	// Decoration is matches or excludes for tags, repoMatches or repoExcludes for repositories.
	// +kubebuilder:validation:Enum=matches;excludes;repoMatches;repoExcludes
	// +optional
	Decoration string `json:"decoration,omitempty"`
	// Pattern is the pattern, such as release-*.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Pattern string `json:"pattern,omitempty"`
	// Extras is JSON that some selectors understand, such as {"untagged":true}.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Extras string `json:"extras,omitempty"`
}

// ImmutableTagRuleStatus is what a ImmutableTagRule reports.
type ImmutableTagRuleStatus struct {
	HarborStatus `json:",inline"`
	// HarborProjectID is the id of the project in Harbor.
	// +optional
	HarborProjectID int64 `json:"harborProjectID,omitempty"`
	// HarborImmutableRuleID is the id of the rule.
	// +optional
	HarborImmutableRuleID int64 `json:"harborImmutableRuleID,omitempty"`
	// Match says whether the rule matches a tag of the project.
	// +optional
	Match *TagMatch `json:"match,omitempty"`
}

// TagMatch is the result of matching a rule against the tags of its project.
type TagMatch struct {
	// ObservedGeneration is the generation whose selectors were matched.
	ObservedGeneration int64 `json:"observedGeneration"`
	// Example is an artifact that the rule protects.
	// +optional
	Example string `json:"example,omitempty"`
	// NextCheck is when the tags are read again. It is absent once the rule has matched.
	// +optional
	NextCheck *metav1.Time `json:"nextCheck,omitempty"`
}
