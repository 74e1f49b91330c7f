package main

import (
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/runtime/kubeconfig"
)

func connect(flags cli.ClusterFlags) (cli.Cluster, error) {
	client, err := kubeconfig.Connect(kubeconfig.Flags(flags))
	if err != nil {
		return nil, err
	}
	return client, nil
}
