package build

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
)

// substitutions remembers what variables did to resources. Each pass, and each cluster that shares a base, asks for the same again.
type substitutions map[[sha256.Size]byte]substituted

// replace returns what variables.replace does. The key holds only the variables whose names occur in the resource.
func (s substitutions) replace(v variables, object map[string]any) substituted {
	if !v.apply() || !mentions(object, "${") {
		return substituted{object: object}
	}
	data, err := json.Marshal(object)
	if err != nil {
		return v.replace(object)
	}
	text := string(data)
	names := slices.AppendSeq(slices.Collect(maps.Keys(v.known)), maps.Keys(v.unknown))
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(text, name) })
	slices.Sort(names)
	data = fmt.Appendf(data, "%t", v.open)
	for _, name := range names {
		data = fmt.Appendf(data, "%q%q%t", name, v.known[name], v.unknown[name])
	}
	key := sha256.Sum256(data)
	out, known := s[key]
	if !known {
		out = v.replace(object)
		s[key] = out
	}
	out.object = runtime.DeepCopyJSON(out.object)
	return out
}
