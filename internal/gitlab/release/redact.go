package release

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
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

// redactorWithoutPlan masks the names of Secrets and keys as RedactorOf does, in a reconcile that renders nothing.
func (e Evidence) redactorWithoutPlan() values.Redactor {
	names := quotedSecretNames(e.rollout().Report)
	if len(names) == 0 || e.Inputs == nil {
		return values.Redactor{}
	}

	allSecrets := e.Inputs.Merged().Secrets(names...)

	var hiddenNames values.Credentials
	for _, name := range names {
		if allSecrets.Clean(name) == values.Mask {
			hiddenNames.AddFromSecret(name)
		}
	}

	return values.NewRedactor(&hiddenNames)
}

// quotedSecretNames returns the names of the Secrets and keys that the messages of a report may quote.
func quotedSecretNames(report health.Report) []string {
	var names []string
	for _, row := range report {
		switch {
		case isMissingSecret(row):
			names = append(names, row.Ref.Name)
			names = append(names, row.MissingKeys...)
		case row.Cause != "": // The kubelet names the Secret or key that it cannot mount.
			for _, use := range requiredSecrets(row.Live) {
				names = append(names, use.Name, use.Key)
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}
