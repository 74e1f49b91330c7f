package fakeharbor

import (
	"maps"
	"net/http"
	"regexp"
	"strings"
)

// ldapGroupType is the group_type of an LDAP group.
const ldapGroupType = 1

// dnSeparator matches a separator of an LDAP DN, with the spaces around it.
var dnSeparator = regexp.MustCompile(` *([,=]) *`)

// fuzzy matches as Harbor's search does: in any case, and never for a term with a percent sign.
func fuzzy(name, term string) bool {
	return !strings.Contains(term, "%") && strings.Contains(strings.ToLower(name), strings.ToLower(term))
}

// groups registers the routes for user groups and for the LDAP directory.
func (h *Harbor) groups() {
	h.handle("GET /usergroups/search", func(w http.ResponseWriter, r *http.Request) {
		search(w, r, h.sorted("groups"), "group_name", r.URL.Query().Get("groupname"))
	})
	h.handle("GET /usergroups", func(w http.ResponseWriter, r *http.Request) {
		name := r.URL.Query().Get("group_name")
		dn := r.URL.Query().Get("ldap_group_dn")
		list(w, r, h.sorted("groups"), func(group Object) bool {
			return fuzzy(text(group, "group_name"), name) && (dn == "" || dn == group["ldap_group_dn"])
		})
	})
	h.handle("POST /usergroups", h.addGroup)
	// A single group is shown without its id.
	h.handle("GET /usergroups/{id}", func(w http.ResponseWriter, r *http.Request) {
		if group, _, ok := h.find(w, r, "groups"); ok {
			shown := maps.Clone(group)
			delete(shown, "id")
			send(w, shown)
		}
	})
	// The simulated directory has every group. As OpenLDAP does, it spells a DN without spaces around the separators.
	h.handle("GET /ldap/groups/search", func(w http.ResponseWriter, r *http.Request) {
		dn := dnSeparator.ReplaceAllString(r.URL.Query().Get("groupdn"), "$1")
		send(w, []Object{{"ldap_group_dn": dn}})
	})
}

// addGroup creates a user group with a unique name. An LDAP group needs a DN, which is stored in lower case.
func (h *Harbor) addGroup(w http.ResponseWriter, r *http.Request) {
	group, ok := body(w, r)
	if !ok {
		return
	}

	lacksDN := whole(group, "group_type") == ldapGroupType && text(group, "ldap_group_dn") == ""
	switch {
	case text(group, "group_name") == "" || lacksDN:
		refuse(w, http.StatusBadRequest, "LDAP Group DN is not found, or no name")
	case h.taken("groups", group, 0, "group_name"):
		refuse(w, http.StatusConflict, "duplicate user group, group name:"+text(group, "group_name"))
	default:
		if dn := text(group, "ldap_group_dn"); dn != "" {
			group["ldap_group_dn"] = strings.TrimSpace(strings.ToLower(dn))
		}
		created(w, r, h.add("groups", group))
	}
}
