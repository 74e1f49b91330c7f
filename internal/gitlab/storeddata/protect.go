package storeddata

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Protection is the result of ProtectKeys.
type Protection struct {
	// Condition is KeysPresent, nil if it stays as it is.
	Condition *metav1.Condition
	// Rotated are the Secrets whose new SSH host keys are now on record.
	Rotated []string
	// CheckedKeys has the resource version at which each Secret was checked.
	CheckedKeys map[string]string
	// RerunHooks says that the hooks have to generate the keys whose loss was accepted, or a deleted token.
	RerunHooks bool
}

// ProtectKeys acts on the verdict on the keys: it records them, and deletes the hooks that could replace a lost Secret.
// While the keys are sound, a requested reconcile lets the hooks generate any other Secret that was deleted.
func (g Guard) ProtectKeys(ctx context.Context, inst Instance, data Observation) (Protection, outcome.Outcome) {
	out, o := g.protectKeys(ctx, inst, data)
	if o.Stops() || data.KeysVerdict.Outcome.Stops() || !inst.Requested() {
		return out, o
	}
	missing, err := g.Reader.MissesSecret(ctx, inst.Instance)
	if missing {
		out.RerunHooks = true
		err = g.DeleteHooks(ctx, inst, HookSelection{Finished: true})
	}
	if err != nil {
		return out, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
	}
	return out, o
}

func (g Guard) protectKeys(ctx context.Context, inst Instance, data Observation) (Protection, outcome.Outcome) {
	verdict := data.KeysVerdict
	if data.keysErr != nil {
		return Protection{}, outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: data.keysErr}
	}
	if len(data.seenKeys.secrets) == 0 {
		return Protection{Condition: verdict.Condition}, outcome.Continue{}
	}
	if err := g.recordDigests(ctx, inst, data.seenKeys, verdict.GivenUp); err != nil {
		return Protection{}, outcome.Fail{
			Reason: v2alpha1.ReasonRecordFailed,
			Err:    err,
		} // The next reconcile finds the acceptance again.
	}

	out := Protection{Condition: verdict.Condition, Rotated: verdict.Rotated, CheckedKeys: data.seenKeys.versions}
	if inst.Suspended() {
		return out, outcome.Continue{}
	}
	if verdict.Outcome.Stops() || verdict.Regenerate {
		if err := g.DeleteHooks(ctx, inst, HookSelection{Finished: verdict.Regenerate}); err != nil {
			if verdict.Regenerate {
				out.Condition = nil // The next reconcile has to find the acceptance new again.
			}
			return out, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
		}
	}

	out.RerunHooks = verdict.Regenerate
	if err := g.recordKeys(ctx, inst, *data.Keys, verdict.Known); err != nil {
		return out, outcome.Fail{Reason: v2alpha1.ReasonRecordFailed, Err: err}
	}

	return out, outcome.Continue{}
}

// HookSelection chooses hook Jobs. The zero value chooses those that have not ended, since they
// could replace a lost Secret.
type HookSelection struct {
	// Finished adds the other Jobs, so that they run again.
	Finished bool
	// Except are the hooks of this reconcile.
	Except release.HooksResult
}

// DeleteHooks deletes the chosen hook Jobs of the release, and never those of Helm.
func (g Guard) DeleteHooks(ctx context.Context, inst Instance, chosen HookSelection) error {
	jobs, err := g.Reader.List(ctx, inst.Instance, inst.Owner.Release.Labels(), release.Jobs)
	if err != nil {
		return err
	}

	for _, job := range jobs {
		state, _ := readiness.CheckJob(job)
		ownHook := job.GetAnnotations()["helm.sh/hook"] != "" && !apply.HelmOwns(inst.Owner.Release, job)
		selected := chosen.Finished || state == readiness.Running
		if !ownHook || !selected || chosen.Except.Includes(job) {
			continue
		}
		if err := g.Engine.DeleteJob(ctx, job); err != nil {
			return err
		}
	}

	return nil
}

// Usage is the database and the keys that a plan uses.
type Usage struct {
	database plan.Database
	// moves are the keys that it takes from another Secret.
	moves []KeyMove
}

// CheckPlan stops a plan that would generate keys for an existing database. The webhook cannot
// check that, since it reads no Secret.
func (g Guard) CheckPlan(
	ctx context.Context,
	inst Instance,
	data Observation,
	pl *plan.Plan,
	history plan.History,
) (Usage, outcome.Outcome) {
	if pl.Rendered == nil {
		return Usage{}, outcome.Continue{} // It is not applied.
	}

	usage := Usage{database: plan.Database{
		ID:       pl.DatabaseID(),
		Migrated: pl.Migrates(),
		Secrets:  persistentSecrets(pl),
		Bindings: pl.Bindings(),
	}}
	if history.Of != "" && inst.OldStatus.RanVersion() == "" {
		if o := g.awaitSecrets(ctx, inst, data, usage.database.Secrets, history); o.Stops() {
			return usage, o
		}
	}

	var err error
	if usage.moves, err = g.findMoves(ctx, inst, data, keyNamesOf(usage.database.Bindings), history); err != nil {
		return usage, outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}

	o := CheckMoves(inst.Core, usage.moves)
	if o.Stops() { // The Secret may have been deleted under a hook of this change.
		if err := g.DeleteHooks(ctx, inst, HookSelection{}); err != nil {
			return usage, outcome.Fail{Reason: v2alpha1.ReasonApplyFailed, Err: err}
		}
	}

	return usage, o
}

