package gitlabchart

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// HostValues reports values that must be a bare host but have a scheme, port or path. It offers that check alone,
// for the charts of GitLab's add-ons, which the operator installs.
func HostValues(effective values.Effective) []finding.Fault {
	return checkHosts(&review{
		Settings: settings.New(effective, nil),
		Operator: true,
	})
}

// checkHosts reports values that must be a bare host but are not, such as global.psql.host: pg.example.com:5432.
func checkHosts(r *review) []finding.Fault {
	effective := r.Settings.Effective()

	var faults []finding.Fault
	for _, leaf := range effective.Leaves() {
		// Check only inline values and valuesFrom. The CRD validates a host in a structured field.
		if leaf.Origin.Kind != values.FreeForm && leaf.Origin.Kind != values.Reference {
			continue
		}

		// In a wrapper chart, GitLab gets the values below its subchart's key, and the globals.
		prefix := r.Settings.Prefix()
		if isGitLabGlobal(leaf.Path) {
			prefix = nil
		}
		if len(prefix) > 0 && !leaf.Path.Within(prefix) {
			continue
		}

		// A leaf can be a list with several hosts, such as global.redis.sentinels.
		for path, host := range values.All[string](leaf.Value, leaf.Path) {
			problem, remedy := validateHost(path[len(prefix):], host)
			if problem == "" || r.isPlaceholder(host) {
				continue
			}

			origin := effective.Origin(path)
			fault := finding.Fault{
				Code:    finding.HostInvalid,
				Message: problem + quoteHost(path, host, origin),
				Remedy:  remedy,
				Value:   finding.Digest(host),
			}
			faults = append(faults, fault.At(origin))
		}
	}
	return faults
}

// isGitLabGlobal reports whether a path lies in a section of "global" in which GitLab's chart has hosts. Other
// sections may belong to a wrapper chart.
func isGitLabGlobal(path values.Path) bool {
	sections := []string{"hosts", "psql", "redis", "clickhouse", "geo", "praefect", "openbao"}
	return len(path) > 1 && path[0] == "global" && slices.Contains(sections, path[1])
}

// validateHost describes the problem of a host value. The problem is empty if the value is valid, if it is a Helm or
// ERB template, or if the path does not lead to a host.
func validateHost(path values.Path, value string) (problem, remedy string) {
	isTemplate := strings.Contains(value, "{{") || strings.Contains(value, "<%")
	isSocketDirectory := slices.Contains(path, "psql") && strings.HasPrefix(value, "/")
	if isTemplate || isSocketDirectory {
		return "", ""
	}

	if isServerHostPath(path) && !settings.IsBareHost(value) {
		return "must be a host name or an IP address, without scheme, port or path",
			"write only the host, and set the port in its own key"
	}
	if isPublicHostPath(path) && strings.Contains(value, "/") {
		return "must be a DNS name, without scheme or path", ""
	}
	return "", ""
}

// isServerHostPath reports whether a path leads to the host of a database, Redis or ClickHouse. Many components have
// their own, such as registry.database.host, so any key "host" below a matching section counts.
func isServerHostPath(path values.Path) bool {
	if len(path) < 2 || path[len(path)-1] != "host" {
		return false
	}

	// The chart copies this section into redis.yml unchanged, and its manual shows a host with a port there.
	if slices.Contains(path, "redisYmlOverride") {
		return false
	}

	sections := []string{"psql", "postgresql", "database", "databases", "redis", "clickhouse"}
	return slices.ContainsFunc(path, func(key string) bool { return slices.Contains(sections, key) })
}

// isPublicHostPath reports whether a path leads to a name at which GitLab is served, such as global.hosts.domain.
func isPublicHostPath(path values.Path) bool {
	if len(path) < 3 || path[0] != "global" || path[1] != "hosts" {
		return false
	}

	key := path[len(path)-1]
	return key == "domain" || key == "name"
}

// quoteHost returns the end of a message that repeats the value. It returns "" if the value comes from a Secret or
// may contain a password, as in redis://:PASSWORD@redis.
func quoteHost(path values.Path, host string, origin values.Origin) string {
	if origin.Sensitive || strings.Contains(host, "@") {
		return ""
	}
	return " (found " + values.Printable(path, host, origin) + ")"
}
