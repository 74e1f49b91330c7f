package argosource

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// exampleCommit stands for the commit that Argo CD resolves a branch to. It is fixed, so that two
// revisions render the same.
const exampleCommit = "abcdef0123456789abcdef0123456789abcdef01"

// Expand replaces the variables of Argo CD's build environment. Any other variable becomes empty, as it does there.
func (s Source) Expand(application map[string]any, text string) string {
	if !strings.Contains(text, "$") {
		return text
	}

	spec := table(application["spec"])
	revision := s.text("targetRevision")
	if (s.text("chart") == "" && !remote.IsCommit(revision)) || revision == "" ||
		strings.ContainsAny(revision, "*^~<>= ") {
		revision = exampleCommit
	}

	variables := map[string]any{
		"ARGOCD_APP_NAME":                   table(application["metadata"])["name"],
		"ARGOCD_APP_NAMESPACE":              table(spec["destination"])["namespace"],
		"ARGOCD_APP_PROJECT_NAME":           spec["project"],
		"ARGOCD_APP_REVISION":               revision,
		"ARGOCD_APP_REVISION_SHORT":         revision[:min(len(revision), 7)],
		"ARGOCD_APP_REVISION_SHORT_8":       revision[:min(len(revision), 8)],
		"ARGOCD_APP_SOURCE_PATH":            s.Spec["path"],
		"ARGOCD_APP_SOURCE_REPO_URL":        s.Spec["repoURL"],
		"ARGOCD_APP_SOURCE_TARGET_REVISION": s.Spec["targetRevision"],
		"$":                                 "$",
	}
	// These are the names that os.Expand takes.
	return regexp.MustCompile(`\$([*#$@!?0-9-]|\{[^}]*\}|\w+)`).ReplaceAllStringFunc(text, func(found string) string {
		value, _ := variables[strings.Trim(found[1:], "{}")].(string)
		return value
	})
}

// UsesLatestCommit reports whether a source follows a Git branch or tag, and passes its commit to the build.
func (s Source) UsesLatestCommit() bool {
	if s.text("chart") != "" || s.IsOCI() || remote.IsCommit(s.text("targetRevision")) {
		return false
	}

	for _, setting := range values.All[string](s.Spec, nil) {
		if strings.Contains(setting, "$ARGOCD_APP_REVISION") || strings.Contains(setting, "${ARGOCD_APP_REVISION") {
			return true
		}
	}

	return false
}
