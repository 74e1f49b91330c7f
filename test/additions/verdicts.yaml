# What each minor of GitLab's chart adds to the minor before it, and our verdict on each addition.
# `task check-charts` fails until every addition is here. The verdicts are model-labelled, from reading the templates.
# Write names and your own words, and copy no text from the chart.
#
# Ask of each addition: can changing it on a running instance move or lose data, keys or logins? Can it put a secret
# into a ConfigMap or our output? Does it break the preflight, the backup, the wait, or a check of routes or Secrets?
#
#   harmless   No.
#   covered    Yes, and `rule` names the folder and the Go declaration that deal with it.
#   uncovered  Yes, and there is no rule yet. The check passes, and prints the addition on every run.
#   artifact   It is no value. The analysis takes every branch, and so also finds keys below a text.
#
# `chart` is the patch that was read. Each name in its section must occur in that chart. If a later patch adds more,
# give that patch its own section.
#
#   values     A path. A "*" is the key or item of a loop.
#   kinds      The subchart and the kind.
#   secrets    The Secret and the key of a persistent value, each as its literal name or the name of its template.
#   warnings   The subchart and a digest of one block of its NOTES.txt. The check prints the line of a new block.
#
# In a value, "**" matches any text. Such a pattern holds only for the minor of its section. An exact name wins over a
# pattern, and an earlier pattern over a later one. End a pattern in "**" only if all below is alike, as in a probe.

