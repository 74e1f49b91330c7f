package release

import (
	"context"
	"fmt"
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

// withMissingSecrets adds a row for each Secret that keeps new pods of a GitLab from starting, and marks the workloads
// whose change waits for a Secret. In an installation, a missing Secret shows in the pods that wait for it.
func (r Reader) withMissingSecrets(ctx context.Context, inst Instance, report health.Report) health.Report {
	if !inst.tracksSecrets() {
		return report
	}

	postponed := r.memory.recall(inst.UID()).mounts.postponed

	var mounted, awaited []secretUse
	for i, row := range report {
		if !row.IsWorkload() || row.Live == nil {
			continue
		}

		if missing, waits := postponed[row.Ref]; waits {
			awaited = append(awaited, missing...)
			report[i] = markPostponed(row, missing[0])
		} else if readiness.Replicas(row.Live) > 0 {
			mounted = append(mounted, requiredSecrets(row.Live)...)
		}
	}

	if len(mounted) == 0 && len(awaited) == 0 {
		return report
	}

	record, err := r.readRecordOfUses(ctx, inst)
	if err != nil {
		return append(report, secretRow(inst, digestsName(inst.Owner.Release), err))
	}

	mounted = slices.DeleteFunc(mounted, func(use secretUse) bool { return !record.hasSeen(use) })

	return append(report, r.missingSecretRows(ctx, inst, sortUses(slices.Concat(mounted, awaited)), record)...)
}

// markPostponed says that a workload serves, but not with its declared template.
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

// missingSecretRows returns one row for each Secret that does not provide all its uses, which are sorted.
func (r Reader) missingSecretRows(ctx context.Context, inst Instance, uses []secretUse, record Digests) health.Report {
	var rows health.Report
	for i, first := range uses {
		if i > 0 && uses[i-1].Name == first.Name {
			continue
		}

		keys, err := r.lookUpKeys(ctx, inst, first.Name)
		missing := slices.DeleteFunc(slices.Clone(uses), func(use secretUse) bool {
			return use.Name != first.Name || keys.provides(use)
		})
		if len(missing) == 0 {
			continue
		}

		row := secretRow(inst, first.Name, err)
		for _, use := range missing {
			if use.Key != "" {
				row.MissingKeys = append(row.MissingKeys, use.Key)
			}
		}

		existed := slices.ContainsFunc(missing, record.hasSeen)
		switch {
		case err != nil: // The row already says why the Secret cannot be read.
		case keys.exists():
			row.Message = describeMissingKeys(row, existed)
		case !existed:
			row.Message = row.Name + " does not exist, and new pods cannot start without it; " +
				"create it, or correct its name in the values"
		}

		rows = append(rows, row)
	}

	return rows
}

func describeMissingKeys(secret health.Row, existed bool) string {
	advice := "add the key, or correct its name in the values"
	if existed {
		advice = "restore the key, or, if the chart generates it, give the annotation " +
			v2alpha1.AnnotationReconcileRequest + " a new value"
	}

	return fmt.Sprintf("Secret %s has no key %s, and new pods cannot start without it; %s",
		secret.Ref.Name, strings.Join(secret.MissingKeys, " or "), advice)
}

// secretRow is the row of a Secret that was deleted or, with an error, cannot be read.
func secretRow(inst Instance, name string, err error) health.Row {
	ref := object.Ref{
		GVK:       corev1.SchemeGroupVersion.WithKind("Secret"),
		Namespace: inst.Owner.Release.Namespace,
		Name:      name,
	}

	return health.Judge(health.Facts{Objects: []health.Object{{Ref: ref, Err: err}}})[0]
}

// readRecordOfUses returns the digests of the Secrets that the pods have used. They are empty if none are stored.
func (r Reader) readRecordOfUses(ctx context.Context, inst Instance) (Digests, error) {
	c, err := r.tenant(inst.Owner.Release.Namespace)
	if err != nil {
		return Digests{}, err
	}

	digests, err := ReadDigests(ctx, c, inst.Owner.Release)
	if digests == nil {
		return Digests{}, err
	}

	return *digests, nil
}

// hasSeen reports whether a Secret or key has existed while pods used it.
func (d Digests) hasSeen(use secretUse) bool {
	_, seen := d.Uses[use.String()]

	return seen
}

// missesMount reports whether a restart would replace the pods of a workload with pods that cannot start.
func (r Reader) missesMount(inst Instance, live *unstructured.Unstructured, lost []secretUse) bool {
	// The ConfigMaps of a postponed workload are applied already, and may name a file of the missing Secret.
	if _, postponed := r.memory.recall(inst.UID()).mounts.postponed[object.RefOf(live)]; postponed {
		return true
	}
	if references.MountsSecretStore(live) {
		return false
	}

	return slices.ContainsFunc(requiredSecrets(live), func(use secretUse) bool { return slices.Contains(lost, use) })
}
