package admit

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// checkDefinition checks an object against its CRD. What the stored object has too passes exactly
// where the API server lets it.
func checkDefinition(ctx context.Context, s *subject) ([]finding.Fault, error) {
	written := s.request.New
	if written == nil {
		written = s.object
	}
	faults := s.Definitions.Check(ctx, written, s.request.Old)
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("check against the CRD: %w", err)
	}
	if s.request.Strict {
		faults = append(faults, s.Definitions.Unknown(written)...)
	}
	return faults, nil
}

// checkRules applies the rules of the kind to its fields, and to the move from the version that ran.
func checkRules(_ context.Context, s *subject) ([]finding.Fault, error) {
	return slices.Concat(s.unrecovered, s.plan.Rules(s.before)), nil
}

// checkValues returns what is wrong with the facts and the merged values.
func checkValues(_ context.Context, s *subject) ([]finding.Fault, error) { return s.plan.Faults, nil }

// checkRender returns what the templates and their objects show.
func checkRender(_ context.Context, s *subject) ([]finding.Fault, error) {
	faults := s.rendering
	if old := s.request.Old; old != nil {
		known, _, _ := unstructured.NestedString(old.Object, "status", "skippedObjectsDigest")
		faults = plan.WithoutKnownSkipped(faults, known)
	}
	lacksFields := slices.ContainsFunc(s.found[definitionCheck], func(f finding.Fault) bool {
		return f.Severity == finding.Error && f.Value == finding.Absent
	})
	return finding.Soften(
		faults,
		finding.Because("this may change once the missing fields are there"),
		func(f finding.Fault) bool {
			return lacksFields && f.Code == finding.RenderFailed
		},
	), nil
}

// checkDeclaredSecrets checks the GitLabSecrets that the chart renders against its CRD.
func checkDeclaredSecrets(ctx context.Context, s *subject) ([]finding.Fault, error) {
	return s.plan.CheckDeclaredSecrets(ctx, s.Tools, func(u *unstructured.Unstructured) []finding.Fault {
		return append(s.Definitions.Check(ctx, u, nil), s.Definitions.Unknown(u)...)
	}), nil
}

// checkPolicies asks the policies. They are about the values as well, so that they are asked
// whether the chart was rendered or not.
func checkPolicies(ctx context.Context, s *subject) ([]finding.Fault, error) {
	return s.plan.CheckPolicies(ctx, s.Tools, s.object, s.request.Old), nil
}
