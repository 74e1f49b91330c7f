package storeddata

import (
	"context"
	"fmt"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// keysWithGenerator builds the input of CheckKeys from a snapshot of the Secrets and from their generator,
// which is the GitLabSecrets resource of the release.
//
// The generator is read only after a loss. It may report the loss itself, and deleting it is how users accept the loss.
func (o Observer) keysWithGenerator(ctx context.Context, inst Instance, snapshot keysSnapshot) (*Keys, error) {
	keys := &Keys{Core: inst.Core, Now: inst.Now, Secrets: snapshot.secrets, Listed: snapshot.listed}

	missing := missingSecretNames(keys.Secrets)
	anyReplaced := slices.ContainsFunc(keys.Secrets, KeySecret.isReplaced)
	if anyReplaced && snapshot.neverServed {
		var err error
		if keys.AwaitsRailsKeys, err = o.awaitsRailsKeys(ctx, inst.Core); err != nil {
			return nil, err
		}
	}

	anyLost := anyReplaced || len(missing) > 0
	if !anyLost || !hasAppliedGenerator(inst) {
		return keys, nil
	}

	var list v2alpha1.GitLabSecretsList
	if err := o.Reader.Live.List(ctx, &list, client.InNamespace(inst.Core.Namespace)); err != nil {
		return nil, fmt.Errorf("list the GitLabSecrets of the release: %w", err)
	}

	generator := findGenerator(inst, list)
	if generator == nil {
		// A deletion accepts only the losses that it followed. An earlier reconcile would have seen those.
		keys.GeneratorDeleted = !inst.Core.Status.GitLabSecretsMissing
		return keys, nil
	}

	keys.GeneratorCreated = generator.CreationTimestamp.Time

	// The generator can report the whole loss only if every lost Secret is missing, and is one that it declares.
	if !anyReplaced && containsAll(persistentSecretsOfGenerator(&generator.Spec), missing) {
		keys.Generator = generator.Name
		keys.GeneratorReports = WaitForSecrets(generator).Stops()
	}

	return keys, nil
}

// isGeneratorMissing reports whether the release's GitLabSecrets is deleted. It reads only the cache.
// If that fails, it repeats the answer of the last reconcile.
func (o Observer) isGeneratorMissing(ctx context.Context, inst Instance) bool {
	if !hasAppliedGenerator(inst) {
		return false
	}

	var list v2alpha1.GitLabSecretsList
	if err := o.Cached.List(ctx, &list, client.InNamespace(inst.Core.Namespace)); err != nil {
		return inst.Core.Status.GitLabSecretsMissing
	}
	return findGenerator(inst, list) == nil
}

// findGenerator returns the release's GitLabSecrets, or nil if it is missing or being deleted.
func findGenerator(inst Instance, list v2alpha1.GitLabSecretsList) *v2alpha1.GitLabSecrets {
	for i := range list.Items {
		candidate := &list.Items[i]
		if metav1.IsControlledBy(candidate, inst.Core) && candidate.DeletionTimestamp.IsZero() {
			return candidate
		}
	}
	return nil
}

// hasAppliedGenerator reports whether an earlier reconcile has applied a GitLabSecrets for the release.
// A rendered GitLabSecrets is applied before the hooks run, so completed hooks are the evidence.
func hasAppliedGenerator(inst Instance) bool {
	kind := object.KindKey(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabSecrets))
	return slices.Contains(inst.OldStatus.RenderedKinds, kind) && inst.OldStatus.HooksVersion != ""
}

// missingSecretNames returns the Secrets that are known to have existed, and now have neither their keys nor a copy.
func missingSecretNames(secrets []KeySecret) []string {
	var names []string
	for _, secret := range secrets {
		if secret.Recorded && !secret.Present && !secret.Copied {
			names = append(names, secret.Name)
		}
	}
	return names
}

// WaitForSecrets returns Continue if a GitLabSecrets is ready for its current generation and is not being deleted.
// Otherwise it returns a Wait that explains the delay.
func WaitForSecrets(secrets *v2alpha1.GitLabSecrets) outcome.Outcome {
	ready := apimeta.FindStatusCondition(secrets.Status.Conditions, v2alpha1.ConditionReady)

	var message string
	switch {
	case !secrets.DeletionTimestamp.IsZero():
		message = fmt.Sprintf("GitLabSecrets %s is being deleted; it is recreated afterwards", secrets.Name)
	case ready == nil:
		message = fmt.Sprintf("GitLabSecrets %s has not generated its Secrets yet", secrets.Name)
	case ready.ObservedGeneration != secrets.Generation:
		message = fmt.Sprintf("GitLabSecrets %s changed and is not reconciled yet; before: %s: %s",
			secrets.Name, ready.Reason, ready.Message)
	case ready.Status != metav1.ConditionTrue:
		message = fmt.Sprintf("GitLabSecrets %s is not ready: %s: %s", secrets.Name, ready.Reason, ready.Message)
	default:
		return outcome.Continue{}
	}

	return outcome.Wait{Reason: v2alpha1.ReasonWaitingForSecrets, Message: message, After: reconciler.Interval}
}
