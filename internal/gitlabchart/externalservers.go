package gitlabchart

import (
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// bundledServer is a server that charts before version 10 install by default.
type bundledServer struct {
	// description names the server in a message.
	description string
	// installPath is the chart value that installs the server.
	installPath string
	// externalPath is the chart value that points GitLab to an external server instead.
	externalPath string
}

func bundledServers() []bundledServer {
	return []bundledServer{
		{description: "PostgreSQL", installPath: "postgresql.install", externalPath: "global.psql.host"},
		{description: "Redis", installPath: "redis.install", externalPath: "global.redis.host"},
		{
			description:  "MinIO, where backups go by default",
			installPath:  "global.minio.enabled",
			externalPath: "global.appConfig.object_store.connection.secret",
		},
	}
}

// checkBundledServers warns if the values name an external server but leave the bundled one on. For example, setting
// global.psql.host does not stop the chart from installing its own PostgreSQL.
func checkBundledServers(r *review) []finding.Fault {
	var faults []finding.Fault
	for _, server := range bundledServers() {
		external, _ := r.Settings.Written(server.externalPath)
		if external == nil || external == "" {
			continue
		}

		// A user who sets the switch wants both servers, for example while moving the data.
		_, isExplicit := r.Settings.Written(server.installPath)
		if isExplicit || r.Settings.Value(server.installPath) != true {
			continue
		}

		fault := finding.Fault{
			Severity: finding.Warning,
			Code:     finding.BundledServer,
			Message:  "names an external server, but the chart still installs its bundled " + server.description,
			Remedy: "once the bundled server holds no data that you need, set " +
				server.installPath + ": false in " + r.Fields.Values,
		}
		faults = append(faults, fault.At(r.originOf(server.externalPath)))
	}
	return faults
}

// checkExternalGitaly reminds the user to upgrade an external Gitaly before GitLab moves to a new minor version.
// Gitaly stores the Git repositories, and the chart upgrades only the Gitaly that it runs itself.
func checkExternalGitaly(r *review) []finding.Fault {
	if !isMinorUpgrade(r.Previous.Version, r.Version) || r.GitalyKeptAhead || !HasExternalGitaly(r.Settings) {
		return nil
	}

	fault := finding.Fault{
		Severity:   finding.Warning,
		Code:       finding.ExternalGitalyNotUpgraded,
		Field:      r.Fields.Chart,
		Transition: true,
		Message:    "a Gitaly outside the release must be upgraded before GitLab",
		Remedy:     "upgrade it to " + versioning.GitLabMinor(r.Version) + " first",
	}
	if r.Operator {
		fault.Message += ", so each new minor waits for approval"
		fault.Remedy = "upgrade it and approve the upgrade, one minor at a time"
		fault = fault.WithFix(GitalyKeptAheadFix())
	}
	return []finding.Fault{fault}
}

// HasExternalGitaly reports whether GitLab keeps repositories on a Gitaly or Praefect outside the release.
func HasExternalGitaly(release settings.Release) bool {
	if storages, _ := release.Value("global.gitaly.external").([]any); len(storages) > 0 {
		return true
	}

	host := release.Value("global.gitaly.host")
	return host != nil && host != ""
}

// isMinorUpgrade reports whether the new chart version is ahead of the old one by more than a patch.
func isMinorUpgrade(oldChart, newChart string) bool {
	return versioning.Older(oldChart, newChart) && versioning.GitLabMinor(oldChart) != versioning.GitLabMinor(newChart)
}
