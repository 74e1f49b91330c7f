package judge

import (
	"encoding/base64"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/test/flux"
)

var (
	// serverDefault matches a field and the value that the API server fills in, where an applier owns its parent as a
	// whole. Flux sends the empty structs of built-in kinds, and so owns more than it was given.
	serverDefault = regexp.MustCompile(strings.Join([]string{
		`\.volumeClaimTemplates\[\d+\]\.(apiVersion="v1"|kind=.*|` +
			`status\.phase="Pending"|spec\.volumeMode="Filesystem")$`,
		`^\.spec\.(strategy|updateStrategy)\.(type="RollingUpdate"|rollingUpdate\.\w+=("25%"|0|1))$`,
		`^\.spec\.(serviceName=""|finalizers\[0\]="kubernetes")$`,
		`\.ports\[\d+\]\.(protocol="TCP"|targetPort=\d+)$`,
		`\.fieldRef\.apiVersion="v1"$`,
		`\.substituteFrom\[\d+\]\.optional=false$`,
		`^\.spec\.template\.metadata\.labels\.(batch\.kubernetes\.io/)?(controller-uid|job-name)=`,
	}, "|"))
	// unowned matches the identity of an object, which no manager owns, and Argo CD's mark, which the isolation
	// changes.
	unowned = regexp.MustCompile(
		`^\.(apiVersion|kind|metadata\.(name|namespace|annotations\.argocd\.argoproj\.io/tracking-id))$`,
	)
	// ownVersion matches the version of a chart, and not those of its dependencies.
	ownVersion = regexp.MustCompile(`(?m)(^|^\{.*?[ ,])version: [^\s,}]+`)
	// history matches templates whose output depends on more than the files. A build renders them as a first install.
	history = regexp.MustCompile(`ARGOCD_APP_REVISION|` +
		`\{\{[^}]*(\.Release\.(Revision|IsInstall|IsUpgrade)|\bnow\b|\brand[A-Z]|\buuidv4\b|\blookup\b)`)
)

// Differences lists how built objects differ from those that were applied. Of an object that several owners apply, any
// one may have come last.
func Differences(built []map[string]any, applied map[string]map[string]any) []string {
	closest := map[string][]string{}
	for _, fields := range built {
		o := object(fields)
		var differences []string
		if sentFields, ok := applied[o.id()]; !ok {
			differences = []string{o.id() + " is built, but was not applied"}
		} else if len(sentFields) > 0 {
			differences = fieldDifferences(o.id(), leaves(o), leaves(sentFields))
		}
		if other, seen := closest[o.id()]; !seen || len(differences) < len(other) {
			closest[o.id()] = differences
		}
	}

	found := slices.Concat(slices.Collect(maps.Values(closest))...)
	for id, fields := range applied {
		if _, seen := closest[id]; !seen && fields != nil {
			found = append(found, id+" was applied, but is not built")
		}
	}

	slices.Sort(found)
	return found
}

// AppliedByHand says whether an object is a root Application or ApplicationSet of a revision, which no controller
// applies.
func AppliedByHand(built map[string]any, state State, revision flux.Files) bool {
	id := object(built).id()
	_, applied := state.Applied[id]
	return !applied && slices.ContainsFunc(argoRoots(revision), func(root document) bool { return root.id() == id })
}

// fieldDifferences compares the leaves of one object, apart from those that the API server fills in.
func fieldDifferences(id string, built, applied map[string]string) []string {
	var found []string
	both := maps.Clone(built)
	maps.Copy(both, applied)
	for field := range both {
		if built[field] == applied[field] || unowned.MatchString(field) {
			continue
		}
		if built[field] == "" && serverDefault.MatchString(field+"="+applied[field]) {
			continue
		}
		found = append(found,
			fmt.Sprintf("%s: %s is built as [%s], and was applied as [%s]", id, field, built[field], applied[field]))
	}
	return found
}

// leaves returns the scalars of an object by their paths. The stringData of a Secret counts as its data.
func leaves(o object) map[string]string {
	found := map[string]string{}
	var walk func(at string, value any)
	walk = func(at string, value any) {
		switch value := value.(type) {
		case map[string]any:
			for key, child := range value {
				walk(at+"."+key, child)
			}
		case []any:
			for i, child := range value {
				walk(fmt.Sprintf("%s[%d]", at, i), child)
			}
		case string:
			if key, ok := strings.CutPrefix(at, ".stringData."); ok {
				at = ".data." + key
				value = base64.StdEncoding.EncodeToString([]byte(value))
			}
			found[at] = fmt.Sprintf("%q", value)
		case nil:
		default:
			found[at] = fmt.Sprint(value)
		}
	}

	walk("", map[string]any(o))
	return found
}

// DependsOnHistory says whether a new cluster would get other objects than one that ran the old revision: a template
// reads the revision or the clock, or a chart in Git changes without a new version.
func (s Scenario) DependsOnHistory() bool {
	for _, files := range []flux.Files{s.Old, s.New, s.Published} {
		if slices.ContainsFunc(slices.Collect(maps.Values(files)), history.MatchString) {
			return true
		}
	}
	return s.KeepsChartVersion()
}

// KeepsChartVersion says whether a chart in Git changes without a new version, so that a running Flux does not package
// it.
func (s Scenario) KeepsChartVersion() bool {
	for name, text := range s.New {
		if path.Base(name) != "Chart.yaml" || s.Old[name] == "" {
			continue
		}
		if ownVersion.FindString(s.Old[name]) != ownVersion.FindString(text) {
			continue
		}
		outside := func(file, _ string) bool { return !within(file, []string{path.Dir(name)}) }
		before := maps.Clone(s.Old)
		after := maps.Clone(s.New)
		maps.DeleteFunc(before, outside)
		maps.DeleteFunc(after, outside)
		if !maps.Equal(before, after) {
			return true
		}
	}
	return false
}
