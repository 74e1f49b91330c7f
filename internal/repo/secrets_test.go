package repo

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestAnObjectOfManyClustersIsSearchedForCredentialsOnce(t *testing.T) {
	object := map[string]any{"kind": "Secret", "stringData": map[string]any{"password": "tr0ub4dor-3x"}}
	allocations := func(clusters int) float64 {
		r := &Snapshot{}
		for range clusters {
			r.Documents = append(r.Documents, &Document{Unstructured: unstructured.Unstructured{Object: object}})
		}
		return testing.AllocsPerRun(3, func() {
			r.initSecrets(nil)
			if got := r.Secrets().Clean("tr0ub4dor-3x"); got != values.Mask {
				t.Errorf("the password is printed as %q", got)
			}
		})
	}
	if one, many := allocations(1), allocations(500); many > 2*one {
		t.Errorf("500 clusters take %.0f allocations, and one takes %.0f", many, one)
	}
}
