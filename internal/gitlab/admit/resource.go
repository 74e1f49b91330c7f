package admit

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// checkDefinition validates the resource against its CRD. An error that the stored resource has too is accepted
// exactly when the API server's validation ratcheting accepts it.
func checkDefinition(ctx context.Context, s *subject) ([]finding.Fault, error) {
	resource := s.request.New
	if resource == nil {
		resource = s.object // The request has Inputs in place of a manifest.
	}

	faults := s.Definitions.Check(ctx, resource, s.request.Old)
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("check against the CRD: %w", err)
	}

	if s.request.Strict {
		faults = append(faults, s.Definitions.Unknown(resource)...)
	}
	return faults, nil
}

// checkRules applies package rules to the resource's fields, and to the change from the version that last ran.
func checkRules(_ context.Context, s *subject) ([]finding.Fault, error) {
	return slices.Concat(s.recoveryFaults, s.plan.Rules(s.oldResource)), nil
}

// checkValues returns the findings from resolving the resource's references and merging its chart values.
func checkValues(_ context.Context, s *subject) ([]finding.Fault, error) {
	return s.plan.Faults, nil
}

// checkRender returns the findings from rendering the chart and validating the rendered objects.
func checkRender(_ context.Context, s *subject) ([]finding.Fault, error) {
	faults := s.renderFaults

	// The warning about skipped RBAC objects is not repeated on every update. A missing digest matches no warning.
	if stored := s.request.Old; stored != nil {
		reportedDigest, _, _ := unstructured.NestedString(stored.Object, "status", "skippedObjectsDigest")
		faults = plan.WithoutKnownSkipped(faults, reportedDigest)
	}

	if !slices.ContainsFunc(s.faultsByCheck[definitionCheck], isMissingFieldError) {
		return faults, nil
	}

	// The render may have failed only because a required field is missing, so the failure becomes a warning.
	reason := finding.Because("this may change once the missing fields are there")
	isRenderFailure := func(fault finding.Fault) bool { return fault.Code == finding.RenderFailed }
	return finding.Soften(faults, reason, isRenderFailure), nil
}

func isMissingFieldError(fault finding.Fault) bool {
	return fault.Severity == finding.Error && fault.Value == finding.Absent
}

// checkDeclaredSecrets validates each GitLabSecrets that the chart renders against the GitLabSecrets CRD.
func checkDeclaredSecrets(ctx context.Context, s *subject) ([]finding.Fault, error) {
	validate := func(secrets *unstructured.Unstructured) []finding.Fault {
		faults := s.Definitions.Check(ctx, secrets, nil)
		return append(faults, s.Definitions.Unknown(secrets)...)
	}
	return s.plan.CheckDeclaredSecrets(ctx, s.Tools, validate), nil
}

// checkPolicies evaluates the cluster's ReleasePolicies. Policies can also restrict values, so they are evaluated even
// if the chart was not rendered. They see the resource without its stored defaults, as they see it in a file.
func checkPolicies(ctx context.Context, s *subject) ([]finding.Fault, error) {
	if len(s.plan.Policies.Policies) == 0 {
		return nil, nil
	}
	return s.plan.CheckPolicies(ctx, s.Tools, derive.AsWritten(s.object), derive.AsWritten(s.request.Old)), nil
}
