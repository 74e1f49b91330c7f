package status

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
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

// Query selects instances.
type Query struct {
	// Namespace and Name are empty for all.
	Namespace, Name string
	// KubectlFlags go into each suggested command, so that it reaches the same cluster. They are quoted for a shell.
	KubectlFlags []string
	// Now is the time by which a deleted pod should be gone.
	Now time.Time
}

// GitLabCores returns the resource and the options that list the instances of a query.
func (q Query) GitLabCores() (schema.GroupVersionResource, metav1.ListOptions) {
	var options metav1.ListOptions
	if q.Name != "" {
		options.FieldSelector = fields.OneTermEqualSelector("metadata.name", q.Name).String()
	}
	return v2alpha1.GroupVersion.WithResource("gitlabcores"), options
}

// reader holds what one report is made of.
type reader struct {
	cluster Lister
	query   Query
	unread  []string

	secrets                      []v2alpha1.GitLabSecrets
	siphons                      []v2alpha1.Siphon
	orbits                       []v2alpha1.Orbit
	workloads, ingresses, routes []unstructured.Unstructured
	// workloadsKnown says that all workloads could be listed.
	workloadsKnown bool
	// diagnoses has an entry for each unfinished workload or Job.
	diagnoses map[object.Ref]readiness.Diagnosis
}

// Read describes the instances of a query. It fails only if the GitLabCores cannot be listed; any
// other failure is named in the report.
func Read(ctx context.Context, cluster Lister, q Query) (Report, error) {
	resource, options := q.GitLabCores()
	list, err := cluster.List(ctx, resource, q.Namespace, options)
	if apierrors.IsNotFound(err) {
		return Report{}, errors.New(
			"the cluster does not serve GitLabCores; install the operator, or choose another cluster with --context",
		)
	}
	if err != nil {
		return Report{}, err
	}

	r := &reader{cluster: cluster, query: q, diagnoses: map[object.Ref]readiness.Diagnosis{}}
	cores := decode[v2alpha1.GitLabCore](r, list.Items)
	r.readDependents(ctx)
	report := Report{Instances: []Instance{}, ResourceVersion: list.GetResourceVersion()}
	for i := range cores {
		report.Instances = append(report.Instances, r.instance(ctx, &cores[i]))
	}

	if q.Name == "" {
		report.Instances = append(report.Instances, r.missingInstances(ctx, report.Instances)...)
	}

	report.Unread = r.unread
	return report, nil
}

func (r *reader) readDependents(ctx context.Context) {
	list := func(group schema.GroupVersion, resource, selector string) []unstructured.Unstructured {
		return r.list(ctx, group.WithResource(resource), r.query.Namespace, selector)
	}
	r.secrets = decode[v2alpha1.GitLabSecrets](r, list(v2alpha1.GroupVersion, "gitlabsecrets", ""))
	r.siphons = decode[v2alpha1.Siphon](r, list(v2alpha1.GroupVersion, "siphons", ""))
	r.orbits = decode[v2alpha1.Orbit](r, list(v2alpha1.GroupVersion, "orbits", ""))
	unread := len(r.unread)
	r.workloads = slices.Concat(
		list(appsv1.SchemeGroupVersion, "deployments", object.LabelReleaseName),
		list(appsv1.SchemeGroupVersion, "statefulsets", object.LabelReleaseName),
		list(batchv1.SchemeGroupVersion, "jobs", object.LabelReleaseName))
	r.workloadsKnown = len(r.unread) == unread
	r.ingresses = list(networkingv1.SchemeGroupVersion, "ingresses", object.LabelReleaseName)

	// Most clusters have no Gateway API, and Kubernetes' role "view" does not cover it. The address then comes from the spec.
	routes, err := r.cluster.List(ctx, schema.GroupVersionResource{
		Group:    "gateway.networking.k8s.io",
		Version:  "v1",
		Resource: "httproutes",
	},
		r.query.Namespace, metav1.ListOptions{LabelSelector: object.LabelReleaseName})
	if err == nil {
		r.routes = routes.Items
	}
}

// list returns nothing for a resource that the cluster does not serve.
func (r *reader) list(
	ctx context.Context,
	resource schema.GroupVersionResource,
	namespace, selector string,
) []unstructured.Unstructured {
	return r.listWith(ctx, resource, namespace, metav1.ListOptions{LabelSelector: selector})
}

func (r *reader) listWith(
	ctx context.Context,
	resource schema.GroupVersionResource,
	namespace string,
	options metav1.ListOptions,
) []unstructured.Unstructured {
	list, err := r.cluster.List(ctx, resource, namespace, options)
	if err == nil {
		return list.Items
	}
	if !apierrors.IsNotFound(err) && !slices.Contains(r.unread, err.Error()) {
		r.unread = append(r.unread, err.Error())
	}
	return nil
}

func decode[T any](r *reader, items []unstructured.Unstructured) []T {
	out := make([]T, 0, len(items))
	for _, item := range items {
		var typed T
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(item.Object, &typed); err != nil {
			r.unread = append(
				r.unread,
				fmt.Sprintf("read %s %s/%s: %v", item.GetKind(), item.GetNamespace(), item.GetName(), err),
			)
			continue
		}
		out = append(out, typed)
	}
	return out
}
