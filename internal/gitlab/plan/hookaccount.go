package plan

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const defaultServiceAccount = "default"

// hookAccountFaults warns when the chart's shared-secrets Job would run without permission to create GitLab's Secrets.
// Helm gives the Job's ServiceAccount a Role while the hook runs, but the operator never applies RBAC objects.
func hookAccountFaults(p *Plan, userValues settings.Choices) []finding.Fault {
	hooks := p.Rendered.Hooks
	jobIndex := slices.IndexFunc(hooks, isSharedSecretsJob)
	if jobIndex < 0 {
		return nil
	}

	job := hooks[jobIndex].Object
	account := values.StringAt(job.Object, "spec", "template", "spec", "serviceAccountName")
	if account == "" {
		account = defaultServiceAccount
	}
	if account == p.Settings.ManagerServiceAccount {
		return nil
	}

	// A user who names an account and turns off the chart's RBAC is assumed to have granted the permissions.
	reliesOnChartRBAC := slices.ContainsFunc(hooks, isSharedSecretsRoleBinding)
	if p.isAccountNamedInValues(account, userValues) && !reliesOnChartRBAC {
		return nil
	}

	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.NotProvided,
		Value:    finding.Digest("Role of the Secrets Job"),
		Message: "the shared-secrets Job runs as ServiceAccount " + account +
			", but the operator does not create its Role, so the Job cannot create GitLab's Secrets",
		Remedy: "remove shared-secrets.rbac and shared-secrets.serviceAccount, and create the ServiceAccount " +
			p.Settings.ManagerServiceAccount + " with its Role and RoleBinding",
		Fixes: []finding.Fix{
			{Do: "name a ServiceAccount that has those rights, and set shared-secrets.rbac.create: false"},
		},
	}
	return []finding.Fault{fault.At(p.hookAccountOrigin())}
}

// isSharedSecretsJob matches the Job that generates the Secrets, but not its sibling for self-signed certificates.
func isSharedSecretsJob(hook render.Hook) bool {
	return layout.IsSecretsJob(hook.Object) && !strings.HasSuffix(hook.Object.GetName(), "-selfsign")
}

func isSharedSecretsRoleBinding(hook render.Hook) bool {
	return hook.Object.GetKind() == "RoleBinding" && strings.Contains(hook.Object.GetName(), "shared-secrets")
}

// isAccountNamedInValues reports whether the values name the Job's ServiceAccount, for this Job or globally.
func (p *Plan) isAccountNamedInValues(account string, userValues settings.Choices) bool {
	jobAccount, _ := p.Effective.Lookup(values.Path{"shared-secrets", "serviceAccount", "name"})
	if jobAccount == account {
		return true
	}

	_, hasGlobalAccount := userValues.FirstSet("global.serviceAccount.name")
	return hasGlobalAccount && account != defaultServiceAccount
}

// hookAccountOrigin returns where the user configured the Job's ServiceAccount, or spec.chart if no value does.
func (p *Plan) hookAccountOrigin() values.Origin {
	candidates := []values.Path{
		{"shared-secrets", "serviceAccount", "name"},
		{"shared-secrets", "serviceAccount", "create"},
		{"shared-secrets", "serviceAccount", "enabled"},
		{"shared-secrets", "rbac", "create"},
	}

	for _, path := range candidates {
		if _, isSet := p.Effective.Lookup(path); !isSet {
			continue
		}
		if origin := p.Effective.Origin(path); origin.Field != "" {
			return origin
		}
	}
	return values.Origin{Field: "spec.chart"}
}
