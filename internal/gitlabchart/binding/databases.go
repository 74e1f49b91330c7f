package binding

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The databases of Rails. The tables of ci and sec are in the main database unless they are configured separately.
const (
	mainDatabase = "main"
	ciDatabase   = "ci"
	secDatabase  = "sec"
)

const (
	defaultPostgreSQLPort = "5432"
	defaultPgBouncerPort  = "6432"
)

// poolerHost matches the default names of PgBouncer's Services, including those of common PostgreSQL operators.
var poolerHost = regexp.MustCompile(`(?i)pg-?bouncer|pooler`)

// readDatabases records the PostgreSQL databases that a Rails component connects to, so that Compare can warn when
// an update points the component at another database.
func (r *reader) readDatabases(app string) {
	for name, config := range r.productionSettings(app, layout.DatabaseSettings) {
		id := databaseID(app, name)
		place := r.databasePlace(values.At(config, "host"), values.At(config, "port"), values.At(config, "database"))
		if override := r.databaseFromEnv(app, name, config); !override.IsZero() {
			r.set.coarsePlaces[id] = place // The first record format ignored the variable.
			place = override
		}
		r.addByID(id, place)
	}

	mainPlace := r.set.Places[databaseID(app, mainDatabase)]
	if mainPlace.IsZero() {
		return
	}

	// Record the implied databases too, so that splitting one off from the main database counts as a move.
	for _, name := range []string{ciDatabase, secDatabase} {
		if id := databaseID(app, name); !r.hasBinding(id) {
			r.addByID(id, mainPlace)
			r.set.coarsePlaces[id] = Place{}
		}
	}
}

// readClickHouse records the ClickHouse databases in the configuration of a Rails component.
func (r *reader) readClickHouse(app string) {
	for name, server := range r.productionSettings(app, layout.ClickHouseSettings) {
		address := parseURL(values.StringAt(server, "url"))
		if address.Host == "" {
			continue
		}

		r.addByID(databaseID(clickHouse, name), Place{
			Type:     typeServer,
			Host:     r.normalizeHost(address.Hostname()),
			Database: references.ScalarText(values.At(server, "database")),
		})
	}
}

// databaseFromEnv returns the database that a variable such as DATABASE_URL or CI_DATABASE_URL selects in place of
// config, the entry in database.yml. It returns the zero Place if the component has no such variable.
func (r *reader) databaseFromEnv(app, name string, config any) Place {
	variable := r.findEnvVar(app, strings.ToUpper(name)+"_DATABASE_URL")
	if variable == nil && name == mainDatabase {
		variable = r.findEnvVar(app, "DATABASE_URL")
	}

	if ref := mapAt(variable, "valueFrom", "secretKeyRef"); ref != nil {
		return Place{
			Type: typeURLInSecret,
			Name: references.ScalarText(ref["name"]),
			Key:  references.ScalarText(ref["key"]),
		}
	}
	if ref := mapAt(variable, "valueFrom", "configMapKeyRef"); ref != nil {
		return Place{
			Type: typeURLInConfigMap,
			Name: references.ScalarText(ref["name"]),
			Key:  references.ScalarText(ref["key"]),
		}
	}

	rawURL := values.StringAt(variable, "value")
	if rawURL == "" {
		return Place{}
	}

	address := parseURLWithCredentials(rawURL)
	if address.Host == "" {
		// The text may hold a password, so only the name of the variable is recorded.
		return Place{Type: typeURLInVariable, Name: values.StringAt(variable, "name")}
	}

	port := cmp.Or(address.Port(), references.ScalarText(values.At(config, "port")))
	database := cmp.Or(strings.Trim(address.Path, "/"), references.ScalarText(values.At(config, "database")))
	return r.databasePlace(address.Hostname(), port, database)
}

// databasePlace returns the location of a PostgreSQL database, or the zero Place if the host is empty.
// Each argument may be a string or a number, as decoded from YAML.
func (r *reader) databasePlace(host, port, name any) Place {
	if references.ScalarText(host) == "" {
		return Place{}
	}

	return Place{
		Type:     typeServer,
		Host:     r.normalizeHost(references.ScalarText(host)),
		Port:     cmp.Or(references.ScalarText(port), defaultPostgreSQLPort),
		Database: references.ScalarText(name),
	}
}

