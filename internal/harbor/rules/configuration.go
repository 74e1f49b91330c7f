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
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// settingCheck validates a setting in its string form: the reconciler converts between "60" and 60 as Harbor needs it.
type settingCheck func(text string) error

// settings are those that PUT /configurations of Harbor 2.16 takes.
func settings() map[string]settingCheck {
	all := map[string]settingCheck{}
	add := func(check settingCheck, names string) {
		for name := range strings.FieldsSeq(names) {
			all[name] = check
		}
	}
	add(oneOf("db_auth", "ldap_auth", "oidc_auth", "uaa_auth", "http_auth"), "auth_mode")
	add(oneOf("adminonly", "everyone"), "project_creation_restriction")
	add(oneOf("0", "1", "2"), "ldap_scope ldap_group_search_scope")
	add(
		oneOf("true", "false"),
		`http_authproxy_skip_search http_authproxy_verify_cert ldap_group_attach_parallel ldap_verify_cert
		notification_enable oidc_auto_onboard oidc_logout oidc_verify_cert primary_auth_mode quota_per_project_enable read_only
		scanner_skip_update_pulltime self_registration skip_audit_log_database uaa_verify_cert`,
	)
	add(integer("a whole number of seconds", func(float64) bool { return true }), "ldap_timeout")
	add(integer("a positive whole number of at most 10 digits", func(n float64) bool { return n > 0 && n < 1e10 }),
		"robot_token_duration session_timeout token_expiration")
	add(integer("a positive number of bytes, or -1 for no limit", func(n float64) bool {
		return n > 0 || n == -1
	}), "storage_per_project")
	add(stringMap, "oidc_extra_redirect_parms")
	add(notBlank, "ldap_uid robot_name_prefix")
	// Harbor rejects an empty ldap_url or ldap_base_dn too, but that is their default, and an unchanged setting is not sent.
	add(func(string) error { return nil }, `audit_log_forward_endpoint banner_message disabled_audit_log_event_types
		http_authproxy_admin_groups http_authproxy_admin_usernames http_authproxy_endpoint http_authproxy_server_certificate
		http_authproxy_tokenreview_endpoint ldap_base_dn ldap_filter ldap_group_admin_dn ldap_group_attribute_name ldap_group_base_dn
		ldap_group_membership_attribute ldap_group_search_filter ldap_search_dn ldap_search_password ldap_url oidc_admin_group
		oidc_client_id oidc_client_secret oidc_endpoint oidc_group_filter oidc_groups_claim oidc_name oidc_scope oidc_user_claim
		uaa_client_id uaa_client_secret uaa_endpoint`)
	return all
}

// SettingNames returns the settings that a Configuration is known to be able to set, sorted.
func SettingNames() []string { return slices.Sorted(maps.Keys(settings())) }

func checkConfiguration(spec v1alpha1.ConfigurationSpec) []finding.Fault {
	var out []finding.Fault
	known := settings()
	names := SettingNames()
	for name, setting := range spec.Settings {
		field := "spec.settings." + name
		check, found := known[name]
		if !found {
			out = append(out, unknownSetting(field, schema.Nearest(name, names))...)
		}
		if !found || setting.Value == nil {
			continue
		}

		text, isString := decode(setting.Value.Raw).(string)
		if !isString {
			text = string(setting.Value.Raw)
		}
		if err := check(text); err != nil {
			out = append(out, fault(finding.HarborValueInvalid, field+".value", text, err.Error()))
		}
	}

	return out
}

// unknownSetting only warns: another version of Harbor may have the setting.
func unknownSetting(field, nearest string) []finding.Fault {
	if nearest == "" {
		return warn(finding.HarborValueInvalid, field, "Harbor 2.16 has no such setting")
	}
	return advise(warn(finding.HarborValueInvalid, field, "Harbor 2.16 has no such setting"),
		"did you mean %q?", nearest)
}

func oneOf(allowed ...string) settingCheck {
	return func(text string) error {
		if slices.Contains(allowed, text) {
			return nil
		}
		return fmt.Errorf("must be one of %s (found %.80q)", strings.Join(allowed, ", "), text)
	}
}

func integer(expected string, valid func(float64) bool) settingCheck {
	return func(text string) error {
		if n, isNumber := decode([]byte(text)).(float64); isNumber && n == math.Trunc(n) && valid(n) {
			return nil
		}
		return fmt.Errorf("must be %s (found %.80q)", expected, text)
	}
}

func stringMap(text string) error {
	if json.Unmarshal([]byte(text), &map[string]string{}) != nil {
		return errors.New(`must be a JSON object of strings, such as {"prompt": "consent"}`)
	}
	return nil
}

func notBlank(text string) error {
	if strings.TrimSpace(text) == "" {
		return errors.New("must not be empty")
	}
	return nil
}

// IsSecretSetting reports whether the value of a setting may be a credential. Harbor shows uaa_client_secret in clear.
func IsSecretSetting(name string) bool {
	return strings.HasSuffix(name, "_secret") || strings.HasSuffix(name, "_password") ||
		name == "oidc_extra_redirect_parms"
}
