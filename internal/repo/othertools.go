package repo

import (
	"cmp"
	"path"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// CauseOtherTool marks the Helm releases that are not checked because helmfile, Fleet or k3s installs them.
const CauseOtherTool finding.Cause = "release of another tool"

// helmTemplateCommand is suggested for rendering the release of a tool other than helmfile.
const helmTemplateCommand = "helm template CHART -f VALUES"

var (
	// topLevelKind matches the key that tells a Kubernetes manifest from the configuration of a tool.
	topLevelKind = regexp.MustCompile(`(?m)^kind:`)
	// fleetHelmSection matches the section of fleet.yaml that configures a chart.
	fleetHelmSection = regexp.MustCompile(`(?m)^helm:`)
	// helmfileSettings matches the keys that identify a helmfile with an unusual file name.
	helmfileSettings = regexp.MustCompile(`(?m)^(helmDefaults|repositories):`)
	// releaseField captures the key and the literal value in "- name: web", "- {name: web" or "namespace: shop".
	releaseField = regexp.MustCompile(`^(?:- +\{? *)?(name|namespace): *["']?([\w.-]+)`)
)

// findOtherToolReleases returns a document with a warning for each Helm release in a file of helmfile or Fleet.
// The checker cannot render these releases, and must not let them pass silently. It returns nil for any other file.
func findOtherToolReleases(file source) []*Document {
	text := string(file.text)

	switch {
	case isFleetFile(file.name, text):
		return fleetDocuments(file.name, text)
	case isHelmfile(file.name, text):
		return helmfileDocuments(file.name, text)
	default:
		return nil
	}
}

func isFleetFile(file, text string) bool {
	base := path.Base(file)
	hasFleetName := base == "fleet.yaml" || base == "fleet.yml"

	return hasFleetName && !topLevelKind.MatchString(text)
}

func isHelmfile(file, text string) bool {
	if !strings.Contains(text, "releases:") || topLevelKind.MatchString(text) {
		return false
	}

	return convention.IsHelmfile(file) || helmfileSettings.MatchString(text)
}

// fleetDocuments returns the release of a fleet.yaml, named after its folder, or nil if the file has no chart.
func fleetDocuments(file, text string) []*Document {
	match := fleetHelmSection.FindStringIndex(text)
	if match == nil {
		return nil
	}

	line := 1 + strings.Count(text[:match[0]], "\n")
	fault := otherToolFault("the Fleet release", helmTemplateCommand)

	return []*Document{{
		File:         file,
		OtherRelease: &types.NamespacedName{Name: path.Base(path.Dir(file))},
		Problem:      &Located{Position: startOfLine(file, line), Fault: fault},
	}}
}

// helmfileDocuments returns the releases of a helmfile, or nil if it has none.
func helmfileDocuments(file, text string) []*Document {
	releases := scanHelmfileReleases(text)
	if len(releases) == 0 {
		return nil
	}

	docs := make([]*Document, len(releases))
	for i, release := range releases {
		subject := "helmfile release " + cmp.Or(release.name, "with a templated name")
		fault := otherToolFault(subject, "helmfile template")

		docs[i] = &Document{
			File:         file,
			OtherRelease: &types.NamespacedName{Namespace: release.namespace, Name: cmp.Or(release.name, "{{ name }}")},
			Problem:      &Located{Position: startOfLine(file, release.line), Fault: fault},
		}
	}

	return docs
}

// otherToolFault warns that a release is not checked, and suggests piping its manifests into the checker.
func otherToolFault(subject, renderCommand string) finding.Fault {
	return finding.Fault{
		Severity:  finding.Warning,
		Code:      finding.NotBuilt,
		Unchecked: CauseOtherTool,
		Message:   subject + " is not checked",
		Fixes:     []finding.Fix{{Do: "run:", Copy: renderCommand + " | portcullis validate -"}},
	}
}

// helmfileRelease is one release of a helmfile. Its name or namespace is empty if a template computes the value.
type helmfileRelease struct {
	name      string
	namespace string
	line      int
}

// scanHelmfileReleases returns the items of each top-level "releases" list. It goes by indentation, because a
// helmfile may be a Go template that is not valid YAML:
//
//	releases:
//	{{ if .Values.web }}
//	  - name: web
//	    namespace: shop
//	{{ end }}
func scanHelmfileReleases(text string) []helmfileRelease {
	const noItem = -1

	var releases []helmfileRelease
	inReleases := false
	itemIndent := noItem

	for i, line := range strings.Split(text, "\n") {
		content := strings.TrimSpace(line)
		if content == "" || strings.HasPrefix(content, "#") || strings.HasPrefix(content, "{{") {
			continue
		}

		indent := len(line) - len(strings.TrimLeft(line, " "))
		isItem := content == "-" || strings.HasPrefix(content, "- ")

		// A top-level key starts or ends the list.
		if indent == 0 && !isItem {
			inReleases = strings.HasPrefix(content, "releases:")
			itemIndent = noItem
		}

		// The first item sets the indentation of the releases. Deeper items belong to nested lists.
		isAtReleaseLevel := itemIndent == noItem || indent == itemIndent
		if inReleases && isItem && isAtReleaseLevel {
			itemIndent = indent
			releases = append(releases, helmfileRelease{line: i + 1})
		}
		if itemIndent == noItem {
			continue
		}

		isFirstField := indent == itemIndent
		isLaterField := indent == itemIndent+len("- ") && !isItem
		if isFirstField || isLaterField {
			releases[len(releases)-1].readField(content)
		}
	}

	return releases
}

// readField sets the name or the namespace of the release if a line has one of them.
func (h *helmfileRelease) readField(line string) {
	match := releaseField.FindStringSubmatch(line)
	if match == nil {
		return
	}

	key, value := match[1], match[2]
	if key == "name" {
		h.name = value
	} else {
		h.namespace = value
	}
}
