package main

import (
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/runtime/kubeconfig"
)

// connect returns a client for the Kubernetes cluster that the flags and the user's kubeconfig select.
func connect(flags cli.ClusterFlags) (cli.Cluster, error) {
	client, err := kubeconfig.Connect(kubeconfig.Flags(flags))
	if err != nil {
		return nil, err
	}
	return client, nil
}
