package kind

import (
	"maps"
	"reflect"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// over is what Harbor has with what is wanted laid over it: a field that the resource leaves open stays as it is.
func over(live, want any) map[string]any {
	out := map[string]any{}
	for _, layer := range []any{live, want} {
		fields, _ := harborclient.Flat(layer).(map[string]any)
		maps.Copy(out, fields)
	}
	return out
}

func isZero(value any) bool {
	v := reflect.ValueOf(value)
	return !v.IsValid() || v.IsZero() || (v.Kind() == reflect.Slice || v.Kind() == reflect.Map) && v.Len() == 0
}

// known are secrets without those that are not set: what Harbor has no secret for is not sent again for it.
func known(secrets ...string) []string {
	if strings.Join(secrets, "") == "" {
		return nil
	}
	return secrets
}
