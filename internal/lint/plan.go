package lint

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Plan is the order in which an owner, such as a HelmRelease or an Argo CD Application, applies its objects for
// the first time. Checks use it to find objects that are applied before their dependencies exist.
type Plan struct {
	// Inputs are the objects that the owner reads before it applies anything.
	Inputs []references.Need
	// Stages are applied one after the other.
	Stages []Stage
	// Later are the objects that the first install leaves out, such as upgrade hooks.
	Later []Object
	// Checked are the objects that must be healthy before the owner is ready. Other owners may apply them.
	Checked []references.Need
	// AwaitsChildren is true if each stage waits until the owners that it applies are ready.
	AwaitsChildren bool
	// Remedy tells the user how to apply one of the owner's objects earlier.
	Remedy string
}

// Stage is a set of objects that are applied together, such as a sync wave of Argo CD.
type Stage struct {
	// Name describes the stage in messages, such as "in wave 1".
	Name    string
	Objects []Object
	// Resolved are the objects, of any stage, whose kinds the API server must know before this stage starts.
	Resolved []Object
	// Atomic is true if nothing of the stage is applied when the API server refuses one object.
	Atomic bool
	// Awaits reports whether an object must be healthy before the owner continues. It is nil if no object must.
	Awaits func(*unstructured.Unstructured) bool
}

// Plan divides the owner's objects into stages by the rules of Flux, Argo CD or Helm.
// It leaves Inputs and Checked for the caller to fill.
func (o *Owner) Plan(installed tools.Installed) Plan {
	// Package deploy has its own object type, so remember how to convert its results back.
	deployObjects := make([]deploy.Object, len(o.Objects))
	originals := make(map[deploy.Object]Object, len(o.Objects))
	for i, obj := range o.Objects {
		deployObjects[i] = obj.DeployObject()
		originals[deployObjects[i]] = obj
	}

	order := installed.ForOwner(o.Object.Unstructured).Stages(deployObjects)

	plan := Plan{
		Later:          lookUpOriginals(originals, order.Later),
		AwaitsChildren: order.AwaitsChildren,
		Remedy:         order.Remedy,
	}
	for _, stage := range order.Stages {
		plan.Stages = append(plan.Stages, Stage{
			Name:     stage.Name,
			Objects:  lookUpOriginals(originals, stage.Objects),
			Resolved: lookUpOriginals(originals, stage.Resolved),
			Atomic:   stage.Atomic,
			Awaits:   stage.Awaits,
		})
	}

	return plan
}

func lookUpOriginals(originals map[deploy.Object]Object, deployObjects []deploy.Object) []Object {
	objects := make([]Object, len(deployObjects))
	for i, deployObject := range deployObjects {
		objects[i] = originals[deployObject]
	}

	return objects
}

// RunsPods reports whether an object is healthy only once its pods have started, like a Deployment or a Job.
func RunsPods(obj *unstructured.Unstructured) bool {
	switch obj.GroupVersionKind().GroupKind().String() {
	case "Pod", "Job.batch":
		isSuspended := values.At(obj.Object, "spec", "suspend") == true
		return !isSuspended
	default:
		return diff.RollsOut(obj)
	}
}
