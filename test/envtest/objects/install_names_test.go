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
	server := world.Shared(t)
	_, lists, err := discovery.NewDiscoveryClientForConfigOrDie(server.Config).ServerGroupsAndResources()
	if err != nil {
		t.Fatal(err)
	}
	builtIn := map[string]string{}
	for _, list := range lists {
		group, _, _ := strings.Cut(list.GroupVersion, "/")
		if strings.Contains(group, ".") && !strings.HasSuffix(group, ".k8s.io") {
			continue
		}
		for _, r := range list.APIResources {
			for _, name := range slices.Concat([]string{r.Name, r.SingularName}, r.ShortNames, r.Categories) {
				builtIn[name] = r.Name
			}
		}
	}
	if builtIn["quota"] != "resourcequotas" {
		t.Fatalf("found %d built-in names, and not that of ResourceQuotas", len(builtIn))
	}
	for _, definition := range slices.Concat(world.Own(t), world.Harbor(t), world.Policies(t)) {
		names := definition.Spec.Names
		for _, name := range slices.Concat([]string{names.Plural, names.Singular}, names.ShortNames, names.Categories) {
			if shadowed := builtIn[name]; shadowed != "" {
				t.Errorf("%s has the name %q, which stands for %s", definition.Name, name, shadowed)
			}
		}
	}
}
