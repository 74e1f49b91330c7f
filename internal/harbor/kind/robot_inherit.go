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

// maxLogins bounds the logins of a Secret that are tried. The operator writes one.
const maxLogins = 4

// inheritSecret takes over a Secret that ownSecret refused, if the operator wrote it for a Robot that no longer exists. The only copy of a
// working token of another account, such as an orphaned one, is never overwritten.
func inheritSecret(ctx context.Context, s *robotScope, secret *corev1.Secret, kind corev1.SecretType, refused outcome.Outcome) (*corev1.Secret, outcome.Outcome) {
	if secret == nil || !refused.Stops() || secret.Type != kind {
		return secret, refused
	}
	owner := &v1alpha1.Robot{}
	owner.Namespace, owner.Name = s.Object.Namespace, secret.Annotations[v1alpha1.AnnotationOwnerName]
	if owner.Name == "" || !writtenFor(secret, owner) {
		return secret, refused
	}
	if err := s.Client.Get(ctx, client.ObjectKeyFromObject(owner), owner); err == nil {
		return secret, refused
	} else if !apierrors.IsNotFound(err) {
		return nil, outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: fmt.Errorf("read Robot %s: %w", owner.Name, err)}
	}
	logins := loginsIn(secret)
	if len(logins) > maxLogins {
		return secret, refused
	}
	works := false
	for _, login := range logins {
		accepted, err := s.Harbor.Client.Accepts(ctx, login.Username, login.Password)
		if err != nil {
			return nil, connection.Outcome(err)
		}
		if accepted && login.Username != s.Object.Status.Username {
			return secret, refused
		}
		works = works || accepted
	}
	next := secret.DeepCopy()
	next.Annotations[v1alpha1.AnnotationOwnerName] = s.Object.Name
	if !works && kind == corev1.SecretTypeOpaque {
		next.Data = nil // A disabled account cannot try its token, and would keep this one.
	}
	if err := s.Client.Patch(ctx, next, client.MergeFromWithOptions(secret, client.MergeFromWithOptimisticLock{})); err != nil {
		return nil, outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: fmt.Errorf("take over Secret %s: %w", secret.Name, err)}
	}
	s.Tell(v1alpha1.EventSecretTakenOver, "took over Secret %s from the deleted Robot %s", secret.Name, owner.Name)
	return next, outcome.Continue{}
}

// loginsIn returns the different logins of a token Secret or a pull Secret.
func loginsIn(secret *corev1.Secret) []dockerLogin {
	found := map[dockerLogin]bool{}
	if secret.Type == corev1.SecretTypeDockerConfigJson {
		var config dockerConfig
		_ = json.Unmarshal(secret.Data[corev1.DockerConfigJsonKey], &config)
		for _, login := range config.Auths {
			found[login] = true
		}
	} else {
		for key, token := range secret.Data {
			if key != usernameKey {
				found[dockerLogin{Username: string(secret.Data[usernameKey]), Password: string(token)}] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Collect(maps.Keys(found)), func(login dockerLogin) bool { return login.Username == "" || login.Password == "" })
}
