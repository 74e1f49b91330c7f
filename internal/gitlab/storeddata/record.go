package storeddata

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// annotationStamp identifies the state of the resource that the version record was written for, so
// that the metadata cache can tell that there is nothing to read or write.
const annotationStamp = "operator.gitlab.com/written-for"

func stamp(core *v2alpha1.GitLabCore) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%d/%v", core.UID, core.Generation, version.RecordOf(&core.Status).Data()))
	return hex.EncodeToString(sum[:8])
}

// RecordCurrent reports whether the version record was written for exactly this state of the resource.
func (o Observer) RecordCurrent(ctx context.Context, core *v2alpha1.GitLabCore) bool {
	cached := &metav1.PartialObjectMetadata{}
	cached.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
	err := o.Cached.Get(ctx, client.ObjectKey{Namespace: core.Namespace, Name: version.RecordName(core.Name)}, cached)
	return err == nil && cached.Annotations[annotationStamp] == stamp(core)
}

// SaveRecord copies the status into the version record, which has no owner. It never lowers the floor.
func (g Guard) SaveRecord(ctx context.Context, core *v2alpha1.GitLabCore) error {
	if g.RecordCurrent(ctx, core) {
		return nil
	}
	return g.writeRecord(ctx, core, nil)
}

// writeRecord keeps what the record says of the database, unless a plan is about to be applied to it.
func (g Guard) writeRecord(ctx context.Context, core *v2alpha1.GitLabCore, planned *plan.Database) error {
	record := version.RecordOf(&core.Status)
	key := plan.OfGitLabCore(core).Release()
	if record.Floor() == "" {
		return nil
	}

	live, err := g.Reader.ReadRecord(ctx, core.Namespace, version.RecordName(core.Name))
	if err != nil {
		return err
	}
	if err := release.CheckRecord(live, key); err != nil {
		return err
	}

	stored, _ := version.ParseRecord(live.Data)
	if stored.Ahead(record) {
		return nil
	}
	if record.Backup == nil || (stored.Backup != nil && record.Backup.FinishedAt.Before(&stored.Backup.FinishedAt)) {
		record.Backup = stored.Backup // A re-created or restored resource does not know the last one.
	}

	database := plan.ParseDatabase(live.Data)
	if planned != nil {
		merged, err := g.mergeDatabase(ctx, core.Namespace, database, *planned)
		if err != nil {
			return err
		}
		database = withKeySecrets(merged, database, *planned)
	}

	next := live.DeepCopy()
	next.Data = record.Data()
	maps.Copy(next.Data, database.Data())
	version.SetClaims(next.Data, version.ParseClaims(live.Data))
	if live.Annotations[annotationStamp] == stamp(core) && maps.Equal(live.Data, next.Data) {
		return nil
	}

	metav1.SetMetaDataAnnotation(&next.ObjectMeta, annotationStamp, stamp(core))
	return g.Engine.WriteRecord(ctx, key, live, next)
}

// RecordAttempt records the version, the step and the keys of a plan before its first object is applied.
func (g Guard) RecordAttempt(ctx context.Context, inst Instance, status v2alpha1.GitLabCoreStatus, usage Usage) error {
	if err := g.moveDigests(ctx, inst, usage.moves); err != nil {
		return err
	}
	database := usage.database
	for _, move := range usage.moves {
		if !slices.Contains(database.Secrets, move.To.Name) {
			database.Secrets = append(
				slices.Clip(database.Secrets),
				move.To.Name,
			) // The record lists it only if it exists.
		}
	}
	return g.writeRecord(ctx, &v2alpha1.GitLabCore{ObjectMeta: inst.Core.ObjectMeta, Status: status}, &database)
}

// SaveAtDeletion covers a resource that only an earlier operator has reconciled. A failure does not
// block the deletion: in a namespace that is being deleted nothing can be created.
func (g Guard) SaveAtDeletion(ctx context.Context, core *v2alpha1.GitLabCore) {
	if !controllerutil.ContainsFinalizer(core, v2alpha1.FinalizerGitLabCore) {
		return
	}
	if err := g.SaveRecord(ctx, core); err != nil && !apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		logf.FromContext(ctx).Error(err, "the version of the deleted instance may not be on record")
	}
}

