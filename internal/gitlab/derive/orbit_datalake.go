package derive

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// DatalakeFollowsGraph reports whether Orbit reaches the datalake with the port and the TLS setting of the graph. It
// does if both are on one host. If the user wrote the datalake's port or TLS setting, neither is derived, because a port
// serves only one of HTTP and HTTPS.
func DatalakeFollowsGraph(orbit values.Effective) bool {
	for _, key := range []string{"httpPort", "ssl"} {
		path := values.Path{"clickhouse", "datalake", key}
		if _, found := orbit.Lookup(path); found && orbit.Origin(path).Kind == values.FreeForm {
			return false
		}
	}

	clickHouse, _ := orbit.Lookup(values.Path{"clickhouse"})
	datalakeHost := values.StringAt(clickHouse, "datalake", "host")
	graphHost := values.StringAt(clickHouse, "graph", "host")
	return datalakeHost != "" && strings.EqualFold(datalakeHost, graphHost)
}

// setDatalakeTransport copies the graph's port and TLS setting to a datalake on the same host. It reads the merged
// values, because the free-form values can move either connection.
func setDatalakeTransport(b *values.Builder, merged values.Effective) {
	if !DatalakeFollowsGraph(merged) {
		return
	}

	for _, key := range []string{"httpPort", "ssl"} {
		if value, found := merged.Lookup(values.Path{"clickhouse", "graph", key}); found && value != nil {
			b.Set(operatorOwn, value, "clickhouse", "datalake", key)
		}
	}
}
