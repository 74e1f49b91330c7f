package lint

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// GitLabInput converts a rendered release of GitLab's chart to the input of the rules for that chart.
// It returns false for any other chart, and for a GitLabCore resource, whose own review runs those rules.
func (r *Release) GitLabInput() (gitlabchart.Input, bool) {
	if r.GitOps == nil || r.Rendered == nil {
		return gitlabchart.Input{}, false
	}

	input, isGitLab := r.GitOps.GitLabInput(r.Tools, r.Check, r.UnknownSources)
	input.Current.Rendered = r.Rendered
	return input, isGitLab
}

// GitLabSurroundings lets the rules for GitLab's chart look up the other objects on the API server of a release,
// such as the Secrets that its values refer to.
func GitLabSurroundings(gitlab *Entry, entries []*Entry) gitlabchart.Surroundings {
	others := otherObjectsOnServer(gitlab, entries)

	// For a release that Helm installs directly, the files do not show the whole cluster.
	applier := gitlab.Release.Applier
	partial := applier == chartcheck.HelmCommand || applier == chartcheck.Helm

	return gitlabchart.Surroundings{
		Partial: partial,
		Get: func(kind, namespace, name string) *unstructured.Unstructured {
			return findObject(others, kind, namespace, name)
		},
		List: func(namespace string, kind schema.GroupKind) (items []*unstructured.Unstructured, complete bool) {
			return listObjects(others, kind, namespace), !partial
		},
		Forwards: func(service string) bool {
			return hasTCPForwarding(others, gitlab.Release.Key.Namespace, service)
		},
	}
}

// otherObjectsOnServer returns the objects that other entries send to the API server of the GitLab release.
func otherObjectsOnServer(gitlab *Entry, entries []*Entry) []Object {
	var sameCluster []*Entry
	for _, entry := range entries {
		if entry.Cluster == gitlab.Cluster {
			sameCluster = append(sameCluster, entry)
		}
	}

	// The empty Layout includes the manifests that no known resource applies, since they may be applied by hand.
	var others []Object
	for obj := range objectsOf(sameCluster, Layout{}) {
		if obj.Entry != gitlab && obj.serverName() == releaseServerName(gitlab) {
			others = append(others, obj)
		}
	}

	return others
}

func findObject(objects []Object, kind, namespace, name string) *unstructured.Unstructured {
	for _, obj := range objects {
		if obj.GetKind() == kind && obj.GetName() == name && obj.mayBeInNamespace(namespace) {
			return obj.Unstructured
		}
	}

	return nil
}

func listObjects(objects []Object, kind schema.GroupKind, namespace string) []*unstructured.Unstructured {
	var matches []*unstructured.Unstructured
	for _, obj := range objects {
		if obj.GroupVersionKind().GroupKind() == kind && obj.mayBeInNamespace(namespace) {
			matches = append(matches, obj.Unstructured)
		}
	}

	return matches
}

// hasTCPForwarding reports whether an ingress controller seems to forward a port to a Service. NGINX and HAProxy
// take a target such as "gitlab/gitlab-gitlab-shell:22", in a ConfigMap or in the values of their release.
func hasTCPForwarding(objects []Object, namespace, service string) bool {
	target := namespace + "/" + service + ":"
	containsTarget := func(text string) bool { return strings.Contains(text, target) }

	return slices.ContainsFunc(objects, func(obj Object) bool {
		return values.AnyString(obj.Object, containsTarget)
	})
}

// mayBeInNamespace reports whether the object may be created in a namespace. The empty namespace matches all objects.
func (o Object) mayBeInNamespace(namespace string) bool {
	// A manifest with neither a namespace nor a known owner can be applied to any namespace.
	isUndetermined := !o.Rendered && o.Owner == nil && o.GetNamespace() == ""
	return namespace == "" || isUndetermined || o.AppliedNamespace() == namespace
}
