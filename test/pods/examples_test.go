package pods_test

import (
	"flag"
	"path/filepath"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

var extraInstances = flag.String("instances", "", "a pattern of further files with a GitLabCore that has to start")

func TestTheExamplesStart(t *testing.T) {
	samples, err := filepath.Glob("../../config/samples/gitlabcore_*.yaml")
	if err != nil || len(samples) == 0 {
		t.Fatalf("found no samples: %v", err)
	}

	onEachChart(t, func(t *testing.T, env environment) {
		t.Helper()
		files := append([]string{exampleFile}, samples...)
		if env.isPublished {
			for _, pattern := range []string{"../routes/testdata/valid/*.yaml", *extraInstances} {
				found, err := filepath.Glob(pattern)
				must(t, err)
				files = append(files, found...)
			}
		}

		for _, file := range files {
			t.Run(filepath.Base(file), func(t *testing.T) {
				core := env.loadCore(t, file)
				if values.At(core.Object, "spec", "networking") != nil {
					core = env.loadCore(t, file, env.routeTimeoutFix(t))
				}

				got := env.reviewAndStart(t, core)

				if !got.works() {
					t.Errorf("want a working GitLab, got:%s", got)
				}
			})
		}
	})
}

func TestTheCompleteExampleWorksWithAnIngressAndWithAGateway(t *testing.T) {
	onEachChart(t, func(t *testing.T, env environment) {
		t.Helper()
		throughGateway := env.loadCore(t, runPage, withoutIngress, env.routeTimeoutFix(t))
		must(t, unstructured.SetNestedField(throughGateway.Object, "gitlab", "spec", "networking", "gateway", "name"))

		t.Run("works with an Ingress", func(t *testing.T) {
			got := env.reviewAndStart(t, env.loadCore(t, runPage))

			got.expectNoProblem(t)
		})
		t.Run("works with the manual's Gateway and policies", func(t *testing.T) {
			kinds := []string{"GatewayClass", "Gateway", "ClientTrafficPolicy", "BackendTrafficPolicy"}
			env.created = gatewayOfTheManual(t, kinds...)

			got := env.reviewAndStart(t, throughGateway)

			got.expectNoProblem(t)
		})
		t.Run("fails and gets a finding without the policies", func(t *testing.T) {
			env.created = gatewayOfTheManual(t, "GatewayClass", "Gateway")

			got := env.reviewAndStart(t, throughGateway)

			got.expectFailure(t, "policy to GitLab")
			if !got.findingsMatchFailures() {
				t.Errorf("want a finding for the failure, got:%s", got)
			}
		})
	})
}

func TestTheRecipeForPagesWorks(t *testing.T) {
	onEachPublishedChart(t, func(t *testing.T, env environment) {
		t.Helper()
		recipe := valuesUnder(t, configurePage, "Add Pages")

		got := env.reviewAndStart(t, env.loadCore(t, exampleFile, recipe))

		got.expectNoProblem(t)
	})
}
