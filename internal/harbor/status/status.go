// Package status summarizes the Harbor resources of a cluster for "portcullis status": their readiness, their
// problems, and the number of artifacts that retention policies will delete.
//
// It reads only through the given Lister, and never requests a Secret.
package status

import (
	"context"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const clusterConnectionKind = string(v1alpha1.KindClusterHarborConnection)

// Lister lists Kubernetes resources in one namespace, or in all namespaces if namespace is empty.
type Lister interface {
	List(
		ctx context.Context,
		resource schema.GroupVersionResource,
		namespace string,
		options metav1.ListOptions,
	) (*unstructured.UnstructuredList, error)
}

// Query selects the resources of a report.
type Query struct {
	// Namespace limits the report to one namespace. If it is empty, all namespaces are included.
	Namespace string
	// Name has the form NAME or KIND/NAME. If it is empty, all resources are included.
	Name string
	// KubectlFlags are added to each suggested command. They must already be quoted for a shell.
	KubectlFlags []string
}

// Report is the result of a query. It contains no relative times, so it changes only when the cluster does.
type Report struct {
	Resources []Resource
	// Served is false if the cluster does not have the Harbor CRDs, or if the query names some other kind.
	Served bool
	// Forbidden is true if the user may list none of the queried kinds.
	Forbidden bool
	// Unread has the error messages for kinds and resources that could not be read.
	Unread []string
}

// Read reports the state of the Harbor resources that the query selects. Errors are collected in Report.Unread.
func Read(ctx context.Context, cluster Lister, query Query) Report {
	objects, report := listObjects(ctx, cluster, query)

	for i := range objects {
		object := &objects[i]
		if !query.selectsObject(object, objects) {
			continue
		}

		resource, err := summarize(object, query.KubectlFlags)
		if err != nil {
			report.Unread = append(report.Unread, err.Error())
			continue
		}
		report.Resources = append(report.Resources, resource)
	}

	return report
}

// listObjects lists the kinds that the query selects. The returned Report has every field set except Resources.
func listObjects(ctx context.Context, cluster Lister, query Query) ([]unstructured.Unstructured, Report) {
	wantedKind, _, hasKind := strings.Cut(query.Name, "/")

	var (
		objects              []unstructured.Unstructured
		failures             []string
		anyListed            bool
		lastFailureForbidden bool
	)
	for _, gvk := range v1alpha1.Kinds() {
		plural, _ := apimeta.UnsafeGuessKindToResource(gvk)
		isWanted := !hasKind || strings.EqualFold(wantedKind, gvk.Kind) || wantedKind == plural.Resource
		if !isWanted {
			continue
		}

		namespace := query.Namespace
		isClusterScoped := gvk.Kind == clusterConnectionKind
		if isClusterScoped {
			namespace = metav1.NamespaceAll
		}
		isOptional := isClusterScoped && query.Namespace != "" && !hasKind

		list, err := cluster.List(ctx, plural, namespace, metav1.ListOptions{})
		switch {
		case err == nil:
			objects = append(objects, list.Items...)
			anyListed = true
		case apierrors.IsNotFound(err):
			return nil, Report{Served: false}
		case isOptional && apierrors.IsForbidden(err):
			// A tenant who asks about one namespace does not need to see the cluster-scoped connections.
		default:
			failures = append(failures, err.Error())
			lastFailureForbidden = apierrors.IsForbidden(err)
		}
	}

	return objects, Report{
		Served:    anyListed || len(failures) > 0,
		Forbidden: lastFailureForbidden && !anyListed,
		Unread:    slices.Compact(failures),
	}
}

// selectsObject reports whether one of the listed objects belongs in the report.
func (q Query) selectsObject(object *unstructured.Unstructured, listed []unstructured.Unstructured) bool {
	if name := q.nameWithoutKind(); name != "" {
		return object.GetName() == name
	}

	// The report for one namespace includes only the ClusterHarborConnections that the namespace uses.
	isClusterScoped := object.GetNamespace() == ""
	if isClusterScoped && q.Namespace != "" {
		return isClusterConnectionUsed(object.GetName(), listed)
	}

	return true
}

func (q Query) nameWithoutKind() string {
	if _, name, hasKind := strings.Cut(q.Name, "/"); hasKind {
		return name
	}
	return q.Name
}

// isClusterConnectionUsed reports whether any object names the ClusterHarborConnection in its spec or its status.
func isClusterConnectionUsed(name string, objects []unstructured.Unstructured) bool {
	namesConnection := func(value any) bool {
		ref, _ := value.(map[string]any)
		return ref["kind"] == clusterConnectionKind && ref["name"] == name
	}

	return slices.ContainsFunc(objects, func(object unstructured.Unstructured) bool {
		return namesConnection(values.At(object.Object, "spec", "harborConnectionRef")) ||
			namesConnection(values.At(object.Object, "status", "resolvedHarborConnection"))
	})
}
