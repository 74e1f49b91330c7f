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

const mainDatabase = "main"

func databaseOf(component, name string) ID {
	return ID{Kind: Database, Name: name, Component: component}
}

// databaseApps are the components of Rails that can each have a database of their own.
func databaseApps() []string { return append(railsApps(), layout.Migrations) }

// readDatabases finds the databases of Rails. Settings names the component whose ClickHouse counts.
func (r *reader) readDatabases(settings string) {
	for name, server := range table(r.decode(settings, layout.ClickHouseSettings), "production") {
		if at := address(values.StringAt(server, "url")); at.Host != "" {
			r.addPlace(databaseOf(clickHouse, name), Place{
				Type:     typeServer,
				Host:     r.host(at.Hostname()),
				Database: references.Text(values.At(server, "database")),
			})
		}
	}

	for _, app := range databaseApps() {
		for name, db := range table(r.decode(app, layout.DatabaseSettings), "production") {
			place := r.database(values.At(db, "host"), values.At(db, "port"), values.At(db, "database"))
			if byURL := r.databaseURL(app, name, db); !byURL.IsZero() {
				r.set.coarsePlaces[databaseOf(app, name)] = place
				place = byURL
			}
			r.addPlace(databaseOf(app, name), place)
		}

		// Tables without a database of their own are in the main one.
		main := r.set.Places[databaseOf(app, mainDatabase)]
		for _, id := range []ID{databaseOf(app, "ci"), databaseOf(app, "sec")} {
			if !main.IsZero() && r.set.Places[id].IsZero() {
				r.addPlace(id, main)
				r.set.coarsePlaces[id] = Place{}
			}
		}
	}
}

// databaseURL returns the database that a variable of a component lays over its settings. It is zero without one.
func (r *reader) databaseURL(app, name string, db any) Place {
	variable := r.variable(app, strings.ToUpper(name)+"_DATABASE_URL")
	if variable == nil && name == mainDatabase {
		variable = r.variable(app, "DATABASE_URL")
	}
	if ref := table(variable, "valueFrom", "secretKeyRef"); ref != nil {
		return Place{Type: typeURLInSecret, Name: references.Text(ref["name"]), Key: references.Text(ref["key"])}
	}
	if ref := table(variable, "valueFrom", "configMapKeyRef"); ref != nil {
		return Place{Type: typeURLInConfigMap, Name: references.Text(ref["name"]), Key: references.Text(ref["key"])}
	}

	text := values.StringAt(variable, "value")
	at := serverAddress(text)
	switch {
	case text == "":
		return Place{}
	case at.Host == "": // It may hold a password.
		return Place{Type: typeURLInVariable, Name: values.StringAt(variable, "name")}
	}

	setting := func(name string) string { return references.Text(values.At(db, name)) }
	return r.database(
		at.Hostname(),
		cmp.Or(at.Port(), setting("port")),
		cmp.Or(strings.Trim(at.Path, "/"), setting("database")),
	)
}

// variable returns the entry of env that the first container of a component to have one gets.
func (r *reader) variable(app, name string) map[string]any {
	for _, u := range r.objects {
		pod, isWorkload := references.PodOf(u)
		if !isWorkload || layout.ComponentOf(u) != app {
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

// IsPooler goes by the name and the port of a database server: PgBouncer listens on 6432, which a
// forwarded port often ends in.
func IsPooler(host, port string) bool {
	return poolerHost.MatchString(host) || strings.HasSuffix(port, "6432")
}

// bypassesPooler recognises the migrations, or the toolbox, leaving or joining the server of
// webservice under the same database name. GitLab recommends that they connect to PostgreSQL
// itself. For the toolbox, which makes the backups, the pooler must be evident.
func bypassesPooler(c Change, before, after Set) bool {
	served := databaseOf(layout.Webservice, c.Name)
	if !sameDatabaseName(c) || (c.Component != layout.Migrations && c.Component != layout.Toolbox) {
		return false
	}
	for _, shared := range [][2]Place{{c.From, before.Places[served]}, {c.To, after.Places[served]}} {
		if shared[0] == shared[1] && (c.Component == layout.Migrations || IsPooler(shared[0].Host, shared[0].Port)) {
			return true
		}
	}
	return false
}

func sameDatabaseName(c Change) bool {
	return c.From.Type == typeServer && c.To.Type == typeServer && c.From.Database == c.To.Database
}

// databaseLabel leaves out what follows: ci and sec the main database, and the other components webservice.
func databaseLabel(changes []Change) string {
	var databases, apps, labels []string
	others := map[string]string{praefect: "of Praefect", registry: "of the registry", openBao: "of OpenBao"}
	for _, c := range changes {
		switch {
		case slices.Contains(databaseApps(), c.Component):
			databases = append(databases, c.Name)
			apps = append(apps, c.Component)
		case c.Component == clickHouse:
			labels = append(labels, "the database "+c.Name+" in ClickHouse")
		default:
			labels = append(labels, "the database "+others[c.Component])
		}
	}

	if len(databases) == 0 {
		return joinNames(labels)
	}

	slices.Sort(databases)
	slices.Sort(apps)
	label := "the database"
	if !slices.Contains(databases, mainDatabase) {
		label = "the " + joinNames(slices.Compact(databases)) + " database"
	}
	if !slices.Contains(apps, layout.Webservice) {
		label += " of " + joinNames(slices.Compact(apps))
	}

	return joinNames(append([]string{label}, labels...))
}

func databaseEffect(changes []Change) string {
	effect := "an empty database is set up as a new installation"
	if !slices.ContainsFunc(changes, func(c Change) bool { return c.Name != "ci" && c.Name != "sec" }) {
		effect = "its tables stay in the old database"
	}
	if sameDatabaseName(changes[0]) {
		return "unless this is a pooler or another address of the same server, " + effect
	}
	return effect
}
