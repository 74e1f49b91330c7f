package plan

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// RecordLister is implemented by the Facts that can list the version records of a namespace.
type RecordLister interface {
	// Records returns the data of each record by the name of its GitLabCore.
	Records(ctx context.Context, namespace string) (map[string]map[string]string, error)
}

// History is the version record that a GitLabCore goes by.
type History struct {
	Database
	// Of names the GitLabCore that wrote it: this one, or the one whose database it uses. It is empty without a record.
	Of string
}

// ReadHistory reads the record of a GitLabCore, or, until it has one, that of the GitLabCore which
// its annotation names.
func ReadHistory(ctx context.Context, objects Objects, core *v2alpha1.GitLabCore) (History, error) {
	owner, content, err := recordOf(ctx, objects, core)
	record, invalid := version.ParseRecord(content.Data)
	if err != nil || invalid != nil {
		return History{}, err
	}
	h := History{Database: ParseDatabase(content.Data), Of: owner}
	if version.RecordOf(&core.Status).Ahead(record) {
		h.Migrated = "" // The record is out of date.
	}
	return h, nil
}

func recordOf(
	ctx context.Context,
	objects Objects,
	core *v2alpha1.GitLabCore,
) (owner string, content Content, err error) {
	for _, owner = range []string{core.Name, core.Annotations[version.AnnotationUseDatabaseOf]} {
		if owner == "" || strings.ContainsAny(owner, "/%") {
			continue // A client could not ask for it.
		}
		if content, err = objects.ConfigMap(ctx, core.Namespace, version.RecordName(owner)); err != nil {
			return "", Content{}, fmt.Errorf(
				"read the version that ran from ConfigMap %s: %w",
				version.RecordName(owner),
				err,
			)
		}
		if content.Presence == Present {
			return owner, content, nil
		}
	}
	return core.Name, Content{}, nil
}

// DatabaseID identifies the main database of a GitLabCore without telling its address. It is empty
// where the values name none.
func (p *Plan) DatabaseID() string {
	at := func(key, absent string) string {
		for _, path := range []values.Path{{"global", "psql", "main", key}, {"global", "psql", key}} {
			if value, found := p.Effective.Lookup(path); found && value != nil && value != "" {
				return fmt.Sprint(value)
			}
		}
		return absent
	}
	host := strings.ToLower(at("host", ""))
	if host == "" {
		return ""
	}

	for _, suffix := range []string{".", ".cluster.local", ".svc", "." + p.Release.Namespace} {
		host = strings.TrimSuffix(host, suffix) // A Service has several names.
	}

	return fmt.Sprintf(
		"%x",
		sha256.Sum256([]byte(host+":"+at("port", "5432")+"/"+at("database", "gitlabhq_production"))),
	)
}

// DatabaseFaults refuses a database that another GitLabCore of the namespace has on record, unless
// this one uses it already or its annotation names the other.
func (p *Plan) DatabaseFaults(ctx context.Context, facts Facts, h History) ([]finding.Fault, error) {
	core, isCore := p.Resource.Object().(*v2alpha1.GitLabCore)
	lister, lists := facts.(RecordLister)
	id := p.DatabaseID()
	if !isCore || !lists || id == "" {
		return nil, nil
	}
	// An instance of an earlier operator has no database on record, and keeps the one it has.
	if (h.Of == core.Name && (h.ID == id || (h.ID == "" && h.Secrets == nil))) ||
		(h.Of == "" && core.Status.HooksVersion != "" && core.Status.Version != "") {
		return nil, nil
	}

	records, err := lister.Records(ctx, core.Namespace)
	if err != nil {
		return nil, fmt.Errorf("look for other users of the database: %w", err)
	}

	delete(records, core.Name)
	other := furthest(records, id, core.Annotations[version.AnnotationUseDatabaseOf])
	if other == "" || other == core.Annotations[version.AnnotationUseDatabaseOf] {
		return nil, nil
	}

	f := databaseInUse(other, p.Audience).At(p.Effective.Origin(values.Path{"global", "psql", "host"}))
	f.Value = finding.Digest(id)
	if p.Incomplete() {
		f = f.Lower(finding.Because("this may change with the values that were not read"))
	}

	return []finding.Fault{f}, nil
}

// furthest returns the GitLabCore that has migrated a database the furthest, and of equals the preferred one.
func furthest(records map[string]map[string]string, id, preferred string) (name string) {
	var best version.Record
	for _, other := range append([]string{preferred}, slices.Sorted(maps.Keys(records))...) {
		record, err := version.ParseRecord(records[other])
		if err == nil && ParseDatabase(records[other]).ID == id && (name == "" || record.Ahead(best)) {
			name = other
			best = record
		}
	}
	return name
}

// databaseInUse returns the finding about the database of another instance. A caller of the webhook
// is not told its name.
func databaseInUse(other string, audience Audience) finding.Fault {
	who := "GitLabCore " + other
	var lookUp finding.Fix
	if audience == AnyCaller {
		who = "another GitLabCore of this namespace"
		other = "NAME"
		lookUp = finding.Fix{
			When: "to find NAME",
			Do:   "run",
			Copy: "kubectl get configmap -L operator.gitlab.com/record-of",
		}
	}

	return finding.Fault{
		Code:    finding.InstanceConflict,
		Message: who + " has used this database, and new encryption keys cannot decrypt its data",
		Remedy:  "use another database",
	}.WithFix(
		finding.Fix{
			When: "to take this database over, as after a rename",
			Do:   "add the annotation",
			Copy: version.AnnotationUseDatabaseOf + ": " + other,
		},
		finding.Fix{When: "if you emptied the database", Do: "delete ConfigMap " + version.RecordName(other)},
		lookUp,
	)
}
