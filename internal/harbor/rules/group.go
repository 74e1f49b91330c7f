package rules

import (
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

const groupTypeLDAP = 1

// checkGroup only warns: a claim for a group that Harbor already has creates nothing.
func checkGroup(spec v1alpha1.UserGroupClaimSpec) []finding.Fault {
	if spec.GroupType != groupTypeLDAP || strings.Contains(spec.LDAPGroupDN, "=") {
		return nil
	}
	return warn(
		finding.HarborValueInvalid,
		"spec.ldapGroupDN",
		`Harbor cannot create an LDAP group without its distinguished name, such as "cn=developers,ou=groups,dc=example,dc=com"`,
	)
}
