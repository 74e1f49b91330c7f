package kind

import (
	"maps"
	"slices"
	"strings"
)

// settingsPrefix turns the name of a Harbor setting into its path below the spec of a Configuration.
const settingsPrefix = "settings."

// Reset implements lifecycle.Resetter, so that a setting removed from a Configuration returns to Harbor's default.
// It returns a copy of want, with the default of each editable setting that shouldReset selects.
func (configurations) Reset(live, want configurationBody, shouldReset func(field string) bool) configurationBody {
	want = maps.Clone(want)
	for name, current := range live {
		_, isWanted := want[name]
		if isWanted || !current.Editable || !shouldReset(settingsPrefix+name) {
			continue
		}

		if defaultValue, known := defaultSetting(name, current); known {
			want[name] = defaultValue
		}
	}

	return want
}

// KeepsRemoved implements lifecycle.Keeper. The settings that logins depend on are never reset, because their
// defaults would lock out people, robots and perhaps the operator itself.
func (configurations) KeepsRemoved(field string) bool {
	loginPrefixes := []string{
		"auth_mode", "primary_auth_mode", "robot_name_prefix",
		"ldap_", "oidc_", "uaa_", "http_authproxy_",
	}

	return slices.ContainsFunc(loginPrefixes, func(prefix string) bool {
		return strings.HasPrefix(field, settingsPrefix+prefix)
	})
}

// defaultSetting returns the value to which a setting is reset. Unless nonZeroDefault lists the setting,
// a string defaults to "", a boolean defaults to false, and the default of a number is unknown.
func defaultSetting(name string, current setting) (defaultValue setting, known bool) {
	if text := nonZeroDefault(name); text != "" {
		return setting{Value: text}, true
	}

	switch current.Value.(type) {
	case string:
		return setting{Value: ""}, true
	case bool:
		return setting{Value: false}, true
	default:
		return setting{}, false
	}
}

// isDefaultSetting reports whether a setting has the same value as in a fresh installation of Harbor.
func isDefaultSetting(name string, value any) bool {
	if text := nonZeroDefault(name); text != "" {
		return textOf(value) == text
	}
	return isZero(value)
}

// nonZeroDefault returns the value of a setting in a fresh installation of Harbor, formatted as a string.
// It returns "" if the default is false, 0 or empty.
func nonZeroDefault(name string) string {
	switch name {
	case "auth_mode":
		return "db_auth"
	case "ldap_scope", "ldap_group_search_scope":
		return "2"
	case "ldap_timeout":
		return "5"
	case "ldap_uid":
		return "cn"
	case "ldap_group_membership_attribute":
		return "memberof"
	case "ldap_verify_cert", "http_authproxy_verify_cert", "oidc_verify_cert",
		"notification_enable", "quota_per_project_enable":
		return "true"
	case "project_creation_restriction":
		return "everyone"
	case "token_expiration", "robot_token_duration":
		return "30"
	case "session_timeout":
		return "60"
	case "oidc_extra_redirect_parms":
		return "{}"
	case "robot_name_prefix":
		return "robot$"
	case "storage_per_project":
		return "-1"
	default:
		return ""
	}
}
