package plan

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// RecordLister lists the version records of a namespace.
type RecordLister interface {
	// Records returns the ConfigMap data of each record, keyed by the name of its GitLabCore.
	Records(ctx context.Context, namespace string) (map[string]map[string]string, error)
}

// History describes a GitLabCore's database according to its version record. The record is a ConfigMap that outlives
// the resource, so the database is still recognized after the GitLabCore is deleted or renamed.
type History struct {
	Database

	// Owner names the GitLabCore that wrote the record. That is another resource if its database is being taken over.
	// The name is empty if there is no record.
	Owner string
	// NeverServed is true for a first installation that has not served yet, and was neither adopted nor restored.
	NeverServed bool
}

// ReadHistory reads the version record of a GitLabCore. A missing or invalid record gives an empty History.
func ReadHistory(ctx context.Context, objects Objects, core *v2alpha1.GitLabCore) (History, error) {
	owner, content, err := readVersionRecord(ctx, objects, core)
	if err != nil {
		return History{}, err
	}

	var history History
	if record, err := version.ParseRecord(content.Data); err == nil {
		history = History{Database: ParseDatabase(content.Data), Owner: owner}

		statusHasServed := core.Status.Serving || core.Status.Interruption != nil
		history.NeverServed = record.NeverServed() && owner == core.Name && !statusHasServed

		if version.RecordOf(&core.Status).IsAheadOf(record) {
			history.Migrated = "" // The status is newer, so the recorded version is out of date.
		}
	}
	return history, nil
}

// readVersionRecord reads the GitLabCore's own record, or else the record of the GitLabCore that its use-database-of
// annotation names. If neither exists, the content is empty and the owner is the GitLabCore itself.
func readVersionRecord(
	ctx context.Context,
	objects Objects,
	core *v2alpha1.GitLabCore,
) (owner string, content Content, err error) {
	for _, candidate := range []string{core.Name, core.Annotations[version.AnnotationUseDatabaseOf]} {
		if !isRequestableName(candidate) {
			continue
		}

		content, err := readVersionConfigMap(ctx, objects, core.Namespace, version.RecordName(candidate))
		if err != nil {
			return "", Content{}, err
		}
		if content.Presence == Present {
			return candidate, content, nil
		}
	}
	return core.Name, Content{}, nil
}

// isRequestableName reports whether a Kubernetes client can put the name into the path of a request.
func isRequestableName(name string) bool {
	return name != "" && !strings.ContainsAny(name, "/%")
}

// DatabaseID returns a digest that identifies a GitLabCore's main database without revealing its address.
// It returns "" if the values set no database host.
func (p *Plan) DatabaseID() string { return p.DatabaseIDIn(p.Release.Namespace) }

// HasQualifiedDatabaseHost reports whether the database's host means the same server in every namespace.
// That is not so for the bare name of a Service, or for a proxy in the pod, such as 127.0.0.1.
func (p *Plan) HasQualifiedDatabaseHost() bool {
	host := p.databaseSetting("host", "")
	if address, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil {
		return !address.IsLoopback()
	}
	return strings.Contains(host, ".")
}

// DatabaseIDIn returns the DatabaseID that a GitLabCore with the same values has in a namespace.
func (p *Plan) DatabaseIDIn(namespace string) string {
	host := strings.ToLower(p.databaseSetting("host", ""))
	if host == "" {
		return ""
	}

	// A Service has several DNS names. Reduce NAME.NAMESPACE.svc.cluster.local and its shorter forms to NAME.
	for _, suffix := range []string{".", ".cluster.local", ".svc", "." + namespace} {
		host = strings.TrimSuffix(host, suffix)
	}

	port := p.databaseSetting("port", "5432")
	database := p.databaseSetting("database", "gitlabhq_production")
	return fmt.Sprintf("%x", sha256.Sum256([]byte(host+":"+port+"/"+database)))
}

// databaseSetting returns a setting of the main database. A value in global.psql.main overrides global.psql.
func (p *Plan) databaseSetting(key, defaultValue string) string {
	for _, path := range []values.Path{{"global", "psql", "main", key}, {"global", "psql", key}} {
		value, found := p.Effective.Lookup(path)
		if found && value != nil && value != "" {
			return fmt.Sprint(value)
		}
	}
	return defaultValue
}

