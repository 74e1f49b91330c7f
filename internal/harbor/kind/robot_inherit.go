package kind

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// inheritSecret takes over a Secret that the operator wrote for a Robot which no longer exists.
// secret and access are the results of ownSecret. They are returned unchanged if there is nothing to take over.
//
// The token in the Secret must be marked as revoked, or belong to this Robot's account name. Any other token may be
// the only copy for an orphaned account, and a failed login does not prove that such a token is dead.
func inheritSecret(
	ctx context.Context, scope *robotScope, secret *corev1.Secret, secretType corev1.SecretType, access outcome.Outcome,
) (*corev1.Secret, outcome.Outcome) {
	if secret == nil || !access.Stops() || secret.Type != secretType {
		return secret, access
	}

	abandoned, err := isAbandoned(ctx, scope, secret)
	if err != nil {
		return nil, outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: err}
	}
	if !abandoned {
		return secret, access
	}

	if !isRevoked(secret) && !hasOnlyLoginOf(secret, scope.Object.Status.Username) {
		return secret, access
	}

	return takeOverSecret(ctx, scope, secret)
}

// isAbandoned reports whether the operator wrote the Secret for a Robot of this namespace that no longer exists.
func isAbandoned(ctx context.Context, scope *robotScope, secret *corev1.Secret) (bool, error) {
	owner := &v1alpha1.Robot{}
	owner.Namespace = scope.Object.Namespace
	owner.Name = secret.Annotations[v1alpha1.AnnotationOwnerName]
	if owner.Name == "" || !writtenFor(secret, owner) {
		return false, nil
	}

	err := scope.Client.Get(ctx, client.ObjectKeyFromObject(owner), owner)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("read Robot %s: %w", owner.Name, err)
	}

	return apierrors.IsNotFound(err), nil
}

// takeOverSecret makes the reconciled Robot the owner of a Secret, and returns the updated Secret.
func takeOverSecret(ctx context.Context, scope *robotScope, secret *corev1.Secret) (*corev1.Secret, outcome.Outcome) {
	previousOwner := secret.Annotations[v1alpha1.AnnotationOwnerName]
	updated := secret.DeepCopy()
	updated.Annotations[v1alpha1.AnnotationOwnerName] = scope.Object.Name

	// An account that can log in tries the token later. Any other account would keep a dead token, so drop it now.
	// With spec.tokenFrom the token stays, because it shows whether the supplied value is new.
	account := scope.Adapter.(*robots) //nolint:forcetypeassert // it is the adapter of the kind
	staysUntested := !account.canLogIn(scope.Now()) && scope.Object.Spec.TokenFrom == nil
	isTokenDead := isRevoked(secret) || staysUntested
	if secret.Type == corev1.SecretTypeOpaque && isTokenDead {
		updated.Data = nil
	}

	wake.BeforeWrite(ctx, updated)
	patch := client.MergeFromWithOptions(secret, client.MergeFromWithOptimisticLock{})
	if err := scope.Client.Patch(ctx, updated, patch); err != nil {
		return nil, outcome.Fail{
			Reason: v1alpha1.ReasonDependencyNotReady,
			Err:    fmt.Errorf("take over Secret %s: %w", secret.Name, err),
		}
	}

	scope.Tell(v1alpha1.EventSecretTakenOver, "took over Secret %s from the deleted Robot %s",
		secret.Name, previousOwner)
	return updated, outcome.Continue{}
}

// isRevoked reports whether the Secret was marked when its robot account was deleted in Harbor.
func isRevoked(secret *corev1.Secret) bool {
	return secret.Annotations[v1alpha1.AnnotationTokenRevoked] != ""
}

// hasOnlyLoginOf reports whether a token Secret or a pull Secret holds a login for the username, and for no other.
func hasOnlyLoginOf(secret *corev1.Secret, username string) bool {
	if secret.Type != corev1.SecretTypeDockerConfigJson {
		return string(secret.Data[usernameKey]) == username
	}

	var config dockerConfig
	_ = json.Unmarshal(secret.Data[corev1.DockerConfigJsonKey], &config) // Invalid JSON yields no logins.
	for _, login := range config.Auths {
		if login.Username != username {
			return false
		}
	}

	return len(config.Auths) > 0
}
