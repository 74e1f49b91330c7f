package hazard

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// database is a server whose files on disk belong to one release series.
type database struct {
	name string
	// images are the last parts of its image names, and dirs are words in the paths where they keep their data.
	images, dirs []string
	// steps are the series that an upgrade cannot skip. With everyMajor, those are all major versions.
	steps      []series
	everyMajor bool
	// minors says that the minor version is a part of the series, and exact that the server opens
	// only files of its own series.
	minors, exact bool
}

type series [2]int

func databases() []database {
	return []database{
		{
			name:  "PostgreSQL",
			exact: true,
			dirs:  []string{"postgres", "pgdata", "pgsql"},
			images: []string{
				"postgres",
				"postgresql",
				"postgresql-repmgr",
				"postgis",
				"pgvector",
				"pgvecto-rs",
				"vchord-postgres",
				"timescaledb",
				"timescaledb-ha",
			},
		},
		{
			name:   "MySQL",
			images: []string{"mysql", "mysql-server"},
			dirs:   []string{"mysql"},
			minors: true,
			steps:  []series{{5, 7}, {8, 0}, {8, 4}},
		},
		{
			name:   "MariaDB",
			images: []string{"mariadb", "mariadb-galera"},
			dirs:   []string{"mysql", "mariadb"},
			minors: true,
		},
		{
			name:   "MongoDB",
			images: []string{"mongo", "mongodb", "mongodb-community-server"},
			dirs:   []string{"mongo", "/data/db"},
			minors: true,
			steps:  []series{{3, 6}, {4, 0}, {4, 2}, {4, 4}, {5, 0}, {6, 0}, {7, 0}, {8, 0}},
		},
		{
			name:       "Elasticsearch",
			images:     []string{"elasticsearch"},
			dirs:       []string{"elasticsearch"},
			minors:     true,
			everyMajor: true,
		},
		{
			name:       "OpenSearch",
			images:     []string{"opensearch"},
			dirs:       []string{"opensearch"},
			minors:     true,
			everyMajor: true,
		},
	}
}

var (
	leadingVersion = regexp.MustCompile(`^v?(\d{1,2})(?:\.(\d+))?(?:$|[.-])`)
	// Images of extensions have their own version first.
	postgresVersion = regexp.MustCompile(`(?:^|-)pg(\d+)()`)
	// A client has such a volume.
	notDatabaseFiles = regexp.MustCompile(`(?i)backup|dump|export|import|restore|archive|script|initdb|log|te?mp`)
)

// databaseOf returns the server of an image with its series. The minor version is -1 if the tag leaves it open.
func databaseOf(image string) (db database, version series, tag string) {
	image, _, _ = strings.Cut(image, "@")
	name, tag, _ := strings.Cut(path.Base(image), ":")
	all := databases()
	i := slices.IndexFunc(all, func(db database) bool { return slices.Contains(db.images, name) })
	found := postgresVersion.FindStringSubmatch(tag)
	if found == nil {
		found = leadingVersion.FindStringSubmatch(tag)
	}
	if i < 0 || found == nil {
		return database{}, series{}, ""
	}

	version = series{0, -1}
	version[0], _ = strconv.Atoi(found[1]) // The pattern allows only digits.
	if minor, err := strconv.Atoi(found[2]); err == nil && all[i].minors {
		version[1] = minor
	}

	return all[i], version, tag
}

// before reports whether a series is certainly older than another.
func (s series) before(other series) bool {
	return s[0] < other[0] || (s[0] == other[0] && s[1] >= 0 && s[1] < other[1])
}

// obstacle returns the remedy if the server cannot go from one series to another on the same files.
func (db database) obstacle(from, to series) string {
	const stepwise = "upgrade to %s first, in a change of its own"
	switch {
	case to.before(from):
		return "restore a dump into an empty volume: the files cannot be downgraded"
	case db.exact && from.before(to):
		return "run pg_upgrade, or restore a dump into an empty volume"
	case db.everyMajor && to[0] > from[0]+1:
		return fmt.Sprintf(stepwise, fmt.Sprintf("the latest %d.x", from[0]+1))
	}

	for _, step := range db.steps {
		if from.before(step) && step.before(to) {
			return fmt.Sprintf(stepwise, fmt.Sprintf("%d.%d", step[0], step[1]))
		}
	}

	return ""
}

// UnreadableFiles is a database server whose new version does not start on the files of the old one.
type UnreadableFiles struct {
	// Message is a predicate of the workload, and Remedy says what to do.
	Message, Remedy string
	// Path leads to the image in the new state.
	Path values.Path
}

