package crosscheck_test

import "testing"

// Objects are in the namespace "shop" unless they name another. The pods of webDeployment have the label app=web.
func TestSelectorThatMatchesNothingIsReported(t *testing.T) {
	runProblemCases(t, []problemCase{
		{
			name: "reports a ServiceMonitor whose Service lacks the label",
			objects: []string{
				serviceMonitor("web", "selector: {matchLabels: {app: web}}"),
				service("web", ""),
			},
			wantProblem: `has no label "app"`,
		},
		{
			name: "reports a PodMonitor that matches no pod",
			objects: []string{
				webDeployment(extra{}),
				object("monitoring.coreos.com/v1/PodMonitor", "queue",
					"spec: {selector: {matchLabels: {app: topics}}}"),
			},
			wantProblem: "SelectorUnmatched",
		},
		{
			name: "accepts a PodMonitor for pods that an operator may create",
			objects: []string{
				webDeployment(extra{}),
				object("monitoring.coreos.com/v1/PodMonitor", "queue",
					"spec: {selector: {matchLabels: {app: topics}}}"),
				object("kafka.strimzi.io/v1/Kafka", "events", "spec: {}"),
			},
		},
		{
			name: "reports a Service despite an unrelated operator",
			objects: []string{
				webDeployment(extra{}),
				service("shop", "selector: {app: topics}"),
				object("kafka.strimzi.io/v1/Kafka", "events", "spec: {}"),
			},
			wantProblem: "SelectorUnmatched",
		},
		{
			name: "reports a ServiceMonitor in another namespace than its Service",
			objects: []string{
				serviceMonitor("web, namespace: other", "selector: {matchLabels: {app: web}}"),
				service("web, labels: {app: web}", ""),
			},
			wantProblem: `leaves out namespace "shop"`,
		},
	})
}
