package webhooks

import (
	"context"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/portcullis-operator/portcullis/internal/finding"
	kubeobject "github.com/portcullis-operator/portcullis/internal/object"
)

// configMaps is what the entry for ConfigMaps is called instead of an API group.
const configMaps = "configmaps.apps.gitlab.com"

// ConfigMapPath is where the entry for ConfigMaps is served.
func ConfigMapPath() string { return ValidatePath(configMaps) }

const (
	// configMapSeconds is how long the API server waits for an answer about a ConfigMap, configMapTimeout how long the check may take.
	configMapSeconds = 3
	configMapTimeout = 2 * time.Second
)

// ConfigMapConfiguration returns the optional entry for ConfigMaps as a patch of the validating configuration. Others need their
// ConfigMaps whatever happens to the Operator, and it refuses a downgrade once more before it acts: so the entry ignores failures, and
// matches no ConfigMap without the label, no deletion, and no change but one of the data.
func ConfigMapConfiguration(target Target) *admissionregistrationv1.ValidatingWebhookConfiguration {
	entry := validate(configMaps, target, rule(schema.GroupVersion{Version: "v1"}, []string{"configmaps"}))
	entry.FailurePolicy = new(admissionregistrationv1.Ignore)
	entry.ObjectSelector = &metav1.LabelSelector{MatchLabels: map[string]string{kubeobject.LabelConfigSource: "true"}}
	entry.TimeoutSeconds = new(int32(configMapSeconds))
	entry.MatchConditions = []admissionregistrationv1.MatchCondition{
		{Name: "not-being-deleted", Expression: "!has(object.metadata.deletionTimestamp)"},
		{Name: "data-changed", Expression: "request.operation == 'CREATE' || has(object.data) != has(oldObject.data) || (has(object.data) && object.data != oldObject.data)"},
	}
	_, configuration := Configurations(target)
	configuration.Webhooks = append(configuration.Webhooks, entry)
	return configuration
}

// VersionReviewer checks the versions that resources read from ConfigMaps.
type VersionReviewer interface {
	// ReferencedVersions checks the data of a ConfigMap in front of what is stored, nil for a new one.
	ReferencedVersions(ctx context.Context, namespace, name string, next, stored map[string]string) (finding.Verdict, error)
}

// ConfigMapHandler answers for ConfigMaps. What it cannot check it lets pass, with a warning.
type ConfigMapHandler struct {
	// Reviewer makes the check.
	Reviewer VersionReviewer
	// Verdicts bounds the reviews of a namespace, together with those of its resources.
	Verdicts *Verdicts
}

// Handle answers one request.
func (h *ConfigMapHandler) Handle(ctx context.Context, req admission.Request) admission.Response {
	return advisory{
		verdicts: h.Verdicts, timeout: configMapTimeout, unchecked: "the GitLab versions in this ConfigMap are not checked; see the operator log",
		check: func(ctx context.Context, next, stored *unstructured.Unstructured) (finding.Verdict, error) {
			return h.Reviewer.ReferencedVersions(ctx, next.GetNamespace(), next.GetName(), dataOf(next), dataOf(stored))
		},
	}.handle(ctx, req)
}

// dataOf returns the data of a ConfigMap, nil for none.
func dataOf(u *unstructured.Unstructured) map[string]string {
	if u == nil {
		return nil
	}
	data, _, err := unstructured.NestedStringMap(u.Object, "data")
	if err != nil {
		return nil // The API server refuses it.
	}
	return data
}
