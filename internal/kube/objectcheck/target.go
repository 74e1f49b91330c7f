package objectcheck

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/builtin"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// UnlessInstalledEarlier is the note of an error that only server-side apply gives, if Target.AtInstall is set.
const UnlessInstalledEarlier = "Flux refuses this, unless it installed the release before 2.8"

// maxMinorVersion caps a parsed minor version, so that its conversion to int cannot overflow.
const maxMinorVersion = 1000

// Target describes a cluster and the way objects are applied to it. Both decide how severe a problem is.
// For example, server-side apply refuses an unknown field, while the API server drops it in a client-side apply.
type Target struct {
	// KubeVersion is the cluster's version of Kubernetes, such as "v1.24.1-eks".
	KubeVersion string
	// VersionAssumed is true if KubeVersion is only a default, and the real version is unknown.
	VersionAssumed bool
	// Method is the way in which objects are sent to the API server, such as server-side apply.
	Method deploy.Method
	// AtInstall is true if Method holds only for a new Helm release.
	// An existing release keeps the method with which it was installed.
	AtInstall bool
	// BundleIsCurrent is true if the cluster's CRD of the object is not newer than the CRD embedded in this program.
	BundleIsCurrent bool
	// SyncOptions is true if Argo CD applies the objects. An object's annotations can then select another Method.
	SyncOptions bool
	// Normalizes is true if the applying tool drops every status, and passes most built-in objects through their Go
	// types, which drops unknown fields. Flux does so for plain manifests.
	Normalizes bool
	// Literal is true if nothing replaces ${variables} before the API server sees them.
	Literal bool
	// NoPlugins is true if no Argo CD plugin processes the objects, so that references to plugins are plain text.
	NoPlugins bool
	// Fragment is true if a manifest may be a patch or a part of an existing object.
	// Missing fields are then not reported.
	Fragment bool
}

// WithSyncOptions returns a copy of the target with Argo CD's sync options applied, such as ServerSideApply=true.
func (t Target) WithSyncOptions(options deploy.List) Target {
	t.SyncOptions = true
	t.Method = argocd.ApplyMethod(t.Method, options)
	t.Fragment = t.Fragment || argocd.AllowsPartialManifest(t.Method, options)
	return t
}

// HasPlaceholder reports whether a value contains text that is replaced before it is applied: a variable, an
// encrypted value, a reference for an Argo CD plugin, or a parameter that only the ApplicationSet controller knows.
func (t Target) HasPlaceholder(value any) bool {
	placeholders := values.Placeholders{Variables: !t.Literal, Marks: true, NoPlugins: t.NoPlugins}
	return placeholders.In(value)
}

// forObject returns a copy of the target that is adjusted to one object, whose annotations or content can change
// the way it is applied.
func (t Target) forObject(obj *unstructured.Unstructured) Target {
	if t.SyncOptions {
		t = t.WithSyncOptions(argocd.ObjectOptions(obj))
	} else if flux.HasMergePolicy(obj) {
		t.Fragment = true
	}

	if t.Method == deploy.MethodServerSide && isPatchOfSystemWorkload(obj) {
		t.Fragment = true
	}
	return t
}

// minorVersion returns the N of the cluster's Kubernetes 1.N.
// If KubeVersion is empty or invalid, it returns the version that is linked into this program.
func (t Target) minorVersion() int {
	parsed, err := version.ParseGeneric(t.KubeVersion)
	if err != nil {
		return builtin.Release
	}
	return int(min(parsed.Minor(), maxMinorVersion))
}

// isPatchOfSystemWorkload reports whether a manifest sets only some fields of a preinstalled workload, such as the
// replicas of CoreDNS.
func isPatchOfSystemWorkload(obj *unstructured.Unstructured) bool {
	if !isSystemWorkload(obj) || values.At(obj.Object, "spec", "template") != nil {
		return false
	}

	// Containers, even in the wrong place, show that the manifest is meant to be complete.
	hasContainers := values.Any(obj.Object, nil, func(path values.Path, _ any) bool {
		return slices.Contains(path, "containers")
	})
	return !hasContainers
}

// isSystemWorkload reports whether an object is a workload that a Kubernetes distribution may have installed.
func isSystemWorkload(obj *unstructured.Unstructured) bool {
	gvk := obj.GroupVersionKind()
	isWorkloadKind := gvk.Kind == "Deployment" || gvk.Kind == "DaemonSet"
	if gvk.Group != "apps" || !isWorkloadKind || obj.GetNamespace() != "kube-system" {
		return false
	}

	names := []string{"coredns", "kube-dns", "kube-proxy", "aws-node", "metrics-server", "local-path-provisioner"}
	return slices.Contains(names, obj.GetName())
}
