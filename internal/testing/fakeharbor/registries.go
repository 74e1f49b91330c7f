package fakeharbor

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// Dead is what the host of a registry or a scanner begins with that does not answer.
const Dead = "dead"

// PrivateCA is what the host of a registry begins with that Harbor trusts only with a ca_certificate.
const PrivateCA = "private-ca"

var registryTypes = []string{
	"github-ghcr", "ali-acr", "aws-ecr", "azure-acr", "docker-hub", "docker-registry", "google-gcr", "harbor", "huawei-SWR",
	"jfrog-artifactory", "tencent-tcr", "volcengine-cr", "quay", "gitlab", "dtr",
}

func (h *Harbor) registries() {
	h.handle("GET /registries", func(w http.ResponseWriter, r *http.Request) {
		shown := h.sorted("registries")
		for i, o := range shown {
			shown[i] = registryShown(o)
		}
		list(w, r, shown, func(Object) bool { return true })
	})
	h.handle("GET /registries/{id}", func(w http.ResponseWriter, r *http.Request) {
		if o, _, ok := h.find(w, r, "registries"); ok {
			send(w, registryShown(o))
		}
	})
	h.handle("POST /registries", func(w http.ResponseWriter, r *http.Request) {
		o, ok := body(w, r)
		switch {
		case !ok:
		case text(o, "name") == "" || len(text(o, "name")) > 64:
			refuse(w, http.StatusBadRequest, "name cannot be empty, or longer than 64")
		case !slices.Contains(registryTypes, text(o, "type")):
			refuse(w, http.StatusInternalServerError, "internal server error")
		case !h.healthy(w, o):
		case h.taken("registries", o, 0, "name"):
			refuse(w, http.StatusConflict, "registry "+text(o, "name")+" already exists")
		default:
			created(w, r, h.add("registries", o))
		}
	})
	h.handle("PUT /registries/{id}", h.updateRegistry)
	h.handle("DELETE /registries/{id}", func(w http.ResponseWriter, r *http.Request) {
		o, id, ok := h.find(w, r, "registries")
		if !ok {
			return
		}
		for _, policy := range h.sorted("replications") {
			for _, side := range []string{"src_registry", "dest_registry"} {
				if at, _ := policy[side].(Object); at["id"] == o["id"] {
					refuse(w, http.StatusPreconditionFailed, "the registry is referenced by replication policies, cannot delete it")
					return
				}
			}
		}
		if h.taken("projects", Object{"registry_id": o["id"]}, 0, "registry_id") {
			refuse(w, http.StatusPreconditionFailed, "the registry is referenced by proxy cache project, cannot delete it")
			return
		}
		delete(h.objects["registries"], id)
	})
}

// healthy refuses a registry that does not answer, with whatever change.
func (h *Harbor) healthy(w http.ResponseWriter, o Object) bool {
	_, host, found := strings.Cut(text(o, "url"), "://")
	if !found || host == "" {
		refuse(w, http.StatusBadRequest, "invalid URL")
		return false
	}
	credential, _ := o["credential"].(Object)
	secret := text(credential, "access_secret")
	if strings.Contains(strings.TrimRight(host, "/"), "/") {
		secret = "" // Harbor sends no login to a registry below a path.
	}
	wrongLogin := text(credential, "access_key") != "" && lockedOut(text(o, "url"), secret)
	hasPrivateCA := strings.HasPrefix(host, PrivateCA) || strings.HasPrefix(text(o, "url"), guardedPrefix)
	untrusted := hasPrivateCA && text(o, "ca_certificate") == ""
	if strings.HasPrefix(host, Dead) || untrusted || wrongLogin {
		refuse(w, http.StatusBadRequest, "the registry is unhealthy")
		return false
	}
	o["url"] = h.normalizeURL(text(o, "url"))
	return true
}

// registryShown masks the secret, and leaves out what is false.
func registryShown(o Object) Object {
	out := without(o)
	if out["insecure"] != true {
		delete(out, "insecure")
	}
	if credential, _ := o["credential"].(Object); text(credential, "access_key") != "" {
		shown := without(credential)
		if text(credential, "access_secret") != "" {
			shown["access_secret"] = "*****"
		}
		out["credential"] = shown
	} else {
		out["credential"] = Object{}
	}
	return out
}

// updateRegistry reads a flat body. What it does not name stays, but the secret goes with the address it was for.
func (h *Harbor) updateRegistry(w http.ResponseWriter, r *http.Request) {
	o, id, ok := h.find(w, r, "registries")
	if !ok {
		return
	}
	change, ok := body(w, r)
	if !ok {
		return
	}
	next, credential := without(o), Object{}
	if is, _ := o["credential"].(Object); is != nil {
		credential = without(is)
	}
	for _, field := range []string{"name", "description", "url", "insecure", "ca_certificate"} {
		if value, named := change[field]; named {
			next[field] = value
		}
	}
	if !h.healthy(w, next) {
		return
	}
	if next["url"] != o["url"] && !h.olderThan(Development) {
		delete(credential, "access_secret")
	}
	for field, to := range map[string]string{"credential_type": "type", "access_key": "access_key", "access_secret": "access_secret"} {
		if value, named := change[field]; named {
			credential[to] = value
		}
	}
	next["credential"] = credential
	h.objects["registries"][id] = next
}

// normalizeURL returns the address of a registry or a scanner as Harbor stores it.
func (h *Harbor) normalizeURL(address string) string {
	address = strings.TrimRight(strings.Trim(address, " "), "/")

	parsed, err := url.Parse(address)
	if err != nil || parsed.Host == "" {
		return address
	}

	if !h.olderThan(securityPatch) {
		parsed.Host = strings.ToLower(parsed.Host)
	}

	return parsed.Scheme + "://" + parsed.Host + parsed.Path
}
