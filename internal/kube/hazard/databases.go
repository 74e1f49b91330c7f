package hazard

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// UnreadableFiles describes an image update after which a database server cannot open its existing data files.
// For example, PostgreSQL 17 does not start on a volume that PostgreSQL 16 wrote.
type UnreadableFiles struct {
	// Message describes the failure. It continues a sentence that starts with the workload's name.
	Message string
	// Remedy says how to reach the new version safely.
	Remedy string
	// Path leads to the image in the updated workload.
	Path values.Path
}

// FindUnreadableFiles finds the database containers of a workload that keep their volume, but change to a version
// that cannot open the files on it.
func FindUnreadableFiles(before, after *unstructured.Unstructured) []UnreadableFiles {
	var found []UnreadableFiles
	for _, pair := range pairContainers(before, after) {
		oldImage, wasDatabase := parseDatabaseImage(pair.before.image())
		newImage, isDatabase := parseDatabaseImage(pair.after.image())
		if !wasDatabase || !isDatabase || oldImage.database.name != newImage.database.name {
			continue
		}

		remedy := oldImage.database.migrationAdvice(oldImage.series, newImage.series)
		if remedy == "" || hasUpgradeInitContainer(after) {
			continue
		}
		claim := oldImage.database.reusedDataClaim(pair.before, pair.after)
		if claim == "" {
			continue
		}

		message := fmt.Sprintf("runs %s:%s on the files that %s wrote to claim %s, so the server does not start",
			newImage.name, newImage.tag, oldImage.tag, claim)
		found = append(found, UnreadableFiles{Message: message, Remedy: remedy, Path: pair.after.fieldPath("image")})
	}

	return found
}

// database says how to recognize a database server, and which version changes its data files allow.
type database struct {
	name string
	// images lists the server's image names without registry and path.
	images []string
	// dataDirHints lists substrings of the paths at which these images keep their data.
	dataDirHints []string
	// minorMatters is true if the minor version is part of the release series, as in MySQL 8.4.
	minorMatters bool
	// requiredSteps lists the series that an upgrade cannot skip, oldest first.
	requiredSteps []series
	// requiresEveryMajor is true if an upgrade cannot skip any major version.
	requiresEveryMajor bool
}

const postgreSQL = "PostgreSQL"

func knownDatabases() []database {
	return []database{
		{
			name: postgreSQL,
			images: []string{
				"postgres", "postgresql", "postgresql-repmgr", "postgis", "pgvector", "pgvecto-rs",
				"vchord-postgres", "timescaledb", "timescaledb-ha",
			},
			dataDirHints: []string{"postgres", "pgdata", "pgsql"},
		},
		{
			name:          "MySQL",
			images:        []string{"mysql", "mysql-server"},
			dataDirHints:  []string{"mysql"},
			minorMatters:  true,
			requiredSteps: []series{{5, 7}, {8, 0}, {8, 4}},
		},
		{
			name:         "MariaDB",
			images:       []string{"mariadb", "mariadb-galera"},
			dataDirHints: []string{"mysql", "mariadb"},
			minorMatters: true,
		},
		{
			name:          "MongoDB",
			images:        []string{"mongo", "mongodb", "mongodb-community-server"},
			dataDirHints:  []string{"mongo", "/data/db"},
			minorMatters:  true,
			requiredSteps: []series{{3, 6}, {4, 0}, {4, 2}, {4, 4}, {5, 0}, {6, 0}, {7, 0}, {8, 0}},
		},
		{
			name:               "Elasticsearch",
			images:             []string{"elasticsearch"},
			dataDirHints:       []string{"elasticsearch"},
			minorMatters:       true,
			requiresEveryMajor: true,
		},
		{
			name:               "OpenSearch",
			images:             []string{"opensearch"},
			dataDirHints:       []string{"opensearch"},
			minorMatters:       true,
			requiresEveryMajor: true,
		},
	}
}

// series is a line of releases that share a file format, such as PostgreSQL 16 or MySQL 8.4.
type series struct {
	major int
	minor int
}

// anyMinor is the minor version of a series if the image tag leaves it open, or if it does not matter.
const anyMinor = -1

// isOlderThan reports whether the series is certainly older than another series.
func (s series) isOlderThan(other series) bool {
	if s.major != other.major {
		return s.major < other.major
	}
	return s.minor != anyMinor && s.minor < other.minor
}

