package crosscheck_test

import "testing"

// The pods of webDeployment have the labels app=web and tier=front. A case without wantProblem expects none.
func TestServiceSelectorIsCheckedAgainstPodLabels(t *testing.T) {
	runProblemCases(t, []problemCase{
		{
			name: "reports a label with another value",
			objects: []string{
				webDeployment(extra{}),
				service("web", "selector: {app: web, tier: back}"),
			},
			wantProblem: "has tier=front",
		},
		{
			name: "accepts a label that may be added at run time",
			objects: []string{
				webDeployment(extra{}),
				service("web-hook", "selector: {example.com/hook: ready}"),
			},
		},
		{
			name: "accepts the label of an elected pod",
			objects: []string{
				webDeployment(extra{}),
				service("web", "selector: {app: web, role: primary}"),
			},
		},
		{
			name: "accepts pods that an operator may create",
			objects: []string{
				webDeployment(extra{}),
				service("cache", "selector: {app: cache}"),
				object("example.com/v1/Redis", "cache", "spec: {}"),
			},
		},
	})
}

// A container may listen on ports that it does not declare, so an undeclared number alone is no problem.
func TestServicePortIsCheckedAgainstContainerPorts(t *testing.T) {
	const (
		httpPort8080    = "ports: [{name: http, containerPort: 8080}]"
		metricsPort8443 = "ports: [{name: http-metrics, containerPort: 8443}]"
	)

	runProblemCases(t, []problemCase{
		{
			name: "reports a port name that no container has",
			objects: []string{
				webDeployment(extra{container: httpPort8080}),
				service("web", "selector: {app: web}, ports: [{port: 80, targetPort: web}]"),
			},
			wantProblem: `use one that it has: "http"`,
		},
		{
			name: "suggests the only declared port if targetPort is unset",
			objects: []string{
				webDeployment(extra{container: httpPort8080}),
				service("web", "selector: {app: web}, ports: [{port: 80}]"),
			},
			wantProblem: "set targetPort to 8080",
		},
		{
			name: "accepts an undeclared second port",
			objects: []string{
				webDeployment(extra{container: "ports: [{containerPort: 8150}, {containerPort: 8155}]"}),
				service("web", "selector: {app: web}, ports: [{port: 8150}, {port: 8153}]"),
			},
		},
		{
			name: "accepts a port that the pod's ConfigMap mentions",
			objects: []string{
				webDeployment(extra{pod: "volumes: [{name: v, configMap: {name: kas}}]", container: httpPort8080}),
				object("v1/ConfigMap", "kas", "data: {a: 'listen :8153'}"),
				service("web", "selector: {app: web}, ports: [{port: 8153}]"),
			},
		},
		{
			name: "suggests a similar port that the pod's ConfigMap mentions",
			objects: []string{
				webDeployment(extra{
					pod:       "volumes: [{name: v, configMap: {name: kas}}]",
					container: "ports: [{containerPort: 8150}, {containerPort: 8155}]",
				}),
				object("v1/ConfigMap", "kas", "data: {a: 'listen :8155'}"),
				service("web", "selector: {app: web}, ports: [{port: 8150}, {port: 8153}]"),
			},
			wantProblem: "set targetPort to 8155",
		},
		{
			name: "does not suggest a metrics port for other traffic",
			objects: []string{
				webDeployment(extra{container: metricsPort8443}),
				service("web", "selector: {app: web}, ports: [{port: 443, targetPort: 9443}]"),
			},
		},
		{
			name: "does not suggest the port of a mesh proxy",
			objects: []string{
				webDeployment(extra{container: "ports: [{containerPort: 15090}]"}),
				service("web", "selector: {app: web}, ports: [{port: 443}]"),
			},
		},
		{
			name: "suggests the only declared port for a dissimilar number",
			objects: []string{
				webDeployment(extra{container: httpPort8080}),
				service("web", "selector: {app: web}, ports: [{port: 3000}]"),
			},
			wantProblem: "set targetPort to 8080",
		},
		{
			name: "suggests a targetPort for port 80",
			objects: []string{
				webDeployment(extra{container: "ports: [{containerPort: 3000}]"}),
				service("web", "selector: {app: web}, ports: [{port: 80}]"),
			},
			wantProblem: "set targetPort to 3000",
		},
		{
			name: "accepts a broken metrics Service that nothing scrapes",
			objects: []string{
				webDeployment(extra{}),
				service("web-metrics-service",
					"selector: {app: web}, ports: [{name: https, port: 8443, targetPort: https}]"),
			},
		},
		{
			name: "reports a typo in a metrics Service",
			objects: []string{
				webDeployment(extra{container: httpPort8080}),
				service("web-metrics", "selector: {app: web}, ports: [{port: 80, targetPort: htpp}]"),
			},
			wantProblem: `did you mean "http"`,
		},
		{
			name: "reports a broken metrics Service that is scraped",
			objects: []string{
				webDeployment(extra{}),
				serviceMonitor("web", "selector: {matchLabels: {app: web}}, endpoints: [{port: https}]"),
				service("web-metrics-service, labels: {app: web}",
					"selector: {app: web}, ports: [{name: https, port: 8443, targetPort: https}]"),
			},
			wantProblem: `names port "https"`,
		},
		{
			name: "does not suggest a port of another protocol",
			objects: []string{
				webDeployment(extra{container: "ports: [{containerPort: 514, protocol: UDP}]"}),
				service("web", "selector: {app: web}, ports: [{port: 80}]"),
			},
		},
		{
			name: "suggests the metrics port for a port named prom",
			objects: []string{
				webDeployment(extra{container: metricsPort8443}),
				service("web", "selector: {app: web}, ports: [{name: prom, port: 9090}]"),
			},
			wantProblem: "to 8443",
		},
		{
			name: "suggests the metrics port for a metrics Service",
			objects: []string{
				webDeployment(extra{container: metricsPort8443}),
				service("web-metrics", "selector: {app: web}, ports: [{port: 9090}]"),
			},
			wantProblem: "to 8443",
		},
		{
			name: "suggests the metrics port if the Service exposes its number",
			objects: []string{
				webDeployment(extra{container: metricsPort8443}),
				service("web", "selector: {app: web}, ports: [{port: 8443, targetPort: 8433}]"),
			},
			wantProblem: "to 8443",
		},
		{
			name: "suggests the main port rather than the health port",
			objects: []string{
				webDeployment(extra{
					container: "ports: [{name: health, containerPort: 81}, {containerPort: 8080}]",
				}),
				service("web", "selector: {app: web}, ports: [{port: 80}]"),
			},
			wantProblem: "set targetPort to 8080",
		},
		{
			name: "does not suggest the port that the leader's Service uses",
			objects: []string{
				webDeployment(extra{container: httpPort8080}),
				service("web", "selector: {web-leader: 'true'}, ports: [{port: 8080}]"),
				service("web-metrics", "selector: {app: web}, ports: [{port: 9090}]"),
			},
			wantProblem: "SelectorUnmatched",
		},
		{
			name: "does not take a name for a typo of a name that is in use",
			objects: []string{
				webDeployment(extra{container: httpPort8080}),
				service("web",
					"selector: {app: web}, ports: [{port: 80, targetPort: http}, {port: 443, targetPort: https}]"),
			},
			wantProblem: `use one that it has: "http"`,
		},
		{
			name: "reports a misspelled port name",
			objects: []string{
				webDeployment(extra{container: httpPort8080}),
				service("web", "selector: {app: web}, ports: [{port: 80, targetPort: htp}]"),
			},
			wantProblem: `did you mean "http"?`,
		},
		{
			name: "accepts an Ingress backend that is a load balancer action",
			objects: []string{
				object("networking.k8s.io/v1/Ingress", "web",
					"spec: {defaultBackend: {service: {name: webs, port: {name: use-annotation}}}}"),
				service("web", "ports: [{port: 80}]"),
			},
		},
		{
			name: "accepts an undeclared port if the declared one is served",
			objects: []string{
				webDeployment(extra{container: httpPort8080}),
				service("web", "selector: {app: web}, ports: [{port: 8080}, {port: 9090}]"),
			},
		},
	})
}