- chart: 10.4.2
  entries:
    - verdict: covered
      rule: internal/gitlabchart/binding.UnsealField
      reason: Another field of the unseal Secret is another key, with which OpenBao cannot read its storage.
      values:
        - global.openbao.unseal
        - global.openbao.unseal.currentKeyField
        - global.openbao.unseal.previousKeyField
    - verdict: covered
      rule: internal/gitlabchart.checkMountedSecrets
      reason: Rails pods mount these Secrets, and do not start without them. The chart generates neither.
      values:
        - global.appConfig.artifactRegistry.authToken
        - global.appConfig.artifactRegistry.authToken.key
        - global.appConfig.artifactRegistry.authToken.secret
        - global.appConfig.mobilePush.apns.authKey
        - global.appConfig.mobilePush.apns.authKey.key
        - global.appConfig.mobilePush.apns.authKey.secret
        - gitlab.praefect.extraVolumes
    - verdict: covered
      rule: internal/gitlabchart.checkHostnameRoute
      reason: Turning either off removes the GatewayClass that the release's Gateway names, which gets NoRoute.
      values:
        - gatewayApiResources.class.enabled
        - global.gatewayApi.configureEnvoy
    - verdict: covered
      rule: internal/gitlabchart.checkEnvoyFeatures
      reason: Without this policy, gitlab-shell gets no PROXY header although the values ask for one.
      values:
        - gitlab.gitlab-shell.backendTrafficPolicy
        - gitlab.gitlab-shell.backendTrafficPolicy.spec
        - gitlab.gitlab-shell.backendTrafficPolicy.spec.proxyProtocol
    - verdict: covered
      rule: internal/operator.TestTheRoleCoversTheKindsThatAreApplied
      reason: The operator needs the right to apply and prune this kind.
      kinds:
        - gitlab-pages/BackendTrafficPolicy
        - registry/BackendTrafficPolicy
    - verdict: covered
      rule: internal/gitlabchart/binding.RegistryMetadata
      reason: The older warning about the registry's database, with another link.
      warnings: [gitlab/164d143fb15b]
    - verdict: covered
      rule: internal/gitlab/upgrade.minimumPostgreSQL
      reason: The older warning about the version of PostgreSQL, with another link.
      warnings: [gitlab/80700a15c760]
    - verdict: covered
      rule: internal/chartcheck.removalNotices
      reason: The older notice about the renamed password of Redis, with another link.
      warnings: [gitlab/15b979f2b1b5]
    - verdict: harmless
      reason: The older notices about Praefect's support and the Runner's privileges, with other links.
      warnings: [gitlab/75bb5b114ebd, gitlab/4f1712423d92]
    - verdict: harmless
      reason: They tune how Envoy reaches a backend in the release's namespace. A revert restores the traffic.
      values:
        - gitlab.gitlab-pages.backendTrafficPolicy**
        - gitlab.gitlab-shell.backendTrafficPolicy.spec.proxyProtocol.version
        - gitlab.gitlab-shell.backendTrafficPolicy.spec.targetRefs
        - gitlab.kas.backendTrafficPolicy**
        - registry.backendTrafficPolicy**
        - gitlab.kas.backendTLSPolicy.kind
        - gitlab.webservice.backendTLSPolicy
        - gitlab.webservice.backendTLSPolicy.hostname
        - gitlab.webservice.backendTLSPolicy.kind
        - registry.backendTLSPolicy.kind
    - verdict: harmless
      reason: They attach the route of Pages or OpenBao. The public URLs, and with them OpenBao's logins, stay.
      values:
        - global.hosts.pages.hostnameOverride
        - openbao.gatewayRoute.gatewayNamespace
    - verdict: harmless
      reason: It chooses whether downloads pass through Workhorse. The objects stay in their bucket.
      values: ["global.**.allowed_download_modes"]
    - verdict: harmless
      reason: They say how to reach a service outside the release, and hold identifiers but no credential.
      values:
        - gitlab.gitlab-shell.config.topologyService.cellEndpoint
        - gitlab.gitlab-shell.config.topologyService.cellEndpoint.port
        - gitlab.gitlab-shell.config.topologyService.cellEndpoint.scheme
        - global.appConfig.artifactRegistry
        - global.appConfig.artifactRegistry.apiUrl
        - global.appConfig.artifactRegistry.enabled
        - global.appConfig.mobilePush
        - global.appConfig.mobilePush.apns
        - global.appConfig.mobilePush.apns.keyId
        - global.appConfig.mobilePush.apns.teamId
        - global.appConfig.mobilePush.apns.topic
    - verdict: harmless
      reason: TLS is on unless the user writes false, and the chart refuses any value but a boolean.
      values:
        - global.appConfig.iamAuthService.grpc.secure
        - global.appConfig.iamDataAccessService.grpc.secure
    - verdict: harmless
      reason: Annotations, pull secrets and init containers, like those that other components already take.
      values:
        - ai-gateway.deploymentAnnotations
        - ai-gateway.grpc-tls-proxy.imagePullSecrets.*.name
        - ai-gateway.imagePullSecrets.*.name
        - gitlab-runner.deploymentInitContainers
        - gitlab.toolbox.backups.cron.annotations
    - verdict: artifact
      reason: The older values below openbao.config, as that subchart sees them.
      values: ["config.unseal**"]
    - verdict: artifact
      reason: Webservice's deployments are read back from a text that these values are printed into.
      values:
        - gitlab.webservice.**.backendTLSPolicy.kind
        - global.common.labels.backendTLSPolicy.kind

