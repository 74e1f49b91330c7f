// Command program takes the place of the real programs in a release. It is small, and has two of their dependencies.
package main

import (
	_ "helm.sh/helm/v3/pkg/helmpath/xdg"
	_ "sigs.k8s.io/yaml"
)

func main() {}
