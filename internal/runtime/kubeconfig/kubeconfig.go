// Package kubeconfig reads the cluster that kubectl would use with the same flags. Its client can only list and watch.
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

// Flags are kubectl's flags of the same names.
type Flags struct {
	Kubeconfig, Context, Cluster, User, Namespace       string
	Server, TLSServerName, CertificateAuthority         string
	Token, ClientCertificate, ClientKey, RequestTimeout string
	As, AsUID                                           string
	AsGroups                                            []string
	InsecureSkipTLSVerify                               bool
}

// Client reads one cluster.
type Client struct {
	dynamic   dynamic.Interface
	namespace string
}

// Connect reads the kubeconfig files. It sends no request.
func Connect(f Flags) (*Client, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = f.Kubeconfig
	rules.MigrationRules = nil
	loaded := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{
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
	})
	config, err := loaded.ClientConfig()
	if clientcmd.IsEmptyConfig(err) {
		return nil, errors.New("no cluster is configured; set KUBECONFIG or --kubeconfig")
	}
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}

	config.QPS = 50
	config.Burst = 300
	config.WarningHandler = rest.NoWarnings{}
	c := &Client{}
	if c.namespace, _, err = loaded.Namespace(); err != nil {
		return nil, fmt.Errorf("read the namespace from the kubeconfig: %w", err)
	}
	if c.dynamic, err = dynamic.NewForConfig(config); err != nil {
		return nil, fmt.Errorf("use the kubeconfig: %w", err)
	}

	return c, nil
}

// Namespace is that of the flag, or of the context.
func (c *Client) Namespace() string { return c.namespace }

// List lists a resource in a namespace, or in all if that is empty.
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

// WaitForChange returns at the first change after options.ResourceVersion, or when ctx ends. Where
// it cannot watch, it waits for ctx.
func (c *Client) WaitForChange(
	ctx context.Context,
	resource schema.GroupVersionResource,
	namespace string,
	options metav1.ListOptions,
) {
	if w, err := c.dynamic.Resource(resource).Namespace(namespace).Watch(ctx, options); err == nil {
		defer w.Stop()
		if event, open := <-w.ResultChan(); open && event.Type != watch.Error {
			return
		}
	}
	<-ctx.Done()
}
