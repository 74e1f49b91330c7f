package binding

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// A lost or mistyped value does not fail: the chart falls back to a default, and GitLab starts on an empty store. The
// functions in this file tell such a change from a failover, a rotation or the move off a bundled server.

// dependencyProxy is the name of the bucket that only caches images.
const dependencyProxy = "dependency_proxy"

// strandsDatabase reports whether GitLab would use a database with another name, or fall back to the bundled
// PostgreSQL. A failover keeps the name.
func strandsDatabase(change Change, before, after Set) bool {
	if fallsBackToBundledDatabase(change, before, after) {
		return true
	}

	from, to := change.From, change.To
	hasOtherName := from.Type == typeServer && to.Type == typeServer && from.Database != to.Database
	leavesBundledServer := before.isBundledServer(from.Host) && from.Host != to.Host

	return hasOtherName && !leavesBundledServer && !mayBePoolerAlias(change, before, after)
}

// fallsBackToBundledDatabase reports whether a database would be looked for on the bundled PostgreSQL, which has never
// held it. GitLab may only be leaving a pooler of that server, and does if the migrations run there already.
func fallsBackToBundledDatabase(change Change, before, after Set) bool {
	host := change.To.Host
	if host == change.From.Host || !after.isBundledServer(host) {
		return false
	}

	if before.isBundledServer(host) && IsPooler(change.From.Host, change.From.Port) {
		return false
	}

	isMigratedThere := before.Places[databaseID(layout.Migrations, change.Name)].Host == host
	return !isMigratedThere || !slices.Contains(railsApps(), change.Component)
}

// isBundledServer reports whether a host is a server of the release. The StatefulSet of the bundled PostgreSQL has the
// name of its Service, and its volume is a binding.
func (s Set) isBundledServer(host string) bool {
	return !s.Places[ID{Kind: Volume, Name: host}].IsZero()
}

// mayBePoolerAlias reports whether one Rails component alone gets another name for a database, as with a pool of its
// own for Sidekiq. The migrations keep their database, so no new installation is set up.
func mayBePoolerAlias(change Change, before, after Set) bool {
	keepsAddress := change.From.Host == change.To.Host && change.From.Port == change.To.Port
	mayBePooler := !keepsAddress || IsPooler(change.To.Host, change.To.Port)
	if !mayBePooler || !slices.Contains(railsApps(), change.Component) {
		return false
	}

	hasOtherComponent := false
	for _, app := range databaseApps() {
		id := databaseID(app, change.Name)
		from, to := before.Places[id], after.Places[id]
		if app == change.Component || from.IsZero() || to.IsZero() {
			continue
		}
		if from.Database != to.Database {
			return false
		}
		hasOtherComponent = true
	}
	return hasOtherComponent
}

// strandsBucket reports whether GitLab would look for objects that it needs in another bucket.
func strandsBucket(change Change, before, after Set) bool {
	if change.Name == backups || change.Name == dependencyProxy {
		return false
	}

	store := ID{Kind: ObjectStore, Name: change.Name}
	leavesBundledServer := before.Places[store].Type == typeMinIO && after.Places[store].Type != typeMinIO
	return !leavesBundledServer
}

// fallsBackToMinIO reports whether objects or images would be looked for in the bundled MinIO, or in another of its
// buckets.
func fallsBackToMinIO(change Change, _, _ Set) bool {
	return change.To.Type == typeMinIO
}

// fallsBackToNewClaim reports whether a bundled server would leave its volume for a claim that the chart creates.
func fallsBackToNewClaim(change Change, _, _ Set) bool {
	// The chart names the claim of MinIO like its Deployment.
	isChartClaim := change.To.Type == typeClaim && change.To.Name == change.Name
	return isChartClaim || change.To.Type == typeClaimTemplate
}
