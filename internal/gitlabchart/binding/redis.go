package binding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// GitLab divides its Redis data into instances, and each instance can have its own server.
// Every installation has these instances, and cannot rebuild their data.
const (
	redisQueues      = "queues"
	redisSharedState = "shared_state"
	redisSessions    = "sessions"
	redisTraceChunks = "trace_chunks"
)

const (
	defaultRedisPort     = "6379"
	defaultRedisDatabase = "0"
)

// readRedis records the server of each Redis instance that holds lasting data, so that Compare can warn when an
// update leaves queued jobs or sessions on the old server.
func (r *reader) readRedis(app string) {
	mainServer := r.productionSettings(app, layout.RedisSettings)
	overrides := r.productionSettings(app, layout.RedisOverrides)
	if r.missingRedisFile() != "" {
		return // Without its file, an instance with its own server would seem to move to the main server.
	}

	// The overrides can define further instances, such as queues_shard_1.
	fallbacks := redisFallbacks()
	for instance := range overrides {
		if _, isStandard := fallbacks[instance]; !isStandard && !isDisposableRedis(instance) {
			fallbacks[instance] = ""
		}
	}

	for instance, fallback := range fallbacks {
		// This is the order of precedence in Gitlab::Redis::Wrapper.
		candidates := []map[string]any{
			mapAt(overrides, instance),
			r.productionSettings(app, layout.RedisSettingsFor(instance)),
			r.productionSettings(app, layout.RedisSettingsFor(fallback)),
			mapAt(overrides, fallback),
			mainServer,
		}
		for _, server := range candidates {
			if len(server) > 0 {
				r.add(Redis, instance, r.redisPlace(server))
				break
			}
		}
	}

	// The first record format stored only the main server, without an instance name or a port.
	if address := parseURL(values.StringAt(mainServer, "url")); address.Host != "" {
		r.set.coarsePlaces[ID{Kind: Redis}] = Place{
			Type:     typeServer,
			Host:     r.normalizeHost(address.Hostname()),
			Database: cmp.Or(strings.Trim(address.Path, "/"), defaultRedisDatabase),
		}
	}
}

// redisFallbacks maps each standard instance to the instance whose server it shares by default.
// An empty string stands for the main server.
func redisFallbacks() map[string]string {
	return map[string]string{
		redisQueues:      "",
		redisSharedState: "",
		redisSessions:    redisSharedState,
		redisTraceChunks: redisSharedState,
	}
}

// isOptionalRedis reports whether a binding is a Redis instance that the user has added, such as queues_shard_1.
func isOptionalRedis(id ID) bool {
	_, isStandard := redisFallbacks()[id.Name]
	return id.Kind == Redis && id.Name != "" && !isStandard
}

// isDisposableRedis reports whether GitLab rebuilds the data of an instance on an empty server, as it does a cache.
func isDisposableRedis(instance string) bool {
	switch instance {
	case "action_cable", "chat", "db_load_balancing", "feature_flag", "workhorse":
		return true
	}
	return strings.HasSuffix(instance, "cache") || strings.HasSuffix(instance, "rate_limiting")
}

// missingRedisFile returns the name of a Redis configuration file that the values call for, but that no ConfigMap of
// the release has. It returns "" if no file is missing.
func (r *reader) missingRedisFile() string {
	overrides, _ := r.chartValue("global.redis.redisYmlOverride").(map[string]any)
	if len(overrides) > 0 && r.fileText(anyApp, layout.RedisOverrides) == "" {
		return layout.RedisOverrides
	}

	instances := []struct{ name, hostValue string }{
		{name: redisQueues, hostValue: "global.redis.queues.host"},
		{name: redisSharedState, hostValue: "global.redis.sharedState.host"},
		{name: redisSessions, hostValue: "global.redis.sessions.host"},
		{name: redisTraceChunks, hostValue: "global.redis.traceChunks.host"},
	}
	for _, instance := range instances {
		fileName := layout.RedisSettingsFor(instance.name)
		if r.isSet(instance.hostValue) && r.fileText(anyApp, fileName) == "" {
			return fileName
		}
	}
	return ""
}

