package gitlabchart

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxLookups bounds the requests of one check for Secrets that pods mount.
const maxLookups = 64

// mountFaults reports the Secrets that the pods of an instance need and that nothing generates. One that the user has
// named is reported only if a cluster says that it is missing.
func mountFaults(r *review) []finding.Fault {
	// Anyone may call the webhook, and a template can put a value that they may not read into the name of a Secret.
	if r.Audience == AnyCaller && r.Hidden {
		return nil
	}

	mounts, generates := r.Files.Mounts(r.Rendered.WithHooks(), r.Key.Namespace)
	var out []finding.Fault
	for _, m := range mounts[:min(len(mounts), maxLookups)] {
		origin, named := r.chosen().Naming(m.Secret)
		if !values.CanNameSecret(m.Secret) {
			out = append(out, invalidSecretName(r, m.Secret))
			continue
		}

		// A hook of the bundled Envoy Gateway creates its certificates, and names them nowhere.
		byDefault := !named && generates && !isLeftOver(r, m) && m.Secret != "envoy-gateway"
		if !byDefault && r.Audience == FileOwner {
			continue
		}

		presence, key := lookUpSecret(r, m)
		secret := fmt.Sprintf("Secret %q", m.Secret)
		shownKey := key
		if r.Audience != FileOwner && r.Hidden {
			shownKey = "that the values name"
			if !named || origin.Sensitive {
				secret = "a Secret"
			}
		}

		f := finding.Fault{Severity: finding.Warning, Code: finding.ReferenceMissing}
		switch {
		case presence == WithoutKey:
			if path := findKeyReference(r, m.Secret, key); path != nil {
				origin = r.Effective.Origin(path)
			}
			client := cmp.Or(m.ClientOfKey[key], m.Client)
			f.Message = fmt.Sprintf("%s mounts %s, which has no key %s", client, secret, shownKey)
			f.Remedy = "add it"
			f.Fixes = []finding.Fix{{Do: "correct the key"}}
		case presence != Present && byDefault:
			f.Code = finding.NotProvided
			f.Message = fmt.Sprintf("%s mounts %s, which nothing generates, so its pods start only if you create it",
				m.Client, secret)
			origin, f.Fixes = secretAdvice(r, m)
		case presence == Missing:
			f.Message = fmt.Sprintf("%s mounts %s, which does not exist", m.Client, secret)
			f.Remedy = "create it"
			f.Fixes = []finding.Fix{{Do: "correct the name"}}
		default:
			continue
		}

		out = append(out, f.At(visibleOrigin(r, origin)))
	}

	return out
}

// findKeyReference returns the path of the value "secret" in {secret: NAME, key: KEY}, or nil. Several settings can
// use different keys of one Secret, such as "connection" for Rails and "s3cfg" for backups.
func findKeyReference(r *review, secret, key string) values.Path {
	var first values.Path
	for path, text := range values.All[string](r.Effective.Values(), nil) {
		if text != secret {
			continue
		}

		parent := slices.Clone(path[:len(path)-1])
		if sibling, _ := r.Effective.Lookup(append(parent, "key")); sibling != key {
			continue
		}
		if first == nil || slices.Compare(path, first) < 0 {
			first = slices.Clone(path)
		}
	}

	return first
}

func visibleOrigin(r *review, origin values.Origin) values.Origin {
	if origin.Sensitive && r.Audience != FileOwner {
		origin = values.Origin{Field: origin.In.Reference} // The path of the value is content of a Secret too.
	}
	origin.Field = cmp.Or(origin.Field, r.Fields.Spec)
	return origin
}

// invalidSecretName does not print the name, which may be the password itself.
func invalidSecretName(r *review, name string) finding.Fault {
	var first values.Path
	for path, text := range values.All[string](r.Effective.Values(), nil) {
		namesSecret := text == name && strings.Contains(strings.ToLower(path.String()), "secret")
		if namesSecret && (first == nil || slices.Compare(path, first) < 0) {
			first = slices.Clone(path)
		}
	}

	if first == nil {
		problem := "a pod mounts a Secret with a name that no Secret can have, so it never starts"
		return r.warn(
			finding.SettingInvalid,
			problem,
			values.Origin{Field: r.Fields.Spec},
			problem,
			"correct that name in the values",
		)
	}

	origin := r.Effective.Origin(first)
	const problem = "is not a name that a Secret can have, so the pods that mount it never start"
	return r.warn(finding.SettingInvalid, problem, visibleOrigin(r, origin), problem,
		`write the name of a Secret, in lower-case letters, digits, "-" and "."`)
}

// isLeftOver reports whether a Secret is one of the bundled PostgreSQL, which the chart stops generating once the
// values name another server. An instance that ran has it from before, and a new one that did not ask for that server
// is told so by BundledServer.
func isLeftOver(r *review, m binding.Mount) bool {
	_, askedFor := r.chosen().At("postgresql.install")
	return m.Client == "postgresql" && (!askedFor || r.Previous.Version != "")
}

// lookUpSecret asks for a Secret by its metadata. It returns the first key that is missing.
func lookUpSecret(r *review, m binding.Mount) (presence Presence, key string) {
	if len(m.Keys) == 0 {
		return r.Secret(m.Secret, ""), ""
	}
	for _, key := range m.Keys[:min(len(m.Keys), 8)] {
		presence = r.Secret(m.Secret, key)
		if presence != Present {
			return presence, key
		}
	}
	return Present, ""
}

// secretAdvice returns the value that causes a default name of a Secret, and what to write instead.
func secretAdvice(r *review, m binding.Mount) (values.Origin, []finding.Fix) {
	if origin, askedFor := r.chosen().At("postgresql.install"); askedFor && m.Client == "postgresql" {
		return origin, []finding.Fix{{Do: "set postgresql.install: false"}, {Do: "create the Secret"}}
	}
	if strings.Contains(m.Secret, "-redis-secret") {
		origin, _ := r.chosen().At("global.redis.host", "redis.install")
		return origin, []finding.Fix{
			{Do: "name your Secret in global.redis.auth.secret"},
			{Do: "set global.redis.auth.enabled: false"},
		}
	}

	for _, row := range []struct{ part, at, remedy string }{
		{"-postgresql-password", "global.psql.host postgresql.install", "name your Secret in global.psql.password.secret"},
		{"-registry-database-password", "registry.database.enabled",
			"name your Secret in registry.database.password.secret"},
		{"-openbao-", "global.openbao.enabled openbao.install", "set global.openbao.enabled: true"},
	} {
		if strings.Contains(m.Secret, row.part) {
			origin, _ := r.chosen().At(strings.Fields(row.at)...)
			return origin, []finding.Fix{{Do: row.remedy}}
		}
	}

	return values.Origin{}, []finding.Fix{
		{Do: "create it and write its name in the chart values"},
		{Do: "turn off the feature that needs it"},
	}
}
