package gitlabcore

import (
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// holdNewSettings stops changed values in which a ConfigMap or Secret brings a setting that GitLab does not start with. No webhook
// saw that change. A setting that the instance has already is in ConfigWarning, and stops nothing.
func holdNewSettings(p *pass, review admit.Review) outcome.Outcome {
	if applied := p.OldStatus.EffectiveValuesDigest; !p.Ran() || applied == "" || applied == review.Plan.ValuesDigest() {
		return outcome.Continue{}
	}
	known := ""
	if c := apimeta.FindStatusCondition(p.OldStatus.Conditions, v2alpha1.ConditionConfigWarning); c != nil {
		known = c.Message
	}
	if strings.HasSuffix(known, " more") {
		return outcome.Continue{} // The list is cut short, so it cannot show that a setting is new.
	}
	return refusal(slices.DeleteFunc(review.Verdict.Errors(), func(f finding.Fault) bool {
		return f.Code != finding.SettingInvalid || !strings.HasPrefix(f.Field, "spec.chart.valuesFrom") || strings.Contains(known, f.Field+": ")
	}))
}
