// Package startup starts the pods of a GitLab release as far as they go without their images, and says what they miss. It runs the
// chart's own scripts in a shell and its ERB files in Ruby. It imports no code of the product, whose checks it judges.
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
	// Kind is Service, Secret, ConfigMap, ServiceAccount, file, script, store, database, rights, route, certificate, policy or time.
	Kind string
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
func (j *Judge) Start(ctx context.Context, r Release) ([]Failure, error) {
	n := &namespace{Release: r, judge: j, secrets: map[string]files{}}
	pods, err := n.pods()
	if err != nil {
		return nil, err
	}
	if err := n.createSecrets(ctx, pods); err != nil {
		return nil, err
	}
	var started []*container
	for _, p := range pods {
		containers, err := n.start(ctx, p)
		if err != nil {
			return nil, err
		}
		started = append(started, containers...)
	}
	if err := evaluate(ctx, started); err != nil {
		return nil, err
	}
	for _, c := range started {
		n.check(c)
	}
	n.checkGateways()
	slices.SortFunc(n.failures, func(a, b Failure) int { return strings.Compare(a.String(), b.String()) })
	return slices.Compact(n.failures), nil
}

func (n *namespace) fail(kind, name, user string) {
	n.failures = append(n.failures, Failure{kind, name, user})
}

func (n *namespace) named(name string) bool { return slices.Contains(n.Named, name) }

func (n *namespace) find(kind, name string) *unstructured.Unstructured {
	for _, o := range n.Objects {
		if o.GetKind() == kind && o.GetName() == name {
			return o
		}
	}
	return nil
}

// pod is the template of a workload or a Job.
type pod struct {
	name string
	hook bool
	spec corev1.PodSpec
}

func (n *namespace) pods() ([]pod, error) {
	var out []pod
	for _, o := range n.Objects {
		path := []string{"spec", "template", "spec"}
		if o.GetKind() == "CronJob" {
			path = append([]string{"spec", "jobTemplate"}, path...)
		}
		spec, found := at(o.Object, path...).(map[string]any)
		if !found {
			continue
		}
		p := pod{name: o.GetName(), hook: at(o.Object, "metadata", "annotations", "helm.sh/hook") != nil}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(spec, &p.spec); err != nil {
			return nil, fmt.Errorf("read the pod of %s: %w", p.name, err)
		}
		out = append(out, p)
	}
	return out, nil
}

func at(value any, path ...string) any {
	for _, key := range path {
		table, _ := value.(map[string]any)
		value = table[key]
	}
	return value
}

func text(value any) string {
	s, _ := value.(string)
	return s
}

func encoded(value any) string {
	out, _ := json.Marshal(value) // All values here were decoded from JSON.
	return string(out)
}
