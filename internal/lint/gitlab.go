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

// GitLabInput returns a rendered release as the rules of GitLab's chart read it. It is false for any other chart, and
// for a GitLabCore, whose review runs those rules.
func (r *Release) GitLabInput() (gitlabchart.Input, bool) {
	if r.GitOps == nil || r.Rendered == nil {
		return gitlabchart.Input{}, false
	}
	in, found := r.GitOps.GitLabInput(r.Tools, r.Check, r.UnknownSources)
	in.Current.Rendered = r.Rendered
	return in, found
}

// GitLabSurroundings returns the objects beside the release of an entry. A file that may be applied counts.
func GitLabSurroundings(e *Entry, entries []*Entry) gitlabchart.Surroundings {
	var others []Object
	entries = slices.DeleteFunc(slices.Clone(entries), func(other *Entry) bool { return other.Cluster != e.Cluster })
	for o := range objectsOf(entries, Layout{}) {
		if o.Entry != e && o.server() == releaseServer(e) {
			others = append(others, o)
		}
	}

	partial := e.Release.Applier == chartcheck.HelmCommand || e.Release.Applier == chartcheck.Helm
	return gitlabchart.Surroundings{
		Partial: partial,
		Get: func(kind, namespace, name string) *unstructured.Unstructured {
			for _, o := range others {
				if o.GetKind() == kind && o.GetName() == name && o.mayBeIn(namespace) {
					return o.Unstructured
				}
			}
			return nil
		},
		List: func(namespace string, kind schema.GroupKind) ([]*unstructured.Unstructured, bool) {
			var found []*unstructured.Unstructured
			for _, o := range others {
				if o.GroupVersionKind().GroupKind() == kind && o.mayBeIn(namespace) {
					found = append(found, o.Unstructured)
				}
			}
			return found, !partial
		},
		// NGINX and HAProxy take NAMESPACE/SERVICE:PORT, in a ConfigMap or in the values of their release.
		Forwards: func(service string) bool {
			namesService := func(text string) bool {
				return strings.Contains(text, e.Release.Key.Namespace+"/"+service+":")
			}
			return slices.ContainsFunc(others, func(o Object) bool { return values.AnyString(o.Object, namesService) })
		},
	}
}

// mayBeIn is true for any namespace if neither the object nor an applier names one.
func (o Object) mayBeIn(namespace string) bool {
	assumed := !o.Rendered && o.Owner == nil && o.GetNamespace() == ""
	return namespace == "" || assumed || o.AppliedNamespace() == namespace
}
