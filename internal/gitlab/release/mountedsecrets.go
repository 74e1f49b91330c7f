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

// withMissingMounts adds a row to a health report for each Secret that would keep new pods from starting.
// Running pods outlive the deletion of their Secret, so the workloads alone would look healthy. It also
// marks the workloads whose update was postponed, and adds a row for each ConfigMap that they wait for.
func (r Reader) withMissingMounts(ctx context.Context, inst Instance, report health.Report) health.Report {
	if !inst.tracksSecrets() {
		return report
	}

	postponed := r.memory.recall(inst.UID()).mounts.postponed

	var mounted []secretUse // The current pods require these.
	var awaited []secretUse // The postponed updates wait for these.
	var awaitedConfigMaps []configMapUse
	for i, row := range report {
		if !row.IsWorkload() || row.Live == nil {
			continue
		}

		if workload, isPostponed := postponed[row.Ref]; isPostponed {
			awaited = append(awaited, workload.secrets...)
			awaitedConfigMaps = append(awaitedConfigMaps, workload.configMaps...)
			report[i] = markPostponed(row, workload)
		} else if readiness.Replicas(row.Live) > 0 {
			mounted = append(mounted, requiredSecrets(row.Live)...)
		}
	}

	if len(mounted) == 0 && len(awaited) == 0 && len(awaitedConfigMaps) == 0 {
		return report
	}

	digests, err := r.readDigestsOrEmpty(ctx, inst)
	if err != nil {
		return append(report, mountRow(inst, kindSecret, digestsName(inst.Owner.Release), err))
	}

	// A mounted Secret counts only if it once existed. In a new installation, the waiting pods report it.
	mounted = slices.DeleteFunc(mounted, func(use secretUse) bool { return !digests.hasSeen(use) })
	uses := slices.Concat(mounted, awaited)

	return append(report, r.missingMountRows(ctx, inst, uses, awaitedConfigMaps, digests)...)
}

// markPostponed marks a workload as postponed. A healthy workload is also stuck, because it still runs its
// previous pod template.
func markPostponed(row health.Row, workload postponedWorkload) health.Row {
	row.Postponed = true
	if row.State != health.Healthy {
		return row
	}

	row.State = health.InProgress
	row.Stuck = true
	row.Message = row.Name + " keeps its pods, because " + workload.describeCause()

	return row
}

func (w postponedWorkload) describeCause() string {
	switch {
	case w.sharesWith != "":
		return "it shares a ConfigMap with " + w.sharesWith + ", whose update waits"
	case len(w.secrets) > 0:
		return "new pods need " + describeUse(kindSecret, w.secrets[0])
	default:
		return "new pods need " + describeUse(kindConfigMap, w.configMaps[0])
	}
}

func describeUse(kind string, use secretUse) string {
	if use.Key == "" {
		return kind + " " + use.Name
	}

	return kind + " " + use.Name + " with key " + use.Key
}

// missingMountRows returns a row for each Secret and ConfigMap that is missing, incomplete or unreadable.
func (r Reader) missingMountRows(
	ctx context.Context, inst Instance, secrets []secretUse, configMaps []configMapUse, digests Digests,
) health.Report {
	return slices.Concat(
		r.missingRowsOfKind(ctx, inst, kindSecret, sortUses(secrets), digests),
		r.missingRowsOfKind(ctx, inst, kindConfigMap, sortUses(configMaps), Digests{}),
	)
}

// missingRowsOfKind returns the rows of missingMountRows for either Secrets or ConfigMaps, sorted by name.
func (r Reader) missingRowsOfKind(
	ctx context.Context, inst Instance, kind string, uses []secretUse, digests Digests,
) health.Report {
	lookUpKeys := r.lookUpKeys
	if kind == kindConfigMap {
		lookUpKeys = r.lookUpConfigMapKeys
	}

	usesByName := map[string][]secretUse{}
	for _, use := range uses {
		usesByName[use.Name] = append(usesByName[use.Name], use)
	}

	var rows health.Report
	for _, name := range slices.Sorted(maps.Keys(usesByName)) {
		// An unreadable object provides no keys, so it always gets a row, which carries the error.
		keys, readErr := lookUpKeys(ctx, inst, name)
		missing := slices.DeleteFunc(usesByName[name], keys.provides)
		if len(missing) == 0 {
			continue
		}

		row := mountRow(inst, kind, name, readErr)
		for _, use := range missing {
			if use.Key != "" {
				row.MissingKeys = append(row.MissingKeys, use.Key)
			}
		}

		existedBefore := slices.ContainsFunc(missing, digests.hasSeen)
		switch {
		case readErr != nil:
			// The row already says why the object cannot be read.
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

// describeMissingKeys returns the message for a Secret or ConfigMap that exists without some required keys.
func describeMissingKeys(row health.Row, existedBefore bool) string {
	advice := "add the key, or correct its name in the values"
	if existedBefore {
		advice = "restore the key, or, if the chart generates it, give the annotation " +
			v2alpha1.AnnotationReconcileRequest + " a new value"
	}

	return fmt.Sprintf("%s has no key %s, and new pods cannot start without it; %s",
		row.Name, strings.Join(row.MissingKeys, " or "), advice)
}

// mountRow returns the health row for a Secret or ConfigMap that is deleted, or unreadable if err is set.
func mountRow(inst Instance, kind, name string, err error) health.Row {
	ref := object.Ref{
		GVK:       corev1.SchemeGroupVersion.WithKind(kind),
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
func (r Reader) missesMount(
	ctx context.Context, inst Instance, live *unstructured.Unstructured, lost []secretUse,
) (bool, error) {
	// An older operator applied the new ConfigMaps of a postponed workload, which may name a missing file.
	postponed := r.memory.recall(inst.UID()).mounts.postponed
	if _, isPostponed := postponed[object.RefOf(live)]; isPostponed {
		return true, nil
	}

	// The Secrets Store CSI driver may create the Secret when a new pod starts.
	isLost := func(use secretUse) bool { return slices.Contains(lost, use) }
	if slices.ContainsFunc(requiredSecrets(live), isLost) && !references.MountsSecretStore(live) {
		return true, nil
	}

	return r.missesConfigMap(ctx, inst, live)
}
