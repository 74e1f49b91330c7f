package gitlabcore

import (
	"context"
	"fmt"
	"maps"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// protectKeys acts on the verdict on the keys: it records them, and deletes the hooks that could replace a lost Secret.
func (r *Reconciler) protectKeys(ctx context.Context, p *pass) outcome.Outcome {
	seen, verdict := p.state.keys, p.decided.Keys
	if err := p.state.keysErr; err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	if len(seen.secrets) == 0 {
		p.keys = verdict.Condition
		return outcome.Continue{}
	}
	if err := r.recordDigests(ctx, p, seen, verdict.GivenUp); err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonRecordFailed, Err: err} // The next reconcile finds the acceptance again.
	}
	for _, name := range verdict.Rotated {
		p.notices = append(p.notices, notice{corev1.EventTypeWarning, v2alpha1.ReasonSecretChanged,
			"Secret " + name + " has new SSH host keys. Once GitLab Shell has restarted, SSH clients report a changed host key"})
	}
	if p.CheckedKeys = seen.versions; p.Suspended {
		p.keys = verdict.Condition
		return outcome.Continue{}
	}
	var err error
	if verdict.Outcome.Stops() || verdict.Regenerate {
		err = r.deleteHooks(ctx, p, verdict.Regenerate)
	}
	if err == nil || !verdict.Regenerate { // Otherwise the next reconcile has to find the acceptance new again.
		p.keys = verdict.Condition
	}
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}
	if verdict.Regenerate {
		p.OldStatus.HooksGeneration, p.NewStatus.HooksGeneration = 0, 0
	}
	if err := r.recordKeys(ctx, p, *p.state.Keys, verdict.Known); err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonRecordFailed, Err: err}
	}
	return outcome.Continue{}
}

func (p *pass) lossAccepted() bool {
	return p.keys != nil && p.keys.Reason == v2alpha1.ReasonLossAccepted
}

func (p *pass) keysLost() bool {
	return p.keys != nil && decision.ReportsSecret(p.keys.Reason)
}

// withGenerator adds the GitLabSecrets of the release. It counts only if it declares every missing Secret, and so reports the whole loss.
func (r *Reconciler) withGenerator(ctx context.Context, p *pass, keys decision.Keys) (*decision.Keys, error) {
	missing := slices.DeleteFunc(slices.Clone(keys.Secrets), func(s decision.KeySecret) bool { return s.Present || s.Copied || !s.Recorded })
	generated := slices.Contains(p.OldStatus.RenderedKinds, object.KindKey(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabSecrets)))
	replaced := slices.ContainsFunc(keys.Secrets, func(s decision.KeySecret) bool { return s.OtherKeys && !s.HostKeys })
	if !generated || p.OldStatus.HooksVersion == "" || len(missing) == 0 && !replaced {
		return &keys, nil
	}
	var list v2alpha1.GitLabSecretsList
	if err := r.Engine.Client.List(ctx, &list, client.InNamespace(p.core.Namespace)); err != nil {
		return nil, fmt.Errorf("list the GitLabSecrets of the release: %w", err)
	}
	at := slices.IndexFunc(list.Items, func(s v2alpha1.GitLabSecrets) bool {
		return metav1.IsControlledBy(&s, p.core) && s.DeletionTimestamp.IsZero()
	})
	if at < 0 {
		keys.GeneratorDeleted = true
		return &keys, nil
	}
	generator := &list.Items[at]
	keys.GeneratorCreated = generator.CreationTimestamp.Time
	declared := persistentIn(&generator.Spec)
	if replaced || slices.ContainsFunc(missing, func(s decision.KeySecret) bool { return !slices.Contains(declared, s.Name) }) {
		return &keys, nil
	}
	keys.Generator, keys.GeneratorReports = generator.Name, waitForSecrets(generator).Stops()
	return &keys, nil
}

// deleteHooks deletes the Jobs of hooks that have not ended, since they would replace a lost Secret. With all, it deletes the others
// too, so that they run again. It keeps the hooks that this reconcile has run.
func (r *Reconciler) deleteHooks(ctx context.Context, p *pass, all bool) error {
	jobs, err := r.list(ctx, p, batchv1.SchemeGroupVersion.WithKind("JobList"), p.Owner.Release.Labels())
	if err != nil {
		return err
	}
	for _, job := range jobs {
		state, _ := readiness.CheckJob(job)
		ownHook := job.GetAnnotations()["helm.sh/hook"] != "" && !apply.HelmOwns(p.Owner.Release, job)
		selected := all || state == readiness.Running
		if !ownHook || !selected || p.RanHook(job) {
			continue
		}
		if err := r.deleteJob(ctx, p, job); err != nil {
			return err
		}
	}
	return nil
}

// recordKeys keeps the list of Secrets in the version record up to date between two applies.
func (r *Reconciler) recordKeys(ctx context.Context, p *pass, keys decision.Keys, known []string) error {
	var recorded []string
	for _, secret := range keys.Secrets {
		if secret.Recorded {
			recorded = append(recorded, secret.Name)
		}
	}
	// A record without a list is also how that of an earlier operator is known, which the first plan has to see.
	checkedBefore := apimeta.FindStatusCondition(p.OldStatus.Conditions, v2alpha1.ConditionKeysPresent) != nil
	if slices.Equal(recorded, known) || !p.recordRead || !keys.Listed && !checkedBefore {
		return nil
	}
	if err := r.saveRecord(ctx, p.core); err != nil {
		return err
	}
	live, err := r.Engine.ReadRecord(ctx, p.core.Namespace, version.RecordName(p.core.Name))
	if err != nil || len(live.Data) == 0 {
		return err
	}
	next := live.DeepCopy()
	maps.Copy(next.Data, plan.Database{Secrets: append([]string{}, known...)}.Data())
	return r.Engine.WriteRecord(ctx, p.Owner.Release, live, next)
}

// withKeySecrets keeps on the list of a record the Secrets with keys that the release mounts and does not generate.
func withKeySecrets(merged, stored, planned plan.Database) plan.Database {
	for _, name := range keyNamesOf(planned.Bindings).all() {
		if slices.Contains(stored.Secrets, name) && !slices.Contains(merged.Secrets, name) {
			merged.Secrets = append(merged.Secrets, name)
		}
	}
	return merged
}