// mergeDatabase returns what the record says of the database once a plan is applied. Its GitLab
// version never goes down.
func (o Observer) mergeDatabase(
	ctx context.Context,
	namespace string,
	stored, planned plan.Database,
) (plan.Database, error) {
	out := plan.Database{ID: planned.ID, Migrated: planned.Migrated, Secrets: []string{}}
	out.Bindings = planned.Bindings.Over(stored.Bindings)
	before := versioning.OfTag(stored.Migrated)
	now := versioning.OfTag(planned.Migrated)
	if before != nil && (now == nil || now.LessThan(before)) {
		out.Migrated = stored.Migrated
	}

	for _, name := range planned.Secrets {
		seen := slices.Contains(stored.Secrets, name)
		if !seen {
			var err error
			if seen, err = o.secretFilled(ctx, namespace, name); err != nil {
				return out, err
			}
		}
		if seen {
			out.Secrets = append(out.Secrets, name)
		}
	}

	return out, nil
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

// recordKeys keeps the list of Secrets in the version record up to date between two applies.
func (g Guard) recordKeys(ctx context.Context, inst Instance, keys Keys, known []string) error {
	var recorded []string
	for _, secret := range keys.Secrets {
		if secret.Recorded {
			recorded = append(recorded, secret.Name)
		}
	}

	// A record without a list is also how that of an earlier operator is known, which the first plan has to see.
	checkedBefore := apimeta.FindStatusCondition(inst.OldStatus.Conditions, v2alpha1.ConditionKeysPresent) != nil
	if slices.Equal(recorded, known) || !inst.RecordRead || (!keys.Listed && !checkedBefore) {
		return nil
	}
	if err := g.SaveRecord(ctx, inst.Core); err != nil {
		return err
	}

	live, err := g.Reader.ReadRecord(ctx, inst.Core.Namespace, version.RecordName(inst.Core.Name))
	if err != nil || len(live.Data) == 0 {
		return err
	}

	next := live.DeepCopy()
	maps.Copy(next.Data, plan.Database{Secrets: append([]string{}, known...)}.Data())
	return g.Engine.WriteRecord(ctx, inst.Owner.Release, live, next)
}

// RecordClaims writes the observed claims into the version record, once that exists.
func (g Guard) RecordClaims(ctx context.Context, inst Instance, data Observation) error {
	return g.writeClaims(ctx, inst, data.seenClaims, data.ClaimsVerdict.Record)
}

func (g Guard) writeClaims(ctx context.Context, inst Instance, seen seenClaims, claims []version.Claim) error {
	if slices.Equal(seen.Recorded, claims) {
		return nil
	}

	live, err := g.Reader.ReadRecord(ctx, inst.Core.Namespace, version.RecordName(inst.Core.Name))
	if err != nil || len(live.Data) == 0 {
		return err
	}
	if err := release.CheckRecord(live, inst.Owner.Release); err != nil {
		return err
	}

	g.Cache.claims.Delete(client.ObjectKeyFromObject(inst.Core))
	next := live.DeepCopy()
	version.SetClaims(next.Data, claims)
	return g.Engine.WriteRecord(ctx, inst.Owner.Release, live, next)
}

// RecordRenderedClaims limits the record to the claims of a release whose workloads are applied and
// pruned. Only the values can end the guard of a claim, never a workload that was deleted or scaled
// down.
func (g Guard) RecordRenderedClaims(
	ctx context.Context,
	inst Instance,
	data Observation,
	rendered []*unstructured.Unstructured,
) {
	if len(data.seenClaims.versions) == 0 {
		return // The namespace has no claim yet.
	}

	seen, err := g.readClaims(ctx, inst.Core, rendered)
	if err == nil {
		claims := CheckClaims(inst.Core, seen.Claims).Record
		err = g.writeClaims(ctx, inst, seen, slices.DeleteFunc(claims, func(c version.Claim) bool {
			return !keepDataIn(rendered, c.Name)
		}))
	}
	if err != nil {
		logf.FromContext(ctx).Error(err, "the list of claims is not up to date until the next reconcile")
		g.Engine.Memory.ForceFullPass(inst.Core.UID)
	}
}
