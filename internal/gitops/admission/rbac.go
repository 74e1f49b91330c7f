package admission

// What the pods that serve the webhooks may do in addition, where they check HelmReleases and Applications: `task generate` makes a
// ClusterRole of it. No ConfigMap and no Secret is read.
//
// +kubebuilder:rbac:groups=helm.toolkit.fluxcd.io,resources=helmreleases,verbs=get;list;watch
// +kubebuilder:rbac:groups=argoproj.io,resources=applications,verbs=get;list;watch
// +kubebuilder:rbac:groups=source.toolkit.fluxcd.io,resources=helmrepositories;ocirepositories;helmcharts;gitrepositories;buckets,verbs=get;list;watch
// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get;list;watch
// +kubebuilder:rbac:groups=portcullis.dev,resources=releasepolicies,verbs=get;list;watch
