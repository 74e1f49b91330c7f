package references

import "slices"

const (
	// ownName is the template for the name of the resource that causes an object to be created.
	ownName = "{metadata.name}"
	// derivedNames matches that name with or without a suffix, such as "db" and "db-replicas".
	derivedNames = ownName + " " + ownName + "-*"
)

// instanceKinds lists the kinds that an operator typically creates for a database or a similar service.
const instanceKinds = "Secret ConfigMap Service ServiceAccount PersistentVolumeClaim StatefulSet.apps Deployment.apps"

// providerRows describes the objects that exist at run time without a manifest, so that references to them are not
// reported as broken. A row reads: each resource of the kind From causes an object with this Kind and Name.
// Spaces separate several kinds or names, {field} is a field of the resource, and * is any text. See Provider.
func providerRows() []Provider { return slices.Concat(kubernetesRows(), secretRows(), operatorRows()) }

// kubernetesRows describes the objects that Kubernetes and its common distributions create.
func kubernetesRows() []Provider {
	return []Provider{
		// These objects are assumed to exist in every cluster.
		{
			Kind: "Namespace",
			Name: "default kube-system kube-public kube-node-lease flux-system argocd openshift openshift-*",
		},
		{Kind: serviceAccount, Name: "default"},
		{Kind: appProject, Name: "default"},
		{Kind: configMap, Name: "kube-root-ca.crt", Keys: []string{"ca.crt"}},
		{Kind: configMap, Name: "openshift-service-ca.crt istio-ca-root-cert"},
		{
			Kind:      configMap,
			Name:      "coredns kube-proxy kubeadm-config extension-apiserver-authentication",
			Namespace: "kube-system",
		},
		{Kind: service, Name: "kubernetes", Namespace: "default"},
		{Kind: service, Name: "kube-dns", Namespace: "kube-system"},
		{
			Kind: ingressClass,
			Name: "alb gce gce-internal openshift-default azure-application-gateway webapprouting.kubernetes.azure.com",
		},
		{Kind: gatewayClass, Name: "gke-* istio istio-* cilium"},
		{Kind: "PriorityClass.scheduling.k8s.io", Name: "system-cluster-critical system-node-critical"},
		{Kind: "ClusterRole.rbac.authorization.k8s.io", Name: "cluster-admin admin edit view system:*"},
		{
			Kind:      "Role.rbac.authorization.k8s.io",
			Name:      "extension-apiserver-authentication-reader system:*",
			Namespace: "kube-system",
		},

		// A StatefulSet gets one claim for each template and pod, such as data-shop-0.
		{From: "StatefulSet.apps", Kind: claim, Name: "{spec.volumeClaimTemplates[].metadata.name}-" + ownName + "-*"},
		// A claim binds to a volume of its class even if no StorageClass has that name.
		{From: "PersistentVolume", Kind: storageClass, Name: "{spec.storageClassName}"},

		// OpenShift, hierarchical namespaces and the Helm controller of k3s
		{
			From: service,
			Kind: secret,
			Name: "{metadata.annotations[service.beta.openshift.io/serving-cert-secret-name]}",
		},
		{
			From: "Project.project.openshift.io ProjectRequest.project.openshift.io SubnamespaceAnchor.hnc.x-k8s.io",
			Kind: "Namespace",
			Name: ownName,
		},
		{
			From: "HelmChart.helm.cattle.io",
			Kind: "Namespace",
			Name: "{spec.targetNamespace}",
			When: "spec.createNamespace=true",
		},
	}
}

