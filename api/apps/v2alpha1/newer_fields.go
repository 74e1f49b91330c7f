package v2alpha1

import "k8s.io/apimachinery/pkg/runtime"

// NewerFields are fields of a later revision of the vendor's API. They are declared only to be refused with what to write instead:
// the API server would otherwise call them unknown, or drop them in silence, before any webhook is asked.
type NewerFields struct {
	// Domain is refused. Write hostname: gitlab.DOMAIN instead.
	// +kubebuilder:validation:XValidation:rule="false",message="belongs to a newer revision of this API; write spec.hostname: gitlab.DOMAIN instead"
	// +optional
	Domain string `json:"domain,omitempty"`
	// Components is refused. Write what stands below components.openbao as openbao instead.
	// +kubebuilder:validation:XValidation:rule="false",message="belongs to a newer revision of this API; move components.openbao to spec.openbao, and set other components in spec.chart.values"
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Components *runtime.RawExtension `json:"components,omitempty"`
	// Certificates is refused. Write chart.values.global.certificates.customCAs instead.
	// +kubebuilder:validation:XValidation:rule="false",message="belongs to a newer revision of this API; list the authorities in spec.chart.values.global.certificates.customCAs instead, each as secret: NAME or configMap: NAME"
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	Certificates *runtime.RawExtension `json:"certificates,omitempty"`
}
