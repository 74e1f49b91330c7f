package binding

import (
	"fmt"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// unsealKey is a key of OpenBao's static seal, and the field of the Secret that is mounted for it.
type unsealKey struct{ id, field string }

func TestCompareRefusesAnotherUnsealKeyUnlessItIsRotated(t *testing.T) {
	keyOne := unsealKey{id: "one", field: "key"}
	keyTwo := unsealKey{id: "two", field: "second"}
	keyOneInWrongField := unsealKey{id: "one", field: "second"}

	original := sealedWith(t, "unseal", keyOne)
	rotating := sealedWith(t, "unseal", keyTwo, keyOne)
	rotated := sealedWith(t, "unseal", keyTwo)
	// Release 6096d4f5 did not record the field.
	recordWithoutField := ParseSet([]byte(`{"bindings": [
		{"kind": "seal", "place": {"type": "seal", "name": "one", "key": "one", "provider": "static"}},
		{"kind": "unseal-key", "place": {"type": "secret", "name": "unseal"}}
	]}`))

	tests := []struct {
		name        string
		before      Set
		after       Set
		wantRefused []Kind
	}{
		{
			name:        "another field",
			before:      original,
			after:       sealedWith(t, "unseal", keyOneInWrongField),
			wantRefused: []Kind{UnsealField},
		},
		{
			name:   "a rotation",
			before: original,
			after:  rotating,
		},
		{
			name:        "a rotation from the wrong field",
			before:      original,
			after:       sealedWith(t, "unseal", keyTwo, keyOneInWrongField),
			wantRefused: []Kind{UnsealField},
		},
		{
			name:   "the end of a rotation",
			before: rotating,
			after:  rotated,
		},
		{
			name:   "a retired ID is used again",
			before: rotated.MergeOver(rotating),
			after:  sealedWith(t, "unseal", unsealKey{id: "one", field: "third"}, keyTwo),
		},
		{
			name:        "another Secret is reported once",
			before:      original,
			after:       sealedWith(t, "other", keyOne),
			wantRefused: []Kind{UnsealKey},
		},
		{
			name:        "another Secret and field are reported once",
			before:      original,
			after:       sealedWith(t, "other", keyOneInWrongField),
			wantRefused: []Kind{UnsealKey},
		},
		{
			name:        "another ID is reported once",
			before:      original,
			after:       rotated,
			wantRefused: []Kind{Seal},
		},
		{
			name:   "an earlier record",
			before: recordWithoutField,
			after:  original,
		},
		{
			name:        "an earlier record, a new key",
			before:      recordWithoutField,
			after:       rotated,
			wantRefused: []Kind{Seal},
		},
		{
			name:        "another field after OpenBao was off",
			before:      Set{}.MergeOver(original),
			after:       sealedWith(t, "unseal", keyOneInWrongField),
			wantRefused: []Kind{UnsealField},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var refused []Kind
			for _, change := range Compare(tt.before, tt.after) {
				if !change.Refused {
					t.Errorf("%v gets only a warning, want a refusal or nothing", change)
				}
				refused = append(refused, change.Kind)
			}

			if !slices.Equal(refused, tt.wantRefused) {
				t.Errorf("refused changes = %v, want %v", refused, tt.wantRefused)
			}
		})
	}
}

// sealedWith returns the bindings of an OpenBao whose Secret has a current key, and perhaps a previous one.
func sealedWith(t *testing.T, secret string, keys ...unsealKey) Set {
	t.Helper()

	roles := []string{"current", "previous"}
	var seal, mounts []byte
	for i, key := range keys {
		seal = fmt.Appendf(seal, "%s_key_id: %s, ", roles[i], key.id)
		seal = fmt.Appendf(seal, "%s_key: 'file:///keys/%s',", roles[i], key.id)
		mounts = fmt.Appendf(mounts, "{name: unseal, mountPath: /keys/%s, subPath: %s},", key.id, key.field)
	}

	configMap := testfile.Object(t, fmt.Sprintf(`
kind: ConfigMap
metadata: {labels: {app: openbao}}
data: {config.json: "seal: {static: {%s}}"}`, seal))
	deployment := testfile.Object(t, fmt.Sprintf(`
apiVersion: apps/v1
kind: Deployment
metadata: {labels: {app: openbao}}
spec:
  template:
    spec:
      containers: [{volumeMounts: [%s]}]
      volumes: [{name: unseal, secret: {secretName: %s}}]`, mounts, secret))

	return Of([]*unstructured.Unstructured{configMap, deployment}, "prod")
}
