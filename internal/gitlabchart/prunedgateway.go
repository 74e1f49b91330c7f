package gitlabchart

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// unrendered is a Gateway or a GatewayClass that the rendered objects name and do not include. It is the user's, unless
// the release had it before.
type unrendered struct{ kind, namespace, name string }

func findUnrendered(r *review) []unrendered {
	var out []unrendered
	for _, named := range parentsOf(r, r.Rendered.Objects) {
		if named.namespace == r.Key.Namespace && findRendered(r, "Gateway", named.name) == nil {
			out = append(out, unrendered{"Gateway", named.namespace, named.name})
		}
	}

	class := r.Key.ClusterName() // The operator lets a release own only the class of this name.
	for _, o := range r.Rendered.Objects {
		namesClass := isGateway(o) && values.StringAt(o.Object, "spec", "gatewayClassName") == class
		if namesClass && findRendered(r, "GatewayClass", class) == nil {
			return append(out, unrendered{kind: "GatewayClass", name: class})
		}
	}

	return out
}

// prunedGatewayFaults keeps a change from deleting the Gateway, or its class, while the release still names it.
func prunedGatewayFaults(r *review) []finding.Fault {
	named := findUnrendered(r)
	if len(named) == 0 {
		return nil
	}

	before, err := r.Previous.Objects()
	if err != nil {
		return notCompared("the live objects could not be read, so the deletion of a Gateway is not checked")
	}

	var out []finding.Fault
	for _, u := range named {
		if isPruned(r, u, before) {
			out = append(out, r.lowerIfWasUnknown(prunedFault(r, u), gatewayValues()))
		}
	}

	// While the reconciler blocks a stored change, other edits stay possible.
	return finding.Soften(out, NotByThisEdit(), func(finding.Fault) bool {
		old := r.Previous.Edited()
		return old.Rendered != nil && slices.Equal(findUnrendered(r.with(old)), named)
	})
}

// isPruned goes by the live object. Without one, the objects of the release before decide.
func isPruned(r *review, u unrendered, before []*unstructured.Unstructured) bool {
	// A file of that name does not keep the live object from being pruned.
	if live := r.Get(u.kind, u.namespace, u.name); live != nil && r.Audience != FileOwner {
		owner, _ := object.ReleaseOf(live)
		return owner == r.Key && !object.Kept(live) && live.GetDeletionTimestamp() == nil
	}
	had := findGatewayObject(slices.Concat(before, r.Previous.LastRender()), u.kind, u.name)
	return had != nil && !object.Kept(had)
}

func prunedFault(r *review, u unrendered) finding.Fault {
	f := finding.Fault{Code: finding.RouteRemoved, Value: finding.Digest(u.kind + "/" + u.name)}
	f.Message = "this change deletes the release's own " + r.describe(u.kind, u.name)
	if u.kind == "GatewayClass" {
		f.Message += ", while its Gateway still names it"
		f = f.Advise("name a GatewayClass that you created").Advise("undo the change")
		return r.PlaceChange(r.Revision, f, r.Settings.PathOf("gatewayApiResources.class.name"))
	}

	f.Message += " with its address, while the routes still name it"
	f = f.Advise("name a Gateway that you created").Advise("undo the change").WithFix(finding.Fix{
		When: "to keep this Gateway and manage it yourself",
		Do: "first apply gatewayApiResources.gateway.annotations: {" + object.AnnotationResourcePolicy +
			": keep} in a change of its own",
	})
	return r.PlaceChange(r.Revision, f, r.Settings.PathOf("global.gatewayApi.gatewayRef.name"))
}
