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

var urlWithSecret = regexp.MustCompile(`^\w+://.*[@?]`)

// settings are Harbor's system settings by name.
type settings map[string]struct {
	Value    apiextensionsv1.JSON `json:"value"`
	Editable bool                 `json:"editable"`
}

// text is the value of a setting; empty if Harbor does not show it.
func (s settings) text(name string) string {
	var text string
	if json.Unmarshal(s[name].Value.Raw, &text) != nil {
		return string(s[name].Value.Raw)
	}
	return text
}

// imported reports whether a setting belongs in the Configuration.
func (s settings) imported(name string) bool {
	provider, _, _ := strings.Cut(name, "_")
	switch {
	case !s[name].Editable, s.text(name) == "":
		return false
	case rules.IsSecretSetting(name), urlWithSecret.MatchString(s.text(name)):
		return false
	case provider == "ldap", provider == "oidc", provider == "uaa", provider == "http":
		return s.text("auth_mode") == provider+"_auth"
	}
	return name != "read_only" // A maintenance switch, which the operator must not flip back.
}

// addConfiguration imports only known settings: one of a later Harbor may be a secret.
func (b *builder) addConfiguration(ctx context.Context, s settings, allowlist v1alpha1.CVEAllowlist) {
	values := map[string]v1alpha1.ConfigurationValue{}
	for _, name := range rules.SettingNames() {
		if s.imported(name) {
			values[name] = v1alpha1.ConfigurationValue{Value: new(s[name].Value)}
		}
	}

	spec := &v1alpha1.ConfigurationSpec{
		SettingsSpec:   b.adopting().SettingsSpec,
		CreationPolicy: v1alpha1.CreationAdopt,
		Settings:       values,
	}
	if len(allowlist.Items) > 0 {
		spec.CVEAllowlist = &allowlist
	}
	if len(values) > 0 { // An account that may not read the settings cannot use a Configuration.
		b.add(ctx, b.identify("Configuration", nil, "settings"), spec)
	}
}
