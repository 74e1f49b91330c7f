package references

// The kinds that several rows name.
const (
	configMap = "ConfigMap"
	secret    = "Secret"
	service   = "Service"
	claim     = "PersistentVolumeClaim"
	account   = "ServiceAccount"

	definition   = "CustomResourceDefinition.apiextensions.k8s.io"
	deployment   = "Deployment.apps"
	rollout      = "Rollout.argoproj.io"
	ingress      = "Ingress.networking.k8s.io"
	ingressClass = "IngressClass.networking.k8s.io"
	storageClass = "StorageClass.storage.k8s.io"
	gateway      = "Gateway.gateway.networking.k8s.io"
	gatewayClass = "GatewayClass.gateway.networking.k8s.io"
	routes       = "HTTPRoute.gateway.networking.k8s.io GRPCRoute.gateway.networking.k8s.io TLSRoute.gateway.networking.k8s.io " +
		"TCPRoute.gateway.networking.k8s.io UDPRoute.gateway.networking.k8s.io"
	bindings = "RoleBinding.rbac.authorization.k8s.io ClusterRoleBinding.rbac.authorization.k8s.io"
	webhooks = "ValidatingWebhookConfiguration.admissionregistration.k8s.io MutatingWebhookConfiguration.admissionregistration.k8s.io"
	traefik  = "IngressRoute.traefik.io IngressRouteTCP.traefik.io IngressRouteUDP.traefik.io"
	monitors = "ServiceMonitor.monitoring.coreos.com PodMonitor.monitoring.coreos.com"

	certificate    = "Certificate.cert-manager.io"
	externalSecret = "ExternalSecret.external-secrets.io"
	appProject     = "AppProject.argoproj.io"
	postgres       = "Cluster.postgresql.cnpg.io"
)

// podRows are relative to the spec of a pod.
func podRows() []needRow {
	return []needRow{
		{to: account, name: "serviceAccountName|serviceAccount", effect: PodsWait},
		{to: "PriorityClass.scheduling.k8s.io", name: "priorityClassName", effect: PodsWait},
		{to: "RuntimeClass.node.k8s.io", name: "runtimeClassName", effect: PodsWait},
		{at: "imagePullSecrets[]", to: secret, effect: NoCredentials},
		{at: "containers[].env[].valueFrom.configMapKeyRef", to: configMap, keys: "key", effect: PodsWait},
		{at: "containers[].env[].valueFrom.secretKeyRef", to: secret, keys: "key", effect: PodsWait},
		{at: "containers[].envFrom[].configMapRef", to: configMap, effect: PodsWait},
		{at: "containers[].envFrom[].secretRef", to: secret, effect: PodsWait},
		{at: "initContainers[].env[].valueFrom.configMapKeyRef", to: configMap, keys: "key", effect: PodsWait},
		{at: "initContainers[].env[].valueFrom.secretKeyRef", to: secret, keys: "key", effect: PodsWait},
		{at: "initContainers[].envFrom[].configMapRef", to: configMap, effect: PodsWait},
		{at: "initContainers[].envFrom[].secretRef", to: secret, effect: PodsWait},
		{at: "volumes[].configMap", to: configMap, keys: "items[].key", effect: PodsWait},
		{at: "volumes[].secret", to: secret, name: "secretName", keys: "items[].key", effect: PodsWait},
		{at: "volumes[].projected.sources[].configMap", to: configMap, keys: "items[].key", effect: PodsWait},
		{at: "volumes[].projected.sources[].secret", to: secret, keys: "items[].key", effect: PodsWait},
		{at: "volumes[].persistentVolumeClaim", to: claim, name: "claimName", effect: PodsWait},
		{at: "volumes[].csi.nodePublishSecretRef", to: secret, effect: PodsWait},
		{
			at:     "volumes[].csi.volumeAttributes",
			to:     "SecretProviderClass.secrets-store.csi.x-k8s.io",
			name:   "secretProviderClass",
			effect: PodsWait,
		},
		{
			at:     "volumes[].ephemeral.volumeClaimTemplate.spec",
			to:     storageClass,
			name:   "storageClassName",
			effect: PodsWait,
		},
	}
}

