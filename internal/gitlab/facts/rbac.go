package facts

// What the check of the GitLab kinds reads in front of the API server: `task generate` makes a ClusterRole of it for the pods that
// serve the webhooks. No Secret is in it.
//
// +kubebuilder:rbac:groups="",resources=configmaps,verbs=get
// +kubebuilder:rbac:groups=apps.gitlab.com,resources=gitlabcores;siphons;orbits,verbs=get;list;watch
// +kubebuilder:rbac:groups=portcullis.dev,resources=releasepolicies,verbs=get;list;watch
// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get
// +kubebuilder:rbac:groups=gateway.networking.k8s.io,resources=gatewayclasses;gateways,verbs=get
// +kubebuilder:rbac:groups=cert-manager.io,resources=issuers;clusterissuers,verbs=get
