package objectcheck

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/builtin"
)

// validate returns what the cluster's version says about an object, and a problem for each field
// that only later ones store.
func (t Target) validate(ctx context.Context, u *unstructured.Unstructured) (apiserver.Result, []Problem) {
	if t.VersionAssumed || t.minor() >= builtin.Release || !apiserver.IsBuiltIn(u.GroupVersionKind()) {
		return validate(ctx, u), nil
	}

	result, newer := apiserver.ValidateOlder(ctx, withoutLargeSchemas(u), t.minor())
	out := make([]Problem, len(newer))
	for i, f := range newer {
		p := Problem{Code: finding.FieldUnknown, Path: f.Path, Local: true, Remedy: "remove it"}
		if f.Since > 0 {
			p.Remedy = fmt.Sprintf("remove it, or upgrade to Kubernetes 1.%d", f.Since)
		}
		if f.Dropped {
			dropped := fmt.Sprintf("is dropped by Kubernetes 1.%d unless its feature gate is enabled", t.minor())
			p.Rule = dropped
			p = p.Warn(dropped)
		} else {
			// Flux keeps the field: its own Go types have it.
			p.Rule = fmt.Sprintf("is an unknown field in Kubernetes 1.%d", t.minor())
			p = t.underServerSide(p, DroppedByServer)
		}

		out[i] = p
	}

	return result, out
}