- chart: 10.5.7
  entries:
    - verdict: covered
      rule: internal/gitlabchart/binding.PersistentValue
      reason: GitLab's database stores a copy of each, and another name of the Secret generates another value.
      secrets:
        - gitlab.gitlab-runner.registrationToken.secret/runner-registration-token
        - oauth.gitlab-pages.secret/oauth.gitlab-pages.appIdKey
        - oauth.gitlab-pages.secret/oauth.gitlab-pages.appSecretKey
    - verdict: covered
      rule: internal/gitlabchart/binding.PraefectPassword
      reason: Praefect's database refuses another generated password.
      secrets: [gitlab.praefect.dbSecret.secret/gitlab.praefect.dbSecret.key]
    - verdict: covered
      rule: internal/gitlabchart/binding.UnsealKey
      reason: OpenBao cannot read its storage with another key.
      secrets: [gitlab.openbao.unseal.secret/gitlab.openbao.unseal.key]
    - verdict: covered
      rule: test/routes.checkGeneratedSecrets
      reason: The operator is the controller that generates these Secrets. Both providers use the same names.
      values: [shared-secrets.provider]
      kinds: [gitlab/GitLabSecrets]
      warnings: [gitlab/4a1841d14a93]
    - verdict: covered
      rule: internal/operator.TestTheRoleCoversTheKindsThatAreApplied
      reason: The operator needs the right to apply and prune these kinds.
      kinds:
        - kas/ClientTrafficPolicy
        - kas/ServersTransport
    - verdict: covered
      rule: internal/gitlab/upgrade.waitJob
      reason: An upgrade runs the chart's Job in place of our own wait, without the default deadline.
      values:
        - gitlab.migrations.batchedBackgroundMigrationsCheck
        - gitlab.migrations.batchedBackgroundMigrationsCheck.activeDeadlineSeconds
        - gitlab.migrations.batchedBackgroundMigrationsCheck.enabled
    - verdict: covered
      rule: internal/gitlabchart.checkLostCertificates
      reason: Removing the name leaves the Gateway's listeners without a certificate.
      values:
        - gatewayApiResources.gateway.tls
        - gatewayApiResources.gateway.tls.secretName
    - verdict: covered
      rule: internal/gitlabchart.checkMountedSecrets
      reason: Praefect mounts this Secret, and does not start without it and its keys.
      values:
        - global.praefect.psql.ssl
        - global.praefect.psql.ssl.clientCertificate
        - global.praefect.psql.ssl.clientKey
        - global.praefect.psql.ssl.secret
        - global.praefect.psql.ssl.serverCA
    - verdict: covered
      rule: internal/runtime/boundary.checkEnvoyProxy
      reason: They choose the program that Envoy Gateway runs in its own namespace.
      values:
        - gatewayApiResources.envoy.proxySpec.provider.kubernetes.**.container
        - gatewayApiResources.envoy.proxySpec.provider.kubernetes.**.container.image
        - gatewayApiResources.envoy.proxySpec.provider.kubernetes.**.container.imageRepository
    - verdict: covered
      rule: internal/gitlabchart.checkEscapedSlashes
      reason: On GitLab's listener, this policy could win over the policy that keeps API paths intact.
      values: [gitlab.kas.clientTrafficPolicy.spec.targetRefs]
    - verdict: covered
      rule: internal/chartcheck.removalNotices
      reason: The notice about the local switch for the gRPC Ingress of KAS gets ValueDeprecated.
      warnings: [gitlab/a1d09c54d39b]
    - verdict: uncovered
      reason: With false, the chart accepts Ingresses that serve no "/", and our checks count any path as a route.
      values: [gitlab.webservice.ingress.requireBasePath]
    - verdict: uncovered
      reason: A lower count probably strands the audit events that wait in the other partitions of NATS.
      values: [global.appConfig.nats.drainPartitionCount]
    - verdict: uncovered
      reason: >-
        A mirror of the bundled Envoy's image keeps an insecure tag. The operator refuses that value, but under Flux
        and Argo CD we do not repeat the warning.
      warnings: [gitlab/b64f33fbea16]
    - verdict: harmless
      reason: The Runner's former name for its image still works.
      warnings: [gitlab-runner/0377690dbdbc]
    - verdict: harmless
      reason: The user's own retries, resources and script for the wait Job, as for the migrations Job.
      values:
        - gitlab.migrations.batchedBackgroundMigrationsCheck.backoffLimit
        - gitlab.migrations.batchedBackgroundMigrationsCheck.resources**
        - gitlab.migrations.batchedBackgroundMigrationsCheck.scriptTpl
    - verdict: harmless
      reason: They decide whether agents can use gRPC. The route for WebSockets stays.
      values:
        - gitlab.kas.clientTrafficPolicy
        - gitlab.kas.clientTrafficPolicy.spec
        - gitlab.kas.clientTrafficPolicy.spec.tls
        - gitlab.kas.clientTrafficPolicy.spec.tls.alpnProtocols
        - gitlab.kas.service.appProtocol
        - global.kas.ingress
        - global.kas.ingress.grpc
        - global.kas.ingress.grpc.enabled
    - verdict: harmless
      reason: They say which proxies OpenBao trusts for a client's address. Nothing is stored, and a revert undoes it.
      values:
        - openbao.config.xForwardedFor
        - openbao.config.xForwardedFor.authorizedAddrs
        - openbao.config.xForwardedFor.hopSkips
        - openbao.config.xForwardedFor.rejectNotAuthorized
        - openbao.config.xForwardedFor.rejectNotPresent
    - verdict: harmless
      reason: Mail stays on unless the user writes false.
      values: [global.email.enabled]
    - verdict: harmless
      reason: GitLab publishes to no more partitions than it drains.
      values: [global.appConfig.nats.publishPartitionCount]
    - verdict: harmless
      reason: The image, a probe and labels of the Runner.
      values:
        - gitlab-runner.image.repository
        - gitlab-runner.livenessProbe.enabled
        - gitlab-runner.sessionServer.labels
    - verdict: artifact
      reason: The list of Secrets, a Gateway's reference and Webservice's deployments are read back from a text.
      values:
        - "**.*.generators**"
        - "**.key.*.name"
        - "**.secret.*.name"
        - "**.tokenIssuer.*.name"
        - shared-secrets.env.*.name
        - gitlab.kas.gatewayRoute.**.*.namespace
        - gitlab.webservice.**.service.trafficDistribution
        - global.common.labels.service.trafficDistribution
    - verdict: harmless
      reason: It makes a Service prefer nearby pods.
      values: ["**.trafficDistribution"]

