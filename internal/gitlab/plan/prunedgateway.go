package plan

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Unrendered is a Gateway or a GatewayClass that the rendered objects name and that the plan does not have.
type Unrendered struct{ kind, namespace, name string }

// NamedAndNotRendered returns those of a rendered plan. Each is the user's, unless the release had it before.
func (p *Plan) NamedAndNotRendered() []Unrendered {
	var out []Unrendered
	for _, named := range p.parentsOf(p.Rendered.Objects) {
		if named.namespace == p.Release.Namespace && p.rendered("Gateway", named.name) == nil {
			out = append(out, Unrendered{"Gateway", named.namespace, named.name})
		}
	}
	for _, o := range p.Rendered.Objects {
		// A release can own only the class of this name.
		if class := p.Release.ClusterName(); isGateway(o) && values.StringAt(o.Object, "spec", "gatewayClassName") == class && p.rendered("GatewayClass", class) == nil {
			return append(out, Unrendered{kind: "GatewayClass", name: class})
		}
	}
	return out
}

// PrunedGatewayFaults refuses a plan that deletes such an object. The live object decides. Without one, the objects of the release before do.
func (p *Plan) PrunedGatewayFaults(ctx context.Context, facts Objects, named []Unrendered, applied Applied) []finding.Fault {
	var out []finding.Fault
	for _, u := range named {
		like := likeGateway(u.kind, u.name)
		var live *unstructured.Unstructured
		if p.Audience != FileOwner { // A file of that name does not stop the operator from pruning the live object.
			live = p.neighbour(ctx, facts, u.kind, u.namespace, u.name)
		}
		had := live
		if had == nil {
			if had = counterpart(applied.Objects, like); had == nil {
				had = applied.stored(like)
			}
		}
		if had == nil || object.Kept(had) || live != nil && (!p.owns(live) || live.GetDeletionTimestamp() != nil) {
			continue
		}
		f := finding.Fault{
			Code: finding.RouteRemoved, Value: finding.Digest(u.kind + "/" + u.name),
			Message: "this change deletes the release's own " + p.called(u.kind, u.name) + " with its address, while the routes still name it",
			Remedy: "name a Gateway that you created, or undo the change; to keep this Gateway and manage it yourself, first apply " +
				"gatewayApiResources.gateway.annotations: {" + object.AnnotationResourcePolicy + ": keep} in a change of its own",
		}
		cause := values.Path{"global", "gatewayApi", "gatewayRef", "name"}
		if u.kind == "GatewayClass" {
			f.Message = "this change deletes the release's own " + p.called(u.kind, u.name) + ", while its Gateway still names it"
			f.Remedy, cause = "name a GatewayClass that you created, or undo the change", values.Path{"gatewayApiResources", "class", "name"}
		}
		out = append(out, p.placeHazard(f, cause))
	}
	return out
}
