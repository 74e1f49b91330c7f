// Package deploy describes what a deployment tool does with the objects that it applies. Packages
// flux, argocd and helm hold the rules of one tool each, and package tools chooses among them.
package deploy

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

// Tool is the controller of one owner, such as a HelmRelease or an Application. Only the tool of an
// object's owner reads that object's annotations.
type Tool interface {
	// Role says whether and how the tool applies an object.
	Role(o Object) Role
	// Apply says how the tool updates an object. Live is the object in the cluster, or nil if that is not known.
	Apply(o Object, live *unstructured.Unstructured) Apply
	// Delete says when the tool deletes an object.
	Delete(o Object, state OwnerState) Delete
	// Destination says where the tool applies its objects.
	Destination() Destination
	// Marks returns the labels and annotations that the tool adds to an object, which has its final namespace.
	Marks(o Object) Marks
	// Stages returns the order in which the tool applies its objects for the first time.
	Stages(objects []Object) Order
}

// Object is a manifest, or an object that a chart renders.
type Object struct {
	*unstructured.Unstructured
	// Release is the Helm release that renders it. It is zero for a manifest.
	Release types.NamespacedName
	// InCRDFolder says that it stands in the crds folder of the chart.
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
	// APIServer names another API server than the one that has the owner. It is empty for that one.
	APIServer string
	// Namespace is given to the manifests that have none. It is empty if the tool has no default.
	Namespace string
	// Created is the Namespace that the tool creates if it does not exist, or nil.
	Created *unstructured.Unstructured
}

// Marks are the labels and annotations by which a tool recognizes its objects.
type Marks struct{ Labels, Annotations map[string]string }

// Order is how an owner applies its objects for the first time.
type Order struct {
	Stages []Stage
	// Later are the objects that the first time leaves out, such as upgrade hooks.
	Later []Object
	// AwaitsChildren says that each stage waits until the owners that it applies are ready.
	AwaitsChildren bool
	// Remedy says how to apply an object earlier.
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
