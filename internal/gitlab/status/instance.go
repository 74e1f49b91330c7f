package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// releaseOwner is a custom resource that installs a chart: a GitLabCore, or one of the add-ons Siphon and Orbit.
type releaseOwner interface {
	metav1.Object
	GetReleaseStatus() *v2alpha1.ReleaseStatus
}

// describeInstance builds the status report of one GitLabCore, including its Secrets and add-ons.
func (r *reader) describeInstance(ctx context.Context, core *v2alpha1.GitLabCore) Instance {
	release, problems := r.describeRelease(ctx, v2alpha1.KindGitLabCore, core)
	instance := Instance{
		Release:    release,
		Namespace:  core.Namespace,
		Follows:    describeVersionPolicy(core.Spec.Version),
		Addresses:  r.findAddresses(core),
		Upgrade:    describeUpgrade(core),
		NewerPatch: core.Status.NewerPatch,
		Backup:     core.Status.LastBackup,
		Problems:   problems,
	}

	r.addApprovalCommand(&instance, core)
	r.addPostponedValuesWarning(&instance, core)
	r.addOpenBaoWarning(ctx, &instance, core)
	r.addSecrets(&instance, core)
	r.completeInstance(ctx, &instance)
	return instance
}

// appendMissingInstances adds a placeholder for each GitLabCore that an add-on refers to and that does not exist.
// Add-ons are listed under their instance, so an add-on with a misspelled reference would otherwise not be shown.
func (r *reader) appendMissingInstances(ctx context.Context, instances []Instance) []Instance {
	for _, addon := range r.addons {
		if slices.ContainsFunc(instances, addon.belongsTo) {
			continue
		}

		placeholder := Instance{
			Kind: v2alpha1.KindGitLabCore, Name: addon.gitLabName, Phase: PhaseNotFound,
			Namespace: addon.resource.GetNamespace(),
		}
		r.completeInstance(ctx, &placeholder)
		instances = append(instances, placeholder)
	}
	return instances
}

// completeInstance adds the add-ons to an instance, and then puts all problems in their final order.
func (r *reader) completeInstance(ctx context.Context, instance *Instance) {
	for _, addon := range r.addons {
		if !addon.belongsTo(*instance) {
			continue
		}

		release, problems := r.describeRelease(ctx, addon.kind, addon.resource)
		release.Endpoint = addon.endpoint
		instance.Addons = append(instance.Addons, release)
		instance.Problems = append(instance.Problems, problems...)
	}

	if instance.Problems == nil {
		instance.Problems = []Problem{} // The JSON output has [] instead of null.
	}
	r.prioritizeProblems(instance)
}

// describeRelease returns the state of a GitLabCore or an add-on, and the problems of its conditions and workloads.
func (r *reader) describeRelease(ctx context.Context, kind string, owner releaseOwner) (Release, []Problem) {
	healthReport := r.checkHealth(ctx, kind, owner)

	release := releaseFromStatus(kind, owner)
	release.Components = describeComponents(healthReport)

	problems := r.conditionProblems(kind, owner, release.Conditions)
	if staleReady, found := r.findStaleReady(kind, owner, healthReport); found && release.Ready {
		release.Ready = false
		release.Reason = staleReady.Reason
		release.Message = staleReady.Cause
		problems = append(problems, staleReady)
	}

	problems = r.appendWorkloadProblems(problems, healthReport)
	r.adviseLongerDeadline(problems, healthReport, owner)
	r.escalateChangedSecret(problems, healthReport, owner)
	r.addDefaultCommands(problems, owner.GetNamespace())

	return release, problems
}

// releaseFromStatus fills in the fields of a Release that come from the custom resource itself.
func releaseFromStatus(kind string, owner releaseOwner) Release {
	status := owner.GetReleaseStatus()
	release := Release{
		Kind:          kind,
		Name:          owner.GetName(),
		Phase:         cmp.Or(string(status.Phase), "Pending"),
		Conditions:    status.Conditions,
		Version:       status.Version,
		TargetVersion: status.TargetVersion,
		GitLabVersion: status.GitLabVersion,
		Suspended:     apimeta.IsStatusConditionTrue(status.Conditions, v2alpha1.ConditionSuspended),
	}

	ready := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionReady)
	if ready != nil && ready.ObservedGeneration == owner.GetGeneration() {
		release.Ready = ready.Status == metav1.ConditionTrue
		release.Reason = ready.Reason
		release.Message = ready.Message
	} else {
		release.Reason = reasonNotReconciled
	}

	if owner.GetDeletionTimestamp() != nil {
		release.Phase = "Terminating"
		release.Ready = false
	}

	return release
}