// FindUnreadableFiles returns the database servers of a workload that an update starts on files which they cannot open.
func FindUnreadableFiles(before, after *unstructured.Unstructured) []UnreadableFiles {
	var out []UnreadableFiles
	for _, pair := range containerPairs(before, after) {
		db, from, oldTag := databaseOf(values.StringAt(pair[0].fields, "image"))
		image, _, _ := strings.Cut(values.StringAt(pair[1].fields, "image"), "@")
		next, to, _ := databaseOf(image)
		if db.name == "" || db.name != next.name || db.obstacle(from, to) == "" || upgradesFiles(after) {
			continue
		}
		if claim := db.keptClaim(pair[0], pair[1]); claim != "" {
			out = append(out, UnreadableFiles{
				Message: fmt.Sprintf(
					"runs %s on the files that %s wrote to claim %s, so the server does not start",
					path.Base(image),
					oldTag,
					claim,
				),
				Remedy: db.obstacle(from, to),
				Path:   slices.Concat(pair[1].path, values.Path{"image"}),
			})
		}
	}

	return out
}

// keptClaim returns the claim on which a server has its data before and after. A client with a
// volume for dumps has none.
func (db database) keptClaim(before, after container) string {
	dataDir := before.variable("PGDATA")
	if dataDir != "" && after.variable("PGDATA") != dataDir {
		return ""
	}

	for _, old := range before.mounts {
		named := slices.ContainsFunc(db.dirs, func(word string) bool { return strings.Contains(old.dir, word) })
		configured := strings.HasPrefix(dataDir+"/", old.dir+"/")
		// The server may get its directory from a file or from envFrom.
		likely := dataDir == "" && before.fields["command"] == nil && len(before.claims()) == 1 &&
			!notDatabaseFiles.MatchString(old.dir)
		if holdsFiles := named || configured || likely; old.claim == "" || old.readOnly || !holdsFiles {
			continue
		}
		if slices.ContainsFunc(after.mounts, func(m mount) bool {
			return m.claim == old.claim && m.subPath == old.subPath
		}) {
			return old.claim
		}
	}

	return ""
}

// dataDirectory returns where a PostgreSQL server keeps its files, or nothing if the manifest does not tell.
func (c container) dataDirectory() string {
	image := values.StringAt(c.fields, "image")
	db, version, _ := databaseOf(image)
	if dir := c.variable("PGDATA"); db.exact && path.IsAbs(dir) && !strings.Contains(dir, "$") {
		return path.Clean(dir)
	}

	// The official image has another default from version 18 on.
	official := db.exact && strings.HasPrefix(path.Base(image), "postgres:") && version[0] < 18
	setsVariable := slices.ContainsFunc(values.MapsAt(c.fields, "env"), func(v map[string]any) bool {
		return v["name"] == "PGDATA"
	})
	if !official || setsVariable || c.fields["envFrom"] != nil || c.fields["command"] != nil {
		return ""
	}

	return "/var/lib/postgresql/data"
}

// movedDataDirectory has no Message unless PostgreSQL keeps its claim, and creates a new database
// because it looks elsewhere.
func movedDataDirectory(before, after container) HiddenData {
	oldDir := before.dataDirectory()
	dir := after.dataDirectory()
	old, from := before.resolve(oldDir)
	next, to := after.resolve(dir)
	same := sameClaim(old.claim, next.claim) && from == to
	if oldDir == "" || dir == "" || old.claim == "" || same || !after.mountsClaim(old.claim) ||
		values.Unknown(from+to) {
		return HiddenData{}
	}

	return HiddenData{
		Message: fmt.Sprintf(
			"starts with an empty database in %s: its files are in folder %s of claim %s",
			dir,
			from,
			old.claim,
		),
		Remedy: "keep PGDATA and the mount as before",
		Claim:  old.claim,
		Paths: []values.Path{
			slices.Concat(after.path, values.Path{"env"}),
			slices.Concat(after.path, values.Path{"volumeMounts"}),
		},
	}
}

func (c container) variable(name string) string {
	for _, v := range values.MapsAt(c.fields, "env") {
		if v["name"] == name {
			return values.StringAt(v, "value")
		}
	}
	return ""
}

// upgradesFiles reports whether an init container seems to convert the files, as pgautoupgrade does.
func upgradesFiles(u *unstructured.Unstructured) bool {
	return slices.ContainsFunc(values.MapsAt(u.Object, podPath("initContainers")...), func(c map[string]any) bool {
		return strings.Contains(values.StringAt(c, "name")+values.StringAt(c, "image"), "upgrade")
	})
}
