package webhooks

// What the pods that serve the webhooks may do: `task generate` makes a ClusterRole of it, and a Role for what is their own in
// their own namespace. Anyone in the cluster may reach these pods, so they read no Secret but their own, and write nothing but
// the certificate authority that the API server trusts. What the check of the GitLab kinds reads is a role of its own, in
// internal/gitlab/facts.
//
// +kubebuilder:rbac:groups=admissionregistration.k8s.io,resources=mutatingwebhookconfigurations;validatingwebhookconfigurations,resourceNames=portcullis,verbs=get;patch
//
// The Secret of the certificate authority is replaced by update when the authority is renewed. The verb create cannot be
// bound to a name.
//
// +kubebuilder:rbac:groups="",namespace=portcullis-system,resources=secrets,verbs=create
// +kubebuilder:rbac:groups="",namespace=portcullis-system,resources=secrets,resourceNames=portcullis-webhook-ca,verbs=get;list;watch;update
