package rules

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// BundledServers warns of each external server that the values name while the chart installs its own as well, as charts before 10
// do. Defaults returns the chart's values, nil where they are not available.
func BundledServers(e values.Effective, defaults func() map[string]any) []finding.Fault {
	var faults []finding.Fault
	for _, server := range []struct{ external, install, problem string }{
		{"global.psql.host", "postgresql.install", "the chart still installs its bundled PostgreSQL"},
		{"global.redis.host", "redis.install", "the chart still installs its bundled Redis"},
		{"global.appConfig.object_store.connection.secret", "global.minio.enabled", "the chart still installs its bundled MinIO, and backups go there"},
	} {
		external, install := strings.Split(server.external, "."), strings.Split(server.install, ".")
		if named, set := e.Lookup(external); !set || named == nil || named == "" {
			continue
		}
		// A switch that is written is a choice, as while data is moved from one server to the other.
		if _, chosen := e.Lookup(install); chosen {
			continue
		}
		if installed, _ := values.At(defaults(), install...).(bool); installed {
			faults = append(faults, finding.Fault{
				Severity: finding.Warning, Code: finding.BundledServer, Message: "names an external server, but " + server.problem,
			}.Advise("once it holds no data that you need, set "+server.install+": false in spec.chart.values").At(e.Origin(external)))
		}
	}
	return faults
}
