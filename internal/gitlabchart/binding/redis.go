package binding

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	withTLS         = " with TLS"
	behindSentinels = " behind the Sentinels "
	clusterOf       = "the cluster of "
)

// redisFallbacks has the uses of Redis that every GitLab keeps data in, each with the use whose server it takes without one of its own.
func redisFallbacks() map[string]string {
	return map[string]string{"queues": "", "shared_state": "", "sessions": "shared_state", "trace_chunks": "shared_state"}
}

// rebuilt reports whether GitLab fills an empty Redis for some use again.
func rebuilt(use string) bool {
	return strings.HasSuffix(use, "cache") || strings.HasSuffix(use, "rate_limiting") ||
		slices.Contains([]string{"action_cable", "chat", "db_load_balancing", "feature_flag", "workhorse"}, use)
}

// readRedis finds the server of each use of Redis, in the order of Gitlab::Redis::Wrapper.
func (r *reader) readRedis(app string) {
	file := func(name string) map[string]any { return table(r.decode(app, name+".yml.erb"), "production") }
	main, overrides := file("resque"), file("redis")
	uses := redisFallbacks()
	for use := range overrides {
		if _, known := uses[use]; !known && !rebuilt(use) {
			uses[use] = ""
		}
	}
	for use, fallback := range uses {
		servers := []map[string]any{table(overrides, use), file("redis." + use), file("redis." + fallback), table(overrides, fallback), main}
		if i := slices.IndexFunc(servers, func(server map[string]any) bool { return len(server) > 0 }); i >= 0 {
			r.add(Redis, use, r.redis(servers[i]))
		}
	}
	if at := address(values.StringAt(main, "url")); at.Host != "" {
		r.set.Former[key(Redis, "")] = r.host(at.Hostname()) + "/" + cmp.Or(strings.Trim(at.Path, "/"), "0")
	}
}

// redis describes a server. Behind Sentinels, the host is only the name of a master, which many have in common.
func (r *reader) redis(server map[string]any) string {
	if nodes := r.nodes(server["cluster"]); nodes != "" {
		return clusterOf + nodes
	}
	at := serverAddress(values.StringAt(server, "url"))
	host := r.host(cmp.Or(references.Text(server["name"]), references.Text(server["host"]), at.Hostname()))
	if host == "" {
		return ""
	}
	number := cmp.Or(references.Text(server["db"]), strings.Trim(at.Path, "/"), "0")
	if sentinels := r.nodes(server["sentinels"]); sentinels != "" {
		return host + "/" + number + behindSentinels + sentinels
	}
	place := fmt.Sprintf("%s:%s/%s", host, cmp.Or(references.Text(server["port"]), at.Port(), "6379"), number)
	if at.Scheme == "rediss" || server["ssl"] == true {
		place += withTLS
	}
	return place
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
	return strings.Join(slices.Sorted(maps.Keys(hosts)), ", ")
}

// sameRedis recognises TLS being turned on or off, and Sentinels or nodes of a cluster of which one stays.
func sameRedis(c Change, _, _ Set) bool {
	for _, separator := range []string{behindSentinels, clusterOf} {
		oldMaster, oldNodes, had := strings.Cut(c.From, separator)
		newMaster, newNodes, has := strings.Cut(c.To, separator)
		if had || has {
			kept := func(node string) bool { return slices.Contains(strings.Split(newNodes, ", "), node) }
			return oldMaster == newMaster && slices.ContainsFunc(strings.Split(oldNodes, ", "), kept)
		}
	}
	from, wasSecure := strings.CutSuffix(c.From, withTLS)
	to, isSecure := strings.CutSuffix(c.To, withTLS)
	withoutPort := func(place string) string {
		server, number, _ := strings.Cut(place, "/")
		return server[:max(0, strings.LastIndex(server, ":"))] + "/" + number
	}
	return wasSecure != isSecure && withoutPort(from) == withoutPort(to)
}

func redisLabel(uses []string) string {
	if slices.Contains(uses, "") || slices.Contains(uses, "queues") && slices.Contains(uses, "shared_state") {
		return "Redis"
	}
	return "the Redis for " + joinNames(uses)
}

// holdsJobs reports whether Sidekiq keeps its queues in one of the servers. A record of the first format has one Redis, without a name.
func holdsJobs(changes []Change) bool {
	return slices.ContainsFunc(changes, func(c Change) bool { return c.Name == "" || strings.HasPrefix(c.Name, "queues") })
}

func redisEffect(changes []Change) string {
	if holdsJobs(changes) {
		return rules()[Redis].effect
	}
	return "what GitLab keeps there stays in the old one"
}

func redisPreparation(changes []Change) string {
	if holdsJobs(changes) {
		return rules()[Redis].first
	}
	return "copy its keys"
}
