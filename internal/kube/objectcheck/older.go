package objectcheck

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/builtin"
)

// validate runs the API server's validation for the cluster's version of Kubernetes. If the cluster is known to be
// older than builtin.Release, the version linked into this program, validate also returns a problem for each field
// that the cluster does not store yet.
func (t Target) validate(ctx context.Context, obj *unstructured.Unstructured) (apiserver.Result, []Problem) {
	if !apiserver.IsBuiltIn(obj.GroupVersionKind()) {
		return validateMetadata(obj), nil
	}

	obj = withoutLargeSchemas(obj)
	isOlderCluster := !t.VersionAssumed && t.minorVersion() < builtin.Release
	if !isOlderCluster {
		return apiserver.Validate(ctx, obj), nil
	}

	result, newerFields := apiserver.ValidateOlder(ctx, obj, t.minorVersion())
	problems := make([]Problem, len(newerFields))
	for i, field := range newerFields {
		problems[i] = t.newerFieldProblem(field)
	}
	return result, problems
}

// newerFieldProblem describes a field for which the cluster is too old. The cluster either drops the field because
// its feature gate is off by default, or does not know the field at all.
func (t Target) newerFieldProblem(field apiserver.NewerField) Problem {
	problem := Problem{Code: finding.FieldUnknown, Path: field.Path, Local: true, Remedy: "remove it"}
	if field.Since > 0 {
		problem.Remedy = fmt.Sprintf("remove it, or upgrade to Kubernetes 1.%d", field.Since)
	}

	if field.Dropped {
		reason := fmt.Sprintf("is dropped by Kubernetes 1.%d unless its feature gate is enabled", t.minorVersion())
		problem.Rule = reason
		return problem.Warn(reason)
	}

	// Flux drops other unknown fields before it applies an object, but its own Go types have this field.
	problem.Rule = fmt.Sprintf("is an unknown field in Kubernetes 1.%d", t.minorVersion())
	return t.warnUnlessServerSide(problem, DroppedByServer)
}
