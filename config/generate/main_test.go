package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/install"
)

const root = "../.."

func TestTheManifestsAreWhatTheChartRenders(t *testing.T) {
	rendered, err := render(install.Folder(root))
	if err != nil {
		t.Fatal(err)
	}
	for template, file := range files() {
		want := manifest(template, rendered["portcullis/templates/"+template])
		if diff := cmp.Diff(want, testfile.Text(t, "../"+file)); diff != "" {
			t.Errorf("%s is not up to date, run task generate (-chart +file):\n%s", file, diff)
		}
	}
}

// Every object of the chart is in config/default but those that `task install_v2alpha1_crds` and `task install_harbor_crds` apply and the hook of an
// uninstall, and nothing is there beside them but the namespace.
func TestKustomizeGivesWhatTheChartDoes(t *testing.T) {
	for folder, values := range map[string]map[string]any{
		"../default":            values(),
		"../separate-webhooks":  values(),
		"testdata/cert-manager": certManagerValues(),
	} {
		built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), folder)
		if err != nil {
			t.Fatalf("build %s: %v", folder, err)
		}
		text, err := built.AsYaml()
		if err != nil {
			t.Fatal(err)
		}
		got := byName(install.Decode(t, text))
		delete(got, "Namespace portcullis-system")
		if diff := cmp.Diff(objectsOfConfig(t, values), got); diff != "" {
			t.Errorf("%s (-chart +kustomize):\n%s", folder, diff)
		}
	}
}

func objectsOfConfig(t *testing.T, values map[string]any) map[string]map[string]any {
	t.Helper()
	want := byName(install.Objects(t, root, values))
	for name := range want {
		switch name {
		case "Job portcullis-uninstall", "ClusterRole portcullis-gitlab", "ClusterRoleBinding portcullis-gitlab",
			"ClusterRole portcullis-harbor", "ClusterRoleBinding portcullis-harbor":
			delete(want, name)
		}
		if len(name) > 24 && name[:24] == "CustomResourceDefinition" {
			delete(want, name)
		}
	}
	return want
}

func byName(objects []*unstructured.Unstructured) map[string]map[string]any {
	out := map[string]map[string]any{}
	for _, o := range objects {
		out[o.GetKind()+" "+o.GetName()] = o.Object
	}
	return out
}
