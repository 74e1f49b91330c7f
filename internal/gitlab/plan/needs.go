package plan

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxLookups bounds the requests of one check for Secrets that pods mount.
const maxLookups = 64

// judgesNeeds reports whether the plan shows all that the pods of an instance use. Values that were not read may provide anything.
func (p *Plan) judgesNeeds() bool {
	return p.Release.Kind == ReleaseKindGitLabCore && p.Rendered != nil && !p.Incomplete()
}

// needFaults reports what the pods and routes of an instance are told to use, and nothing provides.
func (p *Plan) needFaults() []finding.Fault {
	if !p.judgesNeeds() {
		return nil
	}
	chosen := settings.New(p.Effective, nil).Choices()
	return slices.Concat(
		p.files.NotProvided(p.Rendered.WithHooks(), p.Release, chosen, "spec"), p.classFaults(chosen), p.issuerFaults(chosen), p.hookAccountFaults(chosen),
	)
}

// issuerFaults warns of the chart's own Issuer in a cluster without cert-manager. A Job creates it, so no rendered object has its kind.
func (p *Plan) issuerFaults(chosen settings.Choices) []finding.Fault {
	issuer := schema.FromAPIVersionAndKind(versionCertManager, "Issuer")
	origin, hasEmail := chosen.At("certmanager-issuer.email")
	if !hasEmail || p.Capabilities.Assumed || p.Capabilities.Partial || serves(p.Capabilities, issuer) {
		return nil
	}
	for _, o := range p.Rendered.Objects {
		if values.StringAt(o.Object, "metadata", "annotations", "cert-manager.io/issuer") != "" {
			return []finding.Fault{chartcheck.Fault(finding.Warning, finding.NotProvided, "",
				"the certificates need cert-manager, but the cluster does not have it and the operator does not install it").Advise("install cert-manager").At(origin)}
		}
	}
	return nil
}

// classFaults warns of a route with the class of a bundled controller, which the operator never runs.
func (p *Plan) classFaults(chosen settings.Choices) []finding.Fault {
	if !p.needsRoute("http") {
		return nil
	}
	var out []finding.Fault
	warn := func(route, class, toggles, remedy string) {
		origin, _ := chosen.At(strings.Fields(toggles)...)
		origin.Field = cmp.Or(origin.Field, "spec.hostname")
		out = append(out, chartcheck.Fault(finding.Warning, finding.NoRoute, "", fmt.Sprintf(
			"the %s has the class %q of the chart's bundled controller, which the operator does not run", route, class)).Advise(remedy).At(origin))
	}
	// Chart 9 renders its Ingress beside any other route.
	otherRoute := slices.ContainsFunc(p.Routes().HTTP, func(kind string) bool { return kind != "Ingress" })
	if class := p.missingClass("Ingress", "ingressClassName", chosen); class != "" && !otherRoute {
		warn("Ingress", class, "gitlab.webservice.ingress.enabled global.ingress.enabled", "name the class of your controller in global.ingress.class")
	}
	if class := p.missingClass("Gateway", "gatewayClassName", chosen); class != "" && class != p.Release.ClusterName() {
		warn("Gateway", class, "global.gatewayApi.enabled", "name the class of your controller in gatewayApiResources.class.name")
	}
	return out
}

// missingClass returns a class of the objects of a kind that neither the user names nor the chart renders, or "".
func (p *Plan) missingClass(kind, field string, chosen settings.Choices) string {
	for _, o := range p.Rendered.Objects {
		class := values.StringAt(o.Object, "spec", field)
		if _, named := chosen.Naming(class); o.GetKind() != kind || class == "" || named {
			continue
		}
		if !slices.ContainsFunc(p.Rendered.Objects, func(c *unstructured.Unstructured) bool { return c.GetKind() == kind+"Class" && c.GetName() == class }) {
			return class
		}
	}
	return ""
}

