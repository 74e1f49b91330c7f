package changes_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A container may listen on a port that it does not declare, so only a new Service is doubted.
func TestANewServiceForAnUndeclaredPortIsAWarning(t *testing.T) {
	pod := Object{
		Kind:      "Pod",
		Name:      "web",
		Namespace: "web",
		Metadata:  "labels: {app: web}",
		Body:      "spec: {containers: [{name: web, image: web, ports: [{containerPort: 8080}]}]}",
	}.YAML()
	service := func(port string) string {
		return Object{
			Kind:      "Service",
			Name:      "web",
			Namespace: "web",
			Body:      "spec: {selector: {app: web}, ports: [{port: " + port + "}]}",
		}.YAML()
	}

	RunCases(t, []Case{
		{
			Name:         "warns of a new Service for another port",
			Files:        prodClusterApplying(pod + Added(service("3000"))),
			WantFindings: []string{"warning ReferenceMissing"},
			WantMatch:    `port 3000.*set targetPort to 8080`,
		},
		{
			Name:  "accepts a new Service for the declared port",
			Files: prodClusterApplying(pod + Added(service("8080"))),
		},
		{
			Name:  "accepts an existing Service for another port",
			Files: prodClusterApplying(pod + service("3000") + Added(EmptyConfigMap("a"))),
		},
	})
}

// A new pod on another node cannot mount a ReadWriteOnce claim. Local storage keeps both pods on one node.
func TestARollingUpdateWithANewReadWriteOnceClaimIsAWarning(t *testing.T) {
	deployment := PodOwner{
		Kind:      "Deployment",
		Name:      "web",
		Namespace: "web",
		PodSpec:   "volumes: [{name: a, persistentVolumeClaim: {claimName: data}}]",
	}.YAML()
	deployment = strings.Replace(deployment, "Recreate", "RollingUpdate", 1)
	newApp := Added(Claim{Name: "data", Namespace: "web"}.YAML() + deployment)
	besideClaimWith := func(fields string) Files {
		existing := Claim{Name: "other", Namespace: "web", Spec: fields}.YAML()

		return FluxCluster(Files{"apps/all.yaml": existing + newApp})
	}

	RunCases(t, []Case{
		{
			Name:         "warns if the storage of the cluster is unknown",
			Files:        besideClaimWith(""),
			WantFindings: []string{"warning RolloutBlocked"},
		},
		{
			Name:         "warns if the other claims have an unknown class",
			Files:        besideClaimWith("storageClassName: fast"),
			WantFindings: []string{"warning RolloutBlocked"},
		},
		{
			Name:  "accepts it if the other claims are local",
			Files: besideClaimWith("storageClassName: local-path"),
		},
	})
}
