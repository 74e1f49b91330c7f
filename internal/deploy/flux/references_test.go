package flux

import (
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/testing/manifest"
)

func TestWhatAResourceNames(t *testing.T) {
	const kustomization, release = "apiVersion: " + GroupKustomize + "/v1, kind: Kustomization", "apiVersion: " + GroupHelm + "/v2, kind: HelmRelease"
	const creates = "install: {createNamespace: true}"
	for _, c := range []struct{ kind, spec, want string }{
		{kustomization, "targetNamespace: a, sourceRef: {name: b}", `"a" false "spec.sourceRef" "flux reconcile kustomization x -n y"`},
		{release, creates + ", chartRef: {name: b}", `"" true "spec.chartRef" "flux reconcile helmrelease x -n y --force"`},
		{release, creates + ", targetNamespace: a", `"" false "" "flux reconcile helmrelease x -n y --force"`},
		{release, "", `"" false "" "flux reconcile helmrelease x -n y --force"`},
		{"apiVersion: example.com/v1, kind: HelmRelease", creates + ", sourceRef: {name: b}", `"" false "" ""`},
	} {
		u := manifest.Of(t, c.kind+", spec: {"+c.spec+"}")
		got := fmt.Sprintf("%q %v %q %q", TargetNamespace(u), CreatesOwnNamespace(u), SourceField(u), RetryCommand(deploy.KindOf(u), "y", "x"))
		if got != c.want {
			t.Errorf("%s with %s: got %s", c.kind, c.spec, got)
		}
	}
	if got := RetryCommand(KindKustomization, "", "x"); strings.Contains(got, "-n") {
		t.Errorf("want no namespace, got %s", got)
	}
}

func TestPatchTargetsHaveAName(t *testing.T) {
	got := releaseWith(t, "postRenderers: [{kustomize: {patches: [{target: {kind: Job}}, {target: {name: a}}]}}]").PatchTargets()
	if len(got) != 1 || got[0].Field != "spec.postRenderers[0].kustomize.patches[1].target.name" {
		t.Errorf("got %+v", got)
	}
}

func TestKindsOfTheOperator(t *testing.T) {
	for name, want := range map[string]bool{"FluxInstance": true, "ResourceSet": true, "ResourceSetInputProvider": true, "HelmRelease": false} {
		if IsOperatorKind(name) != want {
			t.Errorf("%s: got %v", name, !want)
		}
	}
}
