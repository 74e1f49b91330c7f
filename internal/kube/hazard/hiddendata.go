package hazard

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// HiddenData describes an update after which a container no longer finds its files. The files are still in their
// PersistentVolumeClaim, but the container looks elsewhere, for example because the subPath of a mount has changed.
type HiddenData struct {
	// Message describes the effect. It continues a sentence that starts with the workload's name.
	Message string
	// Remedy says how to keep the files in use.
	Remedy string
	// Claim is the claim that holds the files, or a pattern such as "data-db-*" for the claims of a StatefulSet.
	Claim string
	// Unmounted is true if the container no longer mounts the claim anywhere.
	Unmounted bool
	// Replacement is the claim that takes the place of an unmounted claim, if there is one.
	Replacement string
	// Paths lead to the fields of the updated workload that may be the cause, the likeliest first.
	Paths []values.Path
}

// disposableDirPattern matches directories whose files are not worth keeping, such as "/tmp" or "/var/cache".
var disposableDirPattern = regexp.MustCompile(
	`(?i)(^|[/._-])(te?mp|caches?|logs?|run|sockets?|transcodes?|shm)([/._-]|$)`,
)

// FindHiddenData finds the directories of a workload that an update moves away from their claim, or to another folder
// of that claim. It reports each claim at most once.
// Pass false for sameNamespace if the workload moves to another namespace or cluster, where it has other claims.
func FindHiddenData(before, after *unstructured.Unstructured, sameNamespace bool) []HiddenData {
	var candidates []HiddenData
	for _, pair := range pairContainers(before, after) {
		// New mounts are checked too, because they can cover a subdirectory of an old mount.
		for _, m := range slices.Concat(pair.before.mounts, pair.after.mounts) {
			if hidden, found := checkDirectory(m.dir, pair, sameNamespace); found {
				candidates = append(candidates, hidden)
			}
		}

		if sameNamespace && !hasUpgradeInitContainer(after) {
			if hidden, found := checkPostgresDataDir(pair); found {
				candidates = append(candidates, hidden)
			}
		}
	}

	var results []HiddenData
	reportedClaims := map[string]bool{}
	for _, hidden := range candidates {
		// An init container that mounts the old claim probably copies the files to the new claim.
		isCopied := sameNamespace && hidden.Replacement != "" && isMountedByInitContainer(after, hidden.Claim)
		if !isCopied && !reportedClaims[hidden.Claim] {
			reportedClaims[hidden.Claim] = true
			results = append(results, hidden)
		}
	}
	return results
}

// checkDirectory compares where a directory of a container is stored before and after the update.
// It returns false if the directory keeps its files, or had no files worth keeping.
func checkDirectory(dir string, pair containerPair, sameNamespace bool) (HiddenData, bool) {
	oldMount, oldFolder := pair.before.findMount(dir)
	newMount, newFolder := pair.after.findMount(dir)
	if !oldMount.isWritableClaim() || disposableDirPattern.MatchString(dir) {
		return HiddenData{}, false
	}
	// Names that contain an unresolved variable cannot be compared.
	if values.Unknown(oldMount.claim + newMount.claim + oldFolder + newFolder) {
		return HiddenData{}, false
	}

	hidden := HiddenData{
		Claim:  oldMount.claim,
		Paths:  []values.Path{newMount.path, newMount.volumePath},
		Remedy: "mount the claim there as before",
	}
	keepsClaim := isSameClaim(newMount.claim, oldMount.claim)

	switch {
	case newMount.isEphemeral:
		hidden.Message = fmt.Sprintf(
			"mounts an emptyDir or ephemeral volume at %s, which hides the data of claim %s and is lost with each pod",
			dir, oldMount.claim,
		)

	case !sameNamespace || !pair.after.mountsClaim(oldMount.claim):
		hidden.Message = fmt.Sprintf("starts without its data at %s: it no longer mounts claim %s", dir, oldMount.claim)
		hidden.Unmounted = true
		hidden.Replacement = newMount.claim
		hidden.Paths = append(hidden.Paths, pair.after.fieldPath("volumeMounts"))

	case newMount.claim != "" && !keepsClaim && pair.before.mountsClaim(newMount.claim):
		// The container still has both claims, but they have changed places.
		hidden.Message = fmt.Sprintf(
			"starts without its data at %s: it mounts claim %s there, and the data is in claim %s",
			dir, newMount.claim, oldMount.claim,
		)

	case keepsClaim && oldFolder != newFolder:
		hidden.Message = fmt.Sprintf(
			"starts without its data at %s: the mount now selects folder %s of claim %s, and the data is in %s",
			dir, newFolder, oldMount.claim, oldFolder,
		)
		hidden.Remedy = "keep the old mountPath and subPath"
		subPathField := slices.Concat(newMount.path, values.Path{"subPath"})
		hidden.Paths = slices.Insert(hidden.Paths, 0, subPathField)

	default:
		return HiddenData{}, false
	}

	return hidden, true
}

// checkPostgresDataDir reports a PostgreSQL server that still mounts its claim, but looks for its files elsewhere.
// Such a server creates a new, empty database.
func checkPostgresDataDir(pair containerPair) (HiddenData, bool) {
	oldDir := postgresDataDir(pair.before)
	newDir := postgresDataDir(pair.after)
	if oldDir == "" || newDir == "" {
		return HiddenData{}, false
	}

	oldMount, oldFolder := pair.before.findMount(oldDir)
	if oldMount.claim == "" || !pair.after.mountsClaim(oldMount.claim) {
		return HiddenData{}, false
	}

	newMount, newFolder := pair.after.findMount(newDir)
	isSameLocation := isSameClaim(oldMount.claim, newMount.claim) && oldFolder == newFolder
	if isSameLocation || values.Unknown(oldFolder+newFolder) {
		return HiddenData{}, false
	}

	message := fmt.Sprintf("starts with an empty database in %s: its files are in folder %s of claim %s",
		newDir, oldFolder, oldMount.claim)
	return HiddenData{
		Message: message,
		Remedy:  "keep PGDATA and the mount as before",
		Claim:   oldMount.claim,
		Paths:   []values.Path{pair.after.fieldPath("env"), pair.after.fieldPath("volumeMounts")},
	}, true
}

// postgresDataDir returns the directory in which a PostgreSQL container keeps its files.
// It returns "" for other containers, and if the manifest does not determine the directory.
func postgresDataDir(server container) string {
	image, isDatabase := parseDatabaseImage(server.image())
	if !isDatabase || image.database.name != postgreSQL {
		return ""
	}

	configuredDir := server.envValue("PGDATA")
	if path.IsAbs(configuredDir) && !strings.Contains(configuredDir, "$") {
		return path.Clean(configuredDir)
	}

	// Only the default of the official image is known, and that default changed in version 18.
	const defaultChangedIn = 18
	isOfficialImage := strings.HasPrefix(path.Base(server.image()), "postgres:")
	if !isOfficialImage || image.series.major >= defaultChangedIn || mayOverrideDataDir(server) {
		return ""
	}
	return "/var/lib/postgresql/data"
}

func mayOverrideDataDir(server container) bool {
	for _, variable := range values.MapsAt(server.fields, "env") {
		if variable["name"] == "PGDATA" {
			return true
		}
	}
	return server.fields["envFrom"] != nil || server.fields["command"] != nil
}

func isMountedByInitContainer(workload *unstructured.Unstructured, claim string) bool {
	initContainers := readContainers(workload, "initContainers")
	return slices.ContainsFunc(initContainers, func(c container) bool { return c.mountsClaim(claim) })
}
