package rules

import (
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// groupTypeLDAP is the group_type of an LDAP group in Harbor's API.
const groupTypeLDAP = 1

// checkLDAPGroup reports an LDAP group without a distinguished name, which Harbor needs to create the group.
// This is only a warning, because the UserGroupClaim creates nothing if Harbor already has the group.
func checkLDAPGroup(spec v1alpha1.UserGroupClaimSpec) []finding.Fault {
	hasDistinguishedName := strings.Contains(spec.LDAPGroupDN, "=")
	if spec.GroupType != groupTypeLDAP || hasDistinguishedName {
		return nil
	}

	warning := warn(finding.HarborValueInvalid, "spec.ldapGroupDN",
		"Harbor cannot create an LDAP group without its distinguished name, "+
			`such as "cn=developers,ou=groups,dc=example,dc=com"`)
	return withRemedy(warning, "set it; if this UserGroupClaim is in the cluster, delete it and apply it again")
}