// DatabaseFaults refuses a database that another GitLabCore in the namespace has used, because new encryption keys
// cannot decrypt its data. The database is allowed if this GitLabCore already uses it, or if its use-database-of
// annotation names the other GitLabCore.
func (p *Plan) DatabaseFaults(ctx context.Context, facts Facts, history History) ([]finding.Fault, error) {
	core, isCore := p.Resource.Object().(*v2alpha1.GitLabCore)
	if !isCore {
		return nil, nil
	}

	databaseID := p.DatabaseID()
	if databaseID == "" || alreadyUsesDatabase(core, history, databaseID) {
		return nil, nil
	}

	records, err := facts.Records(ctx, core.Namespace)
	if err != nil {
		return nil, fmt.Errorf("look for other users of the database: %w", err)
	}
	delete(records, core.Name)

	annotatedOwner := core.Annotations[version.AnnotationUseDatabaseOf]
	owner := findDatabaseOwner(records, databaseID, annotatedOwner)
	if owner == "" || owner == annotatedOwner {
		return nil, nil
	}

	hostOrigin := p.Effective.Origin(values.Path{"global", "psql", "host"})
	fault := databaseInUseFault(core.Namespace, owner, p.Audience).At(hostOrigin)
	fault.Value = finding.Digest(databaseID)
	if p.Incomplete() {
		fault = fault.Lower(finding.Because("this may change with the values that were not read"))
	}
	return []finding.Fault{fault}, nil
}

// alreadyUsesDatabase reports whether the GitLabCore has run on the database before.
// Earlier operator versions recorded no database, so an instance that they installed is assumed to have used it.
func alreadyUsesDatabase(core *v2alpha1.GitLabCore, history History, databaseID string) bool {
	installedWithoutRecord := history.Owner == "" && core.Status.HooksVersion != "" && core.Status.Version != ""
	if installedWithoutRecord {
		return true
	}
	if history.Owner != core.Name {
		return false
	}

	recordedByEarlierOperator := history.ID == "" && history.Secrets == nil
	return history.ID == databaseID || recordedByEarlierOperator
}

// findDatabaseOwner returns the name of the GitLabCore that has migrated the database to the latest version, or "" if
// no record has the database. The preferred name wins a tie.
func findDatabaseOwner(records map[string]map[string]string, databaseID, preferred string) string {
	candidates := append([]string{preferred}, slices.Sorted(maps.Keys(records))...)

	var owner string
	var latest version.Record
	for _, name := range candidates {
		record, err := version.ParseRecord(records[name])
		if err != nil || ParseDatabase(records[name]).ID != databaseID {
			continue
		}
		if owner == "" || record.IsAheadOf(latest) {
			owner = name
			latest = record
		}
	}
	return owner
}

// databaseInUseFault returns the refusal of another instance's database. A caller of the webhook may be unable to read
// that instance, and so gets a command to look up the name in place of the name.
func databaseInUseFault(namespace, owner string, audience Audience) finding.Fault {
	ownerDescription := "GitLabCore " + owner
	var lookUpOwner finding.Fix
	if audience == AnyCaller {
		ownerDescription = "another GitLabCore of this namespace"
		owner = "NAME"
		lookUpOwner = finding.Fix{
			When: "to find NAME",
			Do:   "run",
			Copy: "kubectl get configmap -n " + namespace + " -L operator.gitlab.com/record-of",
		}
	}

	fault := finding.Fault{
		Code:    finding.InstanceConflict,
		Message: ownerDescription + " has used this database, and new encryption keys cannot decrypt its data",
		Remedy:  "use another database",
	}
	takeOver := finding.Fix{
		When: "to take this database over, as after a rename",
		Do:   "add the annotation",
		Copy: version.AnnotationUseDatabaseOf + ": " + owner,
	}
	deleteRecord := finding.Fix{
		When: "if you emptied the database",
		Do:   "delete ConfigMap " + version.RecordName(owner),
	}
	return fault.WithFix(takeOver, deleteRecord, lookUpOwner)
}
