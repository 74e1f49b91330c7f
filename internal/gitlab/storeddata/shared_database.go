package storeddata

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// stopRecordSuffix ends the name of the stop record, a ConfigMap with the database at which a first installation was
// stopped. It keeps a copy stopped while the original has no version record, as during a restore.
// The status cannot do that, because any other problem replaces the reason of its conditions.
const stopRecordSuffix = "-database-in-use"

// errRecordUnread replaces the error from reading the record of another namespace, which would name that namespace.
var errRecordUnread = errors.New("cannot tell whether another instance uses the database; see the operator's log")

// recordedDatabase is the database in a version record.
type recordedDatabase struct {
	// id is the result of plan.Plan.DatabaseID.
	id string
	// recordVersion is the resource version of the record.
	recordVersion string
}

// CheckSharedDatabase stops a first installation whose database an instance of another namespace has used, because a
// copied manifest would otherwise migrate the original's data. Once the author has accepted the database, the
// installation waits for the keys that decrypt it.
//
// The other namespace may belong to another tenant. So the message names nothing of it, the author can always accept
// the database, and the webhook, which answers any caller, does not make this check.
// It also reports whether the Rails keys are yet to be generated, so that a later call has to record them.
func (g Guard) CheckSharedDatabase(
	ctx context.Context,
	inst Instance,
	planned *plan.Plan,
	history plan.History,
) (_ outcome.Outcome, isPending bool) {
	hasRun := inst.Core.Status.RanVersion() != ""
	if hasRun && !history.NeverServed {
		return outcome.Continue{}, false
	}

	stopRecord, err := g.Reader.ReadRecord(ctx, inst.Core.Namespace, inst.Core.Name+stopRecordSuffix)
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}, false
	}

	origin, err := g.identifyRailsKeys(ctx, inst, planned)
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}, false
	}

	keepsDatabase := hasRun && history.ID == planned.DatabaseID()

	var result outcome.Outcome
	switch {
	case keepsDatabase, !planned.HasQualifiedDatabaseHost():
		result = outcome.Continue{}
	case acceptsSharedDatabase(inst.Core):
		result = waitForRailsKeys(inst.Core, planned, origin)
	case plan.ParseDatabase(stopRecord.Data).ID == planned.DatabaseID():
		result = refuseSharedDatabase(inst.Core, planned)
	default:
		result = g.stopIfShared(ctx, inst, planned, stopRecord)
	}
	if result.Stops() {
		return result, false
	}

	if origin == keysPending {
		if err := g.expectGeneratedKeys(ctx, inst, planned); err != nil {
			return outcome.Fail{Reason: v2alpha1.ReasonRecordFailed, Err: err}, false
		}
	}

	if err := g.Engine.DeleteRecord(ctx, inst.Owner.Release, stopRecord); err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonRecordFailed, Err: err}, false
	}
	return result, origin == keysPending
}

// stopIfShared refuses a database that an instance of another namespace has used, and notes it in the stop record.
func (g Guard) stopIfShared(
	ctx context.Context,
	inst Instance,
	planned *plan.Plan,
	stopRecord *corev1.ConfigMap,
) outcome.Outcome {
	isShared, err := g.isUsedInOtherNamespace(ctx, planned)
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	if !isShared {
		return outcome.Continue{}
	}

	if err := release.CheckRecord(stopRecord, inst.Owner.Release); err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonRecordFailed, Err: err}
	}

	desired := stopRecord.DeepCopy()
	desired.Data = plan.Database{ID: planned.DatabaseID()}.Data()
	if err := g.Engine.WriteRecord(ctx, inst.Owner.Release, stopRecord, desired); err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonRecordFailed, Err: err}
	}

	return refuseSharedDatabase(inst.Core, planned)
}

// awaitsRailsKeys reports whether a first installation has been told to bring the keys of another namespace's database.
func (o Observer) awaitsRailsKeys(ctx context.Context, core *v2alpha1.GitLabCore) (bool, error) {
	if acceptsSharedDatabase(core) {
		return true, nil
	}

	stopRecord, err := o.Reader.ReadRecord(ctx, core.Namespace, core.Name+stopRecordSuffix)
	if err != nil {
		return false, err
	}
	return plan.ParseDatabase(stopRecord.Data).ID != "", nil
}

