package readiness

import (
	"regexp"
	"strings"
)

// maxRefusal is how much of a refusal is repeated, in characters. The API server lists every limit of a quota.
const maxRefusal = 200

// ServiceAccounts is the Diagnosis.Resource of a workload whose ServiceAccount does not exist.
const ServiceAccounts = "serviceaccounts"

// These patterns match the API server's answers to the creation of a pod.
var (
	// refusalPrefix ends after the name of the pod, which differs in each attempt.
	refusalPrefix = regexp.MustCompile(`^.*? is (?:forbidden|invalid): `)
	// requestAboveLimit captures the request, the resource and the limit.
	requestAboveLimit = regexp.MustCompile(
		`Invalid value: "([^"]+)": must be less than or equal to (\S+) limit( of [\w.]+)?`)
	outsideLimitRange  = regexp.MustCompile(`(?:usage|limit to request ratio) per (?:Container|Pod) is `)
	quotaRequiresField = regexp.MustCompile(`^failed quota: \S+ must specify `)
	noServiceAccount   = regexp.MustCompile(`serviceaccount "[^"]+" not found`)
)

// diagnoseRefusal explains the API server's answer to a controller that could not create a pod.
func diagnoseRefusal(answer string) Diagnosis {
	reason := refusalPrefix.ReplaceAllString(oneLine(answer), "")

	var diagnosis Diagnosis
	switch conflict := requestAboveLimit.FindStringSubmatch(reason); {
	case conflict != nil:
		// The pod template has passed the same validation, so admission has added the limit.
		request, resource, ofLimit := conflict[1], conflict[2], conflict[3]
		reason = "the " + resource + " request of " + request + " is above the default limit" + ofLimit +
			", which usually comes from a LimitRange"
		diagnosis.Resource = "limitranges"
		diagnosis.Remedy = "Raise the default limit of the LimitRange to at least the pod's requests, " +
			"or set `resources.limits` for each of its containers in the chart values"
	case outsideLimitRange.MatchString(reason):
		reason = "a LimitRange refuses them: " + reason
		diagnosis.Resource = "limitranges"
		diagnosis.Remedy = "Widen the LimitRange, or set `resources` within its bounds in the chart values"
	case quotaRequiresField.MatchString(reason):
		diagnosis.Resource = "resourcequotas,limitranges"
		diagnosis.Remedy = "Add a LimitRange whose default limits are at least the requests of GitLab's pods, " +
			"or set the `resources` that the quota requires for every container in the chart values"
	case strings.HasPrefix(reason, "exceeded quota: "):
		diagnosis.Resource = "resourcequotas"
		diagnosis.Remedy = "Raise the quota, or use less of it in this namespace"
	case noServiceAccount.MatchString(reason):
		diagnosis.Resource = ServiceAccounts
		diagnosis.Remedy = "Create the ServiceAccount, or correct its name in the chart values"
	}

	if runes := []rune(reason); len(runes) > maxRefusal {
		reason = string(runes[:maxRefusal]) + "..."
	}
	diagnosis.Cause = "cannot create pods: " + reason
	return diagnosis
}
