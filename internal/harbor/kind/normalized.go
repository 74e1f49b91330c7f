package kind

import (
	"net/url"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

// Harbor rewrites some values before it stores them. The comparisons in this file keep that from counting as drift.

// adminGroupSetting is the only setting that Harbor trims and lower-cases.
const adminGroupSetting = "ldap_group_admin_dn"

// isSettingStored reports whether Harbor already has the desired value of the named setting.
func isSettingStored(name string, live, want any) bool {
	if name == adminGroupSetting {
		return trimAndLower(textOf(live)) == trimAndLower(textOf(want))
	}
	return sameSetting(live, want)
}

func trimAndLower(text string) string {
	return strings.ToLower(strings.TrimSpace(text))
}

// sameAddress reports whether two URLs are equal, apart from the case of their hosts and the escaping of their paths.
func sameAddress(live, want string) bool {
	return rules.CanonicalAddress(live) == rules.CanonicalAddress(want)
}

// sameURL reports whether a registry or a scanner already has the desired URL.
// Harbor removes trailing spaces and slashes, and decodes escapes: it stores "/%7Eteam/" as "/~team".
func sameURL(live, want string) bool {
	live = strings.TrimRight(live, " /")
	want = strings.TrimRight(want, " /")
	if sameAddress(live, want) {
		return true
	}

	decoded, err := url.PathUnescape(rules.CanonicalAddress(want))
	return err == nil && sameAddress(live, strings.TrimRight(decoded, " /"))
}
