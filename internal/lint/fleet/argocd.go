package fleet

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// placeholderPattern matches the marker that replaces an ApplicationSet parameter which only a live system knows,
// such as {{server}} of the clusters generator.
var placeholderPattern = regexp.MustCompile(values.MarkStart + "[^" + values.MarkEnd + "]*" + values.MarkEnd)

// HelmNotes returns a summary line for each cluster in which Argo CD may render charts with either Helm 3 or Helm 4.
func (f *Fleet) HelmNotes() []string {
	const format = "Helm 4 is assumed for %s: the files install Argo CD both before and from 3.5; " +
		"set argocd.version in .portcullis.yaml"

	var notes []string
	for name, cluster := range f.clusters {
		if slices.ContainsFunc(cluster.Entries, isArgoCDRelease) && cluster.resources.ArgoCDIsAmbiguous() {
			notes = append(notes, fmt.Sprintf(format, cmp.Or(name, "the Applications")))
		}
	}

	return notes
}

func isArgoCDRelease(entry *lint.Entry) bool {
	return entry.Release != nil && entry.Release.Applier == chartcheck.ArgoCD
}

// placeholderNotes returns a summary line about the ApplicationSets that could not be checked completely,
// because their generators need a live system. It returns nil if there are none.
func (f *Fleet) placeholderNotes() []string {
	summary := placeholderSummary{setNames: map[string]bool{}, fields: map[string]bool{}}

	// An ApplicationSet has one entry for each of its releases.
	seen := map[*unstructured.Unstructured]bool{}
	for _, entry := range f.allEntries() {
		resource := entry.Object
		if entry.Surveyed || resource == nil || seen[resource] {
			continue
		}

		if deploy.KindOf(resource) == argocd.KindApplicationSet && applicationset.NeedsCluster(resource.Object) {
			seen[resource] = true
			summary.add(resource.GetName(), entry.ExpandApplicationSet())
		}
	}

	if len(summary.setNames) == 0 {
		return nil
	}

	return []string{summary.note()}
}

// placeholderSummary collects the parts of ApplicationSets that are unknown without a live system.
type placeholderSummary struct {
	// setNames are the ApplicationSets with a generator whose results are unknown.
	setNames map[string]bool
	// fields are the fields of the generated Applications that contain a placeholder.
	fields map[string]bool
	// hasClustersGenerator is true if listing the clusters in the configuration would help.
	hasClustersGenerator bool
}

func (s *placeholderSummary) add(setName string, expansion applicationset.Expansion) {
	for _, generatorField := range expansion.Unknown {
		s.setNames[setName] = true
		if strings.HasSuffix(generatorField, ".clusters") {
			s.hasClustersGenerator = true
		}
	}

	for _, application := range expansion.Applications {
		for field, text := range values.All[string](application["spec"], nil) {
			if placeholderPattern.MatchString(text) {
				s.fields[shortFieldName(field)] = true
			}
		}
	}
}

func (s *placeholderSummary) note() string {
	const maxListedFields = 2 * maxListedNames

	names := slices.Sorted(maps.Keys(s.setNames))
	note := fmt.Sprintf("ApplicationSets with placeholders: %d (%s); not checked: which Applications exist",
		len(names), finding.List(names, maxListedNames))

	if len(s.fields) > 0 {
		fields := slices.Sorted(maps.Keys(s.fields))
		note += ", and what depends on their " + finding.List(fields, maxListedFields)
	}
	if s.hasClustersGenerator {
		note += "; " + gitops.RemedyListClusters
	}

	return note
}

// shortFieldName shortens a path in an Application's spec, so that similar fields are listed once.
// For example, sources[1].helm.valueFiles[0] becomes "source.helm.valueFiles".
func shortFieldName(field values.Path) string {
	if len(field) > 2 && field[0] == "sources" {
		field = append(values.Path{"source"}, field[2:]...)
	}
	if len(field) <= 2 {
		return strings.Join(field, ".")
	}

	// "source.helm" alone would not say which option is affected.
	if field[1] == "helm" || field[1] == "kustomize" {
		return strings.Join(field[:3], ".")
	}

	return strings.Join(field[:2], ".")
}
