package kind

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// usernameKey is the key of a Robot's Secret that has the name of the account.
const usernameKey = "username"

// writtenFor reports whether the operator wrote a Secret for a Robot.
func writtenFor(secret *corev1.Secret, o *v1alpha1.Robot) bool {
	return secret.Labels[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy && secret.Annotations[v1alpha1.AnnotationOwnerKind] == "Robot" &&
		secret.Annotations[v1alpha1.AnnotationOwnerName] == o.Name &&
		secret.Annotations[v1alpha1.AnnotationOwnerNamespace] == o.Namespace
}

// secretsOf returns the Secrets that were written for a Robot, the newest first.
func secretsOf(ctx context.Context, c client.Reader, o *v1alpha1.Robot) ([]corev1.Secret, error) {
	var list corev1.SecretList
	err := c.List(
		ctx,
		&list,
		client.InNamespace(o.Namespace),
		client.MatchingLabels{v1alpha1.LabelManagedBy: v1alpha1.ManagedBy},
	)
	if err != nil {
		return nil, fmt.Errorf("list the Secrets of Robot %s: %w", o.Name, err)
	}
	own := slices.DeleteFunc(list.Items, func(secret corev1.Secret) bool { return !writtenFor(&secret, o) })
	slices.SortStableFunc(own, func(a, b corev1.Secret) int {
		return b.CreationTimestamp.Compare(a.CreationTimestamp.Time)
	})
	return own, nil
}

func annotate(ctx context.Context, c client.Client, secret *corev1.Secret, key, value string) error {
	next := secret.DeepCopy()
	next.Annotations[key] = value
	err := c.Patch(ctx, next, client.MergeFromWithOptions(secret, client.MergeFromWithOptimisticLock{}))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("annotate Secret %s: %w", secret.Name, err)
	}
	return nil
}

// handOverSecrets gives the Secrets of a Robot to its successor. Where the account was deleted, a
// Secret goes to a Robot that names it too, or is marked for a later one: its token is revoked, so
// nothing is given away.
func handOverSecrets(ctx context.Context, d lifecycle.Departure[*v1alpha1.Robot]) error {
	heirs, err := secretHeirs(ctx, d)
	if err != nil {
		return err
	}

	secrets, err := secretsOf(ctx, d.Client, d.Object)
	for i := 0; err == nil && i < len(secrets); i++ {
		heir := d.Successor
		if heir == "" {
			heir = heirs[secrets[i].Name]
		}
		if heir != "" {
			err = annotate(ctx, d.Client, &secrets[i], v1alpha1.AnnotationOwnerName, heir)
		} else {
			err = annotate(ctx, d.Client, &secrets[i], v1alpha1.AnnotationTokenRevoked, "true")
		}
	}

	return err
}

// secretHeirs maps the Secrets that a Robot names to other Robots that name them.
func secretHeirs(ctx context.Context, d lifecycle.Departure[*v1alpha1.Robot]) (map[string]string, error) {
	var others v1alpha1.RobotList
	err := d.Cached.List(ctx, &others, client.InNamespace(d.Object.Namespace), client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, fmt.Errorf("list every Robot: %w", err)
	}

	heirs := map[string]string{}
	token, _ := tokenSecret(d.Object)
	for i := range others.Items {
		other := &others.Items[i]
		theirs, _ := tokenSecret(other)
		if other.DeletionTimestamp == nil && theirs == token {
			heirs[token] = other.Name
		}
		if other.DeletionTimestamp == nil && other.Spec.PullSecret != "" &&
			other.Spec.PullSecret == d.Object.Spec.PullSecret {
			heirs[other.Spec.PullSecret] = other.Name
		}
	}

	return heirs, nil
}

// moveToken copies the token from an earlier Secret or key of the Robot into the one that the spec names now.
func (k *tokenKeeper) moveToken(ctx context.Context) outcome.Outcome {
	if len(k.secret.Data[k.key]) > 0 && k.secret.Annotations[v1alpha1.AnnotationTokenMovedTo] == "" {
		return outcome.Continue{}
	}

	secrets, err := secretsOf(ctx, k.Client, k.Object)
	if err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: err}
	}

	for i := range secrets {
		token, err := k.tokenIn(ctx, &secrets[i])
		if err != nil {
			return connection.Outcome(err)
		}
		if token != "" {
			return k.moveFrom(ctx, &secrets[i], token)
		}
	}

	return outcome.Continue{}
}

// tokenIn returns the account's token if a Secret has it. A Secret that was left behind is not used
// again, so that deleting the current one still revokes the token.
func (k *tokenKeeper) tokenIn(ctx context.Context, secret *corev1.Secret) (string, error) {
	if secret.Type != corev1.SecretTypeOpaque || secret.Annotations[v1alpha1.AnnotationTokenMovedTo] != "" {
		return "", nil
	}

	for _, key := range slices.Sorted(maps.Keys(secret.Data)) {
		token := string(secret.Data[key])
		if key == usernameKey || token == "" {
			continue
		}
		if !k.canLogIn() && string(secret.Data[usernameKey]) == k.account.live.Name {
			return token, nil
		}
		if accepted, err := k.accepts(ctx, token); accepted || err != nil {
			return token, err
		}
	}

	return "", nil
}

func (k *tokenKeeper) moveFrom(ctx context.Context, earlier *corev1.Secret, token string) outcome.Outcome {
	data := map[string][]byte{k.key: []byte(token), usernameKey: []byte(k.account.live.Name)}
	if o := writeSecret(ctx, k.Client, k.secret, data, earlier.Annotations[v1alpha1.AnnotationTokenNonce]); o.Stops() {
		return o
	}
	k.Tell(
		v1alpha1.EventTokenMoved,
		"copied the token from Secret %s to key %s of Secret %s",
		earlier.Name,
		k.key,
		k.secret.Name,
	)
	if earlier.Name != k.secret.Name {
		if err := annotate(ctx, k.Client, earlier, v1alpha1.AnnotationTokenMovedTo, k.secret.Name); err != nil {
			return outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: err}
		}
	}
	var o outcome.Outcome
	k.secret, o = ownSecret(ctx, k.robotScope, k.secret.Name, corev1.SecretTypeOpaque)
	return o
}
