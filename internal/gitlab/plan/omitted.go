package plan

import (
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// omittedServers returns the fields for the external servers that a GitLabCore configures neither in its spec nor in
// its chart values, such as spec.redis.
//
// Each field comes with example values. If the chart's error disappears with those values, the finding can name the
// field to set. Each attempt may cost a render, so the most likely omission comes first.
func (p *Plan) omittedServers() []chartcheck.OmittedField {
	if p.Release.Kind != ReleaseKindGitLabCore {
		return nil
	}

	type tree = map[string]any
	const exampleHost = "server.example.com"
	exampleSecret := tree{"secret": "server", "key": "key"}

	var omitted []chartcheck.OmittedField
	if !p.Effective.SetAnywhere(values.Path{"global", "appConfig", "object_store", "connection"}) {
		objectStore := tree{"enabled": true, "connection": exampleSecret}
		omitted = append(omitted, chartcheck.OmittedField{
			Field:   "spec.objectStorage",
			Example: tree{"global": tree{"appConfig": tree{"object_store": objectStore}}},
		})
	}
	if !p.Effective.SetAnywhere(values.Path{"global", "psql", "host"}) {
		omitted = append(omitted, chartcheck.OmittedField{
			Field:   "spec.postgresql",
			Example: tree{"global": tree{"psql": tree{"host": exampleHost, "password": exampleSecret}}},
		})
	}
	if !p.Effective.SetAnywhere(values.Path{"global", "redis", "host"}) {
		omitted = append(omitted, chartcheck.OmittedField{
			Field:   "spec.redis",
			Example: tree{"global": tree{"redis": tree{"host": exampleHost, "auth": exampleSecret}}},
		})
	}
	return omitted
}
