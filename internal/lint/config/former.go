package config

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// An ignore outlives the correction of a finding. When a finding gets another code or name, add the former one here.

// formerCodes returns those under which an earlier release reported a finding.
func formerCodes(f lint.Finding) []finding.Code {
	if f.Unchecked == build.CauseIgnoredByGit {
		return []finding.Code{finding.ManifestInvalid, finding.ReferenceMissing}
	}
	return nil
}

// formerKeys returns the chart value at which an earlier release reported a server that a GitLabCore omits.
func formerKeys(f lint.Finding) []string {
	key, moved := map[string]string{
		"spec.objectStorage": "global.appConfig.object_store", "spec.postgresql": "global.psql.host", "spec.redis": "global.redis.host",
	}[f.Field]
	if !moved || f.Code != finding.RenderFailed {
		return nil
	}
	return []string{key, "spec.chart.values." + key}
}

func (c *Config) isOff(code finding.Code) bool { return c.Severity[code] == Off }

// formerNames returns those that a rendered object has as long as no file tells the parameters of its generated Application.
func formerNames(e *lint.Entry, o finding.Object) []finding.Object {
	if e.Application() == "" || o.Name == "" {
		return nil
	}
	expanded := e.Generated()
	var out []finding.Object
	for _, application := range slices.Concat(expanded.Applications, expanded.Unbound) {
		name := values.StringAt(application, "metadata", "name")
		if !applicationset.HasMark(name) || !applicationset.MayBeEqual(name, e.Application()) {
			continue
		}
		former := o
		former.Name = strings.Replace(o.Name, e.Release.Key.Name, applicationset.Example(name), 1)
		if namespace := values.StringAt(application, "spec", "destination", "namespace"); o.Namespace == e.Release.Key.Namespace {
			former.Namespace = applicationset.Example(namespace)
		}
		out = append(out, former)
	}
	return out
}
