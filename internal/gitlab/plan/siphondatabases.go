package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const fieldSourceDatabase = "spec.source.database"

// sharedDatabase is a database that a Siphon and its GitLab must both name.
//
// Only names are compared. Two hosts prove nothing, because a server has many names, and Siphon needs the primary
// where GitLab may use a proxy.
type sharedDatabase struct {
	// setting is the Siphon's value that names the database.
	setting addOnSetting
	// gitLabNames are the databases of the GitLab, the main one first. The list is empty if they are not known.
	gitLabNames []string
	// gitLabSetting says where a GitLabCore names the database, for a reader who may not be told the name.
	gitLabSetting string
	effect        string
	source        string
}

func sharedDatabases(instance Instance) []sharedDatabase {
	connection := values.Path{"siphonConnectionConfigMap", "data", "connection"}
	sourcePath := slices.Concat(connection, values.Path{"databases", "main", "database"})
	sinkPath := slices.Concat(connection, values.Path{"clickhouse", "database"})

	return []sharedDatabase{
		{
			setting:       addOnSetting{path: sourcePath, field: fieldSourceDatabase},
			gitLabNames:   instance.postgreSQLDatabases(),
			gitLabSetting: "global.psql.database (" + v2alpha1.DefaultSourceDatabase + " by default)",
			effect:        "unless a pooler renames the database, Siphon copies none of GitLab's data",
			source:        "GitLab chart, templates for PostgreSQL",
		},
		{
			setting:       addOnSetting{path: sinkPath, field: "spec.sink.database"},
			gitLabNames:   instance.clickHouseDatabases(),
			gitLabSetting: "spec.clickhouse.database",
			effect:        "GitLab creates and reads the tables that Siphon fills only in its own database",
			source:        "GitLab chart, templates for ClickHouse",
		},
	}
}

// otherDatabaseWarnings reports a source or a sink that is not the database of the Siphon's GitLab.
func (r siphonResource) otherDatabaseWarnings(in Inputs) []finding.Fault {
	if !in.Dependencies.Instance.Known {
		return nil
	}
	layers, err := r.layers(in)
	if err != nil {
		return nil // Compose reports this error.
	}
	siphon := values.Merge(layers...)

	var faults []finding.Fault
	for _, database := range sharedDatabases(in.Dependencies.Instance) {
		name := textIn(siphon, database.setting.path)
		if database.differsFrom(name) {
			field := database.setting.fieldIn(siphon)
			faults = append(faults, database.warning(field, name, r.Spec.GitLabRef.Name, in.Audience))
		}
	}
	return faults
}

// differsFrom reports whether all names are known, and the Siphon's name is none of the GitLab's.
func (d sharedDatabase) differsFrom(name string) bool {
	isUnknown := func(name string) bool { return name == "" || values.Unknown(name) || strings.Contains(name, "<%") }
	if len(d.gitLabNames) == 0 || isUnknown(name) || slices.ContainsFunc(d.gitLabNames, isUnknown) {
		return false
	}
	return !slices.Contains(d.gitLabNames, name)
}

func (d sharedDatabase) warning(field, name, core string, audience Audience) finding.Fault {
	wanted := strconv.Quote(d.gitLabNames[0])
	used := wanted
	if audience == AnyCaller {
		// A caller of the webhook may be unable to read the GitLabCore and its ConfigMaps.
		wanted = "the GitLabCore's " + d.gitLabSetting
		used = "another"
	}

	message := fmt.Sprintf("Siphon uses the database %q, but GitLabCore %s uses %s", name, core, used)
	fault := chartcheck.Fault(finding.Warning, finding.SettingInvalid, field, message).
		WithNote(d.effect).
		Advise("set " + field + " to " + wanted)
	if field == fieldSourceDatabase {
		fault = fault.WithFix(finding.Fix{
			When: "if Siphon copies nothing, as this field cannot change",
			Do:   "delete the Siphon, drop its replication slot, and create it with that database",
		})
	}
	return fault.WithSource(d.source)
}

// postgreSQLDatabases returns the names of the instance's databases on the PostgreSQL server, the main one first.
// It returns none if the values do not tell them.
func (i Instance) postgreSQLDatabases() []string {
	// A pooler can offer a database under another name than the server, to which Siphon connects.
	if binding.IsPooler(i.psqlSetting("host"), i.psqlSetting("port")) || i.hasDatabaseURL() {
		return nil
	}

	// Unread values can replace even a name in spec.chart.values, with a more specific key such as psql.main.database.
	if i.Partial {
		return nil
	}

	names := []string{cmp.Or(i.psqlSetting("database"), v2alpha1.DefaultSourceDatabase)}
	for _, database := range []string{"ci", "sec"} {
		if name := textIn(i.Effective, values.Path{"global", "psql", database, "database"}); name != "" {
			names = append(names, name)
		}
	}
	return names
}

// psqlSetting returns a setting of webservice's main database from the most specific section that has it, or "".
func (i Instance) psqlSetting(key string) string {
	return cmp.Or(
		textIn(i.Effective, values.Path{"gitlab", "webservice", "psql", "main", key}),
		textIn(i.Effective, values.Path{"gitlab", "webservice", "psql", key}),
		textIn(i.Effective, values.Path{"global", "psql", "main", key}),
		textIn(i.Effective, values.Path{"global", "psql", key}),
	)
}

// hasDatabaseURL reports whether a variable such as DATABASE_URL replaces the chart's database settings.
func (i Instance) hasDatabaseURL() bool {
	isURLVariable := func(key string) bool { return key == "DATABASE_URL" || key == "MAIN_DATABASE_URL" }
	return slices.ContainsFunc(i.Leaves(), func(leaf values.Leaf) bool {
		return slices.ContainsFunc(leaf.Path, isURLVariable)
	})
}

// clickHouseDatabases returns the name of the instance's database in ClickHouse, if it has one that is known.
func (i Instance) clickHouseDatabases() []string {
	if !derive.ClickHouseConfigured(i.Effective) {
		return nil
	}

	path := values.Path{"global", "clickhouse", "main", "database"}
	if i.Partial && i.Origin(path).Kind != values.FreeForm {
		return nil // Only spec.chart.values is certain to win over the unread values.
	}
	return []string{textIn(i.Effective, path)}
}

// textIn returns a scalar value as text, or "" if there is none.
func textIn(effective values.Effective, path values.Path) string {
	value, found := effective.Lookup(path)
	if !found || value == nil || !values.IsScalar(value) {
		return ""
	}
	return fmt.Sprint(value)
}
