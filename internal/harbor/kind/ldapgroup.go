package kind

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/go-ldap/ldap/v3"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// At login, Harbor finds an LDAP group by the exact text of its distinguished name (DN): the directory's spelling
// in lower case. A group that is stored under any other spelling grants nothing. So the adapter finds and creates
// LDAP groups under this "login DN", however the spec spells the DN.

const (
	// maxGroupNameLength is the longest group name that Harbor's database can store.
	maxGroupNameLength = 255
	// directorySearchPath is the API path at which Harbor searches the LDAP directory for a group.
	directorySearchPath = "/ldap/groups/search"
)

type groupScope = lifecycle.Scope[*v1alpha1.UserGroupClaim, groupBody]

// Find reads a group by its id or name. Without an id, an LDAP group is searched by its login DN.
func (g groups) Find(ctx context.Context, id string, want groupBody) (string, groupBody, error) {
	if id != "" || !want.hasDN() {
		return g.collection.Find(ctx, id, want)
	}

	dn, err := g.lookUpLoginDN(ctx, want.DN)
	if isDirectorySearchFailure(err) {
		dn = normalDN(want.DN) // Harbor may still have a group that was removed from the directory.
	} else if err != nil {
		return "", groupBody{}, err
	}

	byDN := g.collection
	byDN.query = func(groupBody) url.Values { return url.Values{"ldap_group_dn": {dn}} }
	byDN.is = func(entry, _ groupBody) bool { return entry.Type == ldapGroup && entry.DN == dn }
	return byDN.Find(ctx, id, want)
}

// Create creates a group and returns its id. An LDAP group is stored under its login DN.
func (g groups) Create(ctx context.Context, want groupBody) (string, error) {
	if !want.hasDN() {
		return g.collection.Create(ctx, want)
	}

	dn, err := g.lookUpLoginDN(ctx, want.DN)
	if isDirectorySearchFailure(err) {
		return "", &harborclient.Error{
			Method: http.MethodGet,
			Path:   directorySearchPath,
			Class:  harborclient.NotFound,
			Message: "spec.ldapGroupDN: Harbor cannot find the group in the directory; " +
				"check the DN, and that Harbor's LDAP settings are complete and the directory answers; " +
				"to correct the DN, delete this UserGroupClaim and apply it again",
		}
	}
	if err != nil {
		return "", err
	}

	want.DN = dn
	id, err := g.collection.Create(ctx, want)
	if harborclient.Is(err, harborclient.Conflict) {
		return g.createAfterConflict(ctx, want)
	}
	return id, err
}

// createAfterConflict handles an LDAP group whose name is taken. As a login does, it uses the DN as the name.
func (g groups) createAfterConflict(ctx context.Context, want groupBody) (string, error) {
	// A login may have just created this very group, and Harbor would accept a second group with the same DN.
	id, _, err := g.Find(ctx, "", want)
	if !harborclient.Is(err, harborclient.NotFound) {
		return id, err
	}

	truncated := want.DN[:min(len(want.DN), maxGroupNameLength)]
	want.Name = strings.ToValidUTF8(truncated, "")
	return g.collection.Create(ctx, want)
}

// reportMismatch sets the GroupMismatch condition if the managed group is not stored under its login DN.
// The group is not replaced automatically, because that would grant access that nobody has had so far.
func reportMismatch(ctx context.Context, scope *groupScope, id string, _ groupBody) (lifecycle.Again, outcome.Outcome) {
	adapter := scope.Adapter.(groups) //nolint:forcetypeassert // a UserGroupClaim always has this adapter
	message, err := adapter.describeMismatch(ctx, id, scope.Live)
	if err != nil {
		return 0, connection.Outcome(err)
	}

	scope.Flag(v1alpha1.ConditionGroupMismatch, v1alpha1.ReasonDNNotNormalized, message)
	return 0, outcome.Continue{}
}

// describeMismatch returns the message of the GroupMismatch condition, or "" if no mismatch is known.
func (g groups) describeMismatch(ctx context.Context, id string, live groupBody) (string, error) {
	if !live.hasDN() || live.DN == normalDN(live.DN) {
		return "", nil
	}

	loginDN, err := g.lookUpLoginDN(ctx, live.DN)
	if harborclient.Is(err, harborclient.Unavailable) {
		return "", nil // An outage of the directory does not fail the resource.
	}
	if err != nil || loginDN == live.DN {
		return "", err
	}

	return fmt.Sprintf("Harbor stores the group as %q and logins use %q, so it grants nothing; "+
		"delete the group with id %s in Harbor, then change spec.reconcileNonce", live.DN, loginDN, id), nil
}

// lookUpLoginDN asks the directory, through Harbor, for the login DN of a group. Directories differ in how they
// escape characters, so normalDN is only the fallback for when Harbor does not return the group.
func (g groups) lookUpLoginDN(ctx context.Context, dn string) (string, error) {
	var found []groupBody
	err := g.harbor.Search(ctx, directorySearchPath, url.Values{"groupdn": {dn}}, &found)
	searchRefused := harborclient.Is(err, harborclient.Forbidden) ||
		harborclient.Is(err, harborclient.NotFound) ||
		harborclient.Is(err, harborclient.Invalid)

	switch {
	case len(found) == 1 && found[0].DN != "":
		return strings.ToLower(strings.TrimSpace(found[0].DN)), nil
	case err == nil, searchRefused:
		return normalDN(dn), nil
	default:
		return "", err
	}
}

// isDirectorySearchFailure reports whether Harbor answered a directory search with status 500.
// Harbor does so alike for a malformed DN, an unknown DN and an unreachable directory.
func isDirectorySearchFailure(err error) bool {
	harborErr, ok := errors.AsType[*harborclient.Error](err)
	return ok && harborErr.Status == http.StatusInternalServerError
}

func (g groupBody) hasDN() bool { return g.Type == ldapGroup && g.DN != "" }

// normalDN gives equal DNs the same spelling: lower case, no spaces around separators, and one form of each escape.
// For example, `CN=Doe\2C John,dc=example` becomes `cn=doe\, john,dc=example`.
func normalDN(dn string) string {
	parsed, err := ldap.ParseDN(dn)
	if err != nil {
		return strings.ToLower(strings.TrimSpace(dn)) // A malformed DN is compared as plain text.
	}

	rdns := make([]string, 0, len(parsed.RDNs))
	for _, rdn := range parsed.RDNs {
		attributes := make([]string, 0, len(rdn.Attributes))
		for _, attribute := range rdn.Attributes {
			attributes = append(attributes, attribute.Type+"="+ldap.EscapeDN(attribute.Value))
		}
		rdns = append(rdns, strings.Join(attributes, "+"))
	}

	return strings.ToLower(strings.Join(rdns, ","))
}