// secretRows describes the controllers whose main output is a Secret or a ConfigMap.
func secretRows() []Provider {
	const (
		targetName = "{spec.target.name|metadata.name}"
		template   = "spec.target.template"
		hasIssuer  = "metadata.annotations[cert-manager.io/cluster-issuer]|" +
			"metadata.annotations[cert-manager.io/issuer]|" +
			"metadata.annotations[kubernetes.io/tls-acme]"
		robot = "Robot.harbor.harbor-operator.io"
		vault = "VaultStaticSecret.secrets.hashicorp.com " +
			"VaultDynamicSecret.secrets.hashicorp.com " +
			"VaultPKISecret.secrets.hashicorp.com"
	)
	return []Provider{
		// External Secrets. The keys come from the template if it has data, and otherwise from spec.data.
		{
			From:     externalSecret,
			Kind:     secret,
			Name:     targetName,
			When:     template + ".data",
			Keys:     []string{"{" + template + ".data}"},
			MoreKeys: template + ".templateFrom|" + template + ".mergePolicy=Merge|spec.target.creationPolicy=Merge",
		},
		{
			From:     externalSecret,
			Kind:     secret,
			Name:     targetName,
			Unless:   template + ".data",
			Keys:     []string{"{spec.data[].secretKey}"},
			MoreKeys: template + ".templateFrom|spec.dataFrom|spec.target.creationPolicy=Merge",
		},
		{From: externalSecret, Kind: configMap, Name: targetName, When: "spec.target.manifest.kind=ConfigMap"},
		{
			From: "ClusterExternalSecret.external-secrets.io",
			Kind: secret,
			Name: "{spec.externalSecretSpec.target.name|spec.externalSecretName|metadata.name}",
		},

		// Controllers that decrypt, generate or fetch Secrets
		{
			From: "SealedSecret.bitnami.com",
			Kind: secret,
			Name: ownName,
			Keys: []string{"{spec.encryptedData}", "{spec.template.data}"},
		},
		{From: "SopsSecret.isindir.github.com", Kind: secret, Name: "{spec.secretTemplates[].name}"},
		{
			From: "OnePasswordItem.onepassword.com VaultSecret.ricoberger.de ExternalSecret.kubernetes-client.io",
			Kind: secret,
			Name: ownName,
		},
		{
			From: "StringSecret.secretgenerator.mittwald.de " +
				"BasicAuth.secretgenerator.mittwald.de " +
				"SSHKeyPair.secretgenerator.mittwald.de",
			Kind: secret,
			Name: ownName,
		},
		{From: "ClusterSecret.clustersecret.io", Kind: secret, Name: ownName},
		{From: vault, Kind: secret, Name: "{spec.destination.name}"},
		{From: "BitwardenSecret.k8s.bitwarden.com", Kind: secret, Name: "{spec.secretName}"},
		{
			From:      "DopplerSecret.secrets.doppler.com",
			Kind:      secret,
			Name:      "{spec.managedSecret.name}",
			Namespace: "{spec.managedSecret.namespace}",
		},
		{
			From: "InfisicalSecret.secrets.infisical.com",
			Kind: secret,
			Name: "{spec.managedSecretReference.secretName} {spec.managedKubeSecretReferences[].secretName}",
			Namespace: "{spec.managedSecretReference.secretNamespace|" +
				"spec.managedKubeSecretReferences[].secretNamespace}",
		},
		{
			From: "SecretProviderClass.secrets-store.csi.x-k8s.io",
			Kind: secret,
			Name: "{spec.secretObjects[].secretName}",
		},

		// cert-manager and trust-manager
		{
			From:     certificate,
			Kind:     secret,
			Name:     "{spec.secretName}",
			Keys:     []string{"tls.crt", "tls.key", "ca.crt"},
			MoreKeys: "spec.keystores|spec.additionalOutputFormats",
		},
		{From: ingress, Kind: secret, Name: "{spec.tls[].secretName}", When: hasIssuer},
		{From: gateway, Kind: secret, Name: "{spec.listeners[].tls.certificateRefs[].name}", When: hasIssuer},
		{From: "Bundle.trust.cert-manager.io", Kind: "ConfigMap Secret", Name: ownName, Namespace: "*"},

		// Kyverno, object storage and Terraform
		{
			From:      "ClusterPolicy.kyverno.io Policy.kyverno.io",
			Kind:      "ConfigMap Secret ServiceAccount",
			Namespace: "*",
			Name:      "{spec.rules[].generate.name} {spec.rules[].generate.foreach[].name}",
		},
		{From: "ObjectBucketClaim.objectbucket.io", Kind: "ConfigMap Secret", Name: ownName},
		{From: "CephObjectStoreUser.ceph.rook.io", Kind: secret, Name: "rook-ceph-object-user-{spec.store}-" + ownName},
		{From: "Terraform.infra.contrib.fluxcd.io", Kind: secret, Name: "{spec.writeOutputsToSecret.name}"},

		// This operator's own resources
		{From: robot, Kind: secret, Name: "{spec.secretRef.name} {spec.pullSecret}"},
		{From: robot, Kind: secret, Name: ownName + "-secret", Unless: "spec.secretRef.name"},
		{
			From: "GitLabSecrets.apps.gitlab.com",
			Kind: secret,
			Name: "{spec.secrets[].name} " +
				"{spec.certificates[].tlsSecret} " +
				"{spec.certificates[].caSecret} " +
				"{spec.certificates[].chainSecret}",
		},
	}
}