// awaitSecrets waits for the Secrets that belong to a recorded database. Those that a later chart
// adds are generated as usual.
func (o Observer) awaitSecrets(
	ctx context.Context,
	inst Instance,
	data Observation,
	planned []string,
	history plan.History,
) outcome.Outcome {
	var missing []string
	for n, name := range planned {
		// The Rails secret counts under any name, and for a record that lists none because an earlier operator wrote it.
		rails := n == 0 && (history.Secrets == nil || len(history.Secrets) > 0)
		former := strings.Replace(name, inst.Core.Name, history.Of, 1)
		if !rails && !slices.Contains(history.Secrets, name) && !slices.Contains(history.Secrets, former) {
			continue
		}
		filled, err := o.secretFilled(ctx, inst.Core.Namespace, name)
		if err != nil {
			return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
		}
		if !filled {
			missing = append(missing, name)
		}
	}

	if len(missing) == 0 || data.lossAccepted() {
		return outcome.Continue{}
	}

	how := "restore them"
	if history.Of != inst.Core.Name {
		how = "copy those of GitLabCore " + history.Of + " to these names"
	}

	record := version.RecordName(history.Of)
	return outcome.Wait{
		Reason: v2alpha1.ReasonWaitingForSecrets,
		After:  reconciler.Interval,
		Message: fmt.Sprintf(
			"ConfigMap %s shows that GitLab ran here, and Secrets that its data depends on are missing: %s; %s. "+
				"To generate new keys, which cannot decrypt the existing database, run: kubectl delete configmap -n %s %s",
			record, strings.Join(missing, ", "), how, inst.Core.Namespace, record),
	}
}

// secretFilled reports whether a Secret exists and has a value: an empty one would be filled with new keys.
func (o Observer) secretFilled(ctx context.Context, namespace, name string) (bool, error) {
	var secret corev1.Secret
	err := o.Reader.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &secret)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("look for Secret %s: %w", name, err)
	}
	for _, value := range secret.Data {
		if len(value) > 0 {
			return true, nil
		}
	}
	return false, nil
}

// persistentSecrets returns the Secrets that a release generates and that stored data or clients
// depend on, the Rails secret first.
func persistentSecrets(pl *plan.Plan) []string {
	for _, o := range pl.Rendered.Objects {
		var declared v2alpha1.GitLabSecrets
		if o.GroupVersionKind() == v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabSecrets) &&
			runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &declared) == nil {
			return persistentIn(&declared.Spec)
		}
	}

	if enabled, found := pl.Effective.Lookup(values.Path{"shared-secrets", "enabled"}); found && enabled == false {
		return nil
	}

	// The chart's Job generates them.
	named := func(suffix string, at ...string) string {
		if name, found := pl.Effective.Lookup(at); found && name != nil && name != "" {
			return fmt.Sprint(name)
		}
		return pl.Release.Name + suffix
	}
	isSet := func(at ...string) bool {
		value, found := pl.Effective.Lookup(at)
		return found && value != nil && value != "" && value != false
	}
	names := []string{
		named("-rails-secret", "global", "railsSecrets", "secret"),
		named("-gitlab-shell-host-keys", "global", "shell", "hostKeys", "secret"),
	}
	// The bundled PostgreSQL keeps the first passwords on its volume.
	if !isSet("global", "psql", "host") {
		names = append(names, named("-postgresql-password", "global", "psql", "password", "secret"))
		if isSet("registry", "database", "enabled") {
			names = append(names, named("-registry-database-password", "registry", "database", "password", "secret"))
		}
	}
	if isSet("global", "praefect", "enabled") && !isSet("global", "praefect", "psql", "host") {
		names = append(names, named("-praefect-dbsecret", "global", "praefect", "dbSecret", "secret"))
	}

	return names
}

func persistentIn(spec *v2alpha1.GitLabSecretsSpec) []string {
	var rails, others []string
	for _, entry := range spec.Secrets {
		for _, g := range entry.Generators {
			if g.Type == v2alpha1.GeneratorRailsSecrets {
				rails = append(rails, entry.Name)
			} else if g.Persistent || g.Type == v2alpha1.GeneratorSSHHostKeys {
				others = append(others, entry.Name)
			}
		}
	}

	for _, set := range spec.Certificates {
		others = append(others, set.TLSSecret, set.CASecret, set.ChainSecret)
	}

	slices.Sort(others)
	return append(rails, slices.Compact(others)...)
}
