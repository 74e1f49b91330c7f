//go:build bridge

package objects_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/client-go/discovery"

	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// kubectl prefers the singular of a CRD to the short name of a built-in resource, as "quota" is.
func TestNoNameOfACRDShadowsABuiltInOne(t *testing.T) {
	builtIn := builtInNames(t, world.Shared(t))
	if got := builtIn["quota"]; got != "resourcequotas" {
		t.Fatalf(`discovery resolves "quota" to %q, want "resourcequotas"`, got)
	}

	for _, definition := range slices.Concat(world.Own(t), world.Harbor(t), world.Policies(t)) {
		names := definition.Spec.Names
		for _, name := range slices.Concat([]string{names.Plural, names.Singular}, names.ShortNames, names.Categories) {
			if shadowed := builtIn[name]; shadowed != "" {
				t.Errorf("CRD %s has the name %q, which shadows the built-in %s", definition.Name, name, shadowed)
			}
		}
	}
}

// builtInNames maps each plural, singular, short name and category of a built-in resource to that resource.
func builtInNames(t *testing.T, server *world.Server) map[string]string {
	t.Helper()
	_, lists, err := discovery.NewDiscoveryClientForConfigOrDie(server.Config).ServerGroupsAndResources()
	if err != nil {
		t.Fatal(err)
	}

	builtIn := map[string]string{}
	for _, list := range lists {
		group, _, _ := strings.Cut(list.GroupVersion, "/")
		isCustom := strings.Contains(group, ".") && !strings.HasSuffix(group, ".k8s.io")
		if isCustom {
			continue
		}
		for _, r := range list.APIResources {
			for _, name := range slices.Concat([]string{r.Name, r.SingularName}, r.ShortNames, r.Categories) {
				builtIn[name] = r.Name
			}
		}
	}
	return builtIn
}
