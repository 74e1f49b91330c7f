package kind

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Harbor shows a robot's token only once, and a new token revokes the old one. So renaming a Robot or its Secret
// must not lose the token. This file passes Secrets from one Robot to another, and tokens from one Secret to another.

// usernameKey is the key of a Robot's token Secret that holds the account name.
const usernameKey = "username"

// handOverSecrets gives the Secrets of a deleted Robot to its successor, the Robot that takes over the account.
//
// Without a successor, the account was deleted and its token is revoked, so passing a Secret on gives nothing away.
// Each Secret then goes to another Robot that names it, or is marked so that a later Robot may take it over.
func handOverSecrets(ctx context.Context, departure lifecycle.Departure[*v1alpha1.Robot]) error {
	robotBySecret, err := findRobotsSharingSecrets(ctx, departure.Cached, departure.Object)
	if err != nil {
		return err
	}

	secrets, err := readRobotSecrets(ctx, departure.Client, departure.Object)
	if err != nil {
		return err
	}

	for i := range secrets {
		secret := &secrets[i]
		newOwner := cmp.Or(departure.Successor, robotBySecret[secret.Name])
		if newOwner != "" {
			err = annotateSecret(ctx, departure.Client, secret, v1alpha1.AnnotationOwnerName, newOwner)
		} else {
			err = annotateSecret(ctx, departure.Client, secret, v1alpha1.AnnotationTokenRevoked, "true")
		}
		if err != nil {
			return err
		}
	}

	return nil
}

// findRobotsSharingSecrets finds the remaining Robots that name the same token Secret or pull Secret as
// a deleted Robot. It returns their names, keyed by the name of the Secret.
func findRobotsSharingSecrets(
	ctx context.Context, reader client.Reader, deleted *v1alpha1.Robot,
) (map[string]string, error) {
	var list v1alpha1.RobotList
	if err := reader.List(ctx, &list, client.InNamespace(deleted.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list every Robot: %w", err)
	}

	tokenSecretName, _ := tokenSecret(deleted)
	pullSecretName := deleted.Spec.PullSecret

	robotBySecret := map[string]string{}
	for i := range list.Items {
		other := &list.Items[i]
		if other.DeletionTimestamp != nil {
			continue
		}

		if name, _ := tokenSecret(other); name == tokenSecretName {
			robotBySecret[tokenSecretName] = other.Name
		}
		if pullSecretName != "" && other.Spec.PullSecret == pullSecretName {
			robotBySecret[pullSecretName] = other.Name
		}
	}

	return robotBySecret, nil
}

// moveToken handles a change of spec.secretRef. If the Secret and key in the spec have no current token,
// it copies the token from an earlier Secret or key of the Robot.
func (k *tokenKeeper) moveToken(ctx context.Context) outcome.Outcome {
	if k.storedToken() != "" && !isSuperseded(k.secret) {
		return outcome.Continue{}
	}

	secrets, err := listRobotSecrets(ctx, k.Client, k.Object)
	if err != nil {
		return outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: err}
	}

	for i := range secrets {
		token, err := k.findToken(ctx, &secrets[i])
		if err != nil {
			return connection.Outcome(err)
		}
		if token != "" {
			return k.copyToken(ctx, &secrets[i], token)
		}
	}

	// Going on would replace the token, although Harbor may have refused it only for a moment.
	wouldRevoke := k.mayRevoke() && k.want.givenToken == ""
	if wouldRevoke && slices.ContainsFunc(secrets, k.mayHoldToken) {
		return k.awaitReplacement()
	}

	return outcome.Continue{}
}

// mayHoldToken reports whether a Secret has a token for the account's name that is not known to be outdated.
func (k *tokenKeeper) mayHoldToken(secret corev1.Secret) bool {
	hasToken := false
	for key, value := range secret.Data {
		hasToken = hasToken || key != usernameKey && len(value) > 0
	}

	hasLogin := hasToken && string(secret.Data[usernameKey]) == k.account.live.Name
	return hasLogin && !isSuperseded(&secret) && !isRevoked(&secret) && !hasNewNonce(k.Object, &secret)
}

// findToken returns the account's token if the Secret holds it under any key, and "" otherwise.
// A superseded Secret is ignored, so that deleting the current Secret still revokes the token.
func (k *tokenKeeper) findToken(ctx context.Context, secret *corev1.Secret) (string, error) {
	if secret.Type != corev1.SecretTypeOpaque || isSuperseded(secret) {
		return "", nil
	}

	for _, key := range slices.Sorted(maps.Keys(secret.Data)) {
		token := string(secret.Data[key])
		if key == usernameKey || token == "" {
			continue
		}

		// A disabled or expired account cannot try the token, so a matching username has to be enough.
		if !k.canLogIn() && string(secret.Data[usernameKey]) == k.account.live.Name {
			return token, nil
		}

		accepted, err := k.tryLogin(ctx, token)
		if err != nil {
			return "", err
		}
		if accepted {
			return token, nil
		}
	}

	return "", nil
}

