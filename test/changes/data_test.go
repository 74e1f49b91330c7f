package changes

import (
	"regexp"
	"testing"
)

// expectation names the findings of a run by severity and code, in their order, and a pattern that the output must have.
type expectation struct {
	files      Files
	want, text string
}

var severityAndCode = regexp.MustCompile(`(?m): (error|warning): .*\[(\w+)\]$`)

func (e expectation) check(t *testing.T, out string) {
	t.Helper()
	got := ""
	for _, found := range severityAndCode.FindAllStringSubmatch(out, -1) {
		if got != "" {
			got += ", "
		}
		got += found[1] + " " + found[2]
	}
	if got != e.want || !regexp.MustCompile(e.text).MatchString(out) {
		t.Errorf("got %q, want %q and /%s/\n%s", got, e.want, e.text, out)
	}
}

func expectOfChanges(t *testing.T, cases map[string]expectation) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, _ := Run(t, c.files.Write(t), "validate")
			c.check(t, out)
		})
	}
}

// manifests returns a cluster whose Kustomization apps applies some files.
func manifests(files Files) Files {
	return files.With(Files{
		"clusters/prod/sync.yaml": Cluster("prod") + Object("v1", "Namespace", "web", "") + Kustomization("apps", "./apps", "prune: true"),
	})
}

func TestDataOnVolumes(t *testing.T) {
	server := func(image, mounts, more string) Files {
		return manifests(Files{"apps/claim.yaml": Claim("data, namespace: web", "1Gi", ""), "apps/db.yaml": Object("apps/v1", "Deployment", "db, namespace: web", `spec:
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

func TestOperatorData(t *testing.T) {
	gone := func(apiVersion, kind, rest string) Files {
		return manifests(Files{"apps/all.yaml": Object("v1", "ConfigMap", "a, namespace: web", "") + removed(Object(apiVersion, kind, "db, namespace: web", rest))})
	}
	const kafka = "kafka.strimzi.io/v1"
	expectOfChanges(t, map[string]expectation{
		"CloudNativePG":        {gone("postgresql.cnpg.io/v1", "Cluster", "spec: {instances: 1}"), "error DataLoss", `Cluster web/db is deleted with the volumes`},
		"another Cluster kind": {gone("example.com/v1", "Cluster", "spec: {}"), "", ""},
		"Kafka deletes claims": {gone(kafka, "KafkaNodePool", "spec: {storage: {type: persistent-claim, deleteClaim: true}}"), "warning DataLoss", ""},
		"Kafka keeps claims":   {gone(kafka, "KafkaNodePool", "spec: {storage: {type: persistent-claim}}"), "", ""},
		"managed bucket":       {gone("s3.aws.upbound.io/v1beta1", "Bucket", "spec: {forProvider: {region: a}}"), "warning DataLoss", ""},
		"orphaned bucket":      {gone("s3.aws.upbound.io/v1beta1", "Bucket", "spec: {deletionPolicy: Orphan, forProvider: {region: a}}"), "", ""},
	})
}

func TestUnlistedManifests(t *testing.T) {
	settings := func(name string) string { return Object("v1", "ConfigMap", name+", namespace: web", "") }
	added := func(text string) string { return "<<|" + text + ">>" }
	flat := manifests(Files{"apps/kustomization.yaml": "resources:\n- old-b.yaml\n", "apps/old-b.yaml": settings("a")})
	nested := manifests(Files{
		"apps/kustomization.yaml": "resources:\n- ./a\n", "apps/a/kustomization.yaml": "resources: [all.yaml]\n", "apps/a/all.yaml": settings("a"),
		"apps/b/kustomization.yaml": added("resources: [all.yaml]\n"), "apps/b/all.yaml": added(settings("b") + settings("c")),
	})
	const unlisted = "warning ManifestNotListed"
	expectOfChanges(t, map[string]expectation{
		"file":             {flat.With(Files{"apps/b.yaml": added(settings("b") + settings("c"))}), unlisted, `apps/b.yaml:3:.*kustomization.yaml does not list it`},
		"file of the base": {flat.With(Files{"apps/b.yaml": settings("<<b|c>>")}), "", ""},
		"example":          {flat.With(Files{"apps/b.example.yaml": added(settings("b"))}), "", ""},
		"unrelated folder": {flat.With(Files{"apps/scripts/b.yaml": added(settings("b"))}), "", ""},
		"folder":           {nested, unlisted, `b is never applied`},
		"folder listed":    {nested.With(Files{"apps/kustomization.yaml": "resources:\n- ./a\n<<|- ./b/\n>>"}), "", ""},
		"Flux Kustomization": {manifests(Files{
			"apps/kustomization.yaml": "resources: [a/ks.yaml]\n", "apps/a/ks.yaml": Kustomization("a", "./apps/a/app", "prune: true"), "apps/a/app/all.yaml": settings("a"),
			"apps/b/ks.yaml": added(Kustomization("b", "./apps/b/app", "prune: true")), "apps/b/app/all.yaml": added(settings("b")),
		}), unlisted, `b/ks.yaml is never applied`},
	})
}
