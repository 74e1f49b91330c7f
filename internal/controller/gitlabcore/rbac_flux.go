package gitlabcore

// Before a resource of any GitLab kind adopts a Helm release, the manager looks for a Flux HelmRelease that still manages it.
//
// +kubebuilder:rbac:groups=helm.toolkit.fluxcd.io,resources=helmreleases,verbs=list
