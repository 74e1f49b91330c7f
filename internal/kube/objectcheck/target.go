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

// UnlessInstalledEarlier is the note of a problem that depends on Target.AtInstall.
const UnlessInstalledEarlier = "Flux refuses this, unless it installed the release before 2.8"

// Target describes a cluster, and how objects reach it.
type Target struct {
	// KubeVersion is the version of the cluster; VersionAssumed says that it is only a default.
	KubeVersion    string
	VersionAssumed bool
	Method         deploy.Method
	// AtInstall says that the Method is that of a new Helm release. One that exists keeps the
	// method it was installed with.
	AtInstall bool
	// BundleIsCurrent says that the cluster's CRD of the object is not newer than the bundled one.
	BundleIsCurrent bool
	// SyncOptions says that Argo CD applies the objects, whose annotations may then choose another method.
	SyncOptions bool
	// Normalizes says that the applier drops every status, and passes most built-in objects through
	// their Go types, which drops unknown fields. Flux does so for plain manifests.
	Normalizes bool
	// Literal says that nothing replaces ${variables} before the API server sees them.
	Literal bool
	// NoPlugins is that of values.Placeholders.
	NoPlugins bool
	// Fragment says that an object may be a patch, or a part of one that exists, so that nothing
	// can be missing from it.
	Fragment bool
}

// WithSyncOptions returns the target with Argo CD's sync options applied, such as ServerSideApply=true.
func (t Target) WithSyncOptions(options deploy.List) Target {
	t.SyncOptions = true
	t.Method = argocd.ApplyMethod(t.Method, options)
	t.Fragment = t.Fragment || argocd.AllowsPartialManifest(t.Method, options)
	return t
}

// of returns the target as an object and its annotations change it.
func (t Target) of(u *unstructured.Unstructured) Target {
	if t.SyncOptions {
		t = t.WithSyncOptions(argocd.ObjectOptions(u))
	}
	if !t.SyncOptions && flux.HasMergePolicy(u) {
		t.Fragment = true
	}
	if t.Method == deploy.MethodServerSide && adjustsSystemWorkload(u) {
		t.Fragment = true
	}
	return t
}

// adjustsSystemWorkload reports whether an object only sets some fields of a workload that the
// distribution may have installed. Containers anywhere in it show that it is meant to be whole.
func adjustsSystemWorkload(u *unstructured.Unstructured) bool {
	installed := []string{"coredns", "kube-dns", "kube-proxy", "aws-node", "metrics-server", "local-path-provisioner"}
	isWorkload := u.GroupVersionKind().Group == "apps" &&
		slices.Contains([]string{"Deployment", "DaemonSet"}, u.GetKind())
	isInstalled := isWorkload && u.GetNamespace() == "kube-system" && slices.Contains(installed, u.GetName())
	if !isInstalled || values.At(u.Object, "spec", "template") != nil {
		return false
	}
	return !values.Any(u.Object, nil, func(at values.Path, _ any) bool { return slices.Contains(at, "containers") })
}

func (t Target) minor() int {
	v, err := version.ParseGeneric(t.KubeVersion)
	if err != nil {
		return builtin.Release
	}
	return int(min(v.Minor(), 1000))
}

// HasPlaceholder reports whether a value holds something that is replaced before it is applied: a
// variable, an encrypted value, a reference for a plugin of Argo CD, or a parameter that only an
// ApplicationSet's controller knows.
func (t Target) HasPlaceholder(value any) bool {
	return values.Placeholders{Variables: !t.Literal, Marks: true, NoPlugins: t.NoPlugins}.In(value)
}
