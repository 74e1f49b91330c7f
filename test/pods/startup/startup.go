// Package startup starts the pods of a GitLab release as far as they go without their images, and says what they miss.
// It runs the chart's own scripts in a shell and its ERB files in Ruby. It imports no code of the product, so that
// tests can hold the product's findings against it.
package startup

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// Release is what is applied to a namespace, and what its user has created there.
type Release struct {
	Namespace string
	// Objects are the rendered objects and hooks.
	Objects []*unstructured.Unstructured
	// Named are the names and hosts that the user wrote. Each exists, and a Secret among them has every key.
	Named []string
	// Created are the Gateways, classes and policies that the user has created.
	Created []*unstructured.Unstructured
	// OwnRoutes are the addresses that the user says they route themselves: http, ssh, registry, kas or pages.
	OwnRoutes []string
	// Buckets are those that exist for Rails. If it is nil, all do.
	Buckets []string
	// Pooler is the host of a PgBouncer, or empty.
	Pooler string
}

// Failure is something that a pod is told to use and that does not exist.
type Failure struct {
	// Kind is the kind of a missing object, such as Service or Secret, or else one of file, script, store, database,
	// rights, pod, server, route, certificate, policy and time.
	Kind string
	// Name says which one is missing, such as "gitlab-registry" for a Service or "to SSH" for a route.
	Name string
	// User is the object that needs it.
	User string
}

// String returns the failure as one line.
func (f Failure) String() string { return fmt.Sprintf("%s %s, for %s", f.Kind, f.Name, f.User) }

// Judge starts releases. It runs a script only once for the same files, and is safe for concurrent use.
type Judge struct {
	// Dir is an empty folder for the volumes.
	Dir string

	scripts sync.Map
}

// namespace is one start of a release.
type namespace struct {
	Release

	judge *Judge
	// secrets are those that the release renders or its hooks create, by name and key.
	secrets  map[string]files
	failures []Failure
}

// Start returns what the pods of a release miss, sorted. The error says that they could not be started here.
func (j *Judge) Start(ctx context.Context, release Release) ([]Failure, error) {
	n := &namespace{Release: release, judge: j, secrets: map[string]files{}}
	pods, err := n.pods()
	if err != nil {
		return nil, err
	}
	if err := n.createSecrets(ctx, pods); err != nil {
		return nil, err
	}

	var started []*container
	for _, p := range pods {
		containers, err := n.startPod(ctx, p)
		if err != nil {
			return nil, err
		}
		started = append(started, containers...)
	}
	if err := evaluate(ctx, started); err != nil {
		return nil, err
	}

	for _, c := range started {
		n.checkContainer(c)
	}
	n.checkGateways()
	n.checkOpenBaoCertificate()

	slices.SortFunc(n.failures, func(a, b Failure) int { return strings.Compare(a.String(), b.String()) })
	return slices.Compact(n.failures), nil
}

// fail records something that an object needs and does not find.
func (n *namespace) fail(kind, name, user string) {
	n.failures = append(n.failures, Failure{Kind: kind, Name: name, User: user})
}

// userNamed reports whether the user wrote a name or host, which is then taken to exist.
func (n *namespace) userNamed(name string) bool { return slices.Contains(n.Named, name) }

// findRendered returns an object of the release, or nil.
func (n *namespace) findRendered(kind, name string) *unstructured.Unstructured {
	for _, obj := range n.Objects {
		if obj.GetKind() == kind && obj.GetName() == name {
			return obj
		}
	}
	return nil
}

// findAny returns an object of the release or of the user, or nil.
func (n *namespace) findAny(kind, name string) *unstructured.Unstructured {
	for _, obj := range n.allOfKind(kind) {
		if obj.GetName() == name {
			return obj
		}
	}
	return nil
}

// allOfKind returns the objects of a kind, the user's included.
func (n *namespace) allOfKind(kind string) []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Concat(n.Objects, n.Created), func(obj *unstructured.Unstructured) bool {
		return obj.GetKind() != kind
	})
}

// pod is the template of a workload or a Job.
type pod struct {
	name string
	hook bool
	spec corev1.PodSpec
}

// pods returns the pod template of each rendered object that has one.
func (n *namespace) pods() ([]pod, error) {
	var out []pod
	for _, obj := range n.Objects {
		path := []string{"spec", "template", "spec"}
		if obj.GetKind() == "CronJob" {
			path = append([]string{"spec", "jobTemplate"}, path...)
		}
		spec, found := valueAt(obj.Object, path...).(map[string]any)
		if !found {
			continue
		}

		p := pod{name: obj.GetName(), hook: valueAt(obj.Object, "metadata", "annotations", "helm.sh/hook") != nil}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(spec, &p.spec); err != nil {
			return nil, fmt.Errorf("read the pod of %s: %w", p.name, err)
		}
		out = append(out, p)
	}
	return out, nil
}

// valueAt returns the value at a path of nested maps, or nil.
func valueAt(value any, path ...string) any {
	for _, key := range path {
		table, _ := value.(map[string]any)
		value = table[key]
	}
	return value
}

// textAt returns the string at a path of nested maps, or "".
func textAt(value any, path ...string) string {
	return asString(valueAt(value, path...))
}

// listAt returns the list at a path of nested maps, or nil.
func listAt(value any, path ...string) []any {
	items, _ := valueAt(value, path...).([]any)
	return items
}

// asString returns a value that is a string, or "".
func asString(value any) string {
	s, _ := value.(string)
	return s
}

// toJSON encodes a value, for searches and comparisons.
func toJSON(value any) string {
	out, _ := json.Marshal(value) // All values here were decoded from JSON.
	return string(out)
}
