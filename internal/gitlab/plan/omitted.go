package plan

import (
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// omittedServers returns the fields of a GitLabCore for the servers that neither it nor its chart
// values name. Each may cost a render, so the likeliest comes first.
func (p *Plan) omittedServers() []chartcheck.OmittedField {
	if p.Release.Kind != ReleaseKindGitLabCore {
		return nil
	}

	type tree = map[string]any
	const host = "server.example.com"
	secret := tree{"secret": "server", "key": "key"}
	var out []chartcheck.OmittedField
	add := func(field string, address values.Path, globals tree) {
		if !p.Effective.SetAnywhere(address) {
			out = append(out, chartcheck.OmittedField{Field: field, Example: tree{"global": globals}})
		}
	}
	add("spec.objectStorage", values.Path{"global", "appConfig", "object_store", "connection"},
		tree{"appConfig": tree{"object_store": tree{"enabled": true, "connection": secret}}})
	add("spec.postgresql", values.Path{"global", "psql", "host"}, tree{"psql": tree{"host": host, "password": secret}})
	add("spec.redis", values.Path{"global", "redis", "host"}, tree{"redis": tree{"host": host, "auth": secret}})
	return out
}
