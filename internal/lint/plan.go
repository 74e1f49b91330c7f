package lint

import (
	"cmp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Plan is how an owner applies its objects for the first time.
type Plan struct {
	// Inputs are what the owner reads before it applies anything.
	Inputs []references.Need
	Stages []Stage
	// Later are the objects that the first time leaves out, such as upgrade hooks.
	Later []Object
	// Checked are the objects that must be healthy before the owner is ready, whichever owner applies them.
	Checked []references.Need
	// AwaitsChildren says that each stage waits until the owners that it applies are ready.
	AwaitsChildren bool
	// Remedy says how to apply one of its objects earlier.
	Remedy string
}

// Stage is a set of objects that are applied together, after the previous stage.
type Stage struct {
	// Name says when or how its objects are applied, such as "in wave 1".
	Name    string
	Objects []Object
	// Resolved are the objects, of any stage, whose kinds the API server must know before this one starts.
	Resolved []Object
	// Atomic says that nothing of the stage is applied if the API server refuses one object.
	Atomic bool
	// Awaits reports whether an object must be healthy before the owner goes on. It is nil if none must.
	Awaits func(*unstructured.Unstructured) bool
}

// Plan returns what the owner's tool does with its objects. The caller adds what the owner itself waits for.
func (o *Owner) Plan(installed tools.Installed) Plan {
	deployed := make([]deploy.Object, len(o.Objects))
	original := make(map[deploy.Object]Object, len(o.Objects))
	for i, applied := range o.Objects {
		deployed[i] = applied.DeployObject()
		original[deployed[i]] = applied
	}

	originals := func(objects []deploy.Object) []Object {
		out := make([]Object, len(objects))
		for i, d := range objects {
			out[i] = original[d]
		}
		return out
	}
	order := installed.ForOwner(o.Object.Unstructured).Stages(deployed)
	plan := Plan{Later: originals(order.Later), AwaitsChildren: order.AwaitsChildren, Remedy: order.Remedy}
	for _, s := range order.Stages {
		plan.Stages = append(
			plan.Stages,
			Stage{s.Name, originals(s.Objects), originals(s.Resolved), s.Atomic, s.Awaits},
		)
	}

	return plan
}

// RunsPods reports whether an object is healthy only once its pods have started.
func RunsPods(u *unstructured.Unstructured) bool {
	switch u.GroupVersionKind().GroupKind().String() {
	case "Pod", "Job.batch":
		return values.At(u.Object, "spec", "suspend") != true
	}
	return diff.RollsOut(u)
}

// IsKindPreinstalled reports whether the kind of an object needs no CRD from the repository: it was given
// with --crds, or belongs to Flux or Argo CD, which are installed before they apply anything.
func (s *APIServer) IsKindPreinstalled(u *unstructured.Unstructured) bool {
	return tools.IsGitOpsResource(u) || tools.IsOwner(deploy.KindOf(u)) ||
		(s.known != nil && s.known.has(u.GroupVersionKind().GroupKind()))
}

// APIServerOf returns where an object is applied.
func (c *Cluster) APIServerOf(o Object) *APIServer { return c.APIServers[o.server()] }

// APIServerOfOwned returns where an owner applies its objects, or nil if nothing goes there.
func (c *Cluster) APIServerOfOwned(o *Owner) *APIServer {
	if len(o.Objects) > 0 {
		return c.APIServerOf(o.Objects[0])
	}
	return c.APIServers[cmp.Or(remote(o.Object.Unstructured), o.place.server)]
}