func needRows() []needRow {
	return []needRow{
		{from: claim, at: "spec", to: storageClass, name: "storageClassName", effect: ClaimWaits},
		{from: claim, at: "spec", to: "PersistentVolume", name: "volumeName", effect: ClaimWaits},
		{
			from:   "StatefulSet.apps",
			at:     "spec.volumeClaimTemplates[].spec",
			to:     storageClass,
			name:   "storageClassName",
			effect: ClaimWaits,
		},
		{from: account, at: "imagePullSecrets[]", to: secret, effect: NoCredentials},
		{from: bindings, at: "roleRef", to: "Role.rbac.authorization.k8s.io", typed: true, effect: NoEffect},
		{from: bindings, at: "subjects[]", to: account, namespace: "namespace", typed: true, effect: NoEffect},

		{from: ingress, at: "spec", to: ingressClass, name: "ingressClassName", effect: NotServed},
		{
			from:   ingress,
			at:     "spec.defaultBackend.service",
			to:     service,
			port:   "port.number|port.name",
			effect: NoTraffic,
		},
		{
			from:   ingress,
			at:     "spec.rules[].http.paths[].backend.service",
			to:     service,
			port:   "port.number|port.name",
			effect: NoTraffic,
		},
		{from: ingress, at: "spec.tls[]", to: secret, name: "secretName", effect: NoCertificate},
		{from: gateway, at: "spec", to: gatewayClass, name: "gatewayClassName", effect: NotServed},
		{
			from:      gateway,
			at:        "spec.listeners[].tls.certificateRefs[]",
			to:        secret,
			namespace: "namespace",
			typed:     true,
			effect:    NoCertificate,
		},
		{from: routes, at: "spec.parentRefs[]", to: gateway, namespace: "namespace", typed: true, effect: NotServed},
		{
			from:      routes,
			at:        "spec.rules[].backendRefs[]",
			to:        service,
			namespace: "namespace",
			port:      "port",
			typed:     true,
			effect:    NoTraffic,
		},
		{
			from:      routes,
			at:        "spec.rules[].filters[].requestMirror.backendRef",
			to:        service,
			namespace: "namespace",
			port:      "port",
			typed:     true,
			effect:    NoEffect,
		},
		{
			from:      traefik,
			at:        "spec.routes[].services[]",
			to:        service,
			namespace: "namespace",
			port:      "port",
			typed:     true,
			effect:    NoTraffic,
		},
		{from: traefik, at: "spec.tls", to: secret, name: "secretName", effect: NoCertificate},
		{from: "Route.route.openshift.io", at: "spec.to", to: service, effect: NoTraffic},
		{
			from:      webhooks,
			at:        "webhooks[].clientConfig.service",
			to:        service,
			namespace: "namespace",
			port:      "port",
			effect:    NoTraffic,
		},
		{
			from:      "APIService.apiregistration.k8s.io",
			at:        "spec.service",
			to:        service,
			namespace: "namespace",
			port:      "port",
			effect:    NoTraffic,
		},

		{
			from:   "HorizontalPodAutoscaler.autoscaling ScaledObject.keda.sh",
			at:     "spec.scaleTargetRef",
			to:     deployment,
			typed:  true,
			effect: NoEffect,
		},
		{
			from:   "VerticalPodAutoscaler.autoscaling.k8s.io",
			at:     "spec.targetRef",
			to:     deployment,
			typed:  true,
			effect: NoEffect,
		},
		{from: rollout, at: "spec.workloadRef", to: deployment, typed: true, effect: NotReady},
		{from: monitors, at: "spec.endpoints[].basicAuth[]", to: secret, keys: "key", effect: NoEffect},
		{from: monitors, at: "spec.endpoints[].bearerTokenSecret", to: secret, keys: "key", effect: NoEffect},
		{from: monitors, at: "spec.endpoints[].authorization.credentials", to: secret, keys: "key", effect: NoEffect},

		{from: certificate, at: "spec.issuerRef", to: "Issuer.cert-manager.io", typed: true, effect: NotReady},
		{
			from:   externalSecret,
			at:     "spec.secretStoreRef",
			to:     "SecretStore.external-secrets.io",
			typed:  true,
			effect: NotReady,
		},
		{from: postgres, at: "spec.bootstrap.initdb.secret", to: secret, effect: NotReady},
		{from: postgres, at: "spec.storage", to: storageClass, name: "storageClass", effect: ClaimWaits},
		{
			from:   "ScheduledBackup.postgresql.cnpg.io Pooler.postgresql.cnpg.io Database.postgresql.cnpg.io",
			at:     "spec.cluster",
			to:     postgres,
			effect: NoEffect,
		},
	}
}

