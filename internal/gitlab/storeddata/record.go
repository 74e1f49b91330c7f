package storeddata

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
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

// annotationStamp holds a digest of the state of the GitLabCore that the version record was written for.
// With it, the metadata cache is enough to tell that the record needs neither a read nor a write.
const annotationStamp = "operator.gitlab.com/written-for"

// stampBytes is the number of bytes of the SHA-256 sum that a stamp keeps.
const stampBytes = 8

// SaveRecord copies the status of a GitLabCore into its version record.
//
// The version record is a ConfigMap that stores how far the database was migrated, and which Secrets and claims the
// data depends on. It has no owner, because it must outlive the GitLabCore, as the database does.
// Its version floor, the lowest chart version that may run, is never lowered.
func (g Guard) SaveRecord(ctx context.Context, core *v2alpha1.GitLabCore) error {
	if g.RecordCurrent(ctx, core) {
		return nil
	}
	return g.writeRecord(ctx, core, nil)
}

// SaveAtDeletion saves the record and the digests of a GitLabCore that is being deleted, in case only an older operator
// wrote them. A failure does not block the deletion, because nothing can be created in a terminating namespace.
func (g Guard) SaveAtDeletion(ctx context.Context, core *v2alpha1.GitLabCore) {
	if !controllerutil.ContainsFinalizer(core, v2alpha1.FinalizerGitLabCore) {
		return
	}

	err := errors.Join(g.SaveRecord(ctx, core), g.disownDigests(ctx, core))
	if err != nil && !apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		logf.FromContext(ctx).Error(err, "the version or the keys of the deleted instance may not be on record")
	}
}

// RecordAttempt records the version, the upgrade step and the keys of a plan before its first object is applied.
func (g Guard) RecordAttempt(ctx context.Context, inst Instance, status v2alpha1.GitLabCoreStatus, usage Usage) error {
	// A first installation has no version record, so the digests of an earlier instance no longer apply.
	if inst.Core.Status.RanVersion() == "" {
		if err := g.Engine.ResetDigests(ctx, inst.Instance); err != nil {
			return err
		}
	}

	if err := g.copyDigests(ctx, inst, usage.moves); err != nil {
		return err
	}

	// A Secret that the keys move to is guarded too. The record lists it only if it exists.
	database := &usage.database
	database.Secrets = slices.Clip(database.Secrets) // Appending must not write into the caller's array.
	for _, move := range usage.moves {
		if !slices.Contains(database.Secrets, move.To.Name) {
			database.Secrets = append(database.Secrets, move.To.Name)
		}
	}

	attempted := &v2alpha1.GitLabCore{ObjectMeta: inst.Core.ObjectMeta, Status: status}
	return g.writeRecord(ctx, attempted, &usage)
}

// RecordServing ends a first installation in the version record. From then on, its database counts as having data.
func (g Guard) RecordServing(ctx context.Context, inst Instance, observed Observation) error {
	if !observed.keysSnapshot.neverServed {
		return nil
	}

	live, err := g.readVersionRecord(ctx, inst.Core)
	if err != nil {
		return err
	}

	stored, _ := version.ParseRecord(live.Data) // A missing or invalid record shows no first installation.
	if !stored.NeverServed() {
		return nil
	}

	desired := live.DeepCopy()
	version.SetServed(desired.Data)
	return g.Engine.WriteRecord(ctx, inst.Owner.Release, live, desired)
}

// RecordCurrent reports whether the version record was written for exactly this state of the resource.
// A record that cannot be read from the cache counts as outdated.
func (o Observer) RecordCurrent(ctx context.Context, core *v2alpha1.GitLabCore) bool {
	cached := &metav1.PartialObjectMetadata{}
	cached.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))

	key := client.ObjectKey{Namespace: core.Namespace, Name: version.RecordName(core.Name)}
	if err := o.Cached.Get(ctx, key, cached); err != nil {
		return false
	}
	return cached.Annotations[annotationStamp] == stampOf(core)
}

