package cli

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Cluster is what status may do with a cluster. No other command uses one.
type Cluster interface {
	// Namespace is that of --namespace, or of the context.
	Namespace() string
	// List lists a resource in a namespace, or in all if that is empty.
	List(
		ctx context.Context,
		resource schema.GroupVersionResource,
		namespace string,
		options metav1.ListOptions,
	) (*unstructured.UnstructuredList, error)
	// WaitForChange returns at the first change after options.ResourceVersion, or when ctx ends.
	WaitForChange(
		ctx context.Context,
		resource schema.GroupVersionResource,
		namespace string,
		options metav1.ListOptions,
	)
}

// ClusterFlags are kubectl's flags of the same names.
type ClusterFlags struct {
	Kubeconfig, Context, Cluster, User, Namespace       string
	Server, TLSServerName, CertificateAuthority         string
	Token, ClientCertificate, ClientKey, RequestTimeout string
	As, AsUID                                           string
	AsGroups                                            []string
	InsecureSkipTLSVerify                               bool
}
