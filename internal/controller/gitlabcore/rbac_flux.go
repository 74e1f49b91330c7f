package gitlabcore

// Before a GitLabCore, Siphon or Orbit adopts a Helm release, the manager checks whether a Flux HelmRelease
// still manages that release. The marker below adds the permission for this check to the manager's role.
//
// +kubebuilder:rbac:groups=helm.toolkit.fluxcd.io,resources=helmreleases,verbs=list