// stampOf returns the value of annotationStamp for the current state of a GitLabCore.
func stampOf(core *v2alpha1.GitLabCore) string {
	recordData := version.RecordOf(&core.Status).Data()
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%d/%v", core.UID, core.Generation, recordData))
	return hex.EncodeToString(sum[:stampBytes])
}

// readVersionRecord reads the version record from the API server. A missing record is returned without data.
func (o Observer) readVersionRecord(ctx context.Context, core *v2alpha1.GitLabCore) (*corev1.ConfigMap, error) {
	return o.Reader.ReadRecord(ctx, core.Namespace, version.RecordName(core.Name))
}

// writeRecord updates the version record from the status, and from the database of a plan that is about to be applied.
// If planned is nil, the record keeps its description of the database.
func (g Guard) writeRecord(ctx context.Context, core *v2alpha1.GitLabCore, planned *Usage) error {
	record := version.RecordOf(&core.Status)
	if record.Floor() == "" { // No version has been applied yet.
		return nil
	}

	live, err := g.readVersionRecord(ctx, core)
	if err != nil {
		return err
	}

	releaseKey := plan.OfGitLabCore(core).Release()
	if err := release.CheckRecord(live, releaseKey); err != nil {
		return err
	}

	stored, _ := version.ParseRecord(live.Data) // A missing or invalid record is overwritten.
	if stored.IsAheadOf(record) {
		return nil
	}
	keepLatestBackup(&record, stored)

	database := plan.ParseDatabase(live.Data)
	neverServed := stored.NeverServed()
	if planned != nil {
		neverServed = planned.neverServed
		database, err = g.mergeDatabase(ctx, core.Namespace, database, planned.database)
		if err != nil {
			return err
		}
	}

	desired := live.DeepCopy()
	desired.Data = record.WithNeverServed(neverServed).Data()
	maps.Copy(desired.Data, database.Data())
	version.SetClaims(desired.Data, version.ParseClaims(live.Data))

	stamp := stampOf(core)
	if live.Annotations[annotationStamp] == stamp && maps.Equal(live.Data, desired.Data) {
		return nil
	}

	metav1.SetMetaDataAnnotation(&desired.ObjectMeta, annotationStamp, stamp)
	return g.Engine.WriteRecord(ctx, releaseKey, live, desired)
}

// keepLatestBackup keeps the stored backup if it is newer, because a re-created or restored resource does not know it.
func keepLatestBackup(record *version.Record, stored version.Record) {
	if stored.Backup == nil {
		return
	}
	if record.Backup == nil || record.Backup.FinishedAt.Before(&stored.Backup.FinishedAt) {
		record.Backup = stored.Backup
	}
}

// mergeDatabase returns the description of the database that the record must have once a plan is applied.
func (o Observer) mergeDatabase(
	ctx context.Context,
	namespace string,
	stored, planned plan.Database,
) (plan.Database, error) {
	merged := plan.Database{
		ID:       planned.ID,
		Migrated: highestGitLabVersion(stored.Migrated, planned.Migrated),
		Bindings: planned.Bindings.MergeOver(stored.Bindings),
		Secrets:  []string{}, // Nil would mean that the Secrets are not known.
	}

	// A generated Secret is listed once it has been seen with content.
	for _, name := range planned.Secrets {
		if slices.Contains(stored.Secrets, name) {
			merged.Secrets = append(merged.Secrets, name)
			continue
		}

		filled, err := o.isSecretFilled(ctx, namespace, name)
		if err != nil {
			return plan.Database{}, err
		}
		if filled {
			merged.Secrets = append(merged.Secrets, name)
		}
	}

	// A Secret with keys stays listed while the release mounts it, even if the release does not generate it.
	for _, name := range keyNamesOf(planned.Bindings).all() {
		if slices.Contains(stored.Secrets, name) && !slices.Contains(merged.Secrets, name) {
			merged.Secrets = append(merged.Secrets, name)
		}
	}

	return merged, nil
}

