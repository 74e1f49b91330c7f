package decision

import "github.com/portcullis-operator/portcullis/api/apps/v2alpha1"

// Comparison tells whether changed values are written for the requested chart, judging by what the running and the
// requested chart make of them. The zero value means that they could not be compared.
type Comparison struct {
	// Made is false if a chart is missing or does not render, or if the applied objects are unknown.
	Made bool
	// Objection is a clause that says why the running chart must not get the values. It is empty if it may get them.
	Objection string
}

// postponesValues reports whether the values wait for the requested chart. Without a comparison, values that wait
// keep waiting, and other values are applied.
func (c Comparison) postponesValues(status *v2alpha1.GitLabCoreStatus) bool {
	if !c.Made {
		return ValuesPostponed(status)
	}
	return c.Objection != ""
}

// explainPostponement tells the user how to end the wait of postponed values, after the objection if there is one.
func (c Comparison) explainPostponement(core *v2alpha1.GitLabCore) string {
	if c.Objection == "" {
		return "to apply them now, " + pinVersionAdvice(core) +
			", unless they are written for the newer chart or change a pinned GitLab version"
	}

	// Setting only the version back would give the running chart the values that it must not get.
	return c.Objection + "; to apply other edits now, revert the values that are written for the newer chart"
}