// operatorRows describes the objects that the operators of databases and other services create.
func operatorRows() []Provider {
	const hasOwnLogin = "spec.bootstrap.initdb.secret.name|" +
		"spec.bootstrap.recovery.secret.name|" +
		"spec.bootstrap.pg_basebackup.secret.name"
	loginKeys := []string{
		"username", "user", "password", "pgpass", "dbname", "host", "port",
		"uri", "jdbc-uri", "fqdn-uri", "fqdn-jdbc-uri",
	}

	return []Provider{
		// CloudNativePG
		{
			From:      cnpgCluster,
			Kind:      secret,
			Name:      ownName + "-app",
			Keys:      loginKeys,
			Unless:    hasOwnLogin,
			OnRequest: true,
		},
		{
			From:      cnpgCluster,
			Kind:      secret,
			Name:      ownName + "-superuser",
			Keys:      loginKeys,
			When:      "spec.enableSuperuserAccess=true",
			Unless:    "spec.superuserSecret.name",
			OnRequest: true,
		},
		{From: cnpgCluster, Kind: secret, Name: ownName + "-ca " + ownName + "-server " + ownName + "-replication"},
		{
			From: cnpgCluster,
			Kind: service,
			Name: ownName + "-rw " + ownName + "-ro " + ownName + "-r " + ownName + "-any",
		},
		{From: cnpgCluster, Kind: service, Name: "{spec.managed.services.additional[].serviceTemplate.metadata.name}"},
		{From: cnpgCluster, Kind: serviceAccount, Name: ownName},
		{From: cnpgCluster, Kind: claim, Name: ownName + "-*"},
		{From: "Pooler.postgresql.cnpg.io", Kind: "Service Deployment.apps", Name: ownName},

		// Other databases and message brokers
		{From: "postgresql.acid.zalan.do", Kind: instanceKinds, Name: derivedNames + " *." + ownName + ".credentials*"},
		{
			From: "PostgresCluster.postgres-operator.crunchydata.com PerconaPGCluster.pgv2.percona.com",
			Kind: instanceKinds,
			Name: derivedNames,
		},
		{From: "PostgresUser.db.movetokube.com", Kind: secret, Name: "{spec.secretName} {spec.secretName}-" + ownName},
		{
			From: "MariaDB.k8s.mariadb.com InnoDBCluster.mysql.oracle.com PerconaXtraDBCluster.pxc.percona.com",
			Kind: instanceKinds,
			Name: derivedNames,
		},
		{
			From: "MariaDB.k8s.mariadb.com",
			Kind: secret,
			Name: "{spec.rootPasswordSecretKeyRef.name}",
			When: "spec.rootPasswordSecretKeyRef.generate=true",
		},
		{
			From: "MariaDB.k8s.mariadb.com",
			Kind: secret,
			Name: "{spec.passwordSecretKeyRef.name}",
			When: "spec.passwordSecretKeyRef.generate=true",
		},
		{From: "Connection.k8s.mariadb.com", Kind: secret, Name: "{spec.secretName|metadata.name}"},
		{
			From: "MongoDBCommunity.mongodbcommunity.mongodb.com",
			Kind: instanceKinds,
			Name: derivedNames + " {spec.users[].connectionStringSecretName}",
		},
		{
			From: "RabbitmqCluster.rabbitmq.com Dragonfly.dragonflydb.io Kafka.kafka.strimzi.io",
			Kind: instanceKinds,
			Name: derivedNames,
		},
		{From: "KafkaUser.kafka.strimzi.io", Kind: secret, Name: ownName, When: "spec.authentication", OnRequest: true},

		// Search and monitoring
		{
			From: "Elasticsearch.elasticsearch.k8s.elastic.co " +
				"Kibana.kibana.k8s.elastic.co " +
				"Grafana.grafana.integreatly.org",
			Kind: instanceKinds,
			Name: derivedNames,
		},
		{
			From: "Prometheus.monitoring.coreos.com",
			Kind: instanceKinds,
			Name: "prometheus-operated prometheus-" + ownName + "*",
		},
		{
			From: "Alertmanager.monitoring.coreos.com",
			Kind: instanceKinds,
			Name: "alertmanager-operated alertmanager-" + ownName + "*",
		},

		// Storage. Longhorn creates its StorageClass from a ConfigMap.
		{
			From: configMap,
			Kind: storageClass,
			Name: "longhorn longhorn-static",
			When: "metadata.name=longhorn-storageclass",
		},
		{From: "CephCluster.ceph.rook.io", Kind: instanceKinds, Name: "rook-ceph-* rook-csi-*"},

		// Traffic management
		{
			From: "Canary.flagger.app",
			Kind: "Service Deployment.apps",
			Name: "{spec.service.name|spec.targetRef.name} {spec.service.name|spec.targetRef.name}-*",
		},
		{
			From: gateway,
			Kind: "Service Deployment.apps",
			Name: ownName + "-{spec.gatewayClassName} cilium-gateway-" + ownName,
		},

		// GitLab
		{From: "GitLabCore.apps.gitlab.com GitLabSecrets.apps.gitlab.com", Kind: secret, Name: ownName + "-*"},
	}
}
