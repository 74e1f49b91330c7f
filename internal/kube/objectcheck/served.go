package objectcheck

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/builtin"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// IsBuiltIn reports whether a kind is or was one of Kubernetes itself.
func IsBuiltIn(gvk schema.GroupVersionKind) bool {
	_, known := apiserver.LifecycleOf(gvk)
	return known
}

// CheckAPIServed reports a built-in API that the cluster's version has removed, deprecated or not
// introduced yet, or that never existed.
func CheckAPIServed(u *unstructured.Unstructured, t Target) []Problem {
	gvk := u.GroupVersionKind()
	life, known := apiserver.LifecycleOf(gvk)
	p := Problem{Code: finding.APINotServed, Path: values.Path{"apiVersion"}}
	switch minor := t.minor(); {
	case !known:
		return t.neverServed(gvk)
	case life.Removed > 0 && minor >= life.Removed:
		p.Rule = fmt.Sprintf("%s was removed in Kubernetes 1.%d", u.GetAPIVersion(), life.Removed)
	case life.Removed > 0 && minor >= life.Deprecated:
		if t.mayLackSuccessor(gvk, life) {
			return nil
		}
		p = Problem{Severity: finding.Warning, Code: finding.APIDeprecated, Path: p.Path}
		p.Rule = fmt.Sprintf("%s is deprecated, and is removed in Kubernetes 1.%d", u.GetAPIVersion(), life.Removed)
	case minor < life.Introduced:
		p.Rule = fmt.Sprintf("%s needs Kubernetes 1.%d for this kind", u.GetAPIVersion(), life.Introduced)
	default:
		return nil
	}

	if current, ok := apiserver.FindStableKind(gvk.GroupKind()); ok && current != gvk {
		p.Remedy = "use " + current.GroupVersion().String()
	}
	if t.VersionAssumed {
		p = p.Warn("set --kube-version to check against your cluster's version")
	}

	return []Problem{p}
}

// mayLackSuccessor reports whether the cluster may be too old for the stable version of a
// deprecated kind. Most clusters are older than the assumed version, by as many minor versions as
// Kubernetes supports.
func (t Target) mayLackSuccessor(gvk schema.GroupVersionKind, life apiserver.Lifecycle) bool {
	const supported = 3
	oldest := t.minor()
	since := life.Deprecated
	if t.VersionAssumed {
		oldest -= supported
	}
	if current, ok := apiserver.FindStableKind(gvk.GroupKind()); ok {
		successor, _ := apiserver.LifecycleOf(current)
		since = successor.Introduced
	}
	return oldest < since
}

// neverServed reports a mistyped apiVersion or kind, where no CRD can be meant.
func (t Target) neverServed(gvk schema.GroupVersionKind) []Problem {
	dotted := strings.Contains(gvk.Group, ".")
	if (dotted && !strings.HasSuffix(gvk.Group, ".k8s.io")) || strings.HasSuffix(gvk.Kind, "List") ||
		t.HasPlaceholder(gvk.String()) {
		return nil
	}

	p := Problem{
		Code: finding.APINotServed,
		Path: values.Path{"apiVersion"},
		Rule: fmt.Sprintf("%q has no kind %s", gvk.GroupVersion(), gvk.Kind),
	}
	switch current, ok := apiserver.FindStableKind(gvk.GroupKind()); {
	case ok && (!dotted || current.Group == gvk.Group):
		p.Remedy = fmt.Sprintf("use apiVersion %s and kind %s", current.GroupVersion(), current.Kind)
	case !apiserver.IsReservedGroup(gvk.Group) || t.Fragment:
		return nil
	}

	if t.minor() > builtin.Release || (dotted && containsAny(gvk.Version, "alpha", "beta")) {
		p = p.Warn(fmt.Sprintf("other versions than Kubernetes 1.%d may serve it", builtin.Release))
	}

	return []Problem{p}
}
