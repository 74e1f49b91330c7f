package gitlabcore

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

// annotationStamp identifies the state of the resource that the version record was written for, so that the metadata cache can
// tell that there is nothing to read or write.
const annotationStamp = "operator.gitlab.com/written-for"

func stamp(core *v2alpha1.GitLabCore) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%d/%v", core.UID, core.Generation, version.RecordOf(&core.Status).Data()))
	return hex.EncodeToString(sum[:8])
}

// recordCurrent reports whether the version record was written for exactly this state of the resource.
func (r *Reconciler) recordCurrent(ctx context.Context, core *v2alpha1.GitLabCore) bool {
	cached := &metav1.PartialObjectMetadata{}
	cached.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMap"))
	err := r.Cached.Get(ctx, client.ObjectKey{Namespace: core.Namespace, Name: version.RecordName(core.Name)}, cached)
	return err == nil && cached.Annotations[annotationStamp] == stamp(core)
}

// saveRecord copies the status into the version record, which has no owner. It never lowers the floor.
func (r *Reconciler) saveRecord(ctx context.Context, core *v2alpha1.GitLabCore) error {
	if r.recordCurrent(ctx, core) {
		return nil
	}
	return r.writeRecord(ctx, core, nil)
}

// writeRecord keeps what the record says of the database, unless a plan is about to be applied to it.
func (r *Reconciler) writeRecord(ctx context.Context, core *v2alpha1.GitLabCore, planned *plan.Database) error {
	record, key := version.RecordOf(&core.Status), plan.OfGitLabCore(core).Release()
	if record.Floor() == "" {
		return nil
	}
	live, err := r.Engine.ReadRecord(ctx, core.Namespace, version.RecordName(core.Name))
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
	if record.Backup == nil || stored.Backup != nil && record.Backup.FinishedAt.Before(&stored.Backup.FinishedAt) {
		record.Backup = stored.Backup // A re-created or restored resource does not know the last one.
	}
	database := plan.ParseDatabase(live.Data)
	if planned != nil {
		merged, err := r.mergeDatabase(ctx, core.Namespace, database, *planned)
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
	return r.Engine.WriteRecord(ctx, key, live, next)
}

// saveAttempt records the version and the step before their first object is applied.
func (r *Reconciler) saveAttempt(ctx context.Context, p *pass) error {
	if err := r.moveDigests(ctx, p); err != nil {
		return err
	}
	for _, move := range p.moves {
		if !slices.Contains(p.database.Secrets, move.To.Name) {
			p.database.Secrets = append(p.database.Secrets, move.To.Name) // The record lists it only if it exists.
		}
	}
	return r.writeRecord(ctx, &v2alpha1.GitLabCore{
		ObjectMeta: p.core.ObjectMeta, Status: v2alpha1.GitLabCoreStatus{ReleaseStatus: p.NewStatus, Upgrade: p.hop, LastBackup: p.backup},
	}, p.database)
}

// saveAtDeletion covers a resource that only an earlier operator has reconciled. A failure does not block the deletion: in a
// namespace that is being deleted nothing can be created.
func (r *Reconciler) saveAtDeletion(ctx context.Context, core *v2alpha1.GitLabCore) {
	if !controllerutil.ContainsFinalizer(core, v2alpha1.FinalizerGitLabCore) {
		return
	}
	if err := r.saveRecord(ctx, core); err != nil && !apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		logf.FromContext(ctx).Error(err, "the version of the deleted instance may not be on record")
	}
}
