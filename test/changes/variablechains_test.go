package changes_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Each Kustomization writes the variable into the ConfigMap that the next one reads. The last one uses it as the type
// of a Service.
func TestAVariableReachesTheEndOfAChainInAnyOrder(t *testing.T) {
	const service = "{apiVersion: v1, kind: Service, metadata: {name: web, namespace: web}, " +
		"spec: {type: '${TYPE}', ports: [{port: 80}]}}"

	for seed := range 6 {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			t.Parallel()
			length := 3 + seed

			files := Files{}
			var kustomizations []string
			for i := range length + 1 {
				name := fmt.Sprintf("layer%d", i)
				value := "'${TYPE}'"
				spec := fmt.Sprintf("prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: layer%d}]}", i-1)
				if i == 0 {
					value = Changed("LoadBalancer", "LoadBalanser")
					spec = "prune: true"
				}

				files[name+"/all.yaml"] = ConfigMap{Name: name, Namespace: "flux-system", Data: "TYPE: " + value}.YAML()
				kustomizations = append(kustomizations, Kustomization{Name: name, Path: "./" + name, Spec: spec}.YAML())
			}
			files[fmt.Sprintf("layer%d/all.yaml", length)] = service

			rand.New(rand.NewPCG(uint64(seed), 0)).Shuffle(len(kustomizations), func(i, j int) {
				kustomizations[i], kustomizations[j] = kustomizations[j], kustomizations[i]
			})
			files["clusters/prod/sync.yaml"] = FluxBootstrap("prod") + Namespace("web")
			files["clusters/prod/layers.yaml"] = strings.Join(kustomizations, "")

			Case{
				Files:        files,
				WantExitCode: cli.ExitFaults,
				WantFindings: []string{"error FieldInvalid"},
				WantOutput:   "LoadBalanser",
			}.Check(t)
		})
	}
}
