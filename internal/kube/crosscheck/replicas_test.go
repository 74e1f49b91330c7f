package crosscheck_test

import (
	"strings"
	"testing"
)

func TestDisruptionBudgetsAndAutoscalersAreCheckedAgainstTheirWorkload(t *testing.T) {
	runProblemCases(t, []problemCase{
		{
			name: "reports a percentage that rounds up to all pods",
			objects: []string{
				webDeployment(extra{spec: "replicas: 2"}),
				webDisruptionBudget("minAvailable: 60%"),
			},
			wantProblem: "any of the 2 pods",
		},
		{
			name: "reports a budget that lets no pod be unavailable",
			objects: []string{
				webDeployment(extra{spec: "replicas: 3"}),
				webDisruptionBudget("maxUnavailable: 0"),
			},
			wantProblem: "DrainBlocked spec.maxUnavailable",
		},
		{
			name: "accepts a budget below the autoscaler's minimum",
			objects: []string{
				webDeployment(extra{}),
				webAutoscaler("minReplicas: 2"),
				webDisruptionBudget("minAvailable: 1"),
			},
		},
		{
			name: "reports a misspelled kind in the autoscaler's target",
			objects: []string{
				webDeployment(extra{}),
				strings.Replace(webAutoscaler("minReplicas: 2"), "Deployment", "DeployMent", 1),
			},
			wantProblem: `did you mean "Deployment"?`,
		},
		{
			name: "accepts a lower-case kind in the autoscaler's target",
			objects: []string{
				webDeployment(extra{}),
				strings.Replace(webAutoscaler("minReplicas: 2"), "Deployment", "deployment", 1),
			},
		},
		{
			name: "accepts a budget for a workload without replicas",
			objects: []string{
				webDeployment(extra{spec: "replicas: 0"}),
				webDisruptionBudget("minAvailable: 1"),
			},
		},
	})
}

// webDisruptionBudget returns a PodDisruptionBudget for the pods of webDeployment.
func webDisruptionBudget(spec string) string {
	return object("policy/v1/PodDisruptionBudget", "web", "spec: {selector: {matchLabels: {app: web}}, "+spec+"}")
}

// webAutoscaler returns a HorizontalPodAutoscaler for webDeployment.
func webAutoscaler(spec string) string {
	const target = "scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}"

	return object("autoscaling/v2/HorizontalPodAutoscaler", "web", "spec: {"+target+", "+spec+"}")
}
