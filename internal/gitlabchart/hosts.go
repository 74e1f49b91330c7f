package gitlabchart

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// HostValues refuses written values that name a server and hold more than its host. The charts of GitLab's add-ons have
// such values too.
func HostValues(e values.Effective) []finding.Fault {
	return hostFaults(&review{Revision: Revision{Settings: settings.New(e, nil)}, Installer: Installer{Operator: true}})
}

// hostFaults looks into lists too, such as the sentinels of Redis. A structured field has a rule in its CRD.
func hostFaults(r *review) []finding.Fault {
	var faults []finding.Fault
	e := r.Settings.Effective()
	prefix := r.Settings.Prefix()
	for _, leaf := range e.Leaves() {
		written := leaf.Origin.Kind == values.FreeForm || leaf.Origin.Kind == values.Reference
		skipped := len(prefix)
		if isGlobalOfGitLab(leaf.Path) {
			skipped = 0
		}
		if !written || (skipped > 0 && !leaf.Path.Within(prefix)) {
			continue
		}

		for at, host := range values.All[string](leaf.Value, leaf.Path) {
			problem, remedy := hostFault(at[skipped:], host)
			if problem == "" || r.isPlaceholder(host) {
				continue
			}
			f := finding.Fault{Code: finding.HostInvalid, Value: finding.Digest(host)}
			f.Message = problem + foundHost(e, at, host)
			faults = append(faults, f.Advise(remedy).At(e.Origin(at)))
		}
	}

	return faults
}

// isGlobalOfGitLab tells the globals in which GitLab's chart has hosts from those of a chart that wraps it.
func isGlobalOfGitLab(at values.Path) bool {
	return len(at) > 1 && at[0] == "global" &&
		slices.Contains([]string{"hosts", "psql", "redis", "clickhouse", "geo", "praefect", "openbao"}, at[1])
}

// hostFault says what is wrong with a value that names a host, and nothing of any other. A template is left to the
// render.
func hostFault(at values.Path, text string) (problem, remedy string) {
	switch {
	case strings.Contains(text, "{{"), strings.Contains(text, "<%"):
	case slices.Contains(at, "psql") && strings.HasPrefix(text, "/"): // The folder of a socket.
	case isServerHost(at) && !isHost(text):
		return "must be a host name or an IP address, without scheme, port or path",
			"write only the host, and set the port in its own key"
	case isSiteHost(at) && strings.Contains(text, "/"):
		return "must be a DNS name, without scheme or path", ""
	}
	return "", ""
}

// isServerHost reports whether a path leads to the host of a database, of Redis or of ClickHouse. The charts take one
// for the instance and for each of its parts, so it is told by its name and what it lies in.
func isServerHost(at values.Path) bool {
	return len(at) > 1 && at[len(at)-1] == "host" && slices.ContainsFunc(at[:len(at)-1], func(key string) bool {
		return slices.Contains([]string{"psql", "postgresql", "database", "databases", "redis", "clickhouse"}, key)
	})
}

// isSiteHost reports whether a path leads to a name that GitLab is served at.
func isSiteHost(at values.Path) bool {
	return len(at) > 2 && at[0] == "global" && at[1] == "hosts" &&
		slices.Contains([]string{"domain", "name"}, at[len(at)-1])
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
