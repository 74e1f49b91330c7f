package references

import "slices"

// needRow describes a field in which one object refers to another. To check a new kind of reference, add a row.
// In a field path, [] stands for every item of a list or a map, and | separates alternatives.
type needRow struct {
	// from lists the kinds that have the field, separated by spaces.
	from string
	// path leads to the map that holds the reference. The paths below are relative to that map.
	path string
	// to is the kind of the referenced object.
	to string
	// name is the path of the referenced name. It defaults to "name".
	name string
	// namespace is the path of the referenced namespace. A reference without one stays in its own namespace.
	namespace string
	// keys is the path of the referenced keys of a ConfigMap or Secret.
	keys string
	// port is the path of the referenced port of a Service.
	port string
	// hasKind is true if the reference can choose another kind, with its fields kind, group, apiGroup or apiVersion.
	hasKind bool
	// effect is the consequence while the referenced object is missing.
	effect Effect
}

// Kinds are written as Kind.group. A constant with a plural name lists several kinds, separated by spaces.
const (
	configMap      = "ConfigMap"
	secret         = "Secret"
	service        = "Service"
	claim          = "PersistentVolumeClaim"
	serviceAccount = "ServiceAccount"

	crd          = "CustomResourceDefinition.apiextensions.k8s.io"
	deployment   = "Deployment.apps"
	rollout      = "Rollout.argoproj.io"
	ingress      = "Ingress.networking.k8s.io"
	ingressClass = "IngressClass.networking.k8s.io"
	storageClass = "StorageClass.storage.k8s.io"
	gateway      = "Gateway.gateway.networking.k8s.io"
	gatewayClass = "GatewayClass.gateway.networking.k8s.io"

	routes = "HTTPRoute.gateway.networking.k8s.io " +
		"GRPCRoute.gateway.networking.k8s.io " +
		"TLSRoute.gateway.networking.k8s.io " +
		"TCPRoute.gateway.networking.k8s.io UDPRoute.gateway.networking.k8s.io"
	roleBindings = "RoleBinding.rbac.authorization.k8s.io ClusterRoleBinding.rbac.authorization.k8s.io"
	webhooks     = "ValidatingWebhookConfiguration.admissionregistration.k8s.io " +
		"MutatingWebhookConfiguration.admissionregistration.k8s.io"
	traefikRoutes = "IngressRoute.traefik.io IngressRouteTCP.traefik.io IngressRouteUDP.traefik.io"
	monitors      = "ServiceMonitor.monitoring.coreos.com PodMonitor.monitoring.coreos.com"

	certificate    = "Certificate.cert-manager.io"
	externalSecret = "ExternalSecret.external-secrets.io"
	appProject     = "AppProject.argoproj.io"
	cnpgCluster    = "Cluster.postgresql.cnpg.io"
)

// podRows returns the references of a pod, in any kind of workload. The paths are relative to the pod spec.
func podRows() []needRow {
	return []needRow{
		{to: serviceAccount, name: "serviceAccountName|serviceAccount", effect: PodsWait},
		{to: "PriorityClass.scheduling.k8s.io", name: "priorityClassName", effect: PodsWait},
		{to: "RuntimeClass.node.k8s.io", name: "runtimeClassName", effect: PodsWait},
		{path: "imagePullSecrets[]", to: secret, effect: NoCredentials},

		// Environment variables
		{path: "containers[].env[].valueFrom.configMapKeyRef", to: configMap, keys: "key", effect: PodsWait},
		{path: "containers[].env[].valueFrom.secretKeyRef", to: secret, keys: "key", effect: PodsWait},
		{path: "containers[].envFrom[].configMapRef", to: configMap, effect: PodsWait},
		{path: "containers[].envFrom[].secretRef", to: secret, effect: PodsWait},
		{path: "initContainers[].env[].valueFrom.configMapKeyRef", to: configMap, keys: "key", effect: PodsWait},
		{path: "initContainers[].env[].valueFrom.secretKeyRef", to: secret, keys: "key", effect: PodsWait},
		{path: "initContainers[].envFrom[].configMapRef", to: configMap, effect: PodsWait},
		{path: "initContainers[].envFrom[].secretRef", to: secret, effect: PodsWait},

		// Volumes
		{path: "volumes[].configMap", to: configMap, keys: "items[].key", effect: PodsWait},
		{path: "volumes[].secret", to: secret, name: "secretName", keys: "items[].key", effect: PodsWait},
		{path: "volumes[].projected.sources[].configMap", to: configMap, keys: "items[].key", effect: PodsWait},
		{path: "volumes[].projected.sources[].secret", to: secret, keys: "items[].key", effect: PodsWait},
		{path: "volumes[].persistentVolumeClaim", to: claim, name: "claimName", effect: PodsWait},
		{path: "volumes[].csi.nodePublishSecretRef", to: secret, effect: PodsWait},
		{
			path:   "volumes[].csi.volumeAttributes",
			to:     "SecretProviderClass.secrets-store.csi.x-k8s.io",
			name:   "secretProviderClass",
			effect: PodsWait,
		},
		{
			path:   "volumes[].ephemeral.volumeClaimTemplate.spec",
			to:     storageClass,
			name:   "storageClassName",
			effect: PodsWait,
		},
	}
}

