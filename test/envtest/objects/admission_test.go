//go:build bridge

package objects_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/onsi/gomega"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/operator"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

func TestMain(m *testing.M) { world.Main(m) }

const monitorCRD = `
metadata: {name: podmonitors.monitoring.coreos.com}
spec:
  group: monitoring.coreos.com
  scope: Namespaced
  names: {kind: PodMonitor, plural: podmonitors}
  versions:
  - name: v1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        properties:
          probe:
            type: object
            required: [scheme]
            properties:
              scheme: {type: string, default: http}
              port: {type: integer, x-kubernetes-validations: [{rule: self > 0, message: must be positive}]}
`

func TestAdmission(t *testing.T) {
	g, ctx := gomega.NewWithT(t), t.Context()
	var crd apiextensionsv1.CustomResourceDefinition
	g.Expect(yaml.Unmarshal([]byte(monitorCRD), &crd)).To(gomega.Succeed())
	server := world.Start(t, world.Own(t), world.Policies(t), world.Routing(t), []*apiextensionsv1.CustomResourceDefinition{&crd})
	service := func(name string, port int) string {
		return fmt.Sprintf(`{"apiVersion":"v1","kind":"Service","metadata":{"name":%q},"spec":{"ports":[{"port":%d,"targetPort":80}]}}`, name, port)
	}
	monitor := func(port int) string {
		return fmt.Sprintf(`{"apiVersion":"monitoring.coreos.com/v1","kind":"PodMonitor","metadata":{"name":"more"},"probe":{"port":%d}}`, port)
	}
	with := func(core *v2alpha1.GitLabCore, resources string) *v2alpha1.GitLabCore {
		core.Spec.Chart = &v2alpha1.Chart{Values: build.Values(`{"extraResources":[` + resources + `]}`)}
		return core
	}
	// Stored before the webhook exists, as by an earlier version.
	stored := with(build.GitLabCore(), service("old", 70000))
	stored.Namespace = server.Namespace(ctx, t)
	g.Expect(server.Live.Create(ctx, stored)).To(gomega.Succeed())
	managers.InstallOn(t, server, managers.StandIns(t), func(o *operator.Options) { o.WebhooksOnly = true })
	update := func(resources string) gomega.AsyncAssertion {
		return g.Eventually(func() error {
			return server.Live.Update(ctx, with(stored.DeepCopy(), resources), client.DryRunAll)
		}, 2*time.Minute, time.Second)
	}
	refusal := func(pattern string) gomega.OmegaMatcher { return gomega.MatchError(gomega.MatchRegexp(pattern)) }

	update(service("new", 80000)).Should(refusal(`extraResources\[0\].spec.ports\[0\].port \[ObjectInvalid\]\s+the value 80000 (?s:.*)Object: Service new`))
	update(monitor(0)).Should(refusal(`extraResources\[0\].probe.port \[ObjectInvalid\]\s+the value 0 (?s:.*)must be positive(?s:.*)Object: PodMonitor more`))
	update(monitor(1)+","+service("old", 70000)).Should(gomega.Succeed(), "the old finding has only moved")
	update(service("old", 70000) + "," + service("new", 80000)).Should(refusal(`extraResources\[1\]`))
}
