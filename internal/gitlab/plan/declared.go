package plan

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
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
			invalid := chartcheck.Fault(finding.Error, finding.ObjectInvalid, "spec", message)
			faults = append(faults, p.locateDeclaredFault(invalid, fault.Field))
		}
	}

	// If some values could not be read, they may resolve the errors, which then become warnings.
	faults = finding.Soften(faults, p.provisional(), func(finding.Fault) bool { return p.Incomplete() })

	// The messages can quote values, so withhold any that the reader is not allowed to see.
	return p.disclosed(ctx, tools, faults)
}

// locateDeclaredFault points an error in a field of a GitLabSecrets to the chart value behind that field, if it is
// known. The chart copies shared-secrets.env into the field env of the generator for the Rails keys.
func (p *Plan) locateDeclaredFault(fault finding.Fault, secretsField string) finding.Fault {
	environment := values.Path{"shared-secrets", "env"}

	_, isWritten := p.Effective.Lookup(environment)
	if !isWritten || !strings.HasSuffix(secretsField, ".env") {
		return fault
	}
	return fault.At(p.Effective.Origin(environment)).Advise("remove the value, or name the Rails environment")
}