var (
	// leadingVersionPattern captures the major and the optional minor version of a tag such as "16.4-alpine".
	leadingVersionPattern = regexp.MustCompile(`^v?(\d{1,2})(?:\.(\d+))?(?:$|[.-])`)
	// postgresVersionPattern captures the 16 in "0.8.0-pg16". Images of extensions put their own version first.
	postgresVersionPattern = regexp.MustCompile(`(?:^|-)pg(\d+)`)
	// clientDirPattern matches directories such as "/backup", which suggest that the image is used as a client.
	clientDirPattern = regexp.MustCompile(`(?i)backup|dump|export|import|restore|archive|script|initdb|log|te?mp`)
)

// databaseImage is the parsed image reference of a known database server.
type databaseImage struct {
	// name is the image name without registry and path.
	name     string
	tag      string
	database database
	series   series
}

// parseDatabaseImage recognizes an image such as "mysql:8.4".
// It returns false if the image is not a known database, or if its tag has no version.
func parseDatabaseImage(reference string) (databaseImage, bool) {
	repository, tag, _ := object.SplitImage(reference)
	name := path.Base(repository)

	for _, db := range knownDatabases() {
		if slices.Contains(db.images, name) {
			version, ok := db.parseSeries(tag)
			return databaseImage{name: name, tag: tag, database: db, series: version}, ok
		}
	}
	return databaseImage{}, false
}

func (db database) parseSeries(tag string) (series, bool) {
	if match := postgresVersionPattern.FindStringSubmatch(tag); match != nil {
		major, _ := strconv.Atoi(match[1]) // The pattern allows only digits.
		return series{major: major, minor: anyMinor}, true
	}

	match := leadingVersionPattern.FindStringSubmatch(tag)
	if match == nil {
		return series{}, false
	}

	major, _ := strconv.Atoi(match[1]) // The pattern allows only digits.
	minor, err := strconv.Atoi(match[2])
	if err != nil || !db.minorMatters {
		minor = anyMinor
	}
	return series{major: major, minor: minor}, true
}

// migrationAdvice says how to move the data between two series. It returns "" if changing the image is enough.
func (db database) migrationAdvice(from, to series) string {
	switch {
	case to.isOlderThan(from):
		return "restore a dump into an empty volume: the files cannot be downgraded"
	case db.name == postgreSQL && from.isOlderThan(to):
		// PostgreSQL opens only the files of its own major version.
		return "run pg_upgrade, or restore a dump into an empty volume"
	case db.requiresEveryMajor && to.major > from.major+1:
		return fmt.Sprintf("upgrade to the latest %d.x first, in a change of its own", from.major+1)
	}

	for _, step := range db.requiredSteps {
		if from.isOlderThan(step) && step.isOlderThan(to) {
			return fmt.Sprintf("upgrade to %d.%d first, in a change of its own", step.major, step.minor)
		}
	}
	return ""
}

// reusedDataClaim returns the claim that holds the server's data files both before and after an update, or "".
func (db database) reusedDataClaim(before, after container) string {
	oldDataDir := before.envValue("PGDATA")
	if oldDataDir != "" && after.envValue("PGDATA") != oldDataDir {
		return ""
	}

	for _, oldMount := range before.mounts {
		if !oldMount.isWritableClaim() || !db.holdsDataFiles(before, oldMount.dir) {
			continue
		}
		isStillMounted := slices.ContainsFunc(after.mounts, func(newMount mount) bool {
			return newMount.claim == oldMount.claim && newMount.subPath == oldMount.subPath
		})
		if isStillMounted {
			return oldMount.claim
		}
	}
	return ""
}

// holdsDataFiles guesses whether a mounted directory holds the server's data files, rather than a client's dumps.
func (db database) holdsDataFiles(server container, mountDir string) bool {
	hasTypicalName := slices.ContainsFunc(db.dataDirHints, func(hint string) bool {
		return strings.Contains(mountDir, hint)
	})
	if hasTypicalName {
		return true
	}
	if dataDir := server.envValue("PGDATA"); dataDir != "" {
		return strings.HasPrefix(dataDir+"/", mountDir+"/")
	}

	// The server may get its directory from a file or from envFrom. Its only claim then probably holds the data.
	runsDefaultCommand := server.fields["command"] == nil
	return runsDefaultCommand && len(server.writableClaims()) == 1 && !clientDirPattern.MatchString(mountDir)
}

// hasUpgradeInitContainer reports whether an init container seems to convert the data files, as pgautoupgrade does.
func hasUpgradeInitContainer(workload *unstructured.Unstructured) bool {
	initContainers := values.MapsAt(workload.Object, podSpecPath("initContainers")...)
	return slices.ContainsFunc(initContainers, func(fields map[string]any) bool {
		nameAndImage := values.StringAt(fields, "name") + values.StringAt(fields, "image")
		return strings.Contains(nameAndImage, "upgrade")
	})
}