// highestGitLabVersion returns the higher of two GitLab versions. A valid version wins over any other text.
func highestGitLabVersion(stored, planned string) string {
	storedVersion := versioning.OfTag(stored)
	if storedVersion == nil {
		return planned
	}

	plannedVersion := versioning.OfTag(planned)
	if plannedVersion == nil || plannedVersion.LessThan(storedVersion) {
		return stored
	}
	return planned
}

// recordSecretNames keeps the list of Secrets in the version record up to date between two applies.
func (g Guard) recordSecretNames(ctx context.Context, inst Instance, keys Keys, names []string) error {
	var recorded []string
	for _, secret := range keys.Secrets {
		if secret.Recorded {
			recorded = append(recorded, secret.Name)
		}
	}
	if slices.Equal(recorded, names) || !inst.RecordRead && !inst.Suspended() {
		return nil
	}

	// The first plan recognizes the record of an older operator by its missing list, so the list is not added before.
	checkedBefore := apimeta.FindStatusCondition(inst.OldStatus.Conditions, v2alpha1.ConditionKeysPresent) != nil
	if !keys.Listed && !checkedBefore {
		return nil
	}

	if err := g.SaveRecord(ctx, inst.Core); err != nil {
		return err
	}

	live, err := g.readVersionRecord(ctx, inst.Core)
	if err != nil {
		return err
	}
	if len(live.Data) == 0 {
		return nil
	}

	database := plan.Database{Secrets: append([]string{}, names...)} // An empty list must not be nil.
	desired := live.DeepCopy()
	maps.Copy(desired.Data, database.Data())
	return g.Engine.WriteRecord(ctx, inst.Owner.Release, live, desired)
}

// RecordClaims writes the observed PersistentVolumeClaims into the version record, if the record exists.
func (g Guard) RecordClaims(ctx context.Context, inst Instance, observed Observation) error {
	return g.writeClaims(ctx, inst, observed.claimsSnapshot.Recorded, observed.ClaimsVerdict.Record)
}

// RecordRenderedClaims limits the record to the claims of a release whose workloads have been applied and pruned.
// It goes by the rendered workloads, so that deleting or scaling down a live workload leaves its claims guarded.
func (g Guard) RecordRenderedClaims(
	ctx context.Context,
	inst Instance,
	observed Observation,
	rendered []*unstructured.Unstructured,
) {
	if len(observed.claimsSnapshot.claimVersions) == 0 {
		return // The namespace has no claim yet.
	}

	if err := g.writeRenderedClaims(ctx, inst, rendered); err != nil {
		logf.FromContext(ctx).Error(err, "the list of claims is not up to date until the next reconcile")
		g.Engine.Memory.ForceFullPass(inst.Core.UID)
	}
}

func (g Guard) writeRenderedClaims(ctx context.Context, inst Instance, rendered []*unstructured.Unstructured) error {
	snapshot, err := g.readClaims(ctx, inst.Core, rendered)
	if err != nil {
		return err
	}

	claims := CheckClaims(inst.Core, snapshot.Claims).Record
	claims = slices.DeleteFunc(claims, func(claim version.Claim) bool { return !anyKeepsDataIn(rendered, claim.Name) })
	return g.writeClaims(ctx, inst, snapshot.Recorded, claims)
}

// writeClaims replaces the list of claims in an existing version record, if it differs from the recorded list.
func (g Guard) writeClaims(ctx context.Context, inst Instance, recorded, claims []version.Claim) error {
	if slices.Equal(recorded, claims) {
		return nil
	}

	live, err := g.readVersionRecord(ctx, inst.Core)
	if err != nil {
		return err
	}
	if len(live.Data) == 0 {
		return nil
	}
	if err := release.CheckRecord(live, inst.Owner.Release); err != nil {
		return err
	}

	g.Cache.claims.Delete(client.ObjectKeyFromObject(inst.Core))

	desired := live.DeepCopy()
	version.SetClaims(desired.Data, claims)
	return g.Engine.WriteRecord(ctx, inst.Owner.Release, live, desired)
}