- chart: 10.6.5
  entries:
    - verdict: covered
      rule: internal/gitlabchart.checkMountedSecrets
      reason: Webservice mounts these public keys, and does not start without them.
      values:
        - global.appConfig.incomingEmail.publicKeyFiles
        - global.appConfig.incomingEmail.publicKeyFiles.keys
        - global.appConfig.incomingEmail.publicKeyFiles.secret
        - global.appConfig.serviceDeskEmail.publicKeyFiles
        - global.appConfig.serviceDeskEmail.publicKeyFiles.keys
        - global.appConfig.serviceDeskEmail.publicKeyFiles.secret
        - global.appConfig.orgMover
        - global.appConfig.orgMover.publicKeys
        - global.appConfig.orgMover.publicKeys.*.key
        - global.appConfig.orgMover.publicKeys.*.secret
    - verdict: covered
      rule: internal/gitlabchart.checkMountedSecrets
      reason: Older references to the Secrets of each Redis, which the analysis sees by name from this chart on.
      values:
        - global.redis.**.password.key
        - global.redis.**.password.secret
        - global.redis.**.redisTLS.caFile.secret
        - global.redis.**.redisTLS.cert.secret
        - global.redis.**.redisTLS.key.secret
    - verdict: covered
      rule: internal/gitlabchart.checkEscapedSlashes
      reason: The chart now has a default policy for the whole Gateway, which must not win on GitLab's listener.
      values:
        - gatewayApiResources.envoy.clientTrafficPolicySpec.headers
        - gatewayApiResources.envoy.clientTrafficPolicySpec.headers.host
        - gatewayApiResources.envoy.clientTrafficPolicySpec.headers.host.stripTrailingHostDot
    - verdict: covered
      rule: internal/runtime/boundary.envoyProxy
      reason: The operator applies only known fields of an EnvoyProxy, and these are now defaults.
      values:
        - gatewayApiResources.envoy.proxySpec.shutdown
        - gatewayApiResources.envoy.proxySpec.shutdown.drainTimeout
    - verdict: uncovered
      reason: >-
        Another port, or plain HTTP on port 443, cuts off every client unless a load balancer in front expects it.
        No check can see that load balancer, and the edit gets no finding.
      values:
        - gatewayApiResources.gateway.port
        - global.gatewayApi.externalTlsTermination
    - verdict: uncovered
      reason: >-
        Without an fsGroup, Rails pods cannot read PostgreSQL's client key from this chart on. We do not repeat the
        warning. The chart's defaults have an fsGroup, and OpenShift assigns one.
      warnings: [gitlab/8b247d8f11a8]
    - verdict: harmless
      reason: The older notice about Praefect's support, reworded, and OpenBao's hints on its address.
      warnings: [gitlab/9b53cbb1e348, openbao/6cabdcd28939]
    - verdict: harmless
      reason: The chart generates these signing keys under any name, and does not mark them as persistent.
      values:
        - global.appConfig.servicePing
        - global.appConfig.servicePing.jwtSecret
        - global.appConfig.servicePing.jwtSecret.key
        - global.appConfig.servicePing.jwtSecret.secret
    - verdict: harmless
      reason: A user name without its password. The preflight reports any Redis behind Sentinel as unchecked.
      values: [global.redis.sentinelAuth.username]
    - verdict: harmless
      reason: A proxy in front of the same storage, which Rails uses only with a feature flag of GitLab.com.
      values: [global.gitaly.external.*.gitwayAddress]
    - verdict: harmless
      reason: The name appears only in OpenBao's metrics and status, and the limit only bounds its connections.
      values:
        - openbao.config.clusterName
        - openbao.config.storage.postgresql.transactionMaxParallel
    - verdict: harmless
      reason: Older values, which the chart now also reads to refuse a mistake or to add a header.
      values:
        - gatewayApiResources.gateway.listeners.*.protocol
        - gitlab.webservice.extraIngress.apiVersion
        - gitlab.webservice.ingress.apiVersion
        - gitlab.gitlab-pages.gatewayRoute.filters.*.**
        - gitlab.kas.gatewayRoute.filters.*.**
        - registry.gatewayRoute.filters.*.**
        - gitlab-runner.podAnnotations.prometheus.io/port
        - gitlab-runner.podAnnotations.prometheus.io/scrape
        - gitlab-runner.rbac.rules.*.nonResourceURLs
        - gitlab-runner.rbac.rules.*.resourceNames
    - verdict: harmless
      reason: They tune the traffic to KAS and Webservice. A revert restores it.
      values:
        - gitlab.kas.clientTrafficPolicy.spec.headers**
        - gitlab.kas.gatewayRoute.workspacesSectionName
        - gitlab.kas.service.externalTrafficPolicy
        - gitlab.webservice.backendTrafficPolicy.spec.timeout.http.connectionIdleTimeout
    - verdict: harmless
      reason: Metrics, user namespaces for the Runner, and how the kubelet labels a volume for SELinux.
      values:
        - gitlab.gitlab-exporter.probeGeo
        - gitlab-runner.metrics.prometheusAnnotations
        - gitlab-runner.metrics.prometheusAnnotations.enabled
        - gitlab-runner.hostUsers
        - gitlab-runner.runners.hostUsers
        - gitlab-runner.runners.hostUsersOverwriteAllowed
        - "**.securityContext.seLinuxChangePolicy"
    - verdict: artifact
      reason: One helper serves the top chart and the AI gateway, and the analysis applies both branches to both.
      values: ["ai-gateway.ai-gateway**"]
    - verdict: artifact
      reason: Parts of a split text, and keys of documents that are read back from a text.
      values:
        - "**._0"
        - "**._1"
        - ai-gateway.**.*.generators**
        - ai-gateway.**.key.*.name
        - ai-gateway.**.secret.*.name
        - gitlab.webservice.**.gatewayRoute.rules.*.filters.*.**
        - global.common.labels.gatewayRoute.rules.*.filters.*.**
        - openbao.gatewayRoute.**.*.name
        - openbao.gatewayRoute.**.*.namespace
        - openbao.gatewayRoute.**.*.sectionName

