package release

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/internal/object"
)

func TestAnObjectWakesTheResourceItsLabelsNameInItsOwnNamespaceOnly(t *testing.T) {
	labels := object.ReleaseKey{Name: "gitlab", Namespace: "team", Kind: "gitlabcore"}.Labels()
	owner := []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: "team", Name: "gitlab"}}}
	for name, c := range map[string]struct {
		kind, namespace string
		labels          map[string]string
		want            []reconcile.Request
	}{
		"its own":                     {"gitlabcore", "team", labels, owner},
		"a cluster-scoped one":        {"gitlabcore", "", labels, owner},
		"one of another namespace":    {"gitlabcore", "hostile", labels, nil},
		"one of another kind":         {"siphon", "team", labels, nil},
		"one that belongs to nothing": {"gitlabcore", "team", nil, nil},
	} {
		t.Run(name, func(t *testing.T) {
			o := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Labels: c.labels}}
			if got := (&Drift{Kind: c.kind}).owner(t.Context(), o); !slices.Equal(got, c.want) {
				t.Errorf("it wakes %v, want %v", got, c.want)
			}
		})
	}
}
