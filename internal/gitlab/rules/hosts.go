package rules

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// HostValues returns the faults of written chart values that name a server and hold more than its host: the structured
// fields of these values have a rule in the definition. In canonical order.
func HostValues(e values.Effective) []finding.Fault {
	var faults []finding.Fault
	for _, leaf := range e.Leaves() {
		if leaf.Origin.Kind == values.FreeForm || leaf.Origin.Kind == values.Reference {
			faults = append(faults, hostFaults(e, leaf.Path, leaf.Value)...)
		}
	}
	return finding.Verdict{Faults: faults}.Sorted().Faults
}

// hostFaults looks into lists too, such as the sentinels of Redis.
func hostFaults(e values.Effective, at values.Path, value any) []finding.Fault {
	var faults []finding.Fault
	for at, v := range values.All[string](value, at) {
		if text := hostFault(at, v); text != "" {
			faults = append(faults, finding.Fault{Code: finding.HostInvalid, Field: fieldOf(e, at), Source: e.Origin(at).In, Value: finding.Digest(v), Message: text + foundHost(e, at, v)})
		}
	}
	return faults
}

// hostFault says what is wrong with a value that names a host, and nothing of any other. A template is left to the render.
func hostFault(at values.Path, text string) string {
	switch {
	case strings.Contains(text, "{{"):
	case isServerHost(at) && !isHost(text):
		return "must be a host name or an IP address, without scheme, port or path; set the port in its own key"
	case isSiteHost(at) && strings.Contains(text, "/"):
		return "must be a DNS name, without scheme or path"
	}
	return ""
}

// isServerHost reports whether a path leads to the host of a database, of Redis or of ClickHouse. The charts take one for
// the instance and for each of its parts, so it is told by its name and what it lies in.
func isServerHost(at values.Path) bool {
	return len(at) > 1 && at[len(at)-1] == "host" && slices.ContainsFunc(at[:len(at)-1], func(key string) bool {
		return slices.Contains([]string{"psql", "postgresql", "database", "databases", "redis", "clickhouse"}, key)
	})
}

// isSiteHost reports whether a path leads to a name that GitLab is served at.
func isSiteHost(at values.Path) bool {
	return len(at) > 2 && at[0] == "global" && at[1] == "hosts" && slices.Contains([]string{"domain", "name"}, at[len(at)-1])
}

func isHost(text string) bool {
	if strings.ContainsAny(text, "/@?# \t\n") {
		return false
	}
	if !strings.Contains(text, ":") {
		return true
	}
	_, err := netip.ParseAddr(strings.TrimSuffix(strings.TrimPrefix(text, "["), "]"))
	return err == nil
}

// foundHost quotes the value, unless it may hold a password.
func foundHost(e values.Effective, at values.Path, text string) string {
	if origin := e.Origin(at); !origin.Sensitive && !strings.Contains(text, "@") {
		return " (found " + values.Printable(at, text, origin) + ")"
	}
	return ""
}
