package gitops

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// CauseGenerator groups what a placeholder keeps from being checked.
const CauseGenerator finding.Cause = "parameter of a generator"

// RemedyListClusters replaces the placeholders of a clusters generator.
const RemedyListClusters = "list the clusters under argocd.clusters in .portcullis.yaml"

// applicationSetReleases returns what the Applications of an ApplicationSet install, with the fields of its template.
func applicationSetReleases(u *unstructured.Unstructured, facts Facts) ([]Release, []finding.Fault) {
	expanded := Generated(u, facts)
	var out []Release
	var faults []finding.Fault
	names := map[string]int{}
	common := application{field: "spec.template.spec", facts: facts, generated: true, built: isBuilt(u, facts)}
	if expanded.UnknownClusters() > 0 {
		common.remedy = RemedyListClusters
	}
	for _, app := range generatedApplications(expanded, common) {
		name := app.resource.GetName()
		if names[name]++; names[name] == 2 && !app.assumed && !applicationset.HasMark(name) {
			faults = append(faults, chartcheck.Fault(finding.Error, finding.ManifestInvalid, "spec.template.metadata.name",
				fmt.Sprintf("gives several Applications the name %q, and Argo CD creates none of those", name)).
				Advise("add a parameter to the name that differs between them"))
		}
		releases, found := app.releases()
		for _, release := range releases {
			release.Application = name
			out = append(out, release)
		}
		faults = append(faults, slices.DeleteFunc(found, func(f finding.Fault) bool {
			return slices.ContainsFunc(faults, f.Equal)
		})...)
	}
	for i, object := range expanded.Applications {
		for _, p := range applicationset.Refusals(object) {
			if expanded.Partial[i] {
				p.Passes, p.Doubt = true, "the template patch may set more than is known here"
			}
			if !slices.Contains(expanded.Problems, p) {
				expanded.Problems = append(expanded.Problems, p)
			}
		}
	}
	for _, p := range expanded.Problems {
		f := chartcheck.Fault(finding.Error, finding.ManifestInvalid, p.Field, p.Message)
		if p.Doubt != "" {
			f = f.Lower(finding.Because(p.Doubt))
		} else if p.Passes {
			f = chartcheck.Fault(finding.Warning, finding.ManifestInvalid, p.Field, p.Message)
		}
		f.Lacking = strings.HasPrefix(p.Field, "spec.generators") || p.Field == "spec.template.metadata.name" // Values of a chart often fill these.
		if p.Limit {
			f.Code = finding.NotBuilt
		}
		if p.Remedy != "" {
			f.Code, f.Unchecked, f.Remedy = finding.NotBuilt, remote.Cause, p.Remedy
		}
		faults = append(faults, f.Advise(p.Fix))
	}
	return out, append(faults, leftOutOfRollout(u, expanded)...)
}

// generatedApplications returns those to check. One list of overrides often serves several environments, so an Application that may
// not exist and has no folder is left out, unless that leaves none.
func generatedApplications(expanded applicationset.Expansion, common application) []application {
	var out, unlikely []application
	for _, generated := range argosource.GeneratedBy(expanded, common.facts.Repository) {
		app := common
		app.resource = &unstructured.Unstructured{Object: generated.Object}
		app.assumed, app.partial, app.inferred = generated.Assumed, generated.Partial, generated.Inferred
		if !app.assumed && !values.Unknown(generated.Object["spec"]) {
			out = append(out, app)
			continue
		}
		app.sources = argosource.Of(generated.Object, app.facts.Repository)
		if app.assumed && slices.ContainsFunc(app.sources, func(s argosource.Source) bool {
			return s.Tree.Files != nil && !app.hasMark(s.Dir) && s.Tree.Lacks(s.Dir)
		}) {
			unlikely = append(unlikely, app)
		} else {
			out = append(out, app.perValueFile(expanded.Selectors)...)
		}
	}
	if len(out) == 0 && len(unlikely) == 1 {
		unlikely[0].assumed = false // Whatever the set generates fails.
	}
	if len(out) == 0 {
		return unlikely[max(0, len(unlikely)-1):]
	}
	return out
}

// perValueFile returns an Application for each file that a value file with placeholders matches, such as one per cluster.
func (a application) perValueFile(selectors applicationset.Selectors) []application {
	var out []application
	for _, source := range a.sources {
		from, _ := a.chart(source)
		optional := fields(source.Spec).sub("helm").is("ignoreMissingValueFiles")
		for _, name := range valueFileNames(source) {
			pattern, err := argoValues{application: a, source: source, from: from}.resolve(name)
			if err != nil || pattern.tree.Files == nil || !a.hasMark(pattern.name) {
				continue
			}
			for _, object := range a.bindValueFile(pattern, optional, selectors) {
				if !slices.ContainsFunc(out, func(other application) bool { return reflect.DeepEqual(other.resource.Object, object) }) {
					one := a
					one.resource = &unstructured.Unstructured{Object: object}
					one.assumed, one.inferred = true, true
					out = append(out, one)
				}
			}
		}
	}
	if len(out) == 0 {
		return []application{a}
	}
	return out
}

// bindValueFile returns the Application with the parameters of each file that a pattern matches.
func (a application) bindValueFile(pattern filePattern, optional bool, selectors applicationset.Selectors) []map[string]any {
	var out []map[string]any
	wildcard := applicationset.NewWildcard(pattern.name)
	for _, file := range argosource.MatchingValueFiles(pattern.tree, pattern.name, optional) {
		if object := wildcard.Bind(a.resource.Object, file); object != nil && !selectors.RuleOut(pattern.name, file) {
			out = append(out, object)
		}
	}
	return out
}
