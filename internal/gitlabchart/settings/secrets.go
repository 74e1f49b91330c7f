package settings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// SecretUse is a key of a Secret that a component reads in a format of its own.
type SecretUse struct {
	Name, Key string
	Format    Format
	// Bucket, if set, is the one that the content has to name. Its format is then not checked.
	Bucket string

	// at is the map that names it.
	at setting
}

// allUses returns the uses in the order of the formats.
func (r Release) allUses() []SecretUse {
	var out []SecretUse
	add := func(at setting, defaultKey string, format Format) {
		if name, key := at.get(
			"secret",
		), at.get(
			"key",
		); name.text() != "" && !name.unknown() && !key.unknown() &&
			len(out) < maxFindings {
			out = append(out, SecretUse{Name: name.text(), Key: cmp.Or(key.text(), defaultKey), Format: format, at: at})
		}
	}
	root := r.root()
	if store := root.get("global.appConfig.object_store"); store.get("enabled").on() {
		add(store.get("connection"), "connection", RailsConnection)
	} else {
		for _, kind := range root.get("global.appConfig").children() {
			if kind.key() != "object_store" && !kind.get("enabled").off() {
				add(kind.get("connection"), "connection", RailsConnection)
			}
		}
		if pages := root.get("global.pages"); pages.get("enabled").on() && !pages.get("objectStore.enabled").off() {
			add(pages.get("objectStore.connection"), "connection", RailsConnection)
		}
	}
	if registry := root.get("registry"); !registry.get("enabled").off() {
		add(registry.get("storage"), "config", RegistryStorage)
	}

	toolbox := root.get("gitlab.toolbox")
	backups := toolbox.get("backups.objectStorage")
	usesAWSCLI := strings.Contains(toolbox.get("backups.cron.extraArgs").text(), "awscli")
	if !toolbox.get("enabled").off() && oneOf(backups.get("backend").text(), "", "s3") && !usesAWSCLI {
		add(backups.get("config"), "config", S3cmdConfig)
	}
	if root.get(omniAuth + "enabled").on() {
		for _, provider := range root.get(omniAuth + "providers").children() {
			add(provider, "provider", OmniAuthProvider)
		}
	}

	return out
}

func (u SecretUse) sameKey(other SecretUse) bool { return u.Name == other.Name && u.Key == other.Key }

// sharedSecretKeys finds a key that is used in two formats. No content satisfies both, so the Secret need not be read.
func (r Release) sharedSecretKeys() []finding.Fault {
	var out []finding.Fault
	uses := r.allUses()
	for _, use := range uses {
		first := uses[slices.IndexFunc(uses, use.sameKey)]
		if first.Format == use.Format || use.at.origin().Field == "" {
			continue
		}

		// Backups may be made with another tool, while Rails and the registry do not start.
		severity := finding.Warning
		if use.Format == RegistryStorage {
			severity = finding.Error
		}

		f := use.fault(severity, fmt.Sprintf("names the same Secret key as %s, but needs %s, not %s",
			first.at.path, use.Format.name(), first.Format.name()))

		key := fmt.Sprintf(keySharedSecret, first.at.path, use.Format.key(), first.Format.key())
		f.Value = values.Digest(map[string]any{key: use.at.value})
		out = append(out, f)
	}

	return out
}

// SecretUses returns the keys whose content is worth checking, each once. One that has two formats
// is reported by Check.
func (r Release) SecretUses() []SecretUse {
	var out []SecretUse
	uses := r.allUses()
	for _, use := range uses {
		disputed := slices.ContainsFunc(uses, func(other SecretUse) bool {
			return use.sameKey(other) && use.Format != other.Format
		})
		if !disputed && !slices.ContainsFunc(out, use.sameKey) && use.at.origin().Field != "" {
			out = append(out, use)
		}
	}
	return out
}

// Fault returns the finding for a problem that Problem found. It is a warning, since the Secret
// changes apart from the release.
func (u SecretUse) Fault(problem string) finding.Fault {
	if u.Bucket != "" {
		return u.bucketFault(problem)
	}
	return u.fault(
		finding.Warning,
		fmt.Sprintf("needs %s, but the Secret key that it names %s", u.Format.name(), problem),
	)
}

func (u SecretUse) fault(severity finding.Severity, message string) finding.Fault {
	return finding.Fault{
		Severity: severity,
		Code:     finding.SecretFormat,
		Message:  message,
		Value:    values.Digest(map[string]any{message: u.at.value}),
	}.Advise("name a Secret key that holds " + u.Format.example()).At(u.at.origin())
}
