package lifecycle

// What the operator may do for the Harbor kinds: `task generate` makes a ClusterRole of it. It changes no spec, a patch sets its
// finalizer. Secrets hold the credentials of connections and the tokens of robot accounts, and are read one by one; only their
// metadata is watched. The only Secrets it deletes are its own empty ownership Secrets.
// Of a namespace it reads whether it is being deleted.
//
// +kubebuilder:rbac:groups=harbor.harbor-operator.io,resources=clusterharborconnections;harborconnections,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=harbor.harbor-operator.io,resources=configurations;gcschedules;immutabletagrules;labels;members;projects;purgeauditschedules;quotas;registries,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=harbor.harbor-operator.io,resources=replicationpolicies;retentionpolicies;robots;scanallschedules;scannerregistrations;usergroupclaims;users;webhookpolicies,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=harbor.harbor-operator.io,resources=clusterharborconnections/status;configurations/status;gcschedules/status;harborconnections/status;immutabletagrules/status;labels/status;members/status,verbs=patch
// +kubebuilder:rbac:groups=harbor.harbor-operator.io,resources=projects/status;purgeauditschedules/status;quotas/status;registries/status;replicationpolicies/status;retentionpolicies/status,verbs=patch
// +kubebuilder:rbac:groups=harbor.harbor-operator.io,resources=robots/status;scanallschedules/status;scannerregistrations/status;usergroupclaims/status;users/status;webhookpolicies/status,verbs=patch
// +kubebuilder:rbac:groups="",resources=secrets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=namespaces,verbs=get
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch
