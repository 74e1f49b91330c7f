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

var placeholder = regexp.MustCompile(values.MarkStart + "[^" + values.MarkEnd + "]*" + values.MarkEnd)

// placeholderNotes say which ApplicationSets of the checked clusters have placeholders, and which
// of their fields those hide.
func (r *Fleet) placeholderNotes() []string {
	sets := map[string]bool{}
	fields := map[string]bool{}
	ofClusters := false
	seen := map[*unstructured.Unstructured]bool{}
	for _, e := range slices.Concat(r.entries...) {
		if e.Surveyed || e.Object == nil || seen[e.Object] || deploy.KindOf(e.Object) != argocd.KindApplicationSet ||
			!applicationset.NeedsCluster(e.Object.Object) {
			continue
		}

		seen[e.Object] = true
		expanded := e.ExpandApplicationSet()
		for _, generator := range expanded.Unknown {
			sets[e.Object.GetName()], ofClusters = true, ofClusters || strings.HasSuffix(generator, ".clusters")
		}

		for _, application := range expanded.Applications {
			for at, text := range values.All[string](application["spec"], nil) {
				if placeholder.MatchString(text) {
					fields[hiddenField(at)] = true
				}
			}
		}
	}

	if len(sets) == 0 {
		return nil
	}

	const listed = 5
	note := fmt.Sprintf(
		"ApplicationSets with placeholders: %d (%s); not checked: which Applications exist",
		len(sets),
		finding.List(slices.Sorted(maps.Keys(sets)), listed),
	)
	if len(fields) > 0 {
		note += ", and what depends on their " + finding.List(slices.Sorted(maps.Keys(fields)), 2*listed)
	}
	if ofClusters {
		note += "; " + gitops.RemedyListClusters
	}

	return []string{note}
}

// HelmNotes name the checked clusters whose charts Argo CD may render with either Helm.
func (r *Fleet) HelmNotes() []string {
	var notes []string
	byArgoCD := func(e *lint.Entry) bool { return e.Release != nil && e.Release.Applier == chartcheck.ArgoCD }
	for name, c := range r.clusters {
		if slices.ContainsFunc(c.Entries, byArgoCD) && c.resources.ArgoCDIsAmbiguous() {
			notes = append(
				notes,
				fmt.Sprintf(
					"Helm 4 is assumed for %s: the files install Argo CD both before and from 3.5; set argocd.version in .portcullis.yaml",
					cmp.Or(name, "the Applications"),
				),
			)
		}
	}
	return notes
}

// hiddenField names a field of an Application's spec, the same for one source as for several.
func hiddenField(at values.Path) string {
	if len(at) > 2 && at[0] == "sources" {
		at = append(values.Path{"source"}, at[2:]...)
	}
	depth := 2
	if len(at) > 2 && (at[1] == "helm" || at[1] == "kustomize") {
		depth = 3
	}
	return strings.Join(at[:min(len(at), depth)], ".")
}
