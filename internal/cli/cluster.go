package cli

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Cluster is the read-only access that the status command has to Kubernetes. No other command contacts a cluster.
type Cluster interface {
	// Namespace returns the value of --namespace, or else the namespace of the kubeconfig's context.
	Namespace() string
	// List lists the objects of a resource. An empty namespace means all namespaces.
	List(
		ctx context.Context,
		resource schema.GroupVersionResource,
		namespace string,
		options metav1.ListOptions,
	) (*unstructured.UnstructuredList, error)
	// WaitForChange blocks until the first change after options.ResourceVersion, or until ctx ends.
	WaitForChange(
		ctx context.Context,
		resource schema.GroupVersionResource,
		namespace string,
		options metav1.ListOptions,
	)
}

// ClusterFlags holds the connection flags of the status command. They have the same names and meanings as in kubectl.
// The program converts them to kubeconfig.Flags, so the fields of both have the same order.
type ClusterFlags struct {
	Kubeconfig string
	Context    string
	Cluster    string
	User       string
	Namespace  string

	Server               string
	TLSServerName        string
	CertificateAuthority string

	Token             string
	ClientCertificate string
	ClientKey         string
	RequestTimeout    string

	As       string
	AsUID    string
	AsGroups []string

	InsecureSkipTLSVerify bool
}
