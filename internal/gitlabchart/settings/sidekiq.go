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
	routingRulesPath = "global.appConfig.sidekiq.routingRules"
	// workerQueryPath selects the first item of every routing rule.
	workerQueryPath = routingRulesPath + ".*.0"
	matcherSource   = "GitLab, lib/gitlab/sidekiq_config/worker_matcher.rb"

	// maxListedQueues limits the number of queues that a hint names.
	maxListedQueues = 5
)

// queryTerm matches the start of one term of a worker query, such as "tags!=a,b", and captures the attribute.
var queryTerm = regexp.MustCompile(`(?m)^(\w+)!?=[\w:,]`)

// sidekiqRules report mistakes in the routing of GitLab's background jobs. Each routing rule pairs a worker query with
// the queue for the matching jobs, and each Sidekiq pod lists the queues that it serves:
//
//	routingRules: [["urgency=high", "urgent"], ["*", "default"]]
//	pods: [{queues: "default,mailers,urgent"}]
func sidekiqRules() []rule {
	return []rule{
		{
			path:       workerQueryPath,
			severity:   finding.Error,
			storedKey:  keyWorkerQuery,
			violatedBy: isMalformedQuery,
			problem:    "is not a worker query, so webservice and Sidekiq fail when they route a job",
			remedy:     `write "*", or terms such as urgency=high joined by & or | without spaces`,
			source:     matcherSource,
		},
		{
			path:       workerQueryPath,
			severity:   finding.Warning,
			violatedBy: hasUnknownAttribute,
			problem:    "asks for an unknown attribute of workers, so GitLab drops all routing rules",
			remedy: "use feature_category, has_external_dependencies, name, resource_boundary, " +
				"tags, urgency or worker_name",
			source: matcherSource,
		},
		unservedQueueRule("gitlab.sidekiq.pods"),
		unservedQueueRule("gitlab.sidekiq.queues"),
		ignoredQueuesRule("gitlab.sidekiq.pods"),
		ignoredQueuesRule("gitlab.sidekiq.queues"),
	}
}

// isMalformedQuery reports whether GitLab cannot parse a worker query, such as "urgency = high" with its spaces.
func isMalformedQuery(query setting) bool {
	_, isWellFormed := parseWorkerQuery(query.text())
	return !isWellFormed
}

// hasUnknownAttribute reports whether a worker query tests an attribute that workers lack, as "urgent=high" does.
func hasUnknownAttribute(query setting) bool {
	known := []string{
		"feature_category",
		"has_external_dependencies",
		"name",
		"queue_namespace",
		"resource_boundary",
		"tags",
		"urgency",
		"worker_name",
	}

	attributes, _ := parseWorkerQuery(query.text())
	return slices.ContainsFunc(attributes, func(attribute string) bool { return !slices.Contains(known, attribute) })
}

// parseWorkerQuery returns the attributes of a query's valid terms, and whether all terms are valid.
// The query "urgency=high&tags!=a,b" has the attributes "urgency" and "tags".
func parseWorkerQuery(query string) (attributes []string, isWellFormed bool) {
	if strings.TrimSpace(query) == "*" {
		return nil, true
	}

	terms := strings.FieldsFunc(query, func(char rune) bool { return char == '|' || char == '&' })
	for _, term := range terms {
		if match := queryTerm.FindStringSubmatch(term); match != nil {
			attributes = append(attributes, match[1])
		}
	}
	return attributes, len(attributes) == len(terms)
}

// unservedQueueRule reports that the value at path leaves a queue without a pod, although jobs are routed to it.
func unservedQueueRule(path string) rule {
	return rule{
		path:     path,
		severity: finding.Warning,
		violatedBy: func(selection setting) bool {
			return selection.fromRoot(routingRulesPath).isTruthy() && omitsQueues(selection)
		},
		problem: "some jobs go to a queue that no pod serves, so they never run",
		remedy:  "list mailers and the queue of every routing rule",
		hint:    suggestQueues,
		source:  "GitLab manual, Processing specific job classes",
	}
}

// ignoredQueuesRule reports that the value at path selects only some queues, although there are no routing rules.
// Sidekiq then ignores the selection.
func ignoredQueuesRule(path string) rule {
	return rule{
		path:     path,
		severity: finding.Warning,
		violatedBy: func(selection setting) bool {
			return !selection.fromRoot(routingRulesPath).isTruthy() && omitsQueues(selection)
		},
		problem:     "selects queues, which has no effect without routing rules: every pod serves default and mailers",
		remedy:      "remove the queues",
		alternative: "set " + routingRulesPath + " and let the pods serve every queue",
		source:      "GitLab, sidekiq_cluster/cli.rb",
	}
}

// omitsQueues reports whether Sidekiq's "pods" or "queues" leaves out a queue that gets jobs. Only one of the two
// values is reported: "pods" if the user has set it, and otherwise "queues".
func omitsQueues(selection setting) bool {
	sidekiq := selection.parent()

	responsibleKey := "queues"
	if sidekiq.get("pods").isExplicit() {
		responsibleKey = "pods"
	}
	return selection.key() == responsibleKey && len(unservedQueues(sidekiq)) > 0
}

// suggestQueues names the queues to add. It returns "" if that would reveal routing rules that come from a Secret.
func suggestQueues(selection setting) string {
	queues := unservedQueues(selection.fromRoot("gitlab.sidekiq"))

	isCustom := func(queue string) bool { return !isOneOf(queue, "default", "mailers") }
	if slices.ContainsFunc(queues, isCustom) && selection.fromRoot(routingRulesPath).origin().Sensitive {
		return ""
	}
	return fmt.Sprintf("add %s to the queues of a pod", finding.List(queues, maxListedQueues))
}

// unservedQueues returns the sorted names of the queues that get jobs and that certainly no pod lists.
func unservedQueues(sidekiq setting) []string {
	pods := sidekiq.get("pods").children()
	routingRules := sidekiq.fromRoot(routingRulesPath)
	if sidekiq.get("enabled").isFalse() || len(pods) == 0 || routingRules.hasPlaceholder() {
		return nil
	}

	unserved := queuesWithJobs(routingRules)
	for _, pod := range pods {
		queues := pod.get("queues")
		if !queues.isTruthy() {
			queues = sidekiq.get("queues")
		}

		withoutSpaces := strings.Join(strings.Fields(queues.text()), "")
		servesAll := withoutSpaces == "" || withoutSpaces == "*"
		if servesAll || queues.hasPlaceholder() {
			return nil
		}
		for queue := range strings.SplitSeq(withoutSpaces, ",") {
			delete(unserved, queue)
		}
	}
	return slices.Sorted(maps.Keys(unserved))
}

// queuesWithJobs returns the set of queues to which GitLab sends jobs. Mail always goes to "mailers".
func queuesWithJobs(routingRules setting) map[string]bool {
	queues := map[string]bool{"mailers": true}
	if !routingRules.isTruthy() {
		queues["default"] = true
	}

	for _, routingRule := range routingRules.children() {
		query := routingRule.child("0").text()
		queue := routingRule.child("1").text()
		if queue != "" {
			queues[queue] = true
		}
		if strings.TrimSpace(query) == "*" {
			break // The first matching rule wins, so later rules get no jobs.
		}
	}
	return queues
}
