package changechecks_test

import (
	"regexp"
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

		"PostgreSQL major":      {database("postgres:<<16.4|17.2>>-alpine", "/var/lib/postgresql/data"), format, `db.yaml:13:.*pg_upgrade`},
		"PostgreSQL extension":  {database("pgvector/pgvector:0.8.0-pg<<16|17>>", "/var/lib/postgresql/data"), format, ""},
		"extension bumped":      {database("timescale/timescaledb:<<2.17|3.0>>.0-pg16", "/var/lib/postgresql/data"), "", ""},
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
