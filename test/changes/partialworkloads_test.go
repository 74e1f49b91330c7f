package changes_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// With server-side apply, a manifest may set a few fields of a workload that comes with the cluster, such as CoreDNS.
// Any other workload must be complete.
func TestAWorkloadOfTheDistributionMayBeAppliedInPart(t *testing.T) {
	coreDNS := func(namespace, spec string) string {
		return Object{
			APIVersion: "apps/v1",
			Kind:       "Deployment",
			Name:       "coredns",
			Namespace:  namespace,
			Body:       "spec: {selector: {matchLabels: {app: dns}}, " + spec + "}",
		}.YAML()
	}
	appliedByFlux := func(text string) Files { return FluxCluster(Files{"apps/dns.yaml": text}) }

	runCasesWithoutBase(t, []Case{
		{
			Name:  "accepts the replicas of CoreDNS alone",
			Files: appliedByFlux(coreDNS("kube-system", "replicas: 2")),
		},
		{
			Name:         "refuses a field of the wrong type",
			Files:        appliedByFlux(coreDNS("kube-system", "replicas: two")),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantOutput:   "spec.replicas",
		},
		{
			Name:         "refuses a partial workload in another namespace",
			Files:        appliedByFlux(coreDNS("web", "replicas: 2")),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid", "error FieldInvalid"},
			WantOutput:   "containers: is required",
		},
		{
			Name:         "refuses a partial workload of another name",
			Files:        appliedByFlux(strings.Replace(coreDNS("kube-system", "replicas: 2"), "coredns", "agent", 1)),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid", "error FieldInvalid"},
		},
		{
			Name:         "refuses a pod template without containers",
			Files:        appliedByFlux(coreDNS("kube-system", "template: {metadata: {labels: {app: dns}}}")),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantOutput:   "containers: is required",
		},
		{
			Name:         "refuses containers outside the pod template",
			Files:        appliedByFlux(coreDNS("kube-system", "containers: [{name: dns}]")),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid", "error FieldInvalid", "warning FieldUnknown"},
		},
		{
			Name:         "refuses a partial CoreDNS under the client-side apply of Argo CD",
			Files:        ArgoApps{Manifests: coreDNS("kube-system", "replicas: 2")}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid", "error FieldInvalid"},
		},
	})
}
