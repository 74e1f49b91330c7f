package release

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// withMissingSecrets adds a row to a health report for each Secret that would keep new pods from starting.
// Running pods outlive the deletion of their Secret, so the workloads alone would look healthy. It also
// marks the workloads whose update was postponed because of a missing Secret.
func (r Reader) withMissingSecrets(ctx context.Context, inst Instance, report health.Report) health.Report {
	if !inst.tracksSecrets() {
		return report
	}

	postponed := r.memory.recall(inst.UID()).mounts.postponed

	var mounted []secretUse // The current pods require these.
	var awaited []secretUse // The postponed updates wait for these.
	for i, row := range report {
		if !row.IsWorkload() || row.Live == nil {
			continue
		}

		if missing, isPostponed := postponed[row.Ref]; isPostponed {
			awaited = append(awaited, missing...)
			report[i] = markPostponed(row, missing[0])
		} else if readiness.Replicas(row.Live) > 0 {
			mounted = append(mounted, requiredSecrets(row.Live)...)
		}
	}

	if len(mounted) == 0 && len(awaited) == 0 {
		return report
	}

	digests, err := r.readDigestsOrEmpty(ctx, inst)
	if err != nil {
		return append(report, secretRow(inst, digestsName(inst.Owner.Release), err))
	}

	// A mounted Secret counts only if it once existed. In a new installation, the waiting pods report it.
	mounted = slices.DeleteFunc(mounted, func(use secretUse) bool { return !digests.hasSeen(use) })
	uses := sortUses(slices.Concat(mounted, awaited))

	return append(report, r.missingSecretRows(ctx, inst, uses, digests)...)
}

// markPostponed marks a healthy workload as stuck, because it still runs its previous pod template.
func markPostponed(row health.Row, missing secretUse) health.Row {
	if row.State != health.Healthy {
		return row
	}

	row.State = health.InProgress
	row.Stuck = true
	row.Message = fmt.Sprintf("%s keeps its pods, because new pods need Secret %s", row.Name, missing.Name)
	if missing.Key != "" {
		row.Message += " with key " + missing.Key
	}

	return row
}

// missingSecretRows returns a row for each Secret that is missing, incomplete or unreadable, sorted by name.
func (r Reader) missingSecretRows(ctx context.Context, inst Instance, uses []secretUse, digests Digests) health.Report {
	usesBySecret := map[string][]secretUse{}
	for _, use := range uses {
		usesBySecret[use.Name] = append(usesBySecret[use.Name], use)
	}

	var rows health.Report
	for _, name := range slices.Sorted(maps.Keys(usesBySecret)) {
		// An unreadable Secret provides no keys, so it always gets a row, which carries the error.
		keys, readErr := r.lookUpKeys(ctx, inst, name)
		missing := slices.DeleteFunc(usesBySecret[name], keys.provides)
		if len(missing) == 0 {
			continue
		}

		row := secretRow(inst, name, readErr)
		for _, use := range missing {
			if use.Key != "" {
				row.MissingKeys = append(row.MissingKeys, use.Key)
			}
		}

		existedBefore := slices.ContainsFunc(missing, digests.hasSeen)
		switch {
		case readErr != nil:
			// The row already says why the Secret cannot be read.
		case keys.exists():
			row.Message = describeMissingKeys(row, existedBefore)
		case !existedBefore:
			row.Message = row.Name + " does not exist, and new pods cannot start without it; " +
				"create it, or correct its name in the values"
		}

		rows = append(rows, row)
	}

	return rows
}

// describeMissingKeys returns the message for a Secret that exists without some required keys.
func describeMissingKeys(secret health.Row, existedBefore bool) string {
	advice := "add the key, or correct its name in the values"
	if existedBefore {
		advice = "restore the key, or, if the chart generates it, give the annotation " +
			v2alpha1.AnnotationReconcileRequest + " a new value"
	}

	return fmt.Sprintf("Secret %s has no key %s, and new pods cannot start without it; %s",
		secret.Ref.Name, strings.Join(secret.MissingKeys, " or "), advice)
}

// secretRow returns the health row for a deleted Secret, or for an unreadable Secret if err is set.
func secretRow(inst Instance, name string, err error) health.Row {
	ref := object.Ref{
		GVK:       corev1.SchemeGroupVersion.WithKind("Secret"),
		Namespace: inst.Owner.Release.Namespace,
		Name:      name,
	}

	report := health.Judge(health.Facts{Objects: []health.Object{{Ref: ref, Err: err}}})
	return report[0]
}

// readDigestsOrEmpty returns the digests of the Secrets that the pods have used. They are empty if none are stored.
func (r Reader) readDigestsOrEmpty(ctx context.Context, inst Instance) (Digests, error) {
	tenant, err := r.tenantReader(inst.Owner.Release.Namespace)
	if err != nil {
		return Digests{}, err
	}

	digests, err := ReadDigests(ctx, tenant, inst.Owner.Release)
	if err != nil || digests == nil {
		return Digests{}, err
	}

	return *digests, nil
}

// missesMount reports whether a restart would replace the pods of a workload with pods that cannot start.
// The lost argument lists the Secrets and keys that have been deleted.
func (r Reader) missesMount(inst Instance, live *unstructured.Unstructured, lost []secretUse) bool {
	// The ConfigMaps of a postponed workload are applied already, and may name a file of the missing Secret.
	postponed := r.memory.recall(inst.UID()).mounts.postponed
	if _, isPostponed := postponed[object.RefOf(live)]; isPostponed {
		return true
	}

	// The Secrets Store CSI driver may create the Secret when a new pod starts.
	if references.MountsSecretStore(live) {
		return false
	}

	return slices.ContainsFunc(requiredSecrets(live), func(use secretUse) bool { return slices.Contains(lost, use) })
}
