package binding

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	mainDatabase = "main"
	inClickHouse = " in ClickHouse"
)

// databaseApps are the components of Rails that can each have a database of their own.
func databaseApps() []string { return append(railsApps(), "migrations") }

// readDatabases finds the databases of Rails. Settings names the component whose ClickHouse counts.
func (r *reader) readDatabases(settings string) {
	for name, server := range table(r.decode(settings, "click_house.yml.erb"), "production") {
		if at := address(values.StringAt(server, "url")); at.Host != "" {
			r.add(Database, name+inClickHouse, r.host(at.Hostname())+"/"+references.Text(values.At(server, "database")))
		}
	}
	for _, app := range databaseApps() {
		for name, db := range table(r.decode(app, "database.yml.erb"), "production") {
			place := r.database(values.At(db, "host"), values.At(db, "port"), values.At(db, "database"))
			if byURL := r.databaseURL(app, name, db); byURL != "" {
				r.set.Former[key(Database, name+" of "+app)] = place
				place = byURL
			}
			r.add(Database, name+" of "+app, place)
		}
		// Tables without a database of their own are in the main one.
		main := r.set.Places[key(Database, mainDatabase+" of "+app)]
		for _, name := range []string{"ci of " + app, "sec of " + app} {
			if main != "" && r.set.Places[key(Database, name)] == "" {
				r.add(Database, name, main)
				r.set.Former[key(Database, name)] = ""
			}
		}
	}
}

// databaseURL describes the database that a variable of a component lays over its settings. It is empty without one.
func (r *reader) databaseURL(app, name string, db any) string {
	variable := r.variable(app, strings.ToUpper(name)+"_DATABASE_URL")
	if variable == nil && name == mainDatabase {
		variable = r.variable(app, "DATABASE_URL")
	}
	if ref := table(variable, "valueFrom", "secretKeyRef"); ref != nil {
		return "the URL in " + mounted{secret: references.Text(ref["name"]), key: references.Text(ref["key"])}.secretKey()
	}
	if ref := table(variable, "valueFrom", "configMapKeyRef"); ref != nil {
		return "the URL in ConfigMap " + references.Text(ref["name"]) + ", key " + references.Text(ref["key"])
	}
	text := values.StringAt(variable, "value")
	at := serverAddress(text)
	switch {
	case text == "":
		return ""
	case at.Host == "": // It may hold a password.
		return "the URL in " + values.StringAt(variable, "name")
	}
	setting := func(name string) string { return references.Text(values.At(db, name)) }
	return r.database(at.Hostname(), cmp.Or(at.Port(), setting("port")), cmp.Or(strings.Trim(at.Path, "/"), setting("database")))
}

// variable returns the entry of env that the first container of a component to have one gets.
func (r *reader) variable(app, name string) map[string]any {
	for _, u := range r.objects {
		pod, isWorkload := references.PodOf(u)
		if !isWorkload || appOf(u) != app {
			continue
		}
		for _, container := range values.MapsAt(pod.Spec, "containers") {
			for _, variable := range slices.Backward(values.MapsAt(container, "env")) {
				if variable["name"] == name {
					return variable
				}
			}
		}
	}
	return nil
}

// poolerHost matches the names that PgBouncer's Services have by default, also under the common PostgreSQL operators.
var poolerHost = regexp.MustCompile(`(?i)pg-?bouncer|pooler`)

// IsPooler goes by the name and the port of a database server: PgBouncer listens on 6432, which a forwarded port often ends in.
func IsPooler(host, port string) bool {
	return poolerHost.MatchString(host) || strings.HasSuffix(port, "6432")
}

// bypassesPooler recognises the migrations, or the toolbox, leaving or joining the server of webservice under the same database name.
// GitLab recommends that they connect to PostgreSQL itself. For the toolbox, which makes the backups, the pooler must be evident.
func bypassesPooler(c Change, before, after Set) bool {
	name, app, _ := strings.Cut(c.Name, " of ")
	served := key(Database, name+" of webservice")
	if !sameDatabaseName(c) || app != "migrations" && app != "toolbox" {
		return false
	}
	for _, shared := range [][2]string{{c.From, before.Places[served]}, {c.To, after.Places[served]}} {
		server, _, _ := strings.Cut(shared[0], "/")
		if shared[0] == shared[1] && (app == "migrations" || IsPooler(server, server)) {
			return true
		}
	}
	return false
}

func sameDatabaseName(c Change) bool {
	_, from, known := strings.Cut(c.From, "/")
	_, to, _ := strings.Cut(c.To, "/")
	return known && from == to
}

// splitDatabases takes the names of bindings apart: the databases of Rails, the components that use them, and all others.
func splitDatabases(names []string) (databases, apps, others []string) {
	for _, name := range names {
		database, app, _ := strings.Cut(name, " of ")
		if slices.Contains(databaseApps(), app) {
			databases, apps = append(databases, database), append(apps, app)
		} else {
			others = append(others, name)
		}
	}
	slices.Sort(databases)
	slices.Sort(apps)
	return slices.Compact(databases), slices.Compact(apps), others
}

// databaseLabel leaves out what follows: ci and sec the main database, and the other components webservice.
func databaseLabel(names []string) string {
	databases, apps, others := splitDatabases(names)
	var labels []string
	if len(databases) > 0 {
		label := "the database"
		if !slices.Contains(databases, mainDatabase) {
			label = "the " + joinNames(databases) + " database"
		}
		if !slices.Contains(apps, "webservice") {
			label += " of " + joinNames(apps)
		}
		labels = append(labels, label)
	}
	for _, name := range others {
		labels = append(labels, "the database "+name)
	}
	return joinNames(labels)
}

func databaseEffect(changes []Change) string {
	effect := "an empty database is set up as a new installation"
	if !slices.ContainsFunc(changes, func(c Change) bool {
		return !strings.HasPrefix(c.Name, "ci of ") && !strings.HasPrefix(c.Name, "sec of ")
	}) {
		effect = "its tables stay in the old database"
	}
	if sameDatabaseName(changes[0]) {
		return "that is harmless for a pooler or another address of the same server; otherwise " + effect
	}
	return effect
}
