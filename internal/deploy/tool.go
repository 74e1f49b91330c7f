// Package deploy describes how a deployment tool applies, orders and deletes objects, so that the checks can predict
// the effect of a change without knowing the tool.
//
// An owner is a resource that applies objects, such as a HelmRelease or an Application. The packages flux, argocd and
// helm implement Tool for their owners, and the package tools chooses the implementation.
package deploy

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

// Tool models the controller of one owner. Its methods only predict; none of them contacts a cluster.
//
// A tool reads only the annotations that its controller reads. Flux's "prune: disabled" means nothing to Argo CD.
type Tool interface {
	// Role returns whether the tool treats an object as a regular object, as a hook, or not at all.
	Role(obj Object) Role
	// Apply returns how the tool updates an object. live is the object in the cluster, or nil if that is unknown.
	Apply(obj Object, live *unstructured.Unstructured) Apply
	// Delete returns when the tool deletes an object.
	Delete(obj Object, state OwnerState) Delete
	// Destination returns where the tool applies its objects.
	Destination() Destination
	// Marks returns the labels and annotations that the tool adds. The object must have its final namespace.
	Marks(obj Object) Marks
	// Stages returns the order in which the tool applies its objects for the first time.
	Stages(objects []Object) Order
}

// Object is a manifest, or an object that a chart renders.
type Object struct {
	*unstructured.Unstructured
	// Release is the Helm release that renders the object. It is zero for a manifest.
	Release types.NamespacedName
	// InCRDFolder is true for an object from the crds folder of a chart.
	InCRDFolder bool
}

// Role says how a tool applies an object.
type Role int

const (
	// Regular objects are created, updated and pruned.
	Regular Role = iota
	// Hook objects are created again each time they run.
	Hook
	// CRDFolder objects are installed before a chart's templates, and never deleted.
	CRDFolder
	// Ignored objects are not applied. One that exists is not pruned either.
	Ignored
)

// Destination is where an owner applies its objects.
type Destination struct {
	// APIServer names a remote cluster. It is empty if the objects go to the owner's own cluster.
	APIServer string
	// Namespace is the default for manifests without a namespace. It is empty if the tool has no default.
	Namespace string
	// Created is the Namespace that the tool creates if it does not exist, or nil.
	Created *unstructured.Unstructured
}

// Marks are the labels and annotations by which a tool recognizes its objects.
type Marks struct {
	Labels      map[string]string
	Annotations map[string]string
}

// Order is the sequence in which an owner applies its objects for the first time.
type Order struct {
	Stages []Stage
	// Later lists the objects that the first installation leaves out, such as upgrade hooks.
	Later []Object
	// AwaitsChildren is true if each stage waits until the owners that it applies are ready.
	AwaitsChildren bool
	// Remedy tells the user how to apply an object earlier.
	Remedy string
}

// Stage is a set of objects that are applied together, after the previous stage.
type Stage struct {
	// Name describes the stage in a message, such as "from the crds folder".
	Name    string
	Objects []Object
	// Resolved lists the objects whose kinds the API server must know before this stage starts.
	// They may belong to a later stage.
	Resolved []Object
	// Atomic is true if one refused object keeps the whole stage from being applied.
	Atomic bool
	// Awaits reports whether an object must be healthy before the next stage. It is nil if the tool does not wait.
	Awaits func(*unstructured.Unstructured) bool
}