// copyToken writes the token into the Secret of the spec, and marks the source as superseded if it is another Secret.
func (k *tokenKeeper) copyToken(ctx context.Context, source *corev1.Secret, token string) outcome.Outcome {
	// The nonce moves with the token. Otherwise an unchanged spec.tokenNonce would cause a rotation.
	annotations := map[string]string{
		v1alpha1.AnnotationTokenNonce: source.Annotations[v1alpha1.AnnotationTokenNonce],
		annotationIssuedAt:            source.Annotations[annotationIssuedAt],
	}
	if result := writeSecret(ctx, k.Client, k.secret, k.secretData(token), annotations); result.Stops() {
		return result
	}
	k.Tell(v1alpha1.EventTokenMoved, "copied the token from Secret %s to key %s of Secret %s",
		source.Name, k.key, k.secret.Name)

	if source.Name != k.secret.Name {
		if err := annotateSecret(ctx, k.Client, source, v1alpha1.AnnotationTokenMovedTo, k.secret.Name); err != nil {
			return outcome.Fail{Reason: v1alpha1.ReasonDependencyNotReady, Err: err}
		}
	}

	// Later steps need the Secret's new data and resource version.
	written, result := ownSecret(ctx, k.robotScope, k.secret.Name, corev1.SecretTypeOpaque)
	k.secret = written
	return result
}

// isSuperseded reports whether the token of a Secret was moved to another Secret.
func isSuperseded(secret *corev1.Secret) bool {
	return secret.Annotations[v1alpha1.AnnotationTokenMovedTo] != ""
}

// writtenFor reports whether the operator wrote the Secret for this Robot.
func writtenFor(secret *corev1.Secret, robot *v1alpha1.Robot) bool {
	return secret.Labels[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy &&
		secret.Annotations[v1alpha1.AnnotationOwnerKind] == "Robot" &&
		secret.Annotations[v1alpha1.AnnotationOwnerName] == robot.Name &&
		secret.Annotations[v1alpha1.AnnotationOwnerNamespace] == robot.Namespace
}

// listRobotSecrets returns the Secrets that the operator wrote for a Robot, newest first.
func listRobotSecrets(ctx context.Context, reader client.Reader, robot *v1alpha1.Robot) ([]corev1.Secret, error) {
	var list corev1.SecretList
	managedByOperator := client.MatchingLabels{v1alpha1.LabelManagedBy: v1alpha1.ManagedBy}
	if err := reader.List(ctx, &list, client.InNamespace(robot.Namespace), managedByOperator); err != nil {
		return nil, fmt.Errorf("list the Secrets of Robot %s: %w", robot.Name, err)
	}

	secrets := slices.DeleteFunc(list.Items, func(secret corev1.Secret) bool { return !writtenFor(&secret, robot) })
	slices.SortStableFunc(secrets, func(a, b corev1.Secret) int {
		return b.CreationTimestamp.Compare(a.CreationTimestamp.Time)
	})
	return secrets, nil
}

// readRobotSecrets returns the same Secrets as listRobotSecrets, by name. It reads only those that the watch or the
// spec names, because a list for each deleted Robot would hold the Secrets of all the others.
func readRobotSecrets(ctx context.Context, reader client.Reader, robot *v1alpha1.Robot) ([]corev1.Secret, error) {
	names, known := wake.SecretsOf(ctx, wake.Key{Kind: "Robot", Namespace: robot.Namespace, Name: robot.Name})
	if !known {
		return listRobotSecrets(ctx, reader, robot)
	}

	tokenSecretName, _ := tokenSecret(robot)
	names = append(names, tokenSecretName, robot.Spec.PullSecret)
	names = slices.DeleteFunc(names, func(name string) bool { return len(validation.IsDNS1123Subdomain(name)) > 0 })
	slices.Sort(names)

	var secrets []corev1.Secret
	for _, name := range slices.Compact(names) {
		var secret corev1.Secret
		err := reader.Get(ctx, client.ObjectKey{Namespace: robot.Namespace, Name: name}, &secret)
		if client.IgnoreNotFound(err) != nil {
			return nil, fmt.Errorf("read Secret %s: %w", name, err)
		}
		if writtenFor(&secret, robot) {
			secrets = append(secrets, secret)
		}
	}
	return secrets, nil
}

// annotateSecret sets one annotation on a Secret that the operator wrote. A deleted Secret is not an error.
func annotateSecret(ctx context.Context, writer client.Client, secret *corev1.Secret, key, value string) error {
	updated := secret.DeepCopy()
	updated.Annotations[key] = value
	if secret.Annotations[v1alpha1.AnnotationOwnerName] != updated.Annotations[v1alpha1.AnnotationOwnerName] {
		wake.BeforeWrite(ctx, updated)
	}

	patch := client.MergeFromWithOptions(secret, client.MergeFromWithOptimisticLock{})
	if err := writer.Patch(ctx, updated, patch); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("annotate Secret %s: %w", secret.Name, err)
	}
	return nil
}
