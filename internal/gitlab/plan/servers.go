package plan

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// RemovedServers returns the servers among the applied objects that a rendered plan takes from its release.
func (p *Plan) RemovedServers(applied []*unstructured.Unstructured) []removal.Server {
	own := slices.DeleteFunc(slices.Clone(applied), func(u *unstructured.Unstructured) bool {
		owner, _ := object.ReleaseOf(u)
		return owner != p.Release
	})
	return removal.Servers(own, p.Rendered.Objects)
}

// ServersStillUsed returns the removed servers that the pods of a rendered plan are told to use.
func (p *Plan) ServersStillUsed(servers []removal.Server) []binding.Removal {
	return binding.StillUsed(servers, p.Rendered.Objects, p.Release.Namespace)
}

// ChangesMajor reports whether the plan leads to another major version of the chart than the one that ran.
func (p *Plan) ChangesMajor() bool {
	from, _, _ := strings.Cut(p.Resource.running().Version, ".")
	to, _, _ := strings.Cut(p.Target, ".")
	return from != "" && from != to
}

// RemovalFaults returns the findings for the removals that are not accepted.
func (p *Plan) RemovalFaults(removals []binding.Removal) []finding.Fault {
	var out []finding.Fault
	for _, r := range removals {
		if r.Accepted(p.Resource.Object().GetAnnotations()[binding.AnnotationAccept]) {
			continue
		}
		cause := r.Cause(p.Effective)
		f := p.placeHazard(r.Fault(), cause)
		if cause == nil && p.ChangesMajor() {
			f.Field = p.versionField()
		}
		out = append(out, f)
	}
	return out
}
