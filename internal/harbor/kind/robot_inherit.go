package kind

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// inheritSecret takes over a Secret that ownSecret refused, if the operator wrote it for a Robot
// that no longer exists. Its token must be revoked, or be for this Robot's own account name: that
// of an orphaned account may be the only copy, and a refused login proves nothing.
func inheritSecret(
	ctx context.Context,
	s *robotScope,
	secret *corev1.Secret,
	kind corev1.SecretType,
	refused outcome.Outcome,
) (*corev1.Secret, outcome.Outcome) {
	if secret == nil || !refused.Stops() || secret.Type != kind {
		return secret, refused
	}

	owner := &v1alpha1.Robot{}
	owner.Namespace = s.Object.Namespace
	owner.Name = secret.Annotations[v1alpha1.AnnotationOwnerName]
	if owner.Name == "" || !writtenFor(secret, owner) {
		return secret, refused
	}
	if err := s.Client.Get(ctx, client.ObjectKeyFromObject(owner), owner); err == nil {
		return secret, refused
	} else if !apierrors.IsNotFound(err) {
		return nil, outcome.Fail{
			Reason: v1alpha1.ReasonDependencyNotReady,
			Err:    fmt.Errorf("read Robot %s: %w", owner.Name, err),
		}
	}

	revoked := secret.Annotations[v1alpha1.AnnotationTokenRevoked] != ""
	if !revoked && !isFor(secret, s.Object.Status.Username) {
		return secret, refused
	}

	next := secret.DeepCopy()
	next.Annotations[v1alpha1.AnnotationOwnerName] = s.Object.Name
	if kind == corev1.SecretTypeOpaque {
		// A disabled account cannot try its token later, and would keep a dead one.
		if works, err := hasWorkingToken(ctx, s, secret); err != nil {
			return nil, connection.Outcome(err)
		} else if !works {
			next.Data = nil
		}
	}
	if err := s.Client.Patch(
		ctx,
		next,
		client.MergeFromWithOptions(secret, client.MergeFromWithOptimisticLock{}),
	); err != nil {
		return nil, outcome.Fail{
			Reason: v1alpha1.ReasonDependencyNotReady,
			Err:    fmt.Errorf("take over Secret %s: %w", secret.Name, err),
		}
	}

	s.Tell(v1alpha1.EventSecretTakenOver, "took over Secret %s from the deleted Robot %s", secret.Name, owner.Name)
	return next, outcome.Continue{}
}

// isFor reports whether a token Secret or a pull Secret has the login of one account name, and no other.
func isFor(secret *corev1.Secret, username string) bool {
	if secret.Type != corev1.SecretTypeDockerConfigJson {
		return string(secret.Data[usernameKey]) == username
	}
	var config dockerConfig
	_ = json.Unmarshal(secret.Data[corev1.DockerConfigJsonKey], &config)
	for _, login := range config.Auths {
		if login.Username != username {
			return false
		}
	}
	return len(config.Auths) > 0
}

// hasWorkingToken reports whether the Robot's account accepts the token in a Secret, under whichever key it is.
func hasWorkingToken(ctx context.Context, s *robotScope, secret *corev1.Secret) (bool, error) {
	if secret.Annotations[v1alpha1.AnnotationTokenRevoked] != "" {
		return false, nil
	}
	for _, key := range slices.Sorted(maps.Keys(secret.Data)) {
		if key != usernameKey {
			return s.Harbor.Client.Accepts(ctx, s.Object.Status.Username, string(secret.Data[key]))
		}
	}
	return false, nil
}
