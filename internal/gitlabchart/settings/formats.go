package settings

import (
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Format is what a component expects in a key of a Secret.
type Format int

// The formats, which people confuse because three of them describe the same object storage.
const (
	// RailsConnection is checked by GitLab's config/initializers/direct_upload_support.rb.
	RailsConnection Format = iota
	// RegistryStorage becomes the section storage of the registry's configuration, which takes exactly one driver.
	RegistryStorage
	// S3cmdConfig is the file .s3cfg of the toolbox.
	S3cmdConfig
	// OmniAuthProvider becomes one item of omniauth.providers in gitlab.yml.
	OmniAuthProvider
)

func (f Format) name() string {
	return [...]string{"a Rails connection", "the registry's storage settings", "an s3cmd file", "an OmniAuth provider"}[f]
}

func (f Format) example() string {
	return [...]string{
		`a map with "provider: AWS", Google or AzureRM`,
		"a map with one driver such as s3, gcs or azure, for example " +
			`"s3: {bucket: my-registry, region: us-east-1, accesskey: ..., secretkey: ...}"`,
		`lines such as "access_key = ..."`, `one map with a name, such as "name: saml"`,
	}[f]
}

var iniLine = regexp.MustCompile(`(?m)^\s*(\[\w+\]\s*$|\w+\s*=)`)

// Problem says what is wrong with the content of a key, or "". It is one of a few fixed phrases, so
// it repeats nothing of the content.
func (f Format) Problem(content string) string {
	if values.Unknown(content) || strings.Contains(content, "{{") {
		return ""
	}

	tree, err := values.Decode([]byte(content))
	if f.fits(content, tree) {
		return ""
	}

	for _, other := range []Format{RailsConnection, RegistryStorage, S3cmdConfig} {
		if other.fits(content, tree) && (other != S3cmdConfig || iniLine.MatchString(content)) {
			return "holds " + other.name()
		}
	}

	switch {
	case err != nil || len(tree) == 0:
		return "is not a YAML map"
	case f == RailsConnection && tree["provider"] != nil:
		return "has an unknown provider"
	case f == RegistryStorage && tree["storage"] != nil:
		return "has its driver one level too deep, below storage"
	}

	return "has a different format"
}

func (f Format) fits(content string, tree map[string]any) bool {
	switch f {
	case RailsConnection:
		return oneOf(values.StringAt(tree, "provider"), "AWS", "Google", "AzureRM") || tree[":provider"] != nil
	case RegistryStorage:
		drivers := []string{"s3", "s3_v2", "gcs", "azure", "azure_v2", "filesystem", "inmemory", "swift", "oss"}
		return tree["provider"] == nil && slices.ContainsFunc(drivers, func(driver string) bool {
			_, found := tree[driver]
			return found
		})
	case S3cmdConfig:
		return len(tree) == 0 || iniLine.MatchString(content) // With a role of the pod, the file may be empty.
	case OmniAuthProvider:
		return tree["name"] != nil
	}

	return false
}
