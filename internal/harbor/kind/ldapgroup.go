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

// maxGroupName is the length of a group's name in Harbor's database.
const maxGroupName = 255

// directorySearch is where Harbor looks for a group in the directory.
const directorySearch = "/ldap/groups/search"

// searchFailed tells the answer that Harbor gives alike for a DN that is malformed or absent, and
// for a directory that it cannot reach.
func searchFailed(err error) bool {
	e, ok := errors.AsType[*harborclient.Error](err)
	return ok && e.Status == http.StatusInternalServerError
}

func (g groupBody) hasDN() bool { return g.Type == ldapGroup && g.DN != "" }

// normalDN spells equal distinguished names alike: in lower case, without spaces around separators,
// and with one form of each escape.
func normalDN(dn string) string {
	parsed, err := ldap.ParseDN(dn)
	if err != nil {
		return strings.ToLower(strings.TrimSpace(dn))
	}
	names := make([]string, 0, len(parsed.RDNs))
	for _, name := range parsed.RDNs {
		attributes := make([]string, 0, len(name.Attributes))
		for _, attribute := range name.Attributes {
			attributes = append(attributes, attribute.Type+"="+ldap.EscapeDN(attribute.Value))
		}
		names = append(names, strings.Join(attributes, "+"))
	}
	return strings.ToLower(strings.Join(names, ","))
}

// loginDN returns the DN under which a login finds a group: the directory's own spelling in lower
// case. Directories differ in how they escape, so the normalized DN only stands in where Harbor
// does not tell.
func (g groups) loginDN(ctx context.Context, dn string) (string, error) {
	var found []groupBody
	err := g.harbor.Search(ctx, directorySearch, url.Values{"groupdn": {dn}}, &found)
	switch {
	case len(found) == 1 && found[0].DN != "":
		return strings.ToLower(strings.TrimSpace(found[0].DN)), nil
	case err == nil,
		harborclient.Is(err, harborclient.Forbidden),
		harborclient.Is(err, harborclient.NotFound),
		harborclient.Is(err, harborclient.Invalid):
		return normalDN(dn), nil
	}
	return "", err
}

// Find reads the group. Of the LDAP groups with the wanted DN, it finds only the one that logins use.
func (g groups) Find(ctx context.Context, id string, want groupBody) (string, groupBody, error) {
	if id == "" && want.hasDN() {
		dn, err := g.loginDN(ctx, want.DN)
		if searchFailed(err) {
			dn = normalDN(want.DN) // Harbor may have a group that the directory has lost.
		} else if err != nil {
			return "", groupBody{}, err
		}
		g.query = func(groupBody) url.Values { return url.Values{"ldap_group_dn": {dn}} }
		g.is = func(entry, _ groupBody) bool { return entry.Type == ldapGroup && entry.DN == dn }
	}
	return g.collection.Find(ctx, id, want)
}

// Create makes the group. As a login does, it names an LDAP group by its DN if the name is taken.
func (g groups) Create(ctx context.Context, want groupBody) (string, error) {
	if !want.hasDN() {
		return g.collection.Create(ctx, want)
	}

	var err error
	if want.DN, err = g.loginDN(ctx, want.DN); searchFailed(err) {
		return "", &harborclient.Error{
			Method: http.MethodGet,
			Path:   directorySearch,
			Class:  harborclient.NotFound,
			Message: "spec.ldapGroupDN: " +
				"Harbor cannot find the group in the directory; check the DN, and that Harbor's LDAP settings are complete and the directory answers",
		}
	} else if err != nil {
		return "", err
	}

	id, err := g.collection.Create(ctx, want)
	if !harborclient.Is(err, harborclient.Conflict) {
		return id, err
	}
	// A login may have been faster, and Harbor would accept a second group with its DN.
	if id, _, err := g.Find(ctx, "", want); !harborclient.Is(err, harborclient.NotFound) {
		return id, err
	}

	want.Name = strings.ToValidUTF8(want.DN[:min(len(want.DN), maxGroupName)], "")
	return g.collection.Create(ctx, want)
}

// reportMismatch warns of a recorded group that logins do not use. Replacing it unasked would grant new access.
func reportMismatch(
	ctx context.Context,
	s *lifecycle.Scope[*v1alpha1.UserGroupClaim, groupBody],
	id string,
	_ groupBody,
) (lifecycle.Again, outcome.Outcome) {
	message := ""
	if stored := s.Live.DN; s.Live.hasDN() && stored != normalDN(stored) {
		dn, err := s.Adapter.(groups).loginDN(ctx, stored) //nolint:forcetypeassert // it is that of the kind
		if err != nil && !harborclient.Is(err, harborclient.Unavailable) {
			return 0, connection.Outcome(err)
		}
		if err == nil && dn != stored {
			message = fmt.Sprintf(
				"Harbor stores the group as %q and logins use %q, so it grants nothing; delete the group with id %s in Harbor, "+
					"then change spec.reconcileNonce",
				stored,
				dn,
				id,
			)
		}
	}
	s.Flag(v1alpha1.ConditionGroupMismatch, v1alpha1.ReasonDNNotNormalized, message)
	return 0, outcome.Continue{}
}
