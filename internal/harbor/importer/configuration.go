package importer

import (
	"context"
	"encoding/json"
	"regexp"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

// urlWithSecret matches a URL whose user information or query may hold a secret, such as ldap://user:pass@host.
var urlWithSecret = regexp.MustCompile(`^\w+://.*[@?]`)

// settings are Harbor's system settings by name, as GET /configurations returns them.
type settings map[string]struct {
	Value    apiextensionsv1.JSON `json:"value"`
	Editable bool                 `json:"editable"`
}

// addConfiguration generates a Configuration with Harbor's system settings and its system-wide CVE allowlist.
func (b *builder) addConfiguration(ctx context.Context, current settings, allowlist v1alpha1.CVEAllowlist) {
	// Import only known settings, because a setting of a newer Harbor could be a secret.
	imported := map[string]v1alpha1.ConfigurationValue{}
	for _, name := range rules.SettingNames() {
		if current.isImportable(name) {
			imported[name] = v1alpha1.ConfigurationValue{Value: new(current[name].Value)}
		}
	}
	if len(imported) == 0 {
		return // An account that may not read the settings could not use a Configuration either.
	}

	spec := &v1alpha1.ConfigurationSpec{
		SettingsSpec:   b.adoptionSpec().SettingsSpec,
		CreationPolicy: v1alpha1.CreationAdopt,
		Settings:       imported,
	}
	if len(allowlist.Items) > 0 {
		spec.CVEAllowlist = &allowlist
	}

	b.addResource(ctx, b.reserveName("Configuration", "settings"), spec)
}

// isImportable reports whether a setting is editable, in use, and safe to write into a manifest.
func (s settings) isImportable(name string) bool {
	value := s.stringValue(name)
	if !s[name].Editable || value == "" {
		return false
	}
	if rules.IsSecretSetting(name) || urlWithSecret.MatchString(value) {
		return false
	}
	if name == "read_only" {
		return false // Administrators switch this on for maintenance, and the operator must not switch it back.
	}

	// A setting of an identity provider, such as ldap_url, matters only while Harbor uses that provider.
	prefix, _, _ := strings.Cut(name, "_")
	switch prefix {
	case "ldap", "oidc", "uaa", "http":
		return s.stringValue("auth_mode") == prefix+"_auth"
	default:
		return true
	}
}

// stringValue returns a string setting without quotes, and any other setting as JSON.
// It returns "" if Harbor does not show the setting.
func (s settings) stringValue(name string) string {
	raw := s[name].Value.Raw

	var text string
	if json.Unmarshal(raw, &text) != nil {
		return string(raw)
	}
	return text
}