// addSecrets fills in the state of the Secrets that an instance refers to or generates.
func (r *reader) addSecrets(instance *Instance, core *v2alpha1.GitLabCore) {
	conditions := core.Status.Conditions
	keysAbsent := apimeta.IsStatusConditionFalse(conditions, v2alpha1.ConditionKeysPresent)
	keysReason := conditionReason(conditions, v2alpha1.ConditionKeysPresent)

	instance.Secrets = Secrets{
		References:   conditionReason(conditions, v2alpha1.ConditionReferencesResolved),
		KeysLost:     keysAbsent && keysReason != v2alpha1.ReasonSecretMissing,
		mountMissing: instance.Reason == v2alpha1.ReasonMountedSecretMissing,
		tlsUnusable:  apimeta.IsStatusConditionTrue(conditions, v2alpha1.ConditionCertificateUnusable),
	}

	for i := range r.gitLabSecrets {
		generated := &r.gitLabSecrets[i]
		if metav1.IsControlledBy(generated, core) {
			r.addGeneratedSecrets(instance, generated)
			return
		}
	}
}

// addGeneratedSecrets adds the state and the problems of the GitLabSecrets that generates an instance's Secrets.
func (r *reader) addGeneratedSecrets(instance *Instance, generated *v2alpha1.GitLabSecrets) {
	summary := &instance.Secrets
	summary.Name = generated.Name
	summary.Total = max(len(generated.Spec.Secrets), len(generated.Status.Secrets))
	summary.Certificates = conditionReason(generated.Status.Conditions, v2alpha1.ConditionCertificatesValid)
	for _, secret := range generated.Status.Secrets {
		if secret.Ready {
			summary.Ready++
		} else {
			summary.NotReady = append(summary.NotReady, secret.Name)
		}
	}

	problems := r.conditionProblems(v2alpha1.KindGitLabSecrets, generated, generated.Status.Conditions)
	r.addDefaultCommands(problems, instance.Namespace)

	for _, problem := range problems {
		// The GitLabCore's WaitingForSecrets only repeats this problem.
		if problem.Reason == v2alpha1.ReasonUnitsReported {
			instance.Problems = slices.DeleteFunc(instance.Problems, func(other Problem) bool {
				return other.Reason == v2alpha1.ReasonWaitingForSecrets
			})
		}
		instance.Problems = append(instance.Problems, problem)
	}
}

// objectsOfRelease returns the objects in the owner's namespace whose release labels name that owner.
func objectsOfRelease(all []unstructured.Unstructured, kind string, owner metav1.Object) []*unstructured.Unstructured {
	var owned []*unstructured.Unstructured
	for i := range all {
		obj := &all[i]
		release, _ := object.ReleaseOf(obj)
		if release.Name != owner.GetName() || obj.GetNamespace() != owner.GetNamespace() {
			continue
		}

		// Early versions of the operator set no label for the kind. Their objects belong to a GitLabCore.
		releaseKind := cmp.Or(release.Kind, v2alpha1.KindGitLabCore)
		if strings.EqualFold(releaseKind, kind) {
			owned = append(owned, obj)
		}
	}
	return owned
}

// describeVersionPolicy says which chart versions an instance follows, such as "Patch of 10.2" or
// "Latest of major 10". It returns "" for a fixed version.
func describeVersionPolicy(spec v2alpha1.VersionSpec) string {
	switch {
	case spec.Minor != "":
		return fmt.Sprintf("%s of %s", spec.Type, spec.Minor)
	case spec.Major != 0:
		return fmt.Sprintf("%s of major %d", spec.Type, spec.Major)
	default:
		return ""
	}
}

// conditionReason returns the reason of a condition, or "" if the condition is not set.
func conditionReason(conditions []metav1.Condition, conditionType string) string {
	if condition := apimeta.FindStatusCondition(conditions, conditionType); condition != nil {
		return condition.Reason
	}
	return ""
}
