package storeddata

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Protection is the result of ProtectKeys.
type Protection struct {
	// Condition is the KeysPresent condition, or nil to leave the condition unchanged.
	Condition *metav1.Condition
	// Rotated names the Secrets whose new SSH host keys have been recorded.
	Rotated []string
	// CheckedKeys maps the name of each checked Secret to the resource version that was checked.
	CheckedKeys map[string]string
	// RerunHooks is true if the hooks have to generate keys whose loss was accepted, or a deleted token.
	RerunHooks bool
}

// ProtectKeys records GitLab's encryption keys, and stops the chart's hook Jobs while a Secret with keys is lost.
// A hook would generate new keys for a missing Secret, and new keys cannot decrypt the stored data.
func (g Guard) ProtectKeys(ctx context.Context, inst Instance, observed Observation) (Protection, outcome.Outcome) {
	protection, result := g.enforceKeysVerdict(ctx, inst, observed)
	keysAreSafe := !result.Stops() && !observed.KeysVerdict.Outcome.Stops()
	if !keysAreSafe || !inst.Requested() {
		return protection, result
	}

	// By requesting a reconcile, the user can have the hooks generate any other Secret that was deleted.
	secretMissing, err := g.Reader.MissesSecret(ctx, inst.Instance)
	if err != nil {
		return protection, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}
	if !secretMissing {
		return protection, result
	}

	protection.RerunHooks = true
	if err := g.DeleteHooks(ctx, inst, HookSelection{Finished: true}); err != nil {
		return protection, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}
	return protection, result
}

// enforceKeysVerdict records the keys, and deletes the hook Jobs that must stop or run again.
// If it cannot carry out the acceptance of a loss, it returns no condition, so that the next reconcile handles the
// acceptance again.
func (g Guard) enforceKeysVerdict(
	ctx context.Context,
	inst Instance,
	observed Observation,
) (Protection, outcome.Outcome) {
	if observed.keysErr != nil {
		return Protection{}, outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: observed.keysErr}
	}

	verdict := observed.KeysVerdict
	snapshot := observed.keysSnapshot
	if len(snapshot.secrets) == 0 {
		return Protection{Condition: verdict.Condition}, outcome.Continue{}
	}

	if err := g.recordDigests(ctx, inst, snapshot, verdict.GivenUp); err != nil {
		return Protection{}, outcome.Fail{Reason: v2alpha1.ReasonRecordFailed, Err: err}
	}

	protection := Protection{
		Condition:   verdict.Condition,
		Rotated:     verdict.Rotated,
		CheckedKeys: snapshot.secretVersions,
	}
	if inst.Suspended() && !observed.Keys.GeneratorDeleted {
		return protection, outcome.Continue{}
	}

	switch {
	case inst.Suspended():
		// Only this reconcile takes the deletion of the GitLabSecrets as an acceptance, so the record has to keep it.
	case verdict.Regenerate:
		if err := g.DeleteHooks(ctx, inst, HookSelection{Finished: true}); err != nil {
			protection.Condition = nil
			return protection, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
		}
		protection.RerunHooks = true
	case verdict.Outcome.Stops():
		if err := g.DeleteHooks(ctx, inst, HookSelection{}); err != nil {
			return protection, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
		}
	}

	if err := g.recordSecretNames(ctx, inst, *observed.Keys, verdict.Known); err != nil {
		return protection, outcome.Fail{Reason: v2alpha1.ReasonRecordFailed, Err: err}
	}
	return protection, outcome.Continue{}
}

// HookSelection selects hook Jobs to delete. The zero value selects the unfinished Jobs, which could still write keys.
type HookSelection struct {
	// Finished also selects the finished Jobs, so that they run again.
	Finished bool
	// Except holds the hooks of the current reconcile, which are kept.
	Except release.HooksResult
}

// DeleteHooks deletes the selected hook Jobs of the release. It never deletes a Job that Helm owns.
func (g Guard) DeleteHooks(ctx context.Context, inst Instance, selection HookSelection) error {
	jobs, err := g.Reader.List(ctx, inst.Instance, inst.Owner.Release.Labels(), release.Jobs)
	if err != nil {
		return err
	}

	for _, job := range jobs {
		isHook := job.GetAnnotations()["helm.sh/hook"] != ""
		if !isHook || apply.HelmOwns(inst.Owner.Release, job) {
			continue
		}

		state, _ := readiness.CheckJob(job)
		selected := selection.Finished || state == readiness.Running
		if !selected || selection.Except.Includes(job) {
			continue
		}

		if err := g.Engine.DeleteJob(ctx, job); err != nil {
			return err
		}
	}

	return nil
}

