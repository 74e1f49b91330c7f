package operator

// What the manager may do: `task generate` makes a ClusterRole of it, and a Role for what is its own in its own namespace. It has no verb on RBAC: the Operator applies none, and an administrator grants what a
// chart asks for. The GitLab kinds themselves, and PodDisruptionBudgets, are granted by a role of their own that
// `task install_v2alpha1_crds` installs beside the definitions.
//
// What a chart renders is read, listed for the prune, watched for drift, created and patched (a server-side apply needs
// both) and deleted. Nothing is updated: no write replaces an object it has read. Nor is there deletecollection: objects
// are deleted one by one, each named by its UID. Of pods the manager reads which one holds up a workload or a Job, of
// events why one has no pods, which a StatefulSet and a Job say nowhere else, and of a ClusterIssuer whether the one that a
// resource names exists. Autoscalers, those of KEDA included, also tell whether a workload may have zero replicas.
// An IngressClass is read to tell whether anything can serve an Ingress that has no address.
//
// +kubebuilder:rbac:groups="",resources=configmaps;secrets;services;serviceaccounts;persistentvolumeclaims,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=pods;events,verbs=list
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch
// +kubebuilder:rbac:groups=apps,resources=deployments;statefulsets;daemonsets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=batch,resources=jobs;cronjobs,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=autoscaling,resources=horizontalpodautoscalers,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=keda.sh,resources=scaledobjects,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=autoscaling.k8s.io,resources=verticalpodautoscalers,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=app.k8s.io,resources=applications,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=cilium.io,resources=ciliumnetworkpolicies,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=traefik.io;traefik.containo.us,resources=ingressroutetcps;serverstransports,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=networking.k8s.io,resources=ingresses;networkpolicies,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=networking.k8s.io,resources=ingressclasses,verbs=get
// +kubebuilder:rbac:groups=gateway.networking.k8s.io,resources=gatewayclasses;gateways;httproutes;grpcroutes;tcproutes;tlsroutes;backendtlspolicies;referencegrants,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=gateway.envoyproxy.io,resources=envoyproxies;clienttrafficpolicies;backendtrafficpolicies;securitypolicies;envoypatchpolicies,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=monitoring.coreos.com,resources=servicemonitors;podmonitors;prometheusrules,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=cert-manager.io,resources=issuers;certificates,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=cert-manager.io,resources=clusterissuers,verbs=get
//
// In the manager's own namespace: the lease of the election, renewed by update, and its events, which are of the old kind.
// The verb create cannot be bound to a name. The certificate of the webhooks belongs to the pods that serve them; a manager
// that serves them itself needs the role in webhooks/rbac.go as well.
//
// +kubebuilder:rbac:groups=coordination.k8s.io,namespace=portcullis-system,resources=leases,verbs=create
// +kubebuilder:rbac:groups=coordination.k8s.io,namespace=portcullis-system,resources=leases,resourceNames=portcullis.portcullis.dev,verbs=get;update
// +kubebuilder:rbac:groups="",namespace=portcullis-system,resources=events,verbs=create;patch
//
// Before an uninstall it stops its own Deployment and waits for the pods, also where it may do nothing in other namespaces.
//
// +kubebuilder:rbac:groups=apps,namespace=portcullis-system,resources=deployments,resourceNames=portcullis-manager,verbs=patch
// +kubebuilder:rbac:groups="",namespace=portcullis-system,resources=pods,verbs=list