func databaseID(component, name string) ID {
	return ID{Kind: Database, Name: name, Component: component}
}

// databaseApps returns the Rails components that can each be configured with their own database.
func databaseApps() []string {
	return append(railsApps(), layout.Migrations)
}

// IsPooler guesses whether a database address belongs to a connection pooler, as pgbouncer:6432 does.
// Any port that ends in 6432 counts, because a forwarded port often keeps those digits.
func IsPooler(host, port string) bool {
	return poolerHost.MatchString(host) || strings.HasSuffix(port, defaultPgBouncerPort)
}

// isPoolerBypass reports whether the migrations or the toolbox stop or start sharing the server of webservice, and
// keep the database name. That moves no data: GitLab recommends that both connect to PostgreSQL directly.
func isPoolerBypass(change Change, before, after Set) bool {
	if !keepsDatabaseName(change) {
		return false
	}

	webserviceDatabase := databaseID(layout.Webservice, change.Name)
	sharedBefore := change.From == before.Places[webserviceDatabase]
	sharedAfter := change.To == after.Places[webserviceDatabase]

	switch change.Component {
	case layout.Migrations:
		return sharedBefore || sharedAfter
	case layout.Toolbox:
		// The toolbox makes the backups, so the shared server must clearly be a pooler.
		leavesPooler := sharedBefore && IsPooler(change.From.Host, change.From.Port)
		joinsPooler := sharedAfter && IsPooler(change.To.Host, change.To.Port)
		return leavesPooler || joinsPooler
	}
	return false
}

func keepsDatabaseName(change Change) bool {
	return change.From.Type == typeServer && change.To.Type == typeServer && change.From.Database == change.To.Database
}

// databaseSubject names the changed databases in a message, such as "the sec database" or "the database of toolbox".
func databaseSubject(changes []Change) string {
	owners := map[string]string{praefect: "of Praefect", registry: "of the registry", openBao: "of OpenBao"}

	var railsDatabases, apps, subjects []string
	for _, change := range changes {
		switch {
		case slices.Contains(databaseApps(), change.Component):
			railsDatabases = append(railsDatabases, change.Name)
			apps = append(apps, change.Component)
		case change.Component == clickHouse:
			subjects = append(subjects, "the database "+change.Name+" in ClickHouse")
		default:
			subjects = append(subjects, "the database "+owners[change.Component])
		}
	}

	if len(railsDatabases) > 0 {
		subjects = slices.Insert(subjects, 0, railsDatabaseSubject(railsDatabases, apps))
	}
	return joinNames(subjects)
}

// railsDatabaseSubject names the changed databases of Rails in one phrase. The main database stands for all
// databases, and webservice for all components, because the others normally follow them.
func railsDatabaseSubject(databases, apps []string) string {
	slices.Sort(databases)
	slices.Sort(apps)

	subject := "the database"
	if !slices.Contains(databases, mainDatabase) {
		subject = "the " + joinNames(slices.Compact(databases)) + " database"
	}
	if !slices.Contains(apps, layout.Webservice) {
		subject += " of " + joinNames(slices.Compact(apps))
	}
	return subject
}

// databaseEffect explains the consequence of changing the databases without copying them first.
func databaseEffect(changes []Change) string {
	movesInstallation := slices.ContainsFunc(changes, func(change Change) bool {
		return change.Name != ciDatabase && change.Name != secDatabase
	})

	effect := "its tables stay in the old database"
	if movesInstallation {
		effect = "an empty database is set up as a new installation"
	}

	switch {
	case keepsDatabaseName(changes[0]):
		return "unless this is a pooler or another address of the same server, " + effect
	case !changes[0].Refused && isOfOneRailsApp(changes):
		return "unless this is a pooler's alias of the same database, " + changes[0].Component +
			" no longer finds GitLab's data"
	default:
		return effect
	}
}

// isOfOneRailsApp reports whether all changes belong to the same Rails component, other than the migrations.
func isOfOneRailsApp(changes []Change) bool {
	app := changes[0].Component
	isOfOtherComponent := func(change Change) bool { return change.Component != app }
	return slices.Contains(railsApps(), app) && !slices.ContainsFunc(changes, isOfOtherComponent)
}
