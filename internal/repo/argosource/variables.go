package argosource

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// exampleCommit takes the place of the commit that Argo CD resolves a branch to. It is constant, so that both
// revisions of a comparison render the same.
const exampleCommit = "abcdef0123456789abcdef0123456789abcdef01"

// variableReference matches the references that os.Expand accepts: $NAME, ${NAME}, and special names such as $$.
var variableReference = regexp.MustCompile(`\$([*#$@!?0-9-]|\{[^}]*\}|\w+)`)

// Expand replaces the variables of Argo CD's build environment, such as $ARGOCD_APP_NAME, in a text.
// As in Argo CD, any other variable becomes empty.
func (s Source) Expand(application map[string]any, text string) string {
	if !strings.Contains(text, "$") {
		return text
	}

	environment := s.buildEnvironment(application)
	return variableReference.ReplaceAllStringFunc(text, func(reference string) string {
		name := strings.Trim(strings.TrimPrefix(reference, "$"), "{}")
		return environment[name]
	})
}

func (s Source) buildEnvironment(application map[string]any) map[string]string {
	revision := s.resolvedRevision()
	return map[string]string{
		"ARGOCD_APP_NAME":                   applicationName(application),
		"ARGOCD_APP_NAMESPACE":              values.StringAt(application, "spec", "destination", "namespace"),
		"ARGOCD_APP_PROJECT_NAME":           values.StringAt(application, "spec", "project"),
		"ARGOCD_APP_REVISION":               revision,
		"ARGOCD_APP_REVISION_SHORT":         revision[:min(len(revision), 7)],
		"ARGOCD_APP_REVISION_SHORT_8":       revision[:min(len(revision), 8)],
		"ARGOCD_APP_SOURCE_PATH":            s.stringField("path"),
		"ARGOCD_APP_SOURCE_REPO_URL":        s.stringField("repoURL"),
		"ARGOCD_APP_SOURCE_TARGET_REVISION": s.stringField("targetRevision"),
		"$":                                 "$", // $$ escapes a dollar sign.
	}
}

// resolvedRevision returns the source's commit or exact chart version, and exampleCommit for a branch, tag or range.
func (s Source) resolvedRevision() string {
	revision := s.stringField("targetRevision")
	isRange := strings.ContainsAny(revision, "*^~<>= ")
	if revision == "" || isRange {
		return exampleCommit
	}

	isChartVersion := s.stringField("chart") != ""
	if isChartVersion || remote.IsCommit(revision) {
		return revision
	}
	return exampleCommit
}

// UsesLatestCommit reports whether a source follows a Git branch or tag, and passes the commit to its tool.
// Every new commit may then change the manifests.
func (s Source) UsesLatestCommit() bool {
	if !s.isGit() || remote.IsCommit(s.stringField("targetRevision")) {
		return false
	}

	for _, setting := range values.All[string](s.Spec, nil) {
		if strings.Contains(setting, "$ARGOCD_APP_REVISION") || strings.Contains(setting, "${ARGOCD_APP_REVISION") {
			return true
		}
	}
	return false
}
