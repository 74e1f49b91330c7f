package fleet

import (
	"bytes"
	"io/fs"
	"path"
	"regexp"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// These patterns classify a file by its text, before the repository is loaded.
var (
	// kindPattern matches "kind:" at the start of a YAML line, or the key "kind" in JSON.
	kindPattern = regexp.MustCompile(`(?m)^kind:|"kind"`)

	// operatorAPIPattern matches an API version of the operator, as in "apiVersion: apps.gitlab.com/v2alpha1".
	operatorAPIPattern = regexp.MustCompile(
		`apiVersion"?: *"?(apps\.gitlab\.com|harbor\.harbor-operator\.io|portcullis\.dev)/`)

	// crossFilePattern matches signs that other files are involved: a mention of Flux or Argo CD,
	// a variable such as ${DOMAIN}, a ConfigMap or a Secret.
	crossFilePattern = regexp.MustCompile(`fluxcd|argoproj|\$\{|kind: *(ConfigMap|Secret)\b`)
)

// maxSearchedEntries is the size of a folder outside Git that can be loaded in about half a second.
const maxSearchedEntries = 2000

// MayBeUsed reports whether an overlay, a chart or a release may use a file. Such a file cannot be checked by
// itself, so the caller has to load the repository around it. It returns false for a file that cannot be read.
func MayBeUsed(files fs.FS, name string, isGitCheckout bool) bool {
	text, err := fs.ReadFile(files, name)
	if err != nil {
		return false
	}

	if isInOverlayOrChart(files, name) {
		return true
	}

	// Outside Git, the working directory may be a home folder. Searching it is not worthwhile for a complete manifest,
	// nor for a broken file among very many others, although a generator could read such a file as plain text.
	if !isGitCheckout {
		isBrokenAmongMany := isInvalidYAML(name, text) && hasMoreEntriesThan(files, maxSearchedEntries)
		return !isManifest(text) && !isBrokenAmongMany
	}

	// Only the operator's own resources are usually complete without other files.
	if !isManifest(text) || !operatorAPIPattern.Match(text) {
		return true
	}

	return convention.IsPatch(name) || crossFilePattern.Match(text)
}

// IsChartFile reports whether a file belongs to a Helm chart. Such a file is not a manifest, even if it looks like one.
func IsChartFile(files fs.FS, name string) bool {
	chartFolder := lint.FindParentFolderWith(files, name, "Chart.yaml")

	// A chart at the root of the repository shares its folder with unrelated files.
	if chartFolder == "." {
		return lint.IsAtOrBelow(name, "templates", "Chart.yaml")
	}

	return chartFolder != ""
}

// isManifest reports whether text looks like a Kubernetes manifest, as opposed to a values file, for example.
func isManifest(text []byte) bool {
	return bytes.Contains(text, []byte("apiVersion")) && kindPattern.Match(text)
}

// isInvalidYAML reports whether a file is named like YAML or JSON, and cannot be parsed. A template does not count,
// because the resource that reads it may need no YAML.
func isInvalidYAML(name string, text []byte) bool {
	isNamedLikeYAML := slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(name))
	isTemplate := bytes.Contains(text, []byte("{{")) || bytes.Contains(text, []byte("{%"))
	return isNamedLikeYAML && !isTemplate && repo.IsUnreadable(text)
}

// hasMoreEntriesThan counts files and folders, and stops at the limit.
func hasMoreEntriesThan(files fs.FS, limit int) bool {
	count := 0
	_ = fs.WalkDir(files, ".", func(string, fs.DirEntry, error) error { // An unreadable folder is not loaded either.
		if count++; count > limit {
			return fs.SkipAll
		}
		return nil
	})
	return count > limit
}

func isInOverlayOrChart(files fs.FS, name string) bool {
	markers := append(konfig.RecognizedKustomizationFileNames(), "Chart.yaml")
	return lint.FindParentFolderWith(files, name, markers...) != ""
}

func isKustomizationFile(name string) bool {
	return slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(name))
}