// sharedDatabaseEntry returns the entry of accept-data-change that accepts the database of another namespace.
// It names the instance's own namespace, so that a further copy of the manifest is stopped again.
func sharedDatabaseEntry(core *v2alpha1.GitLabCore) string {
	return "shared-database." + core.Namespace
}

// acceptsSharedDatabase reports whether the author has accepted a database that already has data.
func acceptsSharedDatabase(core *v2alpha1.GitLabCore) bool {
	return slices.Contains(binding.Entries(core.Annotations[binding.AnnotationAccept]), sharedDatabaseEntry(core))
}

// refuseSharedDatabase asks the author to name another database, or to bring the keys and accept this database.
func refuseSharedDatabase(core *v2alpha1.GitLabCore, planned *plan.Plan) outcome.Outcome {
	accepted := binding.WithEntry(core.Annotations[binding.AnnotationAccept], sharedDatabaseEntry(core))
	command := decision.AnnotateCommand(core, binding.AnnotationAccept, accepted)

	railsSecret := keyNamesInValues(planned.Inputs).rails
	message := fmt.Sprintf(
		"an instance in another namespace has used this PostgreSQL host, port and database, so nothing is applied. "+
			"Give this instance its own database. To migrate that database anyway, "+
			"first copy the Rails keys of that instance to Secret %s, then run: %s",
		railsSecret, command)

	return outcome.Refuse{Reason: v2alpha1.ReasonDatabaseInUse, Message: message}
}

// waitForRailsKeys keeps a release from using its own Rails keys on a database that another namespace has used.
//
// The acceptance alone shows that the database has data, because a move may have deleted the other namespace already.
// The keys are not compared with those of the other namespace, which may belong to another tenant.
func waitForRailsKeys(core *v2alpha1.GitLabCore, planned *plan.Plan, origin keyOrigin) outcome.Outcome {
	railsSecret := keyNamesInValues(planned.Inputs).rails
	move := KeyMove{From: sharedDatabaseEntry(core), To: KeySecret{Name: railsSecret, Rails: true}}
	if origin == keysFromUser || move.Accepted(core) {
		return outcome.Continue{}
	}

	cause := "is missing or has no keys. Copy the Rails Secret of the instance that has used this database to that name"
	if origin == keysGenerated {
		cause = "has keys that were generated for this installation. " +
			"Replace it with the Rails Secret of the instance that has used this database"
	}

	message := fmt.Sprintf(
		"Secret %s %s, because new keys cannot decrypt its data. "+
			"If the database is empty, or to discard the data that depends on those keys, run: %s",
		railsSecret, cause, acceptMovesCommand(core, []KeyMove{move}))

	return decision.Wait(v2alpha1.ReasonWaitingForSecrets, message)
}

// isUsedInOtherNamespace reports whether an instance outside the plan's namespace has run on the plan's database.
// It goes by the version records, because GitLab and its database can outlive their GitLabCore.
func (o Observer) isUsedInOtherNamespace(ctx context.Context, planned *plan.Plan) (bool, error) {
	records, err := release.ListRecords(ctx, o.Cached)
	if err != nil {
		return false, err
	}

	for _, record := range records {
		owner, isVersionRecord := version.RecordOwner(record.Name)
		if !isVersionRecord || record.Namespace == planned.Release.Namespace {
			continue
		}

		other := client.ObjectKey{Namespace: record.Namespace, Name: owner}
		databaseID, err := o.recordedDatabaseID(ctx, other, record.ResourceVersion)
		if err != nil {
			logf.FromContext(ctx).Error(err, "cannot read a version record", "of", other)
			return false, errRecordUnread
		}
		if databaseID == planned.DatabaseIDIn(other.Namespace) {
			return true, nil
		}
	}

	return false, nil
}

// recordedDatabaseID returns the database in the version record of an instance.
// It reads a record only after a change, because every first installation asks for all records.
func (o Observer) recordedDatabaseID(
	ctx context.Context,
	instance client.ObjectKey,
	recordVersion string,
) (string, error) {
	if cached := o.Cache.databases.Load(instance); cached.recordVersion == recordVersion {
		return cached.id, nil
	}

	record, err := o.Reader.ReadRecord(ctx, instance.Namespace, version.RecordName(instance.Name))
	if err != nil {
		return "", err
	}

	database := recordedDatabase{id: plan.ParseDatabase(record.Data).ID, recordVersion: record.ResourceVersion}
	o.Cache.databases.Store(instance, database)
	return database.id, nil
}
