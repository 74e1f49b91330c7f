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

// CauseOtherTool is the cause of releases that helmfile, Fleet or the Helm controller of k3s install.
const CauseOtherTool finding.Cause = "release of another tool"

var (
	topLevelKind     = regexp.MustCompile(`(?m)^kind:`)
	fleetChart       = regexp.MustCompile(`(?m)^helm:`)
	helmfileSettings = regexp.MustCompile(`(?m)^(helmDefaults|repositories):`)
	releaseField     = regexp.MustCompile(`^(?:- +\{? *)?(name|namespace): *["']?([\w.-]+)`)
)

func otherToolFault(what, command string) finding.Fault {
	return finding.Fault{
		Severity:  finding.Warning,
		Code:      finding.NotBuilt,
		Unchecked: CauseOtherTool,
		Message:   what + " is not checked",
		Fixes:     []finding.Fix{{Do: "run:", Copy: command + " | portcullis validate -"}},
	}
}

// otherToolReleases returns a document for each release in a file of helmfile or Fleet. It reads
// lines, since a helmfile may be a template.
func otherToolReleases(s source) []*Document {
	var out []*Document
	add := func(line int, release types.NamespacedName, f finding.Fault) {
		out = append(out, &Document{
			File:         s.name,
			OtherRelease: &release,
			Problem:      &Located{Position{s.name, line, 1}, f},
		})
	}
	switch base, text := path.Base(s.name), string(s.text); {
	case (base == "fleet.yaml" || base == "fleet.yml") && !topLevelKind.MatchString(text):
		if at := fleetChart.FindStringIndex(text); at != nil {
			release := types.NamespacedName{Name: path.Base(path.Dir(s.name))}
			add(
				1+strings.Count(text[:at[0]], "\n"),
				release,
				otherToolFault("the Fleet release", "helm template CHART -f VALUES"),
			)
		}
	case strings.Contains(text, "releases:") && !topLevelKind.MatchString(text) && (convention.IsHelmfile(s.name) || helmfileSettings.MatchString(text)):
		for _, r := range helmfileReleases(text) {
			release := types.NamespacedName{Namespace: r.namespace, Name: cmp.Or(r.name, "{{ name }}")}
			add(
				r.line,
				release,
				otherToolFault("helmfile release "+cmp.Or(r.name, "with a templated name"), "helmfile template"),
			)
		}
	}

	return out
}

type helmfileRelease struct {
	name, namespace string
	line            int
}

// helmfileReleases returns the items of the top-level lists named releases.
func helmfileReleases(text string) []helmfileRelease {
	var out []helmfileRelease
	inList := false
	itemIndent := -1
	for i, line := range strings.Split(text, "\n") {
		content := strings.TrimSpace(line)
		indent := len(line) - len(strings.TrimLeft(line, " "))
		if content == "" || content[0] == '#' || strings.HasPrefix(content, "{{") {
			continue
		}

		isItem := content == "-" || strings.HasPrefix(content, "- ")
		if indent == 0 && !isItem {
			inList = strings.HasPrefix(content, "releases:")
			itemIndent = -1
		}
		if inList && isItem && (itemIndent < 0 || indent == itemIndent) {
			itemIndent, out = indent, append(out, helmfileRelease{line: i + 1})
		}

		ownField := indent == itemIndent || (indent == itemIndent+2 && !isItem)
		switch field := releaseField.FindStringSubmatch(content); {
		case field == nil || itemIndent < 0 || !ownField:
		case field[1] == "name":
			out[len(out)-1].name = field[2]
		default:
			out[len(out)-1].namespace = field[2]
		}
	}

	return out
}