// needRows returns the references outside pod specs.
func needRows() []needRow {
	return slices.Concat(storageRows(), accessRows(), networkRows(), scalingRows(), addOnRows())
}

// storageRows returns the references from claims to their StorageClass and volume.
func storageRows() []needRow {
	return []needRow{
		{from: claim, path: "spec", to: storageClass, name: "storageClassName", effect: ClaimWaits},
		{from: claim, path: "spec", to: "PersistentVolume", name: "volumeName", effect: ClaimWaits},
		{
			from:   "StatefulSet.apps",
			path:   "spec.volumeClaimTemplates[].spec",
			to:     storageClass,
			name:   "storageClassName",
			effect: ClaimWaits,
		},
	}
}

// accessRows returns the references of ServiceAccounts and role bindings.
func accessRows() []needRow {
	return []needRow{
		{from: serviceAccount, path: "imagePullSecrets[]", to: secret, effect: NoCredentials},
		{from: roleBindings, path: "roleRef", to: "Role.rbac.authorization.k8s.io", hasKind: true, effect: NoEffect},
		{
			from:      roleBindings,
			path:      "subjects[]",
			to:        serviceAccount,
			namespace: "namespace",
			hasKind:   true,
			effect:    NoEffect,
		},
	}
}

// networkRows returns the references that lead traffic to a Service, including classes and TLS certificates.
func networkRows() []needRow {
	return []needRow{
		// Ingress
		{from: ingress, path: "spec", to: ingressClass, name: "ingressClassName", effect: NotServed},
		{
			from:   ingress,
			path:   "spec.defaultBackend.service",
			to:     service,
			port:   "port.number|port.name",
			effect: NoTraffic,
		},
		{
			from:   ingress,
			path:   "spec.rules[].http.paths[].backend.service",
			to:     service,
			port:   "port.number|port.name",
			effect: NoTraffic,
		},
		{from: ingress, path: "spec.tls[]", to: secret, name: "secretName", effect: NoCertificate},

		// Gateway API
		{from: gateway, path: "spec", to: gatewayClass, name: "gatewayClassName", effect: NotServed},
		{
			from:      gateway,
			path:      "spec.listeners[].tls.certificateRefs[]",
			to:        secret,
			namespace: "namespace",
			hasKind:   true,
			effect:    NoCertificate,
		},
		{
			from:      routes,
			path:      "spec.parentRefs[]",
			to:        gateway,
			namespace: "namespace",
			hasKind:   true,
			effect:    NotServed,
		},
		{
			from:      routes,
			path:      "spec.rules[].backendRefs[]",
			to:        service,
			namespace: "namespace",
			port:      "port",
			hasKind:   true,
			effect:    NoTraffic,
		},
		{
			from:      routes,
			path:      "spec.rules[].filters[].requestMirror.backendRef",
			to:        service,
			namespace: "namespace",
			port:      "port",
			hasKind:   true,
			effect:    NoEffect,
		},

		// Traefik and OpenShift
		{
			from:      traefikRoutes,
			path:      "spec.routes[].services[]",
			to:        service,
			namespace: "namespace",
			port:      "port",
			hasKind:   true,
			effect:    NoTraffic,
		},
		{from: traefikRoutes, path: "spec.tls", to: secret, name: "secretName", effect: NoCertificate},
		{from: "Route.route.openshift.io", path: "spec.to", to: service, effect: NoTraffic},

		// Services that the API server calls
		{
			from:      webhooks,
			path:      "webhooks[].clientConfig.service",
			to:        service,
			namespace: "namespace",
			port:      "port",
			effect:    NoTraffic,
		},
		{
			from:      "APIService.apiregistration.k8s.io",
			path:      "spec.service",
			to:        service,
			namespace: "namespace",
			port:      "port",
			effect:    NoTraffic,
		},
	}
}

// scalingRows returns the references from autoscalers and Argo Rollouts to workloads.
func scalingRows() []needRow {
	return []needRow{
		{
			from:    "HorizontalPodAutoscaler.autoscaling ScaledObject.keda.sh",
			path:    "spec.scaleTargetRef",
			to:      deployment,
			hasKind: true,
			effect:  NoEffect,
		},
		{
			from:    "VerticalPodAutoscaler.autoscaling.k8s.io",
			path:    "spec.targetRef",
			to:      deployment,
			hasKind: true,
			effect:  NoEffect,
		},
		{from: rollout, path: "spec.workloadRef", to: deployment, hasKind: true, effect: NotReady},
	}
}

