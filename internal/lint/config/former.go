package config

import (
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// An ignore outlives the correction of a finding. When a finding gets another code or name, add the former one here.

// formerCodes returns those under which an earlier release reported a finding.
func formerCodes(e *lint.Entry, f lint.Finding) []finding.Code {
	if f.Unchecked == build.CauseIgnoredByGit {
		return []finding.Code{finding.ManifestInvalid, finding.ReferenceMissing}
	}
	gap := e.Document.Problem
	isOfKSOPS := f.Code == finding.NotCompared && gap != nil && gap.Unchecked == build.CauseKSOPS
	isOfEmptyBase := f.Code == finding.ManifestInvalid && e.Document.OfEmptyBase
	if isOfKSOPS || isOfEmptyBase {
		return []finding.Code{finding.NotBuilt}
	}
	return nil
}

const chartValues = "spec.chart.values"

// formerFields returns the fields at which an earlier release reported a server that a GitLabCore omits.
func formerFields(f lint.Finding) []string {
	if f.Code != finding.RenderFailed {
		return nil
	}
	switch f.Field {
	case "spec.objectStorage":
		return []string{chartValues, chartValues + ".global.appConfig.object_store"}
	case "spec.postgresql":
		return []string{chartValues + ".global.psql.host", chartValues + ".global.psql.password.secret"}
	case "spec.redis":
		return []string{chartValues + ".global.redis.host"}
	}
	return nil
}

// formerKeys returns the former fields, each also as a chart value.
func formerKeys(f lint.Finding) []string {
	fields := formerFields(f)
	keys := make([]string, 0, 2*len(fields))
	for _, field := range fields {
		keys = append(keys, field, strings.TrimPrefix(field, chartValues+"."))
	}
	return keys
}

// formerComments returns the ignores on the lines of the former fields.
func formerComments(e *lint.Entry, f lint.Finding, byLine map[repo.Position][]*rule) []*rule {
	var out []*rule
	for _, field := range formerFields(f) {
		at := e.Locate(finding.Fault{Field: field})
		out = slices.Concat(out, byLine[repo.Position{File: path.Clean(at.File), Line: at.Line}])
	}
	return out
}

func (c *Config) isOff(code finding.Code) bool { return c.Severity[code] == Off }

// formerNames returns those that a rendered object has as long as no file tells the parameters of
// its generated Application.
func formerNames(e *lint.Entry, o finding.Object) []finding.Object {
	if e.Application() == "" || o.Name == "" {
		return nil
	}

	expanded := e.ExpandApplicationSet()
	var out []finding.Object
	for _, application := range slices.Concat(expanded.Applications, expanded.Unbound) {
		name := values.StringAt(application, "metadata", "name")
		if !applicationset.HasMark(name) || !applicationset.MayBeEqual(name, e.Application()) {
			continue
		}
		former := o
		former.Name = strings.Replace(o.Name, e.Release.Key.Name, applicationset.Example(name), 1)
		namespace := values.StringAt(application, "spec", "destination", "namespace")
		if o.Namespace == e.Release.Key.Namespace {
			former.Namespace = applicationset.Example(namespace)
		}
		out = append(out, former)
	}

	return out
}
