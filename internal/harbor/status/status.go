// Package status describes the Harbor resources of a cluster: which are ready, what is wrong, and what retention will delete.
//
// It reads through the Lister that it is given, and never asks for a Secret.
package status

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Lister lists a resource in a namespace, or in all if that is empty.
type Lister interface {
	List(
		ctx context.Context,
		resource schema.GroupVersionResource,
		namespace string,
		options metav1.ListOptions,
	) (*unstructured.UnstructuredList, error)
}

// Query selects resources.
type Query struct {
	// Namespace is empty for all. Name is NAME, KIND/NAME or empty.
	Namespace, Name string
	// KubectlFlags go into each suggested command. They are quoted for a shell.
	KubectlFlags []string
}

// Report has the resources of a query. It holds no time that is relative to now.
type Report struct {
	Resources []Resource
	// Served says that the cluster has the Harbor kinds, and Forbidden that the user may list none of them.
	Served, Forbidden bool
	// Unread says what could not be read.
	Unread []string
}

// Resource is the state of one resource.
type Resource struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	// Ready is false while the operator has not seen the current spec.
	Ready     bool `json:"ready"`
	Suspended bool `json:"suspended,omitempty"`
	// Detail is the address of a connection, the login of a robot, or the schedule and forecast of a retention policy.
	Detail   string    `json:"detail,omitempty"`
	Problems []Problem `json:"problems,omitempty"`
}

// Problem is a reason for not being Ready, or a condition that warns.
type Problem struct {
	Condition string `json:"condition"`
	Reason    string `json:"reason"`
	Message   string `json:"message"`
	Remedy    string `json:"remedy,omitempty"`
	// Next is the command that shows more.
	Next string `json:"next"`
}

// Read lists every Harbor kind. A ClusterHarborConnection is shown for all namespaces, by name, or
// where a listed resource uses it.
func Read(ctx context.Context, cluster Lister, q Query) Report {
	var r Report
	kind, name, hasKind := strings.Cut(q.Name, "/")
	if !hasKind {
		name = kind
	}

	var found []unstructured.Unstructured
	listed := false
	denied := false
	for _, gvk := range v1alpha1.Kinds() {
		resource, _ := apimeta.UnsafeGuessKindToResource(gvk)
		if hasKind && !strings.EqualFold(kind, gvk.Kind) && kind != resource.Resource {
			continue
		}

		namespace := q.Namespace
		shared := gvk.Kind == string(v1alpha1.KindClusterHarborConnection)
		if shared {
			namespace = ""
		}

		switch list, err := cluster.List(ctx, resource, namespace, metav1.ListOptions{}); {
		case err == nil:
			found = append(found, list.Items...)
			listed = true
		case apierrors.IsNotFound(err):
			return Report{}
		case shared && q.Namespace != "" && !hasKind && apierrors.IsForbidden(err): // A tenant need not see it.
		default:
			r.Unread, denied = append(r.Unread, err.Error()), apierrors.IsForbidden(err)
		}
	}

	r.Served, r.Forbidden, r.Unread = listed || len(r.Unread) > 0, denied && !listed, slices.Compact(r.Unread)
	for i := range found {
		u := &found[i]
		if u.GetName() == name ||
			(name == "" && (u.GetNamespace() != "" || q.Namespace == "" || usesShared(found, u.GetName()))) {
			r.add(u, q)
		}
	}

	return r
}

func usesShared(resources []unstructured.Unstructured, name string) bool {
	return slices.ContainsFunc(resources, func(u unstructured.Unstructured) bool {
		return slices.ContainsFunc(
			[][]string{{"spec", "harborConnectionRef"}, {"status", "resolvedHarborConnection"}},
			func(path []string) bool {
				ref, _ := values.At(u.Object, path...).(map[string]any)
				return ref["kind"] == string(v1alpha1.KindClusterHarborConnection) && ref["name"] == name
			},
		)
	})
}

func (r *Report) add(u *unstructured.Unstructured, q Query) {
	var stored struct {
		Status v1alpha1.HarborStatus `json:"status"`
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, &stored); err != nil {
		r.Unread = append(r.Unread, fmt.Sprintf("%s %s: %v", u.GetKind(), u.GetName(), err))
		return
	}

	next := append([]string{"kubectl"}, q.KubectlFlags...)
	if u.GetNamespace() != "" {
		next = append(next, "-n", u.GetNamespace())
	}

	next = append(next, "describe", strings.ToLower(u.GetKind())+"."+v1alpha1.GroupName, u.GetName())
	out := Resource{
		Kind:      u.GetKind(),
		Namespace: u.GetNamespace(),
		Name:      u.GetName(),
		Suspended: values.At(u.Object, "spec", "suspend") == true,
		Detail:    detail(u),
	}
	problem := func(c metav1.Condition) {
		out.Problems = append(
			out.Problems,
			Problem{c.Type, c.Reason, c.Message, docs.HarborRemedy(c.Reason), strings.Join(next, " ")},
		)
	}
	switch ready := apimeta.FindStatusCondition(stored.Status.Conditions, "Ready"); {
	case ready == nil || (ready.ObservedGeneration != u.GetGeneration() && !out.Suspended):
		problem(metav1.Condition{
			Type:    "Ready",
			Reason:  v1alpha1.ReasonReconciling,
			Message: "the operator has not seen the current spec",
		})
	case ready.Status != metav1.ConditionTrue:
		problem(*ready)
	default:
		out.Ready = true
	}

	for _, c := range stored.Status.Conditions {
		if c.Status == metav1.ConditionTrue &&
			!slices.Contains([]string{"Ready", "Reconciling", "Stalled", v1alpha1.ConditionSuspended}, c.Type) {
			problem(c)
		}
	}

	r.Resources = append(r.Resources, out)
}
