package pods_test

import (
	"fmt"
	"testing"
)

// The chart's route is turned off, and the user provides one. The web must reach Workhorse and not Rails.
func TestARouteCountsOnlyIfItReachesTheRightPort(t *testing.T) {
	const (
		noWebRoute = `{global: {ingress: {enabled: false}, kas: {enabled: false}}}`
		noSSHRoute = `{gitlab: {gitlab-shell: null}}`

		ingressToPort = `
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: front}
spec:
  tls: [{hosts: [gitlab.example.com], secretName: gitlab-tls}]
  rules:
    - host: gitlab.example.com
      http:
        paths:
          - {path: /, backend: {service: {name: gitlab-webservice-default, port: %s}}}`

		tcpRouteToPort = `
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: front}
spec:
  parentRefs: [{name: edge}]
  rules: [{backendRefs: [{name: gitlab-gitlab-shell, port: %s}]}]`

		gateway = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge}
spec: {listeners: [{name: git, protocol: TCP, port: 22}]}`

		webServiceToPort = `
apiVersion: v1
kind: Service
metadata: {name: front}
spec:
  type: LoadBalancer
  selector: {app: webservice}
  ports: [{port: 443, targetPort: %s}]`

		sshServiceToPort = `
apiVersion: v1
kind: Service
metadata: {name: front}
spec:
  type: LoadBalancer
  selector: {app: gitlab-shell}
  ports: [{port: 22, targetPort: %s}]`
	)

	tests := []struct {
		name        string
		values      string
		route       string // A manifest with %s for the port.
		wrongPort   string
		wantFailure string
		wantAdvice  string
		rightPort   string
	}{
		{
			name:        "an Ingress to the port number of Rails",
			values:      noWebRoute,
			route:       ingressToPort,
			wrongPort:   "{number: 8080}",
			wantFailure: "route to GitLab",
			wantAdvice:  "backend to 8181",
			rightPort:   "{number: 8181}",
		},
		{
			name:        "an Ingress to the port name of Rails",
			values:      noWebRoute,
			route:       ingressToPort,
			wrongPort:   "{name: http-webservice}",
			wantFailure: "route to GitLab",
			wantAdvice:  "backend to 8181",
			rightPort:   "{name: http-workhorse}",
		},
		{
			name:        "a load balancer to Rails",
			values:      noWebRoute,
			route:       webServiceToPort,
			wrongPort:   "8080",
			wantFailure: "route to GitLab",
			wantAdvice:  "targetPort to 8181",
			rightPort:   "8181",
		},
		{
			name:        "a load balancer for SSH without a target port",
			values:      noSSHRoute,
			route:       sshServiceToPort,
			wrongPort:   "null",
			wantFailure: "route to SSH",
			wantAdvice:  "targetPort to 2222",
			rightPort:   "2222",
		},
		{
			name:        "a TCPRoute to the port of the pod instead of the Service",
			values:      noSSHRoute,
			route:       tcpRouteToPort,
			wrongPort:   "2222",
			wantFailure: "route to SSH",
			wantAdvice:  "backend to 22",
			rightPort:   "22",
		},
	}
	onEachChart(t, func(t *testing.T, env environment) {
		t.Helper()
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				core := env.loadCore(t, exampleFile, tt.values)

				wrong := env.withObjects(t, gateway, fmt.Sprintf(tt.route, tt.wrongPort)).reviewAndStart(t, core)
				wrong.expectFailureAndAdvice(t, tt.wantFailure, tt.wantAdvice)

				right := env.withObjects(t, gateway, fmt.Sprintf(tt.route, tt.rightPort)).reviewAndStart(t, core)
				right.expectNoProblem(t)
			})
		}
	})
}
