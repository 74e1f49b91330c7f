package fakeharbor

import (
	"net/http"
	"reflect"
	"strings"
)

// hidden are the settings that are never shown.
var hidden = []string{"ldap_search_password", "oidc_client_secret"}

// configurations answers for the settings, which are the one object of its sort.
func (h *Harbor) configurations() {
	h.add("configurations", Object{
		"auth_mode": "db_auth", "read_only": false, "self_registration": false, "token_expiration": 30.0, "session_timeout": 60.0,
		"robot_name_prefix": robotPrefix, "robot_token_duration": 30.0, "project_creation_restriction": "everyone", "quota_per_project_enable": true,
		"storage_per_project": -1.0, "banner_message": "", "ldap_url": "", "ldap_search_dn": "", "ldap_search_password": "", "ldap_scope": 2.0,
		"oidc_name": "", "oidc_client_id": "", "oidc_client_secret": "", "oidc_extra_redirect_parms": "{}", "oidc_verify_cert": true,
		"ldap_base_dn": "", "ldap_group_admin_dn": "",
	})
	h.handle("GET /configurations", func(w http.ResponseWriter, _ *http.Request) {
		out := Object{}
		for name, value := range without(h.sorted("configurations")[0], append(hidden, "id")...) {
			out[name] = Object{"value": value, "editable": name != "auth_mode" || len(h.objects["users"]) == 0}
		}
		send(w, out)
	})
	h.handle("PUT /configurations", func(w http.ResponseWriter, r *http.Request) {
		change, ok := body(w, r)
		if !ok {
			return
		}
		is := h.sorted("configurations")[0]
		for name, value := range change {
			if has, known := is[name]; known && reflect.TypeOf(has) != reflect.TypeOf(value) {
				refuse(w, http.StatusUnprocessableEntity, "parsing configurations body failed: "+name)
				return
			}
		}
		if mode, named := change["auth_mode"]; named && mode != is["auth_mode"] && len(h.objects["users"]) > 0 {
			refuse(w, http.StatusBadRequest, "the auth mode cannot be modified as new users have been inserted into database")
			return
		}
		for name, value := range change {
			if _, known := is[name]; known && name != "id" {
				is[name] = value
			}
		}
		is["ldap_group_admin_dn"] = strings.ToLower(strings.TrimSpace(text(is, "ldap_group_admin_dn")))
	})
}
