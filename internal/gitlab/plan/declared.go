package plan

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// CheckDeclaredSecrets returns the errors that check finds in each rendered GitLabSecrets, as the
// audience may read them. The API server would refuse such an object, and the release would wait
// for its Secrets for good.
func (p *Plan) CheckDeclaredSecrets(
	ctx context.Context,
	tools chartcheck.Tools,
	check func(*unstructured.Unstructured) []finding.Fault,
) []finding.Fault {
	if p.Rendered == nil {
		return nil
	}

	var out []finding.Fault
	for _, o := range p.Rendered.Objects {
		if o.GroupVersionKind() != v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabSecrets) {
			continue
		}
		declared := o.DeepCopy()
		declared.SetNamespace(p.Release.Namespace)
		for _, f := range (finding.Verdict{Faults: check(declared)}).Errors() {
			out = append(out, chartcheck.Fault(finding.Error, finding.ObjectInvalid, "spec", fmt.Sprintf(
				"GitLabSecrets %s: %s: %s", o.GetName(), f.Field, f.Text())))
		}
	}

	return p.disclosed(ctx, tools, finding.Soften(out, p.provisional(), func(finding.Fault) bool {
		return p.Incomplete()
	}))
}
