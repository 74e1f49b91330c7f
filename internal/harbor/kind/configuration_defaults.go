package kind

import (
	"maps"
	"slices"
	"strings"
)

// nonZeroDefault returns the value that a fresh installation has for a setting, as a text. It is
// empty where that is false, 0 or no text.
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
	case "ldap_verify_cert",
		"http_authproxy_verify_cert",
		"oidc_verify_cert",
		"notification_enable",
		"quota_per_project_enable":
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
	}

	return ""
}

// isDefaultSetting reports whether a value of Harbor's configuration is that of a fresh installation.
func isDefaultSetting(name string, value any) bool {
	if text := nonZeroDefault(name); text != "" {
		return textOf(value) == text
	}
	return isZero(value)
}

// Reset wants the default of each selected setting that can be edited. A number whose default is unknown stays.
func (configurations) Reset(live, want configurationBody, reset func(field string) bool) configurationBody {
	want = maps.Clone(want)
	for name, is := range live {
		if _, wanted := want[name]; wanted || !is.Editable || !reset("settings."+name) {
			continue
		}
		_, isText := is.Value.(string)
		_, isSwitch := is.Value.(bool)
		if text := nonZeroDefault(name); text != "" || isText {
			want[name] = setting{Value: text}
		} else if isSwitch {
			want[name] = setting{Value: false}
		}
	}

	return want
}

// KeepsRemoved selects the settings that logins depend on. Their defaults would lock out people,
// robots and perhaps the operator.
func (configurations) KeepsRemoved(field string) bool {
	logins := []string{
		"auth_mode",
		"primary_auth_mode",
		"robot_name_prefix",
		"ldap_",
		"oidc_",
		"uaa_",
		"http_authproxy_",
	}
	return slices.ContainsFunc(logins, func(prefix string) bool { return strings.HasPrefix(field, "settings."+prefix) })
}
