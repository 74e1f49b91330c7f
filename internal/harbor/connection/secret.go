package connection

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Secret reads one key of a Secret. Namespace and key are those of a reference that names none. The text is cut of the line end that editors
// and pipes add.
func Secret(ctx context.Context, secrets client.Reader, namespace string, ref v1alpha1.SecretReference, key string) (string, outcome.Outcome) {
	namespace, key = cmp.Or(ref.Namespace, namespace), cmp.Or(ref.Key, key)
	wake.On(ctx, wake.Key{Kind: wake.Secret, Namespace: namespace, Name: ref.Name})
	secret := &corev1.Secret{}
	err := secrets.Get(ctx, client.ObjectKey{Namespace: namespace, Name: ref.Name}, secret)
	if err != nil && !apierrors.IsNotFound(err) {
		return "", outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: fmt.Errorf("read Secret %s/%s: %w", namespace, ref.Name, err)}
	}
	text := strings.TrimRight(string(secret.Data[key]), "\r\n")
	switch {
	case err != nil:
		return "", outcome.Wait{Reason: v1alpha1.ReasonDependencyNotReady, Message: fmt.Sprintf("Secret %s/%s does not exist", namespace, ref.Name), After: retry}
	case text == "":
		return "", outcome.Wait{Reason: v1alpha1.ReasonDependencyNotReady, Message: fmt.Sprintf("Secret %s/%s has no key %s, or nothing in it", namespace, ref.Name, key), After: retry}
	}
	return text, outcome.Continue{}
}
