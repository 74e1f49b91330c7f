package plan

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// CheckDeclaredSecrets validates each GitLabSecrets that the chart renders, and returns the errors. The API server
// would refuse an invalid GitLabSecrets, and the release would then wait for its Secrets forever.
func (p *Plan) CheckDeclaredSecrets(
	ctx context.Context,
	tools chartcheck.Tools,
	validate func(*unstructured.Unstructured) []finding.Fault,
) []finding.Fault {
	if p.Rendered == nil {
		return nil
	}

	var faults []finding.Fault
	for _, obj := range p.Rendered.Objects {
		if obj.GroupVersionKind() != v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabSecrets) {
			continue
		}

		// A chart need not set the namespace, so validate a copy that has it.
		secrets := obj.DeepCopy()
		secrets.SetNamespace(p.Release.Namespace)

		verdict := finding.Verdict{Faults: validate(secrets)}
		for _, fault := range verdict.Errors() {
			message := fmt.Sprintf("GitLabSecrets %s: %s: %s", obj.GetName(), fault.Field, fault.Text())
			faults = append(faults, chartcheck.Fault(finding.Error, finding.ObjectInvalid, "spec", message))
		}
	}

	// If some values could not be read, they may resolve the errors, which then become warnings.
	faults = finding.Soften(faults, p.provisional(), func(finding.Fault) bool { return p.Incomplete() })

	// The messages can quote values, so withhold any that the reader is not allowed to see.
	return p.disclosed(ctx, tools, faults)
}
