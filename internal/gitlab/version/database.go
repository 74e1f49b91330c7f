package version

import "strings"

// AnnotationUseDatabaseOf lets a new GitLabCore take over the database of another GitLabCore in its namespace, for
// example after a rename. The value is the name of the other GitLabCore.
const AnnotationUseDatabaseOf = "operator.gitlab.com/use-database-of"

// RecordOwner returns the name of the GitLabCore that a version record belongs to, such as "gitlab" for the ConfigMap
// "gitlab-version-record". It is the inverse of RecordName.
func RecordOwner(configMapName string) (owner string, isRecord bool) {
	return strings.CutSuffix(configMapName, recordNameSuffix)
}
