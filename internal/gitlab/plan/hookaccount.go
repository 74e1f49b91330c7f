package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// hookAccountFaults warns of a Secrets Job that runs as an account without rights. Helm gives it a
// Role for the time of the hook, and the operator applies none.
func hookAccountFaults(p *Plan, chosen settings.Choices) []finding.Fault {
	at := slices.IndexFunc(p.Rendered.Hooks, func(h render.Hook) bool {
		name := h.Object.GetName()
		return h.Object.GetKind() == "Job" && strings.Contains(name, "shared-secrets") &&
			!strings.HasSuffix(name, "-selfsign")
	})
	if at < 0 {
		return nil
	}

	account := cmp.Or(
		values.StringAt(p.Rendered.Hooks[at].Object.Object, "spec", "template", "spec", "serviceAccountName"),
		"default",
	)
	name, _ := p.Effective.Lookup(values.Path{"shared-secrets", "serviceAccount", "name"})
	_, named := chosen.At("global.serviceAccount.name")
	named = name == account || (named && account != "default")
	boundByHelm := slices.ContainsFunc(p.Rendered.Hooks, func(h render.Hook) bool {
		return h.Object.GetKind() == "RoleBinding" && strings.Contains(h.Object.GetName(), "shared-secrets")
	})
	if account == p.Settings.ManagerServiceAccount || (named && !boundByHelm) {
		return nil
	}

	origin := values.Origin{Field: "spec.chart"}
	for _, key := range []string{"serviceAccount.name", "serviceAccount.create", "serviceAccount.enabled", "rbac.create"} {
		path := values.Path(strings.Split("shared-secrets."+key, "."))
		if _, set := p.Effective.Lookup(path); set && p.Effective.Origin(path).Field != "" {
			origin = p.Effective.Origin(path)
			break
		}
	}

	return []finding.Fault{finding.Fault{
		Severity: finding.Warning,
		Code:     finding.NotProvided,
		Value:    finding.Digest("Role of the Secrets Job"),
		Message:  "the shared-secrets Job runs as ServiceAccount " + account + ", but the operator does not create its Role, so the Job cannot create GitLab's Secrets",
	}.Advise("remove shared-secrets.rbac and shared-secrets.serviceAccount, and create the ServiceAccount " + p.Settings.ManagerServiceAccount +
		" with its Role").
		Advise("name a ServiceAccount that has those rights, and set shared-secrets.rbac.create: false").At(origin)}
}