// weakRows name objects that often come from outside the files, so that only a change which removes
// one shows a mistake.
func weakRows() []needRow {
	const (
		appliers = "Kustomization.kustomize.toolkit.fluxcd.io HelmRelease.helm.toolkit.fluxcd.io"
		git      = "GitRepository.source.toolkit.fluxcd.io"
		images   = "ImageRepository.image.toolkit.fluxcd.io"
		notifier = "Provider.notification.toolkit.fluxcd.io"
		clients  = git + " OCIRepository.source.toolkit.fluxcd.io HelmRepository.source.toolkit.fluxcd.io Bucket.source.toolkit.fluxcd.io " +
			images + " " + notifier + " Receiver.notification.toolkit.fluxcd.io"
		updaters = "ImageUpdateAutomation.image.toolkit.fluxcd.io"
	)
	return []needRow{
		{from: "StatefulSet.apps", at: "spec", to: service, name: "serviceName", effect: NoTraffic},
		{
			from:   "ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io",
			at:     "spec",
			name:   "policyName",
			to:     "ValidatingAdmissionPolicy.admissionregistration.k8s.io",
			effect: NoEffect,
		},
		{
			from:   ingress + " " + gateway,
			at:     "metadata.annotations",
			to:     "Issuer.cert-manager.io",
			name:   "[cert-manager.io/issuer]",
			effect: NoCertificate,
		},
		{
			from:   ingress + " " + gateway,
			at:     "metadata.annotations",
			to:     "ClusterIssuer.cert-manager.io",
			name:   "[cert-manager.io/cluster-issuer]",
			effect: NoCertificate,
		},
		{
			from:      "IngressRoute.traefik.io",
			at:        "spec.routes[].middlewares[]",
			to:        "Middleware.traefik.io",
			namespace: "namespace",
			effect:    NotServed,
		},
		{from: "Issuer.cert-manager.io", at: "spec.ca", to: secret, name: "secretName", effect: NotReady},

		{from: "Application.argoproj.io", at: "spec", to: appProject, name: "project", effect: NotReady},
		{
			from:   "ApplicationSet.argoproj.io",
			at:     "spec.template.spec",
			to:     appProject,
			name:   "project",
			effect: NotReady,
		},

		{from: clients, at: "spec.secretRef", to: secret, effect: NotReady},
		{from: clients, at: "spec.certSecretRef", to: secret, effect: NotReady},
		{from: appliers, at: "spec", to: account, name: "serviceAccountName", effect: NotReady},
		{from: appliers, at: "spec.decryption.secretRef", to: secret, effect: NotReady},
		{
			from:      "HelmChart.source.toolkit.fluxcd.io " + updaters,
			at:        "spec.sourceRef",
			to:        git,
			namespace: "namespace",
			typed:     true,
			effect:    NotReady,
		},
		{
			from:      "ImagePolicy.image.toolkit.fluxcd.io",
			at:        "spec.imageRepositoryRef",
			to:        images,
			namespace: "namespace",
			effect:    NotReady,
		},
		{from: "Alert.notification.toolkit.fluxcd.io", at: "spec.providerRef", to: notifier, effect: NoEffect},
	}
}