// redisPlace identifies a Redis Cluster, a Sentinel setup or a single server by its settings.
// Separate settings such as "host" and "db" take precedence over the parts of "url".
func (r *reader) redisPlace(server map[string]any) Place {
	if nodes := r.joinRedisHosts(server["cluster"]); nodes != "" {
		return Place{Type: typeCluster, Nodes: nodes}
	}

	address := parseURLWithCredentials(values.StringAt(server, "url"))
	configuredHost := cmp.Or(
		references.ScalarText(server["name"]),
		references.ScalarText(server["host"]),
		address.Hostname(),
	)
	host := r.normalizeHost(configuredHost)
	if host == "" {
		return Place{}
	}

	database := cmp.Or(references.ScalarText(server["db"]), strings.Trim(address.Path, "/"), defaultRedisDatabase)

	// With Sentinels, the host is only the name of a master, such as "mymaster", which many setups have in common.
	if sentinels := r.joinRedisHosts(server["sentinels"]); sentinels != "" {
		return Place{Type: typeSentinels, Name: host, Database: database, Nodes: sentinels}
	}

	return Place{
		Type:     typeServer,
		Host:     host,
		Port:     cmp.Or(references.ScalarText(server["port"]), address.Port(), defaultRedisPort),
		Database: database,
		TLS:      address.Scheme == "rediss" || server["ssl"] == true,
	}
}

// joinRedisHosts returns the sorted, comma-separated hosts of a list of Sentinels or cluster nodes.
// Each node is a map or a URL, so [{host: a}, "redis://b"] gives "a,b".
func (r *reader) joinRedisHosts(list any) string {
	nodes, _ := list.([]any)

	var hosts []string
	for _, node := range nodes {
		host := references.ScalarText(values.At(node, "host"))
		if rawURL, isURL := node.(string); isURL {
			address := parseURLWithCredentials(rawURL)
			host = address.Hostname()
		}

		if host != "" {
			hosts = append(hosts, r.normalizeHost(host))
		}
	}

	slices.Sort(hosts)
	return strings.Join(slices.Compact(hosts), ",")
}

// isSameRedis reports whether a change keeps the data: either a single server turns TLS on or off, which may change
// its port, or at least one Sentinel or cluster node stays.
func isSameRedis(change Change, _, _ Set) bool {
	from := change.From
	to := change.To
	if from.Type != to.Type || from.Name != to.Name || from.Host != to.Host || from.Database != to.Database {
		return false
	}
	if from.Type == typeServer {
		return from.TLS != to.TLS
	}

	oldNodes := strings.Split(from.Nodes, ",")
	newNodes := strings.Split(to.Nodes, ",")
	return slices.ContainsFunc(oldNodes, func(node string) bool { return slices.Contains(newNodes, node) })
}

// redisSubject names the changed instances in a message, such as "the Redis for queues".
func redisSubject(changes []Change) string {
	instances := namesOf(changes)
	movesMainServer := slices.Contains(instances, "")
	movesCoreInstances := slices.Contains(instances, redisQueues) && slices.Contains(instances, redisSharedState)
	if movesMainServer || movesCoreInstances {
		return "Redis"
	}
	return "the Redis for " + joinNames(instances)
}

// redisEffect explains which data stays on the old server.
func redisEffect(changes []Change) string {
	if movesSidekiqQueues(changes) {
		return rules()[Redis].effect
	}
	return "its data stays in the old Redis"
}

// redisPreparation returns the step that the user must take before the changes.
func redisPreparation(changes []Change) string {
	if movesSidekiqQueues(changes) {
		return rules()[Redis].preparation
	}
	return "copy its keys"
}

// movesSidekiqQueues reports whether a changed instance holds queued jobs.
// That includes the unnamed main server of the first record format.
func movesSidekiqQueues(changes []Change) bool {
	return slices.ContainsFunc(changes, func(change Change) bool {
		return change.Name == "" || strings.HasPrefix(change.Name, redisQueues)
	})
}
