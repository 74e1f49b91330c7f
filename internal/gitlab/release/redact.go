package release

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// RedactorOf returns a redactor that masks the secret values of a plan in conditions and events.
//
// The names and keys of the Secrets that the rendered objects refer to stay readable, because a user
// needs them to fix a missing Secret. The exception is a name that itself comes from values in a Secret.
func RedactorOf(planned plan.Plan) values.Redactor {
	if planned.Rendered == nil {
		return planned.Effective.Secrets()
	}

	readable := referencedSecretNames(planned.Rendered.WithHooks(), planned.Release.Namespace)
	return planned.Effective.Secrets(readable...)
}

// referencedSecretNames returns the sorted names of the Secrets, ConfigMaps and keys that the objects refer to.
func referencedSecretNames(objects []*unstructured.Unstructured, namespace string) []string {
	table := references.NewTable()

	var names []string
	for _, obj := range objects {
		for _, reference := range table.Needs(obj, namespace) {
			// An invalid name may be a password that the user has put into the wrong field.
			if !references.IsConfigMapOrSecret(reference.Kind) || !values.CanNameSecret(reference.Name) {
				continue
			}

			names = append(names, reference.Name)
			for _, key := range reference.Keys {
				names = append(names, key.Value)
			}
		}
	}

	slices.Sort(names)
	return slices.Compact(names)
}

// redactorWithoutPlan returns the redactor for a reconcile that has rendered nothing. Its health messages
// can still quote the names of Secrets and keys, so it masks the names that RedactorOf would mask.
func (e Evidence) redactorWithoutPlan() values.Redactor {
	names := quotedSecretNames(e.rollout().Report)
	if len(names) == 0 || e.Inputs == nil {
		return values.Redactor{}
	}

	// A name is secret if it is masked even by a redactor that was asked to keep it readable.
	fullRedactor := e.Inputs.Merged().Secrets(names...)

	var hiddenNames values.Credentials
	for _, name := range names {
		if fullRedactor.Clean(name) == values.Mask {
			hiddenNames.AddFromSecret(name)
		}
	}

	return values.NewRedactor(&hiddenNames)
}

// quotedSecretNames returns the names of the Secrets, ConfigMaps and keys that a report may quote.
func quotedSecretNames(report health.Report) []string {
	var names []string
	for _, row := range report {
		switch {
		case isMissingMount(row):
			names = append(names, row.Ref.Name)
			names = append(names, row.MissingKeys...)
		case row.Cause != "":
			// The cause may be the kubelet's message about an object or key that it cannot mount.
			for _, use := range slices.Concat(requiredSecrets(row.Live), requiredConfigMaps(row.Live)) {
				names = append(names, use.Name, use.Key)
			}
		}
	}

	// A Secret that is mounted as a whole has added an empty key.
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// withoutSecrets returns an outcome with the secret values in its message masked.
func withoutSecrets(result outcome.Outcome, secrets values.Redactor) outcome.Outcome {
	switch result := result.(type) {
	case outcome.Wait:
		result.Message = secrets.Clean(result.Message)
		return result
	case outcome.Refuse:
		result.Message = secrets.Clean(result.Message)
		return result
	case outcome.Fail:
		result.Err = &redactedError{text: secrets.Clean(result.Err.Error()), cause: result.Err}
		return result
	}
	return result
}

// redactedError replaces the text of an error, and keeps the original for errors.Is and errors.As.
type redactedError struct {
	text  string
	cause error
}

// Error returns the masked text.
func (e *redactedError) Error() string { return e.text }

// Unwrap returns the original error, whose text is not masked.
func (e *redactedError) Unwrap() error { return e.cause }