// Usage describes the database and the keys that a plan uses. CheckPlan returns it, and RecordAttempt stores it.
type Usage struct {
	database plan.Database
	// moves lists the keys that the plan reads from a different Secret than before.
	moves []KeyMove
	// neverServed is true for a first installation that has not served yet, and that began without data.
	neverServed bool
}

// CheckPlan stops a plan that would generate new keys for an existing database.
// The admission webhook cannot make this check, because it may not read Secrets.
func (g Guard) CheckPlan(
	ctx context.Context,
	inst Instance,
	observed Observation,
	planned *plan.Plan,
	history plan.History,
) (Usage, outcome.Outcome) {
	if planned.Rendered == nil { // Nothing will be applied.
		return Usage{}, outcome.Continue{}
	}

	usage := Usage{database: plan.Database{
		ID:       planned.DatabaseID(),
		Migrated: planned.Migrates(),
		Secrets:  persistentSecrets(planned),
		Bindings: planned.Bindings(),
	}}

	isFirstAttempt := inst.Core.Status.RanVersion() == "" && history.Owner == ""
	bringsData := inst.Owner.AdoptHelm || acceptsSharedDatabase(inst.Core)
	usage.neverServed = (isFirstAttempt || history.NeverServed) && !bringsData

	// This GitLabCore has never run, but a version record shows that its database has been used.
	inheritsDatabase := history.Owner != "" && inst.OldStatus.RanVersion() == ""
	if inheritsDatabase {
		missing, err := g.findMissingSecrets(ctx, inst.Core, usage.database.Secrets, history)
		if err != nil {
			return usage, outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
		}
		if len(missing) > 0 && !observed.hasAcceptedLoss() {
			return usage, waitForRestore(inst.Core, missing, history.Owner)
		}
	}

	moves, err := g.findMoves(ctx, inst, observed, keyNamesOf(usage.database.Bindings), history)
	if err != nil {
		return usage, outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	usage.moves = moves

	result := CheckMoves(inst.Core, moves)
	if result.Stops() {
		// The new Secret may have been deleted after a hook of this change had started.
		if err := g.DeleteHooks(ctx, inst, HookSelection{}); err != nil {
			return usage, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
		}
	}

	return usage, result
}

// findMissingSecrets returns the planned Secrets that an inherited database needs, and that are missing or empty.
// The first planned Secret is the Rails Secret. A Secret that a later chart adds is left to be generated as usual.
func (o Observer) findMissingSecrets(
	ctx context.Context,
	core *v2alpha1.GitLabCore,
	planned []string,
	history plan.History,
) ([]string, error) {
	// An empty list means that no Secret was ever seen. A nil list comes from an older operator, which kept none.
	mayHaveHadKeys := history.Secrets == nil || len(history.Secrets) > 0

	var missing []string
	for i, name := range planned {
		// The Rails Secret is needed under any name. The others may be recorded under the former instance's name.
		isNeededRailsSecret := i == 0 && mayHaveHadKeys
		formerName := strings.Replace(name, core.Name, history.Owner, 1)
		recorded := slices.Contains(history.Secrets, name) || slices.Contains(history.Secrets, formerName)
		if !isNeededRailsSecret && !recorded {
			continue
		}

		filled, err := o.isSecretFilled(ctx, core.Namespace, name)
		if err != nil {
			return nil, err
		}
		if !filled {
			missing = append(missing, name)
		}
	}

	return missing, nil
}

// waitForRestore asks the user for the missing Secrets of the GitLabCore that wrote the version record.
func waitForRestore(core *v2alpha1.GitLabCore, missing []string, formerInstance string) outcome.Outcome {
	remedy := "restore them"
	if formerInstance != core.Name {
		remedy = "copy those of GitLabCore " + formerInstance + " to these names"
	}

	record := version.RecordName(formerInstance)
	message := fmt.Sprintf(
		"ConfigMap %s shows that GitLab ran here, and Secrets that its data depends on are missing: %s; %s. "+
			"To generate new keys, which cannot decrypt the existing database, run: kubectl delete configmap -n %s %s",
		record, strings.Join(missing, ", "), remedy, core.Namespace, record)

	return outcome.Wait{Reason: v2alpha1.ReasonWaitingForSecrets, Message: message, After: reconciler.Interval}
}