// addOnRows returns the references of the Prometheus Operator, cert-manager, External Secrets and CloudNativePG.
func addOnRows() []needRow {
	return []needRow{
		{from: monitors, path: "spec.endpoints[].basicAuth[]", to: secret, keys: "key", effect: NoEffect},
		{from: monitors, path: "spec.endpoints[].bearerTokenSecret", to: secret, keys: "key", effect: NoEffect},
		{from: monitors, path: "spec.endpoints[].authorization.credentials", to: secret, keys: "key", effect: NoEffect},

		{from: certificate, path: "spec.issuerRef", to: "Issuer.cert-manager.io", hasKind: true, effect: NotReady},
		{
			from:    externalSecret,
			path:    "spec.secretStoreRef",
			to:      "SecretStore.external-secrets.io",
			hasKind: true,
			effect:  NotReady,
		},
		{from: cnpgCluster, path: "spec.bootstrap.initdb.secret", to: secret, effect: NotReady},
		{from: cnpgCluster, path: "spec.storage", to: storageClass, name: "storageClass", effect: ClaimWaits},
		{
			from:   "ScheduledBackup.postgresql.cnpg.io Pooler.postgresql.cnpg.io Database.postgresql.cnpg.io",
			path:   "spec.cluster",
			to:     cnpgCluster,
			effect: NoEffect,
		},
	}
}

// weakRows returns the references whose targets are often created outside the repository.
// A missing target counts as a mistake only if a change removes it.
func weakRows() []needRow {
	const (
		fluxAppliers    = "Kustomization.kustomize.toolkit.fluxcd.io HelmRelease.helm.toolkit.fluxcd.io"
		gitRepository   = "GitRepository.source.toolkit.fluxcd.io"
		imageRepository = "ImageRepository.image.toolkit.fluxcd.io"
		alertProvider   = "Provider.notification.toolkit.fluxcd.io"

		// These kinds can refer to a Secret with credentials.
		fluxClients = gitRepository + " OCIRepository.source.toolkit.fluxcd.io " +
			"HelmRepository.source.toolkit.fluxcd.io " +
			"Bucket.source.toolkit.fluxcd.io " +
			imageRepository + " " + alertProvider + " Receiver.notification.toolkit.fluxcd.io"
		imageAutomation = "ImageUpdateAutomation.image.toolkit.fluxcd.io"
	)
	return []needRow{
		// Kubernetes
		{from: "StatefulSet.apps", path: "spec", to: service, name: "serviceName", effect: NoTraffic},
		{
			from:   "ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io",
			path:   "spec",
			name:   "policyName",
			to:     "ValidatingAdmissionPolicy.admissionregistration.k8s.io",
			effect: NoEffect,
		},

		// cert-manager and Traefik
		{
			from:   ingress + " " + gateway,
			path:   "metadata.annotations",
			to:     "Issuer.cert-manager.io",
			name:   "[cert-manager.io/issuer]",
			effect: NoCertificate,
		},
		{
			from:   ingress + " " + gateway,
			path:   "metadata.annotations",
			to:     "ClusterIssuer.cert-manager.io",
			name:   "[cert-manager.io/cluster-issuer]",
			effect: NoCertificate,
		},
		{
			from:      "IngressRoute.traefik.io",
			path:      "spec.routes[].middlewares[]",
			to:        "Middleware.traefik.io",
			namespace: "namespace",
			effect:    NotServed,
		},
		{from: "Issuer.cert-manager.io", path: "spec.ca", to: secret, name: "secretName", effect: NotReady},

		// Argo CD
		{from: "Application.argoproj.io", path: "spec", to: appProject, name: "project", effect: NotReady},
		{
			from:   "ApplicationSet.argoproj.io",
			path:   "spec.template.spec",
			to:     appProject,
			name:   "project",
			effect: NotReady,
		},

		// Flux
		{from: fluxClients, path: "spec.secretRef", to: secret, effect: NotReady},
		{from: fluxClients, path: "spec.certSecretRef", to: secret, effect: NotReady},
		{from: fluxAppliers, path: "spec", to: serviceAccount, name: "serviceAccountName", effect: NotReady},
		{from: fluxAppliers, path: "spec.decryption.secretRef", to: secret, effect: NotReady},
		{
			from:      "HelmChart.source.toolkit.fluxcd.io " + imageAutomation,
			path:      "spec.sourceRef",
			to:        gitRepository,
			namespace: "namespace",
			hasKind:   true,
			effect:    NotReady,
		},
		{
			from:      "ImagePolicy.image.toolkit.fluxcd.io",
			path:      "spec.imageRepositoryRef",
			to:        imageRepository,
			namespace: "namespace",
			effect:    NotReady,
		},
		{from: "Alert.notification.toolkit.fluxcd.io", path: "spec.providerRef", to: alertProvider, effect: NoEffect},
	}
}