// MountFaults reports the Secrets that the pods of an instance need and that nothing generates. One that the user has named is
// reported only if a cluster says that it is missing. The Secrets of structured fields are in Inputs.Missing.
func (p *Plan) MountFaults(ctx context.Context, facts Objects) []finding.Fault {
	// Anyone may call the webhook, and a template can put a value that they may not read into the name of a Secret.
	if !p.judgesNeeds() || p.Audience == AnyCaller && p.hidesValues() {
		return nil
	}
	mounts, generates := p.files.Mounts(p.Rendered.WithHooks(), p.Release.Namespace)
	chosen := settings.New(p.Effective, nil).Choices()
	var out []finding.Fault
	for _, m := range mounts[:min(len(mounts), maxLookups)] {
		origin, named := chosen.Naming(m.Secret)
		byDefault := !named && generates && !p.isLeftOver(m, chosen)
		if !byDefault && p.Audience == FileOwner {
			continue
		}
		presence, key := p.lookUp(ctx, facts, m)
		secret := fmt.Sprintf("Secret %q", m.Secret)
		if p.Audience != FileOwner && p.hidesValues() {
			key = "that the values name"
			if !named || origin.Sensitive {
				secret = "a Secret"
			}
		}
		f := finding.Fault{Severity: finding.Warning, Code: finding.ReferenceMissing}
		switch {
		case presence == WithoutKey:
			f.Message, f.Remedy = fmt.Sprintf("%s mounts %s, which has no key %s", m.Client, secret, key), "add it, or correct the key"
		case presence != Present && byDefault:
			f.Code, f.Message = finding.NotProvided, fmt.Sprintf("%s mounts %s, which nothing generates, so its pods start only if you create it", m.Client, secret)
			origin, f.Remedy = secretAdvice(m, chosen)
		case presence == Missing:
			f.Message, f.Remedy = fmt.Sprintf("%s mounts %s, which does not exist", m.Client, secret), "create it, or correct the name"
		default:
			continue
		}
		if origin.Sensitive && p.Audience != FileOwner {
			origin = values.Origin{Field: origin.In.Reference} // The path of the value is content of a Secret too.
		}
		origin.Field = cmp.Or(origin.Field, "spec")
		out = append(out, f.Advise(f.Remedy).At(origin))
	}
	return out
}

// isLeftOver reports whether a Secret is one of the bundled PostgreSQL, which the chart stops generating once the values name another
// server. An instance that ran has it from before, and a new one that did not ask for that server is told so by BundledServer.
func (p *Plan) isLeftOver(m binding.Mount, chosen settings.Choices) bool {
	_, askedFor := chosen.At("postgresql.install")
	return m.Client == "postgresql" && (!askedFor || p.Resource.running().Version != "")
}

// lookUp asks for a Secret by its metadata. It returns the first key that is missing.
func (p *Plan) lookUp(ctx context.Context, facts Objects, m binding.Mount) (presence Presence, key string) {
	keys := m.Keys[:min(len(m.Keys), 8)]
	if len(keys) == 0 {
		keys = []string{""}
	}
	for _, key := range keys {
		secret := NamedObject{versionCore, KindSecret, p.Release.Namespace, m.Secret, key}
		// A structured field has its own finding.
		if slices.ContainsFunc(p.Resource.named(), func(f objectField) bool {
			return f.object == secret || f.object.Kind == KindSecret && f.object.Name == m.Secret && p.isMissing(f.field)
		}) {
			continue
		}
		if presence = facts.Exists(ctx, p.Release.Namespace, secret); presence != Present {
			return presence, key
		}
	}
	return Present, ""
}

func (p *Plan) isMissing(field string) bool {
	return slices.ContainsFunc(p.Missing, func(m MissingObject) bool { return m.Field == field })
}

// secretAdvice returns the value that causes a default name of a Secret, and what to write instead.
func secretAdvice(m binding.Mount, chosen settings.Choices) (values.Origin, string) {
	if origin, askedFor := chosen.At("postgresql.install"); askedFor && m.Client == "postgresql" {
		return origin, "set postgresql.install: false, or create the Secret"
	}
	for _, row := range []struct{ part, at, remedy string }{
		{"-redis-secret", "global.redis.host redis.install", "name your Secret in global.redis.auth.secret, or set global.redis.auth.enabled: false"},
		{"-postgresql-password", "global.psql.host postgresql.install", "name your Secret in global.psql.password.secret"},
		{"-registry-database-password", "registry.database.enabled", "name your Secret in registry.database.password.secret"},
		{"-openbao-", "global.openbao.enabled openbao.install", "set global.openbao.enabled: true"},
	} {
		if strings.Contains(m.Secret, row.part) {
			origin, _ := chosen.At(strings.Fields(row.at)...)
			return origin, row.remedy
		}
	}
	return values.Origin{}, "create it and write its name in the chart values, or turn off the feature that needs it"
}
