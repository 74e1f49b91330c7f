package seeded_test

import (
	"maps"
	"reflect"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/judge"
	"github.com/portcullis-operator/portcullis/test/judge/seeded"
)

// Kept outcomes are found by the digest of a scenario, so a seed has to give the same files every time.
func TestASeedGivesOneChange(t *testing.T) {
	for name, scenario := range map[string]func(int) judge.Scenario{"Flux": seeded.Flux, "Argo CD": seeded.ArgoCD} {
		var edits, touched strings.Builder
		for seed := range 150 {
			s := scenario(seed)
			if maps.Equal(s.Old, s.New) || !reflect.DeepEqual(s, scenario(seed)) {
				t.Errorf("%s: seed %d changes nothing, or differs between two calls: %s", name, seed, s.Why)
			}
			edits.WriteString(s.Why)
			for file, text := range s.Old {
				if s.New[file] != text {
					touched.WriteString(text)
				}
			}
		}
		for _, edit := range []string{"rename", "move", "remove", "bump", "patch", "delete the file", "delete the field", "change"} {
			if !strings.Contains(edits.String(), edit) {
				t.Errorf("%s: no seed has the edit %q", name, edit)
			}
		}
		root := map[string]string{"Flux": "path: ./clusters", "Argo CD": "name: root\n"}[name]
		for _, text := range []string{root, "kind: Namespace\n", "kind: Service\n", "kind: CustomResourceDefinition\n"} {
			if !strings.Contains(touched.String(), text) {
				t.Errorf("%s: no seed changes a file that has %q", name, text)
			}
		}
	}
}
