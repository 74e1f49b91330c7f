package settings

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	routingRules  = "global.appConfig.sidekiq.routingRules"
	matcherSource = "GitLab, lib/gitlab/sidekiq_config/worker_matcher.rb"
	queuesSource  = "GitLab manual, Processing specific job classes"
)

func sidekiqRules() []rule {
	return []rule{
		{
			at:       routingRules + ".*.0",
			severity: finding.Error,
			key:      keyWorkerQuery,
			broken:   when(func(s setting) bool { return slices.Contains(attributesOf(s.text()), "") }),
			problem:  "is not a worker query, so webservice and Sidekiq fail when they route a job",
			remedy:   `write "*", or terms such as urgency=high joined by & or | without spaces`,
			source:   matcherSource,
		},
		{
			at:       routingRules + ".*.0",
			severity: finding.Warning,
			broken: when(func(s setting) bool {
				return slices.ContainsFunc(attributesOf(s.text()), func(name string) bool {
					return !oneOf(
						name,
						"",
						"feature_category",
						"has_external_dependencies",
						"name",
						"queue_namespace",
						"resource_boundary",
						"tags",
						"urgency",
						"worker_name",
					)
				})
			}),
			problem: "asks for an unknown attribute of workers, so GitLab drops all routing rules",
			remedy:  "use feature_category, has_external_dependencies, name, resource_boundary, tags, urgency or worker_name",
			source:  matcherSource,
		},
		unservedBy("gitlab.sidekiq.pods", setting.written),
		unservedBy("gitlab.sidekiq.queues", withoutPods),
		ignoredAt("gitlab.sidekiq.pods", setting.written),
		ignoredAt("gitlab.sidekiq.queues", withoutPods),
	}
}

func withoutPods(s setting) bool { return !s.sibling("pods").written() }

// ignoredAt is the rule that lists of queues which leave one out have routing rules. Without those
// Sidekiq does not read the lists.
func ignoredAt(at string, decides func(setting) bool) rule {
	return rule{
		at:       at,
		severity: finding.Warning,
		broken: when(func(s setting) bool {
			return !s.top(routingRules).on() && decides(s) && len(unservedQueues(s.top("gitlab.sidekiq"))) > 0
		}),
		problem:     "selects queues, which has no effect without routing rules: every pod serves default and mailers",
		remedy:      "remove the queues",
		alternative: "set " + routingRules + " and let the pods serve every queue",
		source:      "GitLab, sidekiq_cluster/cli.rb",
	}
}

// unservedBy is the rule that the pods listen to every queue that gets jobs. It stands at a value
// if that decides on the queues.
func unservedBy(at string, decides func(setting) bool) rule {
	return rule{
		at:       at,
		severity: finding.Warning,
		broken: func(s setting) (bool, string) {
			queues := unservedQueues(s.top("gitlab.sidekiq"))
			if len(queues) == 0 || !decides(s) || !s.top(routingRules).on() {
				return false, ""
			}
			if slices.ContainsFunc(queues, func(q string) bool {
				return !oneOf(q, "default", "mailers")
			}) && s.top(routingRules).origin().Sensitive {
				return true, ""
			}
			return true, fmt.Sprintf("add %s to the queues of a pod", finding.List(queues, 5))
		},
		problem: "some jobs go to a queue that no pod serves, so they never run",
		remedy:  "list mailers and the queue of every routing rule",
		source:  queuesSource,
	}
}

// unservedQueues returns the queues that get jobs and that no pod listens to. A pod without a list listens to all.
func unservedQueues(sidekiq setting) []string {
	pods := sidekiq.get("pods").children()
	routes := sidekiq.top(routingRules)
	if sidekiq.get("enabled").off() || len(pods) == 0 || routes.unknown() {
		return nil
	}

	needed := map[string]bool{"mailers": true}
	if !routes.on() {
		needed["default"] = true
	}

	for _, route := range routes.children() {
		if queue := route.child("1").text(); queue != "" {
			needed[queue] = true
		}
		if strings.TrimSpace(route.child("0").text()) == "*" {
			break // The first rule that matches wins.
		}
	}

	for _, pod := range pods {
		queues := pod.get("queues")
		if !queues.on() {
			queues = sidekiq.get("queues")
		}
		list := strings.Join(strings.Fields(queues.text()), "")
		if list == "" || list == "*" || queues.unknown() {
			return nil
		}
		for queue := range strings.SplitSeq(list, ",") {
			delete(needed, queue)
		}
	}

	return slices.Sorted(maps.Keys(needed))
}

var queryTerm = regexp.MustCompile(`(?m)^(\w+)!?=[\w:,]`)

// attributesOf returns the attribute that each term of a worker query asks for, and "" for a term
// that GitLab cannot read.
func attributesOf(query string) []string {
	if strings.TrimSpace(query) == "*" {
		return nil
	}
	var out []string
	for _, term := range strings.FieldsFunc(query, func(r rune) bool { return r == '|' || r == '&' }) {
		attribute := ""
		if parts := queryTerm.FindStringSubmatch(term); parts != nil {
			attribute = parts[1]
		}
		out = append(out, attribute)
	}
	return out
}
