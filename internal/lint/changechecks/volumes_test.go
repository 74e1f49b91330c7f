package changechecks_test

import (
	"regexp"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestDataOnVolumes(t *testing.T) {
	server := func(image, mounts, more string) Files {
		return Manifests(Files{"apps/claim.yaml": Claim("data, namespace: web", "1Gi", ""), "apps/db.yaml": Object("apps/v1", "Deployment", "db, namespace: web", `spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers:
        - name: db
          image: '`+image+`'
          volumeMounts: [`+mounts+`]
      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}, {name: scratch, emptyDir: {}}]
      `+more)})
	}
	mounts := func(list string) Files { return server("app:1", list, "") }
	database := func(image, dir string) Files { return server(image, "{name: data, mountPath: "+dir+"}", "") }
	pgdata := func(mount, dir string) Files {
		files := database("postgres:16", mount)
		return files.With(Files{"apps/db.yaml": strings.Replace(files["apps/db.yaml"], "volumeMounts:", "env: [{name: PGDATA, value: "+dir+"}]\n          volumeMounts:", 1)})
	}
	const hidden, format = "warning DataLoss", "warning DataFormatChanged"
	expectOfChanges(t, map[string]expectation{
		"subPath added":          {mounts("{name: data, mountPath: /data<<|, subPath: db>>}"), hidden, `db.yaml:14:.*folder /db of claim data`},
		"subPath removed":        {mounts("{name: data, mountPath: /data<<, subPath: db|>>}"), hidden, `the data is in /db`},
		"subPath with its mount": {mounts("{name: data, mountPath: /data<<|/db, subPath: db>>}"), "", ""},
		"emptyDir instead":       {mounts("{name: <<data|scratch>>, mountPath: /data}"), hidden, `db.yaml:14:.*emptyDir`},
		"emptyDir inside":        {mounts("{name: data, mountPath: /data}<<|, {name: scratch, mountPath: /data/db}>>"), hidden, `at /data/db`},
		"emptyDir for a cache":   {mounts("{name: data, mountPath: /data}<<|, {name: scratch, mountPath: /data/cache}>>"), "", ""},
		"emptyDir beside":        {mounts("{name: data, mountPath: /data}<<|, {name: scratch, mountPath: /database}>>"), "", ""},
		"emptyDir for a deleted claim": {mounts("{name: data, mountPath: /data}").With(Files{
			"apps/claim.yaml": removed(Claim("data, namespace: web", "1Gi", "")),
			"apps/db.yaml": regexp.MustCompile(`persistentVolumeClaim: \{claimName: data\}`).
				ReplaceAllString(mounts("{name: data, mountPath: /data}")["apps/db.yaml"], "<<$0|emptyDir: {}>>"),
		}), "error DataLoss", ""},

		"data directory unmounted": {database("postgres:16", "<</var/lib/postgresql/data|/data>>"), hidden, `empty database in /var/lib/postgresql/data`},
		"PGDATA moves":             {pgdata("/data", "/data/<<a|b>>"), hidden, `its files are in folder /a of claim data`},
		"PGDATA moves with mount":  {pgdata("/<<data|srv>>", "/<<data|srv>>/a"), "", ""},

		"PostgreSQL major":      {database("postgres:<<16.4|17.2>>-alpine", "/var/lib/postgresql/data"), format, `db.yaml:13:.*pg_upgrade`},
		"PostgreSQL extension":  {database("pgvector/pgvector:0.8.0-pg<<16|17>>", "/var/lib/postgresql/data"), format, ""},
		"extension bumped":      {database("timescale/timescaledb:<<2.17|3.0>>.0-pg16", "/var/lib/postgresql/data"), "", ""},
		"PostgreSQL elsewhere":  {database("postgres:<<16|17>>", "/data"), format, ""},
		"PostgreSQL client":     {database("postgres:<<16|17>>", "/backups"), "", ""},
		"files converted":       {server("postgres:<<16|17>>", "{name: data, mountPath: /var/lib/postgresql}", "initContainers: [{name: a, image: pgautoupgrade}]"), "", ""},
		"MySQL next series":     {database("mysql:<<8.0|8.4>>", "/var/lib/mysql"), "", ""},
		"MySQL skips a series":  {database("mysql:<<8.0.40|9.1.0>>", "/var/lib/mysql"), format, `upgrade to 8.4 first`},
		"MariaDB upgrade":       {database("mariadb:<<10.6|11.4>>", "/var/lib/mysql"), "", ""},
		"MariaDB downgrade":     {database("mariadb:<<11.4|10.6>>", "/var/lib/mysql"), format, `cannot be downgraded`},
		"MongoDB next major":    {database("mongo:<<7|8>>", "/data/db"), "", ""},
		"MongoDB skips a major": {database("mongo:<<6|8>>", "/data/db"), format, `upgrade to 7.0 first`},
	})
}

// The law: if a workload goes on and no workload writes to a claim that it wrote to, a finding names that claim.
func TestClaimsThatAreLeftBehind(t *testing.T) {
	server := func(metadata, claim, mount string) string {
		return strings.Replace(PodOf("Deployment", metadata, "volumes: [{name: v, persistentVolumeClaim: {claimName: "+claim+"} }]"),
			"image: 'a:1'", "image: 'a:1', volumeMounts: ["+mount+"]", 1)
	}
	const mount, inWeb, kept = "{name: v, mountPath: /data}", ", namespace: web", ", annotations: {kustomize.toolkit.fluxcd.io/prune: disabled}"
	old, next := dataClaim(""), func(spec string) string { return Claim("next"+inWeb, "1Gi", spec) }
	apps := func(manifests string) Files { return fluxApps("prune: true", manifests) }
	unmounted, switched := server("a"+inWeb, "data", removed(mount)), server("a"+inWeb, "<<data|next>>", mount)
	perRelease := Claim("'{{ .Release.Name }}'"+keep, "1Gi", "") + server("'{{ .Release.Name }}'", "'{{ .Release.Name }}'", mount)
	set := func(mounts string) string {
		return strings.Replace(Database("db"+inWeb, "pg", "1Gi", ""), "image: 'pg'", "image: 'pg', volumeMounts: ["+mounts+"]", 1)
	}
	const template = "{name: data, mountPath: /data}"
	runStepCases(t, map[string]outcome{
		"unmounted":                 {apps(old + unmounted), atRisk, "no longer mounts claim data"},
		"another one writes":        {apps(old + unmounted + server("b"+inWeb, "data", mount)), "", ""},
		"another one reads":         {apps(old + unmounted + server("b"+inWeb, "data", "{name: v, mountPath: /data, readOnly: true}")), atRisk, ""},
		"namesake is mounted":       {apps(old + unmounted + server("b, namespace: default", "data", mount)), atRisk, ""},
		"at another path":           {apps(old + server("a"+inWeb, "data", "{name: v, mountPath: /<<data|srv>>}")), "", ""},
		"workload removed":          {apps(old + removed(server("a"+inWeb, "data", mount))), "", ""},
		"new claim":                 {apps(old + added(next("")) + switched), lost, "claim data.*PersistentVolumeClaim web/next is new and empty"},
		"new claim, old one shared": {apps(old + added(next("")) + switched + server("b"+inWeb, "data", mount)), atRisk, "is new and empty"},
		"claims swapped": {apps(old + next("") + strings.Replace(server("a"+inWeb, "<<data|next>>", mount+", {name: w, mountPath: /media}"),
			"volumes: [", "volumes: [{name: w, persistentVolumeClaim: {claimName: <<next|data>>} }, ", 1)), atRisk + ", " + atRisk, "it mounts claim next there"},
		"prepared claim":        {apps(old + next("") + switched), atRisk, ""},
		"name corrected":        {apps(old + server("a"+inWeb, "<<dtaa|data>>", mount)), "", ""},
		"cloned claim":          {apps(old + added(next("dataSource: {kind: PersistentVolumeClaim, name: data}")) + switched), "", ""},
		"claim with its volume": {apps(old + added(next("volumeName: nfs")) + switched), atRisk, ""},
		"copied at start": {apps(old + added(next("")) + strings.Replace(switched, "volumes: [",
			added("initContainers: [{name: cp, image: cp, volumeMounts: [{name: old, mountPath: /old}]}], ")+"volumes: ["+
				added("{name: old, persistentVolumeClaim: {claimName: data} }, "), 1)), "", ""},
		"renamed, same claim":            {apps(old + server("<<a|b>>"+inWeb, "data", mount)), "", ""},
		"other namespace":                {apps(Claim("data, namespace: <<web|default>>"+kept, "1Gi", "") + server("a, namespace: <<web|default>>", "data", mount)), lost, "default/data is new"},
		"release name":                   {Flux(perRelease, "<<|releaseName: shop>>"), lost, "Deployment web/shop starts without its data"},
		"Argo CD release name":           {Argo(strings.Replace(perRelease, keep, SyncOptions("Prune=false"), 1), "web", prune).With(Files{"apps/web.yaml": Application("web", "charts/web"+added(", helm: {releaseName: shop}"), prune)}), lost, "no longer mounts claim web"},
		"deleted and replaced":           {apps(removed(old) + added(next("")) + switched), lost, "keep it mounted: the annotation .* Deployment web/a starts without it"},
		"replaced, pruning off too late": {fluxApps("prune: <<true|false>>", removed(old)+added(next(""))+switched), lost + ", " + lost, "keep it mounted"},
		"other cluster": {Files{
			"root.yaml": strings.Replace(Application("web", "apps", prune), "in-cluster", "<<in-cluster|edge>>", 1), "apps/all.yaml": old + server("a"+inWeb, "data", mount),
		}, atRisk, "web/data is new and empty"},
		"claim template":       {apps(set(removed(template))), atRisk, "claim data-db-"},
		"becomes a Deployment": {apps("<<" + set(template) + "|" + strings.ReplaceAll(server("db"+inWeb, "data-db-0", mount), "a:1", "pg") + ">>"), "", ""},
		"loses its template":   {apps("<<" + set(template) + "|" + next("") + strings.ReplaceAll(server("db"+inWeb, "next", mount), "a:1", "pg") + ">>"), lost, "claim data-db-"},
	})
}
