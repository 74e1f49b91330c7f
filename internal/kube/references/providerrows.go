package references

import "slices"

// ownName is the name of the causing object, and family the names that an operator derives from it.
const (
	ownName = "{metadata.name}"
	family  = ownName + " " + ownName + "-*"
)

// anyPart are the kinds that an operator makes for an instance.
const anyPart = "Secret ConfigMap Service ServiceAccount PersistentVolumeClaim StatefulSet.apps Deployment.apps"

func providerRows() []Provider { return slices.Concat(kubernetesRows(), secretRows(), operatorRows()) }

// kubernetesRows are what Kubernetes and its common distributions make.
func kubernetesRows() []Provider {
	return []Provider{
		{
			Kind: "Namespace",
			Name: "default kube-system kube-public kube-node-lease flux-system argocd openshift openshift-*",
		},
		{Kind: account, Name: "default"},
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
		{From: "StatefulSet.apps", Kind: claim, Name: "{spec.volumeClaimTemplates[].metadata.name}-" + ownName + "-*"},
		// A claim binds to a volume of its class even if no StorageClass has that name.
		{From: "PersistentVolume", Kind: storageClass, Name: "{spec.storageClassName}"},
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

// secretRows are the controllers that make Secrets and ConfigMaps.
func secretRows() []Provider {
	const (
		target   = "{spec.target.name|metadata.name}"
		template = "spec.target.template"
		issued   = "metadata.annotations[cert-manager.io/cluster-issuer]|metadata.annotations[cert-manager.io/issuer]|metadata.annotations[kubernetes.io/tls-acme]"
		robot    = "Robot.harbor.harbor-operator.io"
		vault    = "VaultStaticSecret.secrets.hashicorp.com VaultDynamicSecret.secrets.hashicorp.com VaultPKISecret.secrets.hashicorp.com"
	)
	return []Provider{
		{
			From:     externalSecret,
			Kind:     secret,
			Name:     target,
			When:     template + ".data",
			Keys:     []string{"{" + template + ".data}"},
			MoreKeys: template + ".templateFrom|" + template + ".mergePolicy=Merge|spec.target.creationPolicy=Merge",
		},
		{
			From:     externalSecret,
			Kind:     secret,
			Name:     target,
			Unless:   template + ".data",
			Keys:     []string{"{spec.data[].secretKey}"},
			MoreKeys: template + ".templateFrom|spec.dataFrom|spec.target.creationPolicy=Merge",
		},
		{From: externalSecret, Kind: configMap, Name: target, When: "spec.target.manifest.kind=ConfigMap"},
		{
			From: "ClusterExternalSecret.external-secrets.io",
			Kind: secret,
			Name: "{spec.externalSecretSpec.target.name|spec.externalSecretName|metadata.name}",
		},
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
			From: "StringSecret.secretgenerator.mittwald.de BasicAuth.secretgenerator.mittwald.de SSHKeyPair.secretgenerator.mittwald.de",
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
			From:      "InfisicalSecret.secrets.infisical.com",
			Kind:      secret,
			Name:      "{spec.managedSecretReference.secretName} {spec.managedKubeSecretReferences[].secretName}",
			Namespace: "{spec.managedSecretReference.secretNamespace|spec.managedKubeSecretReferences[].secretNamespace}",
		},
		{
			From: "SecretProviderClass.secrets-store.csi.x-k8s.io",
			Kind: secret,
			Name: "{spec.secretObjects[].secretName}",
		},
		{
			From:     certificate,
			Kind:     secret,
			Name:     "{spec.secretName}",
			Keys:     []string{"tls.crt", "tls.key", "ca.crt"},
			MoreKeys: "spec.keystores|spec.additionalOutputFormats",
		},
		{From: ingress, Kind: secret, Name: "{spec.tls[].secretName}", When: issued},
		{From: gateway, Kind: secret, Name: "{spec.listeners[].tls.certificateRefs[].name}", When: issued},
		{From: "Bundle.trust.cert-manager.io", Kind: "ConfigMap Secret", Name: ownName, Namespace: "*"},
		{
			From:      "ClusterPolicy.kyverno.io Policy.kyverno.io",
			Kind:      "ConfigMap Secret ServiceAccount",
			Namespace: "*",
			Name:      "{spec.rules[].generate.name} {spec.rules[].generate.foreach[].name}",
		},
		{From: "ObjectBucketClaim.objectbucket.io", Kind: "ConfigMap Secret", Name: ownName},
		{From: "CephObjectStoreUser.ceph.rook.io", Kind: secret, Name: "rook-ceph-object-user-{spec.store}-" + ownName},
		{From: "Terraform.infra.contrib.fluxcd.io", Kind: secret, Name: "{spec.writeOutputsToSecret.name}"},
		{From: robot, Kind: secret, Name: "{spec.secretRef.name} {spec.pullSecret}"},
		{From: robot, Kind: secret, Name: ownName + "-secret", Unless: "spec.secretRef.name"},
		{
			From: "GitLabSecrets.apps.gitlab.com",
			Kind: secret,
			Name: "{spec.secrets[].name} {spec.certificates[].tlsSecret} {spec.certificates[].caSecret} {spec.certificates[].chainSecret}",
		},
	}
}

// operatorRows are the operators of databases and other services.
func operatorRows() []Provider {
	const ownLogin = "spec.bootstrap.initdb.secret.name|spec.bootstrap.recovery.secret.name|spec.bootstrap.pg_basebackup.secret.name"
	login := []string{
		"username",
		"user",
		"password",
		"pgpass",
		"dbname",
		"host",
		"port",
		"uri",
		"jdbc-uri",
		"fqdn-uri",
		"fqdn-jdbc-uri",
	}
	return []Provider{
		{From: postgres, Kind: secret, Name: ownName + "-app", Keys: login, Unless: ownLogin, OnRequest: true},
		{
			From:      postgres,
			Kind:      secret,
			Name:      ownName + "-superuser",
			Keys:      login,
			When:      "spec.enableSuperuserAccess=true",
			Unless:    "spec.superuserSecret.name",
			OnRequest: true,
		},
		{From: postgres, Kind: secret, Name: ownName + "-ca " + ownName + "-server " + ownName + "-replication"},
		{From: postgres, Kind: service, Name: ownName + "-rw " + ownName + "-ro " + ownName + "-r " + ownName + "-any"},
		{From: postgres, Kind: service, Name: "{spec.managed.services.additional[].serviceTemplate.metadata.name}"},
		{From: postgres, Kind: account, Name: ownName},
		{From: postgres, Kind: claim, Name: ownName + "-*"},
		{From: "Pooler.postgresql.cnpg.io", Kind: "Service Deployment.apps", Name: ownName},
		{From: "postgresql.acid.zalan.do", Kind: anyPart, Name: family + " *." + ownName + ".credentials*"},
		{
			From: "PostgresCluster.postgres-operator.crunchydata.com PerconaPGCluster.pgv2.percona.com",
			Kind: anyPart,
			Name: family,
		},
		{From: "PostgresUser.db.movetokube.com", Kind: secret, Name: "{spec.secretName} {spec.secretName}-" + ownName},
		{
			From: "MariaDB.k8s.mariadb.com InnoDBCluster.mysql.oracle.com PerconaXtraDBCluster.pxc.percona.com",
			Kind: anyPart,
			Name: family,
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
			Kind: anyPart,
			Name: family + " {spec.users[].connectionStringSecretName}",
		},
		{
			From: "RabbitmqCluster.rabbitmq.com Dragonfly.dragonflydb.io Kafka.kafka.strimzi.io",
			Kind: anyPart,
			Name: family,
		},
		{From: "KafkaUser.kafka.strimzi.io", Kind: secret, Name: ownName, When: "spec.authentication", OnRequest: true},
		{
			From: "Elasticsearch.elasticsearch.k8s.elastic.co Kibana.kibana.k8s.elastic.co Grafana.grafana.integreatly.org",
			Kind: anyPart,
			Name: family,
		},
		{
			From: "Prometheus.monitoring.coreos.com",
			Kind: anyPart,
			Name: "prometheus-operated prometheus-" + ownName + "*",
		},
		{
			From: "Alertmanager.monitoring.coreos.com",
			Kind: anyPart,
			Name: "alertmanager-operated alertmanager-" + ownName + "*",
		},
		{
			From: configMap,
			Kind: storageClass,
			Name: "longhorn longhorn-static",
			When: "metadata.name=longhorn-storageclass",
		},
		{From: "CephCluster.ceph.rook.io", Kind: anyPart, Name: "rook-ceph-* rook-csi-*"},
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
		{From: "GitLabCore.apps.gitlab.com GitLabSecrets.apps.gitlab.com", Kind: secret, Name: ownName + "-*"},
	}
}
