package binding

import (
	"fmt"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// unsealKey is a key of OpenBao's static seal, and the field of the Secret that is mounted for it.
type unsealKey struct{ id, field string }

// sealedWith reads an OpenBao with a current key, and perhaps a previous one.
func sealedWith(t *testing.T, secret string, keys ...unsealKey) Set {
	t.Helper()
	var seal, mounts []byte
	for i, key := range keys {
		seal = fmt.Appendf(seal, "%[1]s_key_id: %[2]s, %[1]s_key: 'file:///keys/%[2]s',", []string{"current", "previous"}[i], key.id)
		mounts = fmt.Appendf(mounts, "{name: unseal, mountPath: /keys/%s, subPath: %s},", key.id, key.field)
	}
	var objects []*unstructured.Unstructured
	for _, text := range []string{
		fmt.Sprintf(`kind: ConfigMap, data: {config.json: "seal: {static: {%s}}"}`, seal),
		fmt.Sprintf("apiVersion: apps/v1, kind: Deployment, spec: {template: {spec: {containers: [{volumeMounts: [%s]}], volumes: [{name: unseal, secret: {secretName: %s}}]}}}", mounts, secret),
	} {
		content, err := values.Decode([]byte("{metadata: {labels: {app: openbao}}, " + text + "}"))
		if err != nil {
			t.Fatal(err)
		}
		objects = append(objects, &unstructured.Unstructured{Object: content})
	}
	return Of(objects, "prod")
}

func TestAnUnsealKeyIsKnownByItsSecretAndField(t *testing.T) {
	one, two, swapped := unsealKey{"one", "key"}, unsealKey{"two", "second"}, unsealKey{"one", "second"}
	first, rotating, rotated := sealedWith(t, "s", one), sealedWith(t, "s", two, one), sealedWith(t, "s", two)
	// As 6096d4f5 wrote it, without the field.
	released := ParseSet([]byte(`{"bindings":[{"kind":"seal","place":{"type":"seal","name":"one","key":"one","provider":"static"}},
{"kind":"unseal-key","place":{"type":"secret","name":"s"}}]}`))
	for name, c := range map[string]struct {
		before, after Set
		refused       []Kind
	}{
		"another field":                {first, sealedWith(t, "s", swapped), []Kind{UnsealField}},
		"a rotation":                   {first, rotating, nil},
		"one from the wrong field":     {first, sealedWith(t, "s", two, swapped), []Kind{UnsealField}},
		"its end":                      {rotating, rotated, nil},
		"a retired ID is used again":   {rotated.MergeOver(rotating), sealedWith(t, "s", unsealKey{"one", "third"}, two), nil},
		"another Secret is said once":  {first, sealedWith(t, "other", one), []Kind{UnsealKey}},
		"also with another field":      {first, sealedWith(t, "other", swapped), []Kind{UnsealKey}},
		"another ID is said once":      {first, rotated, []Kind{Seal}},
		"an earlier record":            {released, first, nil},
		"an earlier record, a new key": {released, rotated, []Kind{Seal}},
		"after a render without it":    {Set{}.MergeOver(first), sealedWith(t, "s", swapped), []Kind{UnsealField}},
	} {
		var got []Kind
		for _, change := range Compare(c.before, c.after) {
			if got = append(got, change.Kind); !change.Refused {
				t.Errorf("%s: only a warning for %v", name, change)
			}
		}
		if !slices.Equal(got, c.refused) {
			t.Errorf("%s: got %v, want %v", name, got, c.refused)
		}
	}
}
