package lint

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// Scopes knows which kinds have namespaces in the clusters of one revision, without collecting their objects.
type Scopes struct {
	options Options
	// defined has the CRDs of each cluster.
	defined map[string]*APIServer
	answers memo.Map[clusterKind, [2]bool]
}

type clusterKind struct{ cluster, apiVersion, kind string }

// NewScopes reads the CRDs among some entries. Of those for one kind, the first decides.
func NewScopes(entries []*Entry, options Options) *Scopes {
	s := &Scopes{options: options, defined: map[string]*APIServer{}}
	for _, e := range entries {
		objects := []*unstructured.Unstructured{&e.Document.Unstructured}
		if e.Release != nil && e.Release.Rendered != nil {
			objects = slices.Concat(e.InstalledCRDs(), e.Release.Rendered.Objects)
		}
		if s.defined[e.Cluster] == nil {
			s.defined[e.Cluster] = &APIServer{known: options.CRDs}
		}
		for _, u := range objects {
			if u.GetKind() == deploy.KindCRD.Name() {
				s.defined[e.Cluster].crds.add(u)
			}
		}
	}

	return s
}

// Namespaced is that of Cluster. It is safe for concurrent use.
func (s *Scopes) Namespaced(cluster string, u *unstructured.Unstructured) (namespaced, known bool) {
	answer := s.answers.Get(clusterKind{cluster, u.GetAPIVersion(), u.GetKind()}, func() (answer [2]bool) {
		if tools.IsGitOpsResource(u) { // To load their schemas would take longer than a small comparison.
			return [2]bool{true, true}
		}
		c := Cluster{Target: s.options.Cluster(cluster)}
		answer[0], answer[1] = c.Namespaced(u, cmp.Or(s.defined[cluster], &APIServer{known: s.options.CRDs}))
		return answer
	})
	return answer[0], answer[1]
}
