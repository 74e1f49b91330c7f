package version

import "strings"

// AnnotationUseDatabaseOf on a new GitLabCore names the GitLabCore of its namespace whose recorded
// database it is meant to use.
const AnnotationUseDatabaseOf = "operator.gitlab.com/use-database-of"

// RecordOwner is the inverse of RecordName.
func RecordOwner(configMap string) (string, bool) {
	return strings.CutSuffix(configMap, RecordName(""))
}
