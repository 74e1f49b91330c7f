package binding

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// redisFallbacks has the uses of Redis that every GitLab keeps data in, each with the use whose
// server it takes without one of its own.
func redisFallbacks() map[string]string {
	return map[string]string{
		"queues":       "",
		"shared_state": "",
		"sessions":     "shared_state",
		"trace_chunks": "shared_state",
	}
}

// rebuilt reports whether GitLab fills an empty Redis for some use again.
func rebuilt(use string) bool {
	return strings.HasSuffix(use, "cache") || strings.HasSuffix(use, "rate_limiting") ||
		slices.Contains([]string{"action_cable", "chat", "db_load_balancing", "feature_flag", "workhorse"}, use)
}

// readRedis finds the server of each use of Redis, in the order of Gitlab::Redis::Wrapper.
func (r *reader) readRedis(app string) {
	file := func(name string) map[string]any { return table(r.decode(app, name), "production") }
	main := file(layout.RedisSettings)
	overrides := file(layout.RedisOverrides)
	if r.missingRedisFile() != "" {
		return // A use with a server of its own would seem to move to the main one.
	}

	uses := redisFallbacks()
	for use := range overrides {
		if _, known := uses[use]; !known && !rebuilt(use) {
			uses[use] = ""
		}
	}

	for use, fallback := range uses {
		servers := []map[string]any{
			table(overrides, use),
			file(layout.RedisSettingsFor(use)),
			file(layout.RedisSettingsFor(fallback)),
			table(overrides, fallback),
			main,
		}
		if i := slices.IndexFunc(servers, func(server map[string]any) bool { return len(server) > 0 }); i >= 0 {
			r.add(Redis, use, r.redis(servers[i]))
		}
	}

	if at := address(values.StringAt(main, "url")); at.Host != "" {
		r.set.coarsePlaces[ID{Kind: Redis}] = Place{
			Type:     typeServer,
			Host:     r.host(at.Hostname()),
			Database: cmp.Or(strings.Trim(at.Path, "/"), "0"),
		}
	}
}

// missingRedisFile returns a file that the values ask for and that the release lacks, or "".
func (r *reader) missingRedisFile() string {
	overrides, _ := r.value("global.redis.redisYmlOverride").(map[string]any)
	if len(overrides) > 0 && r.text("", layout.RedisOverrides) == "" {
		return layout.RedisOverrides
	}
	for _, use := range []struct{ key, name string }{{"queues", "queues"}, {"sharedState", "shared_state"}, {"sessions", "sessions"}, {"traceChunks", "trace_chunks"}} {
		file := layout.RedisSettingsFor(use.name)
		if r.isSet("global.redis."+use.key+".host") && r.text("", file) == "" {
			return file
		}
	}
	return ""
}

// redis returns a server. Behind Sentinels, the host is only the name of a master, which many have in common.
func (r *reader) redis(server map[string]any) Place {
	if nodes := r.nodes(server["cluster"]); nodes != "" {
		return Place{Type: typeCluster, Nodes: nodes}
	}

	at := serverAddress(values.StringAt(server, "url"))
	host := r.host(cmp.Or(references.Text(server["name"]), references.Text(server["host"]), at.Hostname()))
	if host == "" {
		return Place{}
	}

	number := cmp.Or(references.Text(server["db"]), strings.Trim(at.Path, "/"), "0")
	if sentinels := r.nodes(server["sentinels"]); sentinels != "" {
		return Place{Type: typeSentinels, Name: host, Database: number, Nodes: sentinels}
	}

	port := cmp.Or(references.Text(server["port"]), at.Port(), "6379")
	return Place{
		Type:     typeServer,
		Host:     host,
		Port:     port,
		Database: number,
		TLS:      at.Scheme == "rediss" || server["ssl"] == true,
	}
}

// nodes lists the hosts of Sentinels or of a cluster, each a map or a URL.
func (r *reader) nodes(list any) string {
	items, _ := list.([]any)
	hosts := map[string]bool{}
	for _, item := range items {
		text, _ := item.(string)
		at := serverAddress(text)
		if host := cmp.Or(references.Text(values.At(item, "host")), at.Hostname()); host != "" {
			hosts[r.host(host)] = true
		}
	}
	return strings.Join(slices.Sorted(maps.Keys(hosts)), ",")
}

// sameRedis recognises TLS being turned on or off, and Sentinels or nodes of a cluster of which one stays.
func sameRedis(c Change, _, _ Set) bool {
	from := c.From
	to := c.To
	if from.Type != to.Type || from.Name != to.Name || from.Host != to.Host || from.Database != to.Database {
		return false
	}
	if from.Type == typeServer {
		return from.TLS != to.TLS
	}
	kept := func(node string) bool { return slices.Contains(strings.Split(to.Nodes, ","), node) }
	return slices.ContainsFunc(strings.Split(from.Nodes, ","), kept)
}

func redisLabel(changes []Change) string {
	uses := namesOf(changes)
	if slices.Contains(uses, "") || (slices.Contains(uses, "queues") && slices.Contains(uses, "shared_state")) {
		return "Redis"
	}
	return "the Redis for " + joinNames(uses)
}

// holdsJobs reports whether Sidekiq keeps its queues in one of the servers. A coarse record has one
// Redis, without a name.
func holdsJobs(changes []Change) bool {
	return slices.ContainsFunc(changes, func(c Change) bool {
		return c.Name == "" || strings.HasPrefix(c.Name, "queues")
	})
}

func redisEffect(changes []Change) string {
	if holdsJobs(changes) {
		return rules()[Redis].effect
	}
	return "its data stays in the old Redis"
}

func redisPreparation(changes []Change) string {
	if holdsJobs(changes) {
		return rules()[Redis].first
	}
	return "copy its keys"
}
