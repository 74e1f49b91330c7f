package release

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// RedactorOf masks the secrets in the values of a plan. The names and keys of the Secrets that its objects refer to
// stay readable, unless they come from the values in another Secret.
func RedactorOf(p plan.Plan) values.Redactor {
	if p.Rendered == nil {
		return p.Effective.Secrets()
	}

	var names []string
	table := references.NewTable()
	for _, rendered := range p.Rendered.WithHooks() {
		for _, need := range table.Needs(rendered, p.Release.Namespace) {
			// A text that cannot be a name may be a password that was written in its place.
			if need.Kind != "Secret" || !values.CanNameSecret(need.Name) {
				continue
			}
			names = append(names, need.Name)
			for _, key := range need.Keys {
				names = append(names, key.Value)
			}
		}
	}

	slices.Sort(names)
	return p.Effective.Secrets(slices.Compact(names)...)
}

// redactorWithoutPlan masks the names of missing Secrets and keys that come from the values in another Secret.
// A reconcile that renders nothing quotes no other value.
func (e Evidence) redactorWithoutPlan() values.Redactor {
	missing := e.rollout().Where(isMissingSecret)
	if len(missing) == 0 || e.Inputs == nil {
		return values.Redactor{}
	}

	var fromSecrets, hiddenNames values.Credentials
	fromSecrets.AddSecretLayers(e.Inputs.Merged())
	secretValues := values.NewRedactor(&fromSecrets)
	for _, row := range missing {
		for _, name := range append([]string{row.Ref.Name}, row.MissingKeys...) {
			if secretValues.Clean(name) == values.Mask {
				hiddenNames.AddFromSecret(name)
			}
		}
	}
	return values.NewRedactor(&hiddenNames)
}
