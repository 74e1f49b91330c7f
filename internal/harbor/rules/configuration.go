package rules

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkConfiguration reports system settings that Harbor does not have, and values that it would reject.
func checkConfiguration(spec v1alpha1.ConfigurationSpec) []finding.Fault {
	validators := settingValidators()
	knownNames := SettingNames()

	var findings []finding.Fault
	for name, setting := range spec.Settings {
		field := "spec.settings." + name

		validate, isKnown := validators[name]
		if !isKnown {
			findings = append(findings, warnUnknownSetting(field, finding.Nearest(name, knownNames))...)
			continue
		}
		if setting.Value == nil {
			continue // A value from a Secret is not available here.
		}

		text, isString := decodeJSON(setting.Value.Raw).(string)
		if !isString {
			text = string(setting.Value.Raw)
		}
		if err := validate(text); err != nil {
			findings = append(findings, fault(finding.HarborValueInvalid, field+".value", text, err.Error()))
		}
	}

	return findings
}

// warnUnknownSetting returns a warning rather than an error, because another version of Harbor may have the setting.
func warnUnknownSetting(field, suggestion string) []finding.Fault {
	warning := warn(finding.HarborValueInvalid, field, "Harbor 2.16 has no such setting")
	if suggestion == "" {
		return warning
	}
	return withRemedy(warning, "did you mean %q?", suggestion)
}

// SettingNames returns the sorted names of the known settings of a Configuration.
func SettingNames() []string {
	return slices.Sorted(maps.Keys(settingValidators()))
}

// IsSecretSetting reports whether the value of a setting may be a credential.
// Callers cannot rely on Harbor to hide such values: it returns uaa_client_secret in clear text.
func IsSecretSetting(name string) bool {
	return strings.HasSuffix(name, "_secret") ||
		strings.HasSuffix(name, "_password") ||
		name == "oidc_extra_redirect_parms"
}

// settingValidator validates the string form of a setting.
// The JSON type does not matter, because the reconciler converts between "60" and 60 as Harbor requires.
type settingValidator func(text string) error

// settingValidators returns a validator for each setting that PUT /configurations accepts in Harbor 2.16.
func settingValidators() map[string]settingValidator {
	boolean := oneOf("true", "false")
	ldapScope := oneOf("0", "1", "2")
	anyText := func(string) error { return nil }
	seconds := integer("a whole number of seconds", func(float64) bool { return true })
	duration := integer("a positive whole number of at most 10 digits", func(n float64) bool {
		return n > 0 && n < 1e10
	})
	storageLimit := integer("a positive number of bytes, or -1 for no limit", func(n float64) bool {
		return n > 0 || n == -1
	})

	return map[string]settingValidator{
		"audit_log_forward_endpoint":     anyText,
		"auth_mode":                      oneOf("db_auth", "ldap_auth", "oidc_auth", "uaa_auth", "http_auth"),
		"banner_message":                 anyText,
		"disabled_audit_log_event_types": anyText,
		"notification_enable":            boolean,
		"primary_auth_mode":              boolean,
		"project_creation_restriction":   oneOf("adminonly", "everyone"),
		"quota_per_project_enable":       boolean,
		"read_only":                      boolean,
		"robot_name_prefix":              validateNotBlank,
		"robot_token_duration":           duration,
		"scanner_skip_update_pulltime":   boolean,
		"self_registration":              boolean,
		"session_timeout":                duration,
		"skip_audit_log_database":        boolean,
		"storage_per_project":            storageLimit,
		"token_expiration":               duration,

		"http_authproxy_admin_groups":         anyText,
		"http_authproxy_admin_usernames":      anyText,
		"http_authproxy_endpoint":             anyText,
		"http_authproxy_server_certificate":   anyText,
		"http_authproxy_skip_search":          boolean,
		"http_authproxy_tokenreview_endpoint": anyText,
		"http_authproxy_verify_cert":          boolean,

		// Harbor rejects an empty ldap_url or ldap_base_dn. They are accepted here because they are empty by
		// default, and the reconciler does not send an unchanged setting.
		"ldap_base_dn":                    anyText,
		"ldap_filter":                     anyText,
		"ldap_group_admin_dn":             anyText,
		"ldap_group_attach_parallel":      boolean,
		"ldap_group_attribute_name":       anyText,
		"ldap_group_base_dn":              anyText,
		"ldap_group_membership_attribute": anyText,
		"ldap_group_search_filter":        anyText,
		"ldap_group_search_scope":         ldapScope,
		"ldap_scope":                      ldapScope,
		"ldap_search_dn":                  anyText,
		"ldap_search_password":            anyText,
		"ldap_timeout":                    seconds,
		"ldap_uid":                        validateNotBlank,
		"ldap_url":                        anyText,
		"ldap_verify_cert":                boolean,

		"oidc_admin_group":          anyText,
		"oidc_auto_onboard":         boolean,
		"oidc_client_id":            anyText,
		"oidc_client_secret":        anyText,
		"oidc_endpoint":             anyText,
		"oidc_extra_redirect_parms": validateStringMap,
		"oidc_group_filter":         anyText,
		"oidc_groups_claim":         anyText,
		"oidc_logout":               boolean,
		"oidc_name":                 anyText,
		"oidc_scope":                anyText,
		"oidc_user_claim":           anyText,
		"oidc_verify_cert":          boolean,

		"uaa_client_id":     anyText,
		"uaa_client_secret": anyText,
		"uaa_endpoint":      anyText,
		"uaa_verify_cert":   boolean,
	}
}

// oneOf returns a validator that accepts only the given values.
func oneOf(allowed ...string) settingValidator {
	return func(text string) error {
		if slices.Contains(allowed, text) {
			return nil
		}
		return fmt.Errorf("must be one of %s (found %.80q)", strings.Join(allowed, ", "), text)
	}
}

// integer returns a validator for whole numbers in a range. The description completes the message "must be ...".
func integer(description string, isInRange func(float64) bool) settingValidator {
	return func(text string) error {
		number, isNumber := decodeJSON([]byte(text)).(float64)
		if isNumber && number == math.Trunc(number) && isInRange(number) {
			return nil
		}
		return fmt.Errorf("must be %s (found %.80q)", description, text)
	}
}

func validateStringMap(text string) error {
	if json.Unmarshal([]byte(text), &map[string]string{}) != nil {
		return errors.New(`must be a JSON object of strings, such as {"prompt": "consent"}`)
	}
	return nil
}

func validateNotBlank(text string) error {
	if strings.TrimSpace(text) == "" {
		return errors.New("must not be empty")
	}
	return nil
}
