// Package kubeconfig connects the CLI to the cluster that kubectl would use with the same flags.
// Its client is read-only: it can only list and watch.
package kubeconfig

import (
	"context"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	_ "k8s.io/client-go/plugin/pkg/client/auth/oidc" // kubectl has this provider too.
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// The client's rate limits are above the defaults of client-go, because one status report sends many requests.
const (
	requestsPerSecond = 50
	requestBurst      = 300
)

// Flags holds the values of kubectl's connection flags, under the same names. An empty field overrides nothing.
// Callers convert cli.ClusterFlags to this type, so both must have the same fields in the same order.
type Flags struct {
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

// Client lists and watches the objects of one cluster.
type Client struct {
	dynamic   dynamic.Interface
	namespace string
}

// Connect returns a client for the cluster that the flags and the kubeconfig files select. It sends no request.
func Connect(flags Flags) (*Client, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = flags.Kubeconfig
	rules.MigrationRules = nil // Migrating a legacy kubeconfig would write to the user's home directory.
	loader := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, flags.overrides())

	config, err := loader.ClientConfig()
	if clientcmd.IsEmptyConfig(err) {
		return nil, errors.New("no cluster is configured; set KUBECONFIG or --kubeconfig")
	}
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}
	config.QPS = requestsPerSecond
	config.Burst = requestBurst
	config.WarningHandler = rest.NoWarnings{}

	namespace, _, err := loader.Namespace()
	if err != nil {
		return nil, fmt.Errorf("read the namespace from the kubeconfig: %w", err)
	}

	dynamicClient, err := dynamic.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("use the kubeconfig: %w", err)
	}

	return &Client{dynamic: dynamicClient, namespace: namespace}, nil
}

// overrides converts the flags into the settings that take precedence over the kubeconfig files.
func (f Flags) overrides() *clientcmd.ConfigOverrides {
	return &clientcmd.ConfigOverrides{
		CurrentContext: f.Context,
		Timeout:        f.RequestTimeout,
		Context:        clientcmdapi.Context{Cluster: f.Cluster, AuthInfo: f.User, Namespace: f.Namespace},
		ClusterInfo: clientcmdapi.Cluster{
			Server:                f.Server,
			TLSServerName:         f.TLSServerName,
			CertificateAuthority:  f.CertificateAuthority,
			InsecureSkipTLSVerify: f.InsecureSkipTLSVerify,
		},
		AuthInfo: clientcmdapi.AuthInfo{
			Token:             f.Token,
			ClientCertificate: f.ClientCertificate,
			ClientKey:         f.ClientKey,
			Impersonate:       f.As,
			ImpersonateUID:    f.AsUID,
			ImpersonateGroups: f.AsGroups,
		},
	}
}

// Namespace returns the value of --namespace, or else the namespace of the selected kubeconfig context.
func (c *Client) Namespace() string {
	return c.namespace
}

// List returns the objects of a resource. An empty namespace selects all namespaces.
func (c *Client) List(
	ctx context.Context,
	resource schema.GroupVersionResource,
	namespace string,
	options metav1.ListOptions,
) (*unstructured.UnstructuredList, error) {
	list, err := c.dynamic.Resource(resource).Namespace(namespace).List(ctx, options)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", resource.Resource, err)
	}
	return list, nil
}

// WaitForChange blocks until a selected object changes after options.ResourceVersion, or until ctx is done.
// If the watch fails, it waits for ctx, so that a caller with a timeout falls back to polling.
func (c *Client) WaitForChange(
	ctx context.Context,
	resource schema.GroupVersionResource,
	namespace string,
	options metav1.ListOptions,
) {
	watcher, err := c.dynamic.Resource(resource).Namespace(namespace).Watch(ctx, options)
	if err != nil {
		<-ctx.Done()
		return
	}
	defer watcher.Stop()

	event, isOpen := <-watcher.ResultChan()
	if !isOpen || event.Type == watch.Error {
		<-ctx.Done()
	}
}
