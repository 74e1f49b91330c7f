package settings

import (
	"regexp"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Format is the kind of configuration that a GitLab component expects in a Secret key. The formats are easy to
// confuse, because Rails, the registry and backups each need their own description of the same object storage.
type Format int

const (
	// RailsConnection connects Rails to object storage. GitLab checks it in
	// config/initializers/direct_upload_support.rb.
	RailsConnection Format = iota
	// RegistryStorage becomes the "storage" section of the registry's configuration, which takes exactly one driver.
	RegistryStorage
	// S3cmdConfig is the INI file .s3cfg, which the toolbox uses for backups.
	S3cmdConfig
	// OmniAuthProvider becomes one item of omniauth.providers in gitlab.yml.
	OmniAuthProvider
)

// iniLine matches a section header or an assignment of an INI file, such as "[default]" or "access_key = a".
var iniLine = regexp.MustCompile(`(?m)^\s*(\[\w+\]\s*$|\w+\s*=)`)

// Problem describes why the content of a Secret key does not have the format, or returns "" if it may have it.
// The result is one of a few fixed phrases, such as "holds an s3cmd file", and never repeats the content.
func (f Format) Problem(content string) string {
	if values.Unknown(content) || strings.Contains(content, "{{") {
		return "" // The content is encrypted, or is filled in later.
	}

	// Invalid YAML is not a problem yet, because the content can be an INI file.
	parsed, yamlErr := values.Decode([]byte(content))

	switch {
	case f.matches(content, parsed):
		return ""
	case RailsConnection.matches(content, parsed):
		return "holds " + RailsConnection.name()
	case RegistryStorage.matches(content, parsed):
		return "holds " + RegistryStorage.name()
	case iniLine.MatchString(content):
		return "holds " + S3cmdConfig.name()
	case yamlErr != nil || len(parsed) == 0:
		return "is not a YAML map"
	case f == RailsConnection && parsed["provider"] != nil:
		return "has an unknown provider"
	case f == RegistryStorage && parsed["storage"] != nil:
		return "has its driver one level too deep, below storage"
	default:
		return "has a different format"
	}
}

// matches reports whether content has the distinguishing keys of the format. parsed is the content as a YAML map.
func (f Format) matches(content string, parsed map[string]any) bool {
	switch f {
	case RailsConnection:
		usesRubySymbols := parsed[":provider"] != nil
		return usesRubySymbols || isOneOf(values.StringAt(parsed, "provider"), "AWS", "Google", "AzureRM")
	case RegistryStorage:
		return parsed["provider"] == nil && hasStorageDriver(parsed)
	case S3cmdConfig:
		// The file may be empty if the pod gets its credentials from a role.
		return len(parsed) == 0 || iniLine.MatchString(content)
	case OmniAuthProvider:
		return parsed["name"] != nil
	}
	return false
}

// hasStorageDriver reports whether a map has a key that names one of the registry's storage drivers.
func hasStorageDriver(storage map[string]any) bool {
	for key := range storage {
		if isOneOf(key, "s3", "s3_v2", "gcs", "azure", "azure_v2", "filesystem", "inmemory", "swift", "oss") {
			return true
		}
	}
	return false
}

// name returns the format's name for a message.
func (f Format) name() string {
	names := [...]string{
		RailsConnection:  "a Rails connection",
		RegistryStorage:  "the registry's storage settings",
		S3cmdConfig:      "an s3cmd file",
		OmniAuthProvider: "an OmniAuth provider",
	}
	return names[f]
}

// example describes valid content for a remedy.
func (f Format) example() string {
	examples := [...]string{
		RailsConnection: `a map with "provider: AWS", Google or AzureRM`,
		RegistryStorage: "a map with one driver such as s3, gcs or azure, for example " +
			`"s3: {bucket: my-registry, region: us-east-1, accesskey: ..., secretkey: ...}"`,
		S3cmdConfig:      `lines such as "access_key = ..."`,
		OmniAuthProvider: `one map with a name, such as "name: saml"`,
	}
	return examples[f]
}
