package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A database reads the files of only some of its other versions. Each case changes the image of a Deployment that
// mounts a claim at the given path.
func TestADatabaseImageThatCannotReadItsFilesIsAnError(t *testing.T) {
	database := func(image, mountPath string) Files {
		return serverWithVolumes{Image: image, Mounts: "{name: data, mountPath: " + mountPath + "}"}.Files()
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a new major version of PostgreSQL",
			Files:        database(Changed("postgres:16.4-alpine", "postgres:17.2-alpine"), "/var/lib/postgresql/data"),
			WantExitCode: 1,
			WantFindings: []string{"error DataFormatChanged"},
			WantMatch:    "db.yaml:13:.*pg_upgrade",
		},
		{
			Name: "refuses a new PostgreSQL major in the tag of an extension",
			Files: database(
				Changed("pgvector/pgvector:0.8.0-pg16", "pgvector/pgvector:0.8.0-pg17"),
				"/var/lib/postgresql/data",
			),
			WantExitCode: 1,
			WantFindings: []string{"error DataFormatChanged"},
		},
		{
			Name: "accepts a new major version of only the extension",
			Files: database(
				Changed("timescale/timescaledb:2.17.0-pg16", "timescale/timescaledb:3.0.0-pg16"),
				"/var/lib/postgresql/data",
			),
		},
		{
			Name:         "refuses a new PostgreSQL major with its claim at /data",
			Files:        database(Changed("postgres:16", "postgres:17"), "/data"),
			WantExitCode: 1,
			WantFindings: []string{"error DataFormatChanged"},
		},
		{
			Name:  "accepts a PostgreSQL image that only mounts backups",
			Files: database(Changed("postgres:16", "postgres:17"), "/backups"),
		},
		{
			Name: "accepts a new PostgreSQL major if an init container converts the files",
			Files: serverWithVolumes{
				Image:   Changed("postgres:16", "postgres:17"),
				Mounts:  "{name: data, mountPath: /var/lib/postgresql}",
				PodSpec: "initContainers: [{name: a, image: pgautoupgrade}]",
			}.Files(),
		},
		{
			Name:  "accepts the next series of MySQL",
			Files: database(Changed("mysql:8.0", "mysql:8.4"), "/var/lib/mysql"),
		},
		{
			Name:         "refuses a skipped series of MySQL",
			Files:        database(Changed("mysql:8.0.40", "mysql:9.1.0"), "/var/lib/mysql"),
			WantExitCode: 1,
			WantFindings: []string{"error DataFormatChanged"},
			WantOutput:   "upgrade to 8.4 first",
		},
		{
			Name:  "accepts an upgrade of MariaDB",
			Files: database(Changed("mariadb:10.6", "mariadb:11.4"), "/var/lib/mysql"),
		},
		{
			Name:         "refuses a downgrade of MariaDB",
			Files:        database(Changed("mariadb:11.4", "mariadb:10.6"), "/var/lib/mysql"),
			WantExitCode: 1,
			WantFindings: []string{"error DataFormatChanged"},
			WantOutput:   "the files cannot be downgraded",
		},
		{
			Name:  "accepts the next major version of MongoDB",
			Files: database(Changed("mongo:7", "mongo:8"), "/data/db"),
		},
		{
			Name:         "refuses a skipped major version of MongoDB",
			Files:        database(Changed("mongo:6", "mongo:8"), "/data/db"),
			WantExitCode: 1,
			WantFindings: []string{"error DataFormatChanged"},
			WantOutput:   "upgrade to 7.0 first",
		},
	})
}
