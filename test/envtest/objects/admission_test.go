//go:build bridge

package objects_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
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

func TestWebhookRefusesAnUpdateThatRendersANewInvalidObject(t *testing.T) {
	var crd apiextensionsv1.CustomResourceDefinition
	noError(t, yaml.Unmarshal([]byte(monitorCRD), &crd))
	monitoring := []*apiextensionsv1.CustomResourceDefinition{&crd}
	server := world.Start(t, world.Own(t), world.Policies(t), world.Routing(t), monitoring)

	// This mistake is stored before the webhook exists, as under an earlier version.
	oldInvalidService := serviceWithPort("old", 70000)
	stored := withExtraResources(build.GitLabCore(), oldInvalidService)
	stored.Namespace = server.Namespace(t.Context(), t)
	noError(t, server.Live.Create(t.Context(), stored))
	managers.InstallOn(t, server, managers.StandIns(t), func(o *operator.Options) { o.WebhooksOnly = true })

	tests := []struct {
		name           string
		extraResources []string
		want           OmegaMatcher
	}{
		{
			name:           "refuses a built-in kind at the value",
			extraResources: []string{serviceWithPort("new", 80000)},
			want: MatchError(MatchRegexp(`extraResources\[0\].spec.ports\[0\].port \[ObjectInvalid\]\s+` +
				`the value 80000 (?s:.*)Object: Service new`)),
		},
		{
			name:           "refuses a custom resource by the rule of the cluster's CRD",
			extraResources: []string{podMonitorWithPort(0)},
			want: MatchError(MatchRegexp(`extraResources\[0\].probe.port \[ObjectInvalid\]\s+` +
				`the value 0 (?s:.*)must be positive(?s:.*)Object: PodMonitor more`)),
		},
		{
			name:           "admits the stored mistake at another index",
			extraResources: []string{podMonitorWithPort(1), oldInvalidService},
			want:           Succeed(),
		},
		{
			name:           "refuses a new mistake beside the stored one",
			extraResources: []string{oldInvalidService, serviceWithPort("new", 80000)},
			want:           MatchError(ContainSubstring("extraResources[1]")),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			dryRun := func() error {
				return server.Live.Update(
					t.Context(),
					withExtraResources(stored, tt.extraResources...),
					client.DryRunAll,
				)
			}

			// The manager needs some time to listen and to read the CRDs.
			NewWithT(t).Eventually(dryRun, 2*time.Minute, time.Second).Should(tt.want)
		})
	}
}

// withExtraResources returns a copy of core whose chart also renders the given JSON objects.
func withExtraResources(core *v2alpha1.GitLabCore, objects ...string) *v2alpha1.GitLabCore {
	core = core.DeepCopy()
	core.Spec.Chart = &v2alpha1.Chart{Values: build.Values(`{"extraResources":[` + strings.Join(objects, ",") + `]}`)}
	return core
}

// serviceWithPort returns a Service, which is invalid with a port above 65535.
func serviceWithPort(name string, port int) string {
	return fmt.Sprintf(`{
		"apiVersion": "v1",
		"kind": "Service",
		"metadata": {"name": %q},
		"spec": {"ports": [{"port": %d, "targetPort": 80}]}
	}`, name, port)
}

// podMonitorWithPort returns an object of monitorCRD.
func podMonitorWithPort(port int) string {
	return fmt.Sprintf(`{
		"apiVersion": "monitoring.coreos.com/v1",
		"kind": "PodMonitor",
		"metadata": {"name": "more"},
		"probe": {"port": %d}
	}`, port)
}
