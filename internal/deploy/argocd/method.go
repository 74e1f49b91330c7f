package argocd

import "github.com/portcullis-operator/portcullis/internal/deploy"

// DefaultMethod is how Argo CD sends an object if no sync option chooses a method.
const DefaultMethod = deploy.MethodClientSide

// ApplyMethod returns how Argo CD sends an object under the given sync options. An Application inherits DefaultMethod,
// and an object inherits the method of its Application.
// An object can opt out of server-side apply with ServerSideApply=false, but it cannot opt out of Replace=true.
func ApplyMethod(inherited deploy.Method, options deploy.List) deploy.Method {
	switch {
	case inherited == deploy.MethodDirect, options.Has("Replace=true"):
		return deploy.MethodDirect
	case options.Has("ServerSideApply=false"):
		return deploy.MethodClientSide
	case options.Has("ServerSideApply=true"):
		return deploy.MethodServerSide
	}
	return inherited
}

// AllowsPartialManifest reports whether a manifest may hold only some fields of an existing object.
// Server-side apply with Validate=false is Argo CD's way to patch an object.
func AllowsPartialManifest(method deploy.Method, options deploy.List) bool {
	return method == deploy.MethodServerSide && options.Has("Validate=false")
}