- chart: 10.7.0
  entries:
    - verdict: covered
      rule: internal/gitlabchart/binding.GitalyFolder
      reason: It points Gitaly to another folder, and nothing moves the repositories.
      values: [gitlab.gitaly.storagePathFormat]
    - verdict: covered
      rule: internal/gitlabchart/binding.Bucket
      reason: GitLab does not find its objects in another bucket.
      values:
        - global.appConfig.duoSessionCapsules
        - global.appConfig.duoSessionCapsules.bucket
    - verdict: covered
      rule: internal/gitlabchart/binding.ObjectStore
      reason: Another connection may lead to another store.
      values:
        - global.appConfig.duoSessionCapsules.connection
        - global.appConfig.duoSessionCapsules.connection.key
        - global.appConfig.duoSessionCapsules.connection.secret
    - verdict: covered
      rule: internal/gitlab/upgrade.TestBackupListsSessionCapsulesAsMissingIfTheyAreEnabled
      reason: The chart's backup leaves this bucket out.
      values: [global.appConfig.duoSessionCapsules.enabled]
    - verdict: covered
      rule: internal/gitlab/upgrade.preflightScript
      reason: The preflight has no token, and reports such a Redis as unchecked. The values are no credentials.
      values:
        - global.redis.**credentialsProvider
        - global.redis.**credentialsProvider.azure
        - global.redis.**credentialsProvider.azure.authType
        - global.redis.**credentialsProvider.clientId
        - global.redis.**credentialsProvider.enabled
        - global.redis.**credentialsProvider.objectId
        - global.redis.**credentialsProvider.provider
        - global.redis.**credentialsProvider.resource
        - global.redis.**credentialsProvider.scope
    - verdict: covered
      rule: internal/gitlabchart.checkMountedSecrets
      reason: The login for LDAP can now come from a Secret, which Rails pods mount. Users keep their identities.
      values:
        - global.appConfig.ldap.servers.*.bind_dn
        - global.appConfig.ldap.servers.*.bind_dn.key
        - global.appConfig.ldap.servers.*.bind_dn.secret
    - verdict: covered
      rule: internal/gitlabchart/binding.RegistryMetadata
      reason: Turning the registry's database off again hides the images that were pushed since.
      warnings: [gitlab/f4fad3316628]
    - verdict: uncovered
      reason: >-
        The AI gateway's former Service goes away with false, and in the next minor of that subchart, while GitLab's
        settings may still name it. We do not read the notes of subcharts, and so do not repeat the notice.
      values:
        - ai-gateway.legacyService
        - ai-gateway.legacyService.enabled
      warnings: [ai-gateway/4a918d1d1947]
    - verdict: harmless
      reason: The registry's metadata in object storage still works, and no removal is announced.
      warnings: [gitlab/90e73bba53b1]
    - verdict: harmless
      reason: Hints on how to reach the AI gateway and Zoekt.
      warnings:
        - ai-gateway/1240dd622519
        - gitlab-zoekt/519607d07058
        - gitlab-zoekt/5fe3799012d8
        - gitlab-zoekt/cdb4ee2aea69
    - verdict: harmless
      reason: They say how objects are downloaded and how new ones are encrypted. This bucket takes no CDN.
      values:
        - global.appConfig.duoSessionCapsules.allowed_download_modes
        - global.appConfig.duoSessionCapsules.cdn
        - global.appConfig.duoSessionCapsules.cdn.key
        - global.appConfig.duoSessionCapsules.cdn.secret
        - global.appConfig.duoSessionCapsules.proxy_download
        - global.appConfig.duoSessionCapsules.storage_options
        - global.appConfig.duoSessionCapsules.storage_options.server_side_encryption
        - global.appConfig.duoSessionCapsules.storage_options.server_side_encryption_kms_key_id
    - verdict: harmless
      reason: Static files of another version, in a volume of the pod. That image does not count as a pinned version.
      values: ["gitlab.webservice.workhorse.altAssets**"]
    - verdict: harmless
      reason: It overrides the global mode for the same database, and only if the user writes it.
      values: [gitlab.praefect.psql.sslMode]
    - verdict: harmless
      reason: Lists of hosts and of embedded sites that the user trusts. They hold no credential.
      values:
        - gitlab.webservice.workhorse.trustedForwardedHosts
        - global.appConfig.iframeProviders
    - verdict: harmless
      reason: The chart reads it only to refuse a combination.
      values: [global.redis.kas.cluster]
    - verdict: harmless
      reason: Zoekt's addresses and folders. Its index can be built again from the repositories.
      values:
        - gitlab-zoekt.clusterDomain
        - gitlab-zoekt.**.environment.GITLAB_ZOEKT_INDEX_DIR
        - gitlab-zoekt.**.environment.GITLAB_ZOEKT_SECRET_PATH
        - gitlab-zoekt.**.environment.PORT
        - gitlab-zoekt.indexer.environment.GITLAB_ZOEKT_SEARCH_URL
        - gitlab-zoekt.indexer.environment.GITLAB_ZOEKT_SELF_URL
    - verdict: harmless
      reason: Probes, and the pace of a rollout.
      values:
        - ai-gateway.duoWorkflow.**Probe**
        - gitlab-zoekt.**Probe
        - gitlab.praefect.statefulset.**Probe**
        - gitlab.gitaly.statefulset.minReadySeconds
    - verdict: harmless
      reason: The size of the Duo Workflow service, which keeps no data.
      values:
        - ai-gateway.duoWorkflow.autoscaling
        - ai-gateway.duoWorkflow.replicaCount
        - ai-gateway.duoWorkflow.resources
    - verdict: harmless
      reason: An older default that no template names.
      values: [ai-gateway.duoWorkflow.host]
    - verdict: harmless
      reason: They choose the Service that offers metrics. The ports for SSH and Pages stay.
      values:
        - gitlab.gitlab-pages.service.metrics.externalTrafficPolicy
        - gitlab.gitlab-pages.service.metrics.type
        - gitlab.gitlab-shell.service.metrics**
        - gitlab.gitlab-shell.service.renderMetricsPort
    - verdict: harmless
      reason: Tokens for Praefect and two CronJobs. Our backup copies the toolbox's Deployment instead.
      values:
        - gitlab.praefect.serviceAccount.automountServiceAccountToken
        - gitlab.toolbox.backups.cron.automountServiceAccountToken
        - gitlab.toolbox.databaseReindex.cron.automountServiceAccountToken
    - verdict: artifact
      reason: The analysis does not tell the items of a list apart, and applies each key to all of them.
      values:
        - ai-gateway.autoscaling.autoscaling**
        - ai-gateway.autoscaling.labels
        - ai-gateway.autoscaling.name
        - ai-gateway.fullnameOverride.**
        - ai-gateway.image.tag.**
        - ai-gateway.nameOverride.**
        - gitlab-zoekt.**.environment./**
        - gitlab-zoekt.**.listen.port.PORT
    - verdict: artifact
      reason: The settings of a Redis are copied in one loop, so each seems to have the keys of credentialsProvider.
      values:
        - global.redis.**database.**
        - global.redis.**host.**
        - global.redis.**port.**
        - global.redis.**scheme.**
        - global.redis.**user.**
    - verdict: artifact
      reason: A part of a split text, and Webservice's deployments, which are read back from a text.
      values:
        - gitlab-zoekt.gateway.dnsResolver._1
        - gitlab.webservice.**.workhorse.altAssets**
        - global.common.labels.workhorse.altAssets**
