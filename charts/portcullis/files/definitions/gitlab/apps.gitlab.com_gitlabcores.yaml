---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: gitlabcores.apps.gitlab.com
spec:
  group: apps.gitlab.com
  names:
    categories:
    - gitlab
    kind: GitLabCore
    listKind: GitLabCoreList
    plural: gitlabcores
    shortNames:
    - glc
    singular: gitlabcore
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.phase
      name: STATUS
      type: string
    - jsonPath: .status.version
      name: VERSION
      type: string
    - jsonPath: .status.targetVersion
      name: TARGET
      type: string
    - jsonPath: .status.upgrade.step
      name: STEP
      type: string
    - jsonPath: .status.gitlabVersion
      name: GITLAB
      type: string
    - jsonPath: .spec.suspend
      name: SUSPENDED
      type: boolean
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: REASON
      type: string
    - jsonPath: .status.conditions[?(@.type=="ConfigWarning")].reason
      name: WARNING
      priority: 1
      type: string
    - jsonPath: .status.interruption.outage
      name: OUTAGE
      type: string
    name: v2alpha1
    schema:
      openAPIV3Schema:
        description: GitLabCore declares one GitLab instance. Its name is the release
          name of the chart, hence the bound of 53 characters.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: Spec is the desired state of the instance.
            properties:
              adoptHelmRelease:
                description: |-
                  AdoptHelmRelease takes over the objects of the Helm release that has the name and the namespace of this resource.
                  Once they are applied, the operator makes Helm forget the release.
                type: boolean
              certificates:
                description: Certificates is refused. Write chart.values.global.certificates.customCAs
                  instead.
                type: object
                x-kubernetes-preserve-unknown-fields: true
                x-kubernetes-validations:
                - message: 'belongs to a newer revision of this API; list the authorities
                    in spec.chart.values.global.certificates.customCAs instead, each
                    as secret: NAME or configMap: NAME'
                  rule: "false"
              chart:
                description: |-
                  Chart holds free-form chart values. They win over every structured field, and the Operator's overrides over them.
                  Unlike with Helm, the container registry and the Gateway API start off. To print the effective values and the origin
                  of each, run portcullis values --origins.
                properties:
                  values:
                    description: |-
                      Values are merged over the structured fields and over ValuesFrom, as Helm merges value files.
                      To complete their keys in an editor, use the JSON schema that `portcullis schema --pull -f FILE` prints.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  valuesFrom:
                    description: |-
                      ValuesFrom lists ConfigMaps and Secrets whose values are merged in order, a later entry over an earlier one, all
                      of them under Values.
                    items:
                      description: |-
                        ValuesReference names a ConfigMap or a Secret of the resource's namespace whose key holds chart values as YAML. A
                        ConfigMap must have the label operator.gitlab.com/config-source: "true", a Secret the annotation of the same name, so
                        that who may write the resource cannot read others through it. With the label, changes of a Secret take effect at once,
                        without it within 30 seconds.
                      properties:
                        kind:
                          description: 'Kind of the object: ConfigMap or Secret.'
                          enum:
                          - ConfigMap
                          - Secret
                          type: string
                        name:
                          description: Name of the object, in the namespace of the
                            resource.
                          maxLength: 253
                          type: string
                        optional:
                          description: |-
                            Optional says that a missing object or key counts as no values. An object that exists without the label or
                            annotation that allows reading it is still reported.
                          type: boolean
                        valuesKey:
                          description: ValuesKey is the key that holds the values.
                            Absent means values.yaml.
                          maxLength: 253
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                      x-kubernetes-validations:
                      - fieldPath: .name
                        message: 'must be the name of a ConfigMap or a Secret: lower-case
                          letters, digits, dashes and dots'
                        rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                      - fieldPath: .valuesKey
                        message: 'must be a key of a ConfigMap or a Secret: letters,
                          digits, dashes, underscores and dots'
                        rule: '!has(self.valuesKey) || self.valuesKey.matches(''^[-._a-zA-Z0-9]+$'')'
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              clickhouse:
                description: ClickHouse is the ClickHouse server GitLab keeps its
                  analytics in.
                properties:
                  database:
                    description: Database name.
                    maxLength: 253
                    minLength: 1
                    type: string
                  passwordSecretRef:
                    description: PasswordSecretRef names the Secret key that holds
                      the password.
                    properties:
                      key:
                        description: Key inside the Secret.
                        maxLength: 253
                        type: string
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        type: string
                    required:
                    - key
                    - name
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .name
                      message: 'must be the name of a Secret: lower-case letters,
                        digits, dashes and dots'
                      rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    - fieldPath: .key
                      message: 'must be a key of a Secret: letters, digits, dashes,
                        underscores and dots'
                      rule: self.key.matches('^[-._a-zA-Z0-9]+$')
                  url:
                    description: URL of the HTTP interface, such as http://clickhouse.example.com:8123.
                      It holds no user and no password.
                    maxLength: 2048
                    type: string
                    x-kubernetes-validations:
                    - message: must be the http:// or https:// address of ClickHouse's
                        HTTP interface, such as http://clickhouse.example.com:8123
                      rule: self.matches('^https?://[^/?#]')
                    - message: 'must hold no user and no password: they belong into
                        username and passwordSecretRef'
                      rule: '!self.matches(''^[^/]*//[^/?#]*@'')'
                  username:
                    description: Username of the ClickHouse user.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - database
                - passwordSecretRef
                - url
                - username
                type: object
              components:
                description: Components is refused. Write what stands below components.openbao
                  as openbao instead.
                type: object
                x-kubernetes-preserve-unknown-fields: true
                x-kubernetes-validations:
                - message: belongs to a newer revision of this API; move components.openbao
                    to spec.openbao, and set other components in spec.chart.values
                  rule: "false"
              domain:
                description: 'Domain is refused. Write hostname: gitlab.DOMAIN instead.'
                type: string
                x-kubernetes-validations:
                - message: 'belongs to a newer revision of this API; write spec.hostname:
                    gitlab.DOMAIN instead'
                  rule: "false"
              edition:
                description: Edition is ce or ee. Absent means ee.
                enum:
                - ce
                - ee
                type: string
              hostname:
                description: Hostname is the address GitLab is served at. The sibling
                  hosts (registry, kas) live beside it in its domain.
                maxLength: 253
                type: string
                x-kubernetes-validations:
                - message: must be a lower-case DNS name of at least two labels, such
                    as gitlab.example.com, without scheme, port or path
                  rule: self.matches('^([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?[.])+[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$')
              license:
                description: License activates paid features of the ee edition.
                properties:
                  secretRef:
                    description: SecretRef names the Secret key that holds the license.
                    properties:
                      key:
                        description: Key inside the Secret.
                        maxLength: 253
                        type: string
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        type: string
                    required:
                    - key
                    - name
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .name
                      message: 'must be the name of a Secret: lower-case letters,
                        digits, dashes and dots'
                      rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    - fieldPath: .key
                      message: 'must be a key of a Secret: letters, digits, dashes,
                        underscores and dots'
                      rule: self.key.matches('^[-._a-zA-Z0-9]+$')
                required:
                - secretRef
                type: object
              networking:
                description: Networking selects at most one Gateway API mode.
                properties:
                  envoyGatewayController:
                    description: |-
                      EnvoyGatewayController provisions a GatewayClass of its own for a running Envoy Gateway, and a Gateway on it.
                      Needs chart 10.4.0 or later.
                    properties:
                      certManager:
                        description: CertManager names the issuer of the Gateway's
                          certificates.
                        properties:
                          issuerRef:
                            description: IssuerRef names the issuer. It becomes an
                              annotation of the Gateway.
                            properties:
                              group:
                                description: Group of the issuer. Only cert-manager.io
                                  is known. Absent means cert-manager.io.
                                enum:
                                - cert-manager.io
                                type: string
                              kind:
                                description: 'Kind of the issuer: Issuer or ClusterIssuer.
                                  Absent means Issuer.'
                                enum:
                                - Issuer
                                - ClusterIssuer
                                type: string
                              name:
                                description: Name of the issuer.
                                maxLength: 253
                                type: string
                            required:
                            - name
                            type: object
                            x-kubernetes-validations:
                            - fieldPath: .name
                              message: 'must be the name of an issuer: lower-case
                                letters, digits, dashes and dots'
                              rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                        required:
                        - issuerRef
                        type: object
                      controllerName:
                        description: |-
                          ControllerName is the name the Envoy Gateway answers to. It cannot change while the mode is in use, because a
                          GatewayClass cannot change its controller.
                        maxLength: 253
                        type: string
                        x-kubernetes-validations:
                        - message: 'cannot change once it is set: a GatewayClass keeps
                            its controller'
                          rule: self == oldSelf
                        - message: must be a domain and a path, such as gateway.envoyproxy.io/gatewayclass-controller
                          rule: self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/[-A-Za-z0-9/._~%!$&()*+,;=:]+$')
                    required:
                    - controllerName
                    type: object
                  gateway:
                    description: Gateway binds the routes to a Gateway that exists.
                    properties:
                      configureEnvoy:
                        description: ConfigureEnvoy adds the Envoy extension objects,
                          for a Gateway that an Envoy Gateway serves.
                        type: boolean
                      name:
                        description: Name of the Gateway.
                        maxLength: 253
                        type: string
                      namespace:
                        description: Namespace of the Gateway. Absent means the namespace
                          of the resource.
                        maxLength: 63
                        type: string
                    required:
                    - name
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .name
                      message: 'must be the name of a Gateway: lower-case letters,
                        digits, dashes and dots'
                      rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    - fieldPath: .namespace
                      message: 'must be the name of a namespace: lower-case letters,
                        digits and dashes'
                      rule: '!has(self.__namespace__) || self.__namespace__.matches(''^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'')'
                  gatewayClass:
                    description: GatewayClass provisions a Gateway on a GatewayClass
                      that exists. Needs chart 10.4.0 or later.
                    properties:
                      certManager:
                        description: CertManager names the issuer of the Gateway's
                          certificates.
                        properties:
                          issuerRef:
                            description: IssuerRef names the issuer. It becomes an
                              annotation of the Gateway.
                            properties:
                              group:
                                description: Group of the issuer. Only cert-manager.io
                                  is known. Absent means cert-manager.io.
                                enum:
                                - cert-manager.io
                                type: string
                              kind:
                                description: 'Kind of the issuer: Issuer or ClusterIssuer.
                                  Absent means Issuer.'
                                enum:
                                - Issuer
                                - ClusterIssuer
                                type: string
                              name:
                                description: Name of the issuer.
                                maxLength: 253
                                type: string
                            required:
                            - name
                            type: object
                            x-kubernetes-validations:
                            - fieldPath: .name
                              message: 'must be the name of an issuer: lower-case
                                letters, digits, dashes and dots'
                              rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                        required:
                        - issuerRef
                        type: object
                      configureEnvoy:
                        description: ConfigureEnvoy adds the Envoy extension objects,
                          for a class that an Envoy Gateway serves.
                        type: boolean
                      name:
                        description: Name of the GatewayClass.
                        maxLength: 253
                        type: string
                    required:
                    - name
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .name
                      message: 'must be the name of a GatewayClass: lower-case letters,
                        digits, dashes and dots'
                      rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                type: object
                x-kubernetes-validations:
                - message: 'envoyGatewayController, gatewayClass and gateway exclude
                    each other: keep one of them'
                  rule: '[has(self.envoyGatewayController), has(self.gatewayClass),
                    has(self.gateway)].filter(set, set).size() <= 1'
              objectStorage:
                description: ObjectStorage turns the consolidated object storage on.
                properties:
                  connectionSecretRef:
                    description: |-
                      ConnectionSecretRef names the Secret key that holds endpoint, region and credentials in the chart's connection
                      format.
                    properties:
                      key:
                        description: Key inside the Secret.
                        maxLength: 253
                        type: string
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        type: string
                    required:
                    - key
                    - name
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .name
                      message: 'must be the name of a Secret: lower-case letters,
                        digits, dashes and dots'
                      rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    - fieldPath: .key
                      message: 'must be a key of a Secret: letters, digits, dashes,
                        underscores and dots'
                      rule: self.key.matches('^[-._a-zA-Z0-9]+$')
                required:
                - connectionSecretRef
                type: object
              onSecretChange:
                description: |-
                  OnSecretChange says what happens when a Secret that running pods use has changed: Report sets the condition
                  RestartRequired, and Restart also restarts their workloads. Absent means Report.
                enum:
                - Report
                - Restart
                type: string
              openbao:
                description: OpenBao backs the GitLab Secret Manager with an OpenBao
                  instance.
                properties:
                  postgresql:
                    description: PostgreSQL is the database of OpenBao. It inherits
                      nothing from the database of GitLab.
                    properties:
                      database:
                        description: Database name.
                        maxLength: 63
                        minLength: 1
                        type: string
                      host:
                        description: Host of the server.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: must be a host name or an IP address, without scheme,
                            port or path; the port has a field of its own
                          rule: self.matches('^([^][/:@?#[:space:]]*|[[]?[0-9a-fA-F.]*:[0-9a-fA-F:.]*:[0-9a-fA-F:.]*[]]?)$')
                      passwordSecretRef:
                        description: PasswordSecretRef names the Secret key that holds
                          the password.
                        properties:
                          key:
                            description: Key inside the Secret.
                            maxLength: 253
                            type: string
                          name:
                            description: Name of the Secret.
                            maxLength: 253
                            type: string
                        required:
                        - key
                        - name
                        type: object
                        x-kubernetes-validations:
                        - fieldPath: .name
                          message: 'must be the name of a Secret: lower-case letters,
                            digits, dashes and dots'
                          rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                        - fieldPath: .key
                          message: 'must be a key of a Secret: letters, digits, dashes,
                            underscores and dots'
                          rule: self.key.matches('^[-._a-zA-Z0-9]+$')
                      port:
                        description: Port of the server.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      username:
                        description: Username of the database role.
                        maxLength: 63
                        minLength: 1
                        type: string
                    required:
                    - host
                    - passwordSecretRef
                    type: object
                  serviceAccount:
                    description: ServiceAccount is the one the OpenBao pod runs as.
                      An administrator creates it, with its Role.
                    properties:
                      name:
                        description: Name of the ServiceAccount.
                        maxLength: 253
                        type: string
                    required:
                    - name
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .name
                      message: 'must be the name of a ServiceAccount: lower-case letters,
                        digits, dashes and dots'
                      rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                required:
                - postgresql
                - serviceAccount
                type: object
              orbitRef:
                description: |-
                  OrbitRef names the Orbit of this namespace that GitLab talks to. Without a reported endpoint nothing is
                  configured; the instance never waits for it.
                properties:
                  name:
                    description: Name of the Orbit.
                    maxLength: 253
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - fieldPath: .name
                  message: 'must be the name of an Orbit: lower-case letters, digits,
                    dashes and dots'
                  rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
              postgresql:
                description: |-
                  PostgreSQL is the database server of GitLab. Port, database and user are global.psql.port, database and username in
                  spec.chart.values.
                properties:
                  host:
                    description: Host of the server.
                    maxLength: 253
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: must be a host name or an IP address, without scheme,
                        port or path; set the port with global.psql.port or global.redis.port
                        in spec.chart.values
                      rule: self.matches('^([^][/:@?#[:space:]]*|[[]?[0-9a-fA-F.]*:[0-9a-fA-F:.]*:[0-9a-fA-F:.]*[]]?)$')
                  passwordSecretRef:
                    description: PasswordSecretRef names the Secret key that holds
                      the password.
                    properties:
                      key:
                        description: Key inside the Secret.
                        maxLength: 253
                        type: string
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        type: string
                    required:
                    - key
                    - name
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .name
                      message: 'must be the name of a Secret: lower-case letters,
                        digits, dashes and dots'
                      rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    - fieldPath: .key
                      message: 'must be a key of a Secret: letters, digits, dashes,
                        underscores and dots'
                      rule: self.key.matches('^[-._a-zA-Z0-9]+$')
                required:
                - host
                - passwordSecretRef
                type: object
              redis:
                description: |-
                  Redis is the Redis or Valkey server of GitLab. For one without a password, leave this out and set global.redis.host and
                  global.redis.auth.enabled: false in spec.chart.values.
                properties:
                  host:
                    description: Host of the server.
                    maxLength: 253
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: must be a host name or an IP address, without scheme,
                        port or path; set the port with global.psql.port or global.redis.port
                        in spec.chart.values
                      rule: self.matches('^([^][/:@?#[:space:]]*|[[]?[0-9a-fA-F.]*:[0-9a-fA-F:.]*:[0-9a-fA-F:.]*[]]?)$')
                  passwordSecretRef:
                    description: PasswordSecretRef names the Secret key that holds
                      the password.
                    properties:
                      key:
                        description: Key inside the Secret.
                        maxLength: 253
                        type: string
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        type: string
                    required:
                    - key
                    - name
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .name
                      message: 'must be the name of a Secret: lower-case letters,
                        digits, dashes and dots'
                      rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    - fieldPath: .key
                      message: 'must be a key of a Secret: letters, digits, dashes,
                        underscores and dots'
                      rule: self.key.matches('^[-._a-zA-Z0-9]+$')
                required:
                - host
                - passwordSecretRef
                type: object
              suspend:
                description: |-
                  Suspend stops the operator from changing the objects of this resource. Its status is still reported, and deleting it
                  still deletes them.
                type: boolean
              upgrade:
                description: Upgrade tunes how the Operator steps from one version
                  to the next.
                properties:
                  backup:
                    description: Backup backs GitLab up before the upgrade.
                    properties:
                      enabled:
                        description: Enabled makes the upgrade wait until the backup
                          has succeeded.
                        type: boolean
                      extraArgs:
                        description: ExtraArgs are passed to backup-utility, such
                          as ["--skip", "registry"].
                        items:
                          maxLength: 1024
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                    required:
                    - enabled
                    type: object
                  externalGitalyKeptAhead:
                    description: |-
                      ExternalGitalyKeptAhead declares that each Gitaly and Praefect outside the release is upgraded before this instance gets to
                      a new minor. Without it, such an upgrade waits until the annotation operator.gitlab.com/approve-upgrade names its chart version.
                    type: boolean
                  requireApproval:
                    description: RequireApproval makes each upgrade step wait until
                      the annotation operator.gitlab.com/approve-upgrade names its
                      chart version.
                    type: boolean
                  skipBatchedMigrationCheck:
                    description: |-
                      SkipBatchedMigrationCheck lets a step advance without waiting for the batched background migrations of the
                      version before. GitLab requires them complete, so leave it off except on development or test instances.
                    type: boolean
                  skipPreflight:
                    description: SkipPreflight begins each upgrade step without the
                      read-only Job that checks the new image, PostgreSQL and Redis.
                    type: boolean
                  window:
                    description: Window limits when an upgrade step may begin. Absent
                      means at any time.
                    properties:
                      duration:
                        description: 'Duration is how long it stays open, such as
                          4h or 90m: at least one minute.'
                        maxLength: 32
                        minLength: 1
                        type: string
                      schedule:
                        description: |-
                          Schedule says when the window opens, as a cron expression of five fields: "0 2 * * SAT". The weekday SAT#1 is the
                          first Saturday of the month, and SAT#L the last.
                        maxLength: 256
                        minLength: 1
                        type: string
                      timeZone:
                        description: TimeZone is the IANA time zone of the schedule,
                          such as Europe/Berlin. Absent means UTC.
                        maxLength: 64
                        type: string
                    required:
                    - duration
                    - schedule
                    type: object
                type: object
              version:
                description: Version chooses the chart version.
                example:
                  type: Static
                  version: 10.3.0
                properties:
                  major:
                    description: 'Major is the major that types Latest, Previous and
                      OldestSupported follow: 10.'
                    format: int32
                    minimum: 1
                    type: integer
                  minor:
                    description: 'Minor is the minor that type Patch follows, in quotes:
                      "10.4".'
                    maxLength: 21
                    type: string
                    x-kubernetes-validations:
                    - message: must be a major and a minor, such as "10.4"
                      rule: self.matches('^(0|[1-9][0-9]*)[.](0|[1-9][0-9]*)$')
                  type:
                    description: 'Type says how the version is chosen: Static, Patch,
                      Latest, Previous or OldestSupported.'
                    enum:
                    - Static
                    - Patch
                    - Latest
                    - Previous
                    - OldestSupported
                    type: string
                  version:
                    description: Version is the chart version of type Static, such
                      as 10.4.1. A pre-release is allowed here and nowhere else.
                    maxLength: 128
                    minLength: 1
                    type: string
                  versionRef:
                    description: VersionRef names the ConfigMap key that holds the
                      chart version of type Static.
                    properties:
                      key:
                        description: Key inside the ConfigMap.
                        maxLength: 253
                        type: string
                      kind:
                        description: Kind of the object. Only ConfigMap is known.
                        enum:
                        - ConfigMap
                        type: string
                      name:
                        description: Name of the ConfigMap.
                        maxLength: 253
                        type: string
                    required:
                    - key
                    - kind
                    - name
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .name
                      message: 'must be the name of a ConfigMap: lower-case letters,
                        digits, dashes and dots'
                      rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    - fieldPath: .key
                      message: 'must be a key of a ConfigMap: letters, digits, dashes,
                        underscores and dots'
                      rule: self.key.matches('^[-._a-zA-Z0-9]+$')
                required:
                - type
                type: object
                x-kubernetes-validations:
                - fieldPath: .version
                  message: type Static needs a version, or a versionRef to read it
                    from a ConfigMap
                  reason: FieldValueRequired
                  rule: self.type != 'Static' || has(self.version) || has(self.versionRef)
                - fieldPath: .versionRef
                  message: 'version and versionRef exclude each other: keep one of
                    them'
                  rule: '!has(self.version) || !has(self.versionRef)'
                - fieldPath: .version
                  message: version belongs to type Static
                  messageExpression: '''version belongs to type Static: remove it,
                    or change type '' + self.type + '' to Static'''
                  rule: '!(self.type in [''Patch'', ''Latest'', ''Previous'', ''OldestSupported''])
                    || !has(self.version)'
                - fieldPath: .versionRef
                  message: versionRef belongs to type Static
                  messageExpression: '''versionRef belongs to type Static: remove
                    it, or change type '' + self.type + '' to Static'''
                  rule: '!(self.type in [''Patch'', ''Latest'', ''Previous'', ''OldestSupported''])
                    || !has(self.versionRef)'
                - fieldPath: .minor
                  message: type Patch needs the minor it follows, such as "10.4"
                  reason: FieldValueRequired
                  rule: self.type != 'Patch' || has(self.minor)
                - fieldPath: .minor
                  message: minor belongs to type Patch
                  messageExpression: '''minor belongs to type Patch: remove it, or
                    change type '' + self.type + '' to Patch'''
                  rule: '!(self.type in [''Static'', ''Latest'', ''Previous'', ''OldestSupported''])
                    || !has(self.minor)'
                - fieldPath: .major
                  message: this type needs the major it follows, such as 10
                  messageExpression: '''type '' + self.type + '' needs the major it
                    follows, such as 10'''
                  reason: FieldValueRequired
                  rule: '!(self.type in [''Latest'', ''Previous'', ''OldestSupported''])
                    || has(self.major)'
                - fieldPath: .major
                  message: major belongs to the types Latest, Previous and OldestSupported
                  messageExpression: '''major belongs to the types Latest, Previous
                    and OldestSupported: remove it, or change type '' + self.type'
                  rule: '!(self.type in [''Static'', ''Patch'']) || !has(self.major)'
            required:
            - version
            type: object
          status:
            default:
              observedGeneration: -1
            description: Status is what the Operator did and found.
            properties:
              completedJobs:
                description: CompletedJobs are the Jobs of the release that have succeeded.
                  The reconciler does not create them again after they are deleted.
                items:
                  description: CompletedJob is a Job that has succeeded.
                  properties:
                    digest:
                      description: Digest identifies its rendered spec. Without it,
                        the name alone counts.
                      type: string
                    name:
                      description: Name is the name of the Job.
                      type: string
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              conditions:
                description: |-
                  Conditions are Ready, Initialized, Available and what else the kind has, with Reconciling and Stalled while they
                  apply.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              effectiveValuesDigest:
                description: |-
                  EffectiveValuesDigest tells one set of effective values from another. It is built over references and their
                  resource versions where Secrets are involved, never over their content.
                type: string
              gitlabSecretsMissing:
                description: |-
                  GitLabSecretsMissing says that the last reconcile found the GitLabSecrets of the release deleted. That deletion accepts no
                  later loss of keys. The reconciler reads it back.
                type: boolean
              gitlabVersion:
                description: |-
                  GitLabVersion is the version of GitLab, such as 19.4.1: the one the chart deploys, or the one of the instance an
                  add-on belongs to.
                type: string
              hooksGeneration:
                description: |-
                  HooksGeneration is the generation those hooks completed for; a failed reconcile resets it, so that they run again.
                  Waiting for a dependency does not.
                format: int64
                type: integer
              hooksValuesDigest:
                description: |-
                  HooksValuesDigest is the effectiveValuesDigest that the hooks of a GitLabCore completed for. Other values run them again, also
                  if they come from valuesFrom.
                type: string
              hooksVersion:
                description: HooksVersion is the chart version whose pre-install hooks
                  completed. The reconciler reads it back.
                type: string
              interruption:
                description: Interruption is set while a release that has served does
                  not serve.
                properties:
                  outage:
                    description: Outage says what is down, and why. It is absent during
                      an ordinary restart.
                    type: string
                  since:
                    description: Since is when the operator first saw it. It is absent
                      while a suspended release is scaled to zero.
                    format: date-time
                    type: string
                type: object
              lastAppliedDigest:
                description: |-
                  LastAppliedDigest identifies the content of the Secret NAME-last-applied, from which drift of the running version is corrected while a
                  change waits. The reconciler reads it back.
                type: string
              lastAttemptedVersion:
                description: |-
                  LastAttemptedVersion is the chart version that was begun to be applied last, whether or not all of it arrived. Its
                  migrations may have changed the database, so nothing below it is applied. It is written after the hooks and before the first object.
                type: string
              lastBackup:
                description: LastBackup is the last backup that was made before an
                  upgrade.
                properties:
                  archive:
                    description: Archive is the address of the archive in the object
                      store. It is absent where an earlier operator started the backup.
                    type: string
                  finishedAt:
                    description: FinishedAt is when the backup ended.
                    format: date-time
                    type: string
                  gitlabVersion:
                    description: GitLabVersion is the version of GitLab in that chart.
                    type: string
                  missing:
                    description: Missing is what the archive leaves out, such as artifacts.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  version:
                    description: Version is the chart version that made the archive
                      and can restore it.
                    type: string
                required:
                - finishedAt
                - version
                type: object
              lastHandledReconcileAt:
                description: LastHandledReconcileAt is the value of the annotation
                  reconcile.fluxcd.io/requestedAt that was last acted on.
                type: string
              newerPatch:
                description: |-
                  NewerPatch is the newest patch of the minor that a Static version belongs to. It is absent if the version is that patch, or if the
                  operator has no chart repository.
                properties:
                  gitlabVersion:
                    description: GitLabVersion is that of the GitLab in the chart.
                      It is absent if the repository does not list it.
                    type: string
                  version:
                    description: Version is that of the chart.
                    type: string
                required:
                - version
                type: object
              observedGeneration:
                description: ObservedGeneration is the last generation that was reconciled.
                format: int64
                type: integer
              phase:
                description: Phase is the one-word summary.
                enum:
                - Preparing
                - Running
                - Failed
                type: string
              policies:
                description: |-
                  Policies records how the ReleasePolicies evaluated the applied release, so that a rule added later is reported and does not
                  stop it.
                properties:
                  broken:
                    description: 'Broken are the rules that what is applied breaks,
                      each with the name of its policy: production/spec.validations[0].'
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: set
                  evaluated:
                    description: Evaluated are the policies that were evaluated, each
                      with what tells its states apart.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: set
                  offenders:
                    description: Offenders identifies, as RULE#DIGEST, each object
                      or value of the applied release that breaks a rule.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  refused:
                    description: Refused are the rules that keep the spec, or what
                      it refers to, from being applied.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: set
                required:
                - evaluated
                type: object
              rejectedVersion:
                description: RejectedVersion is a requested version that does not
                  render, or that the cluster refused in a dry run.
                type: string
              renderedKinds:
                description: |-
                  RenderedKinds lists what the release may own, as <apiVersion>/<Kind> in order. It is written before the first
                  object of a kind is applied, and a kind leaves it only after a clean list. The prune and the finalizer read it.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: set
              requestedVersion:
                description: |-
                  RequestedVersion is spec.version, such as "10.4.1" or "Patch 10.4". It is absent while values that may belong to it are not applied.
                  Changed values are postponed if spec.version differs from it, or if the upgrade would undo their effect. The reconciler reads it back.
                type: string
              serving:
                description: Serving says that every workload that users need serves,
                  also while a change is refused or rolls out.
                type: boolean
              skippedObjectsDigest:
                description: |-
                  SkippedObjectsDigest tells one list of rendered RBAC and CRDs, which an administrator creates, from another. It is
                  compared so that the warning about them comes once.
                type: string
              targetVersion:
                description: TargetVersion is the chart version the resource converges
                  to.
                type: string
              upgrade:
                description: Upgrade is the upgrade that is under way or waits to
                  begin, absent at other times. The reconciler reads it back.
                properties:
                  gitlabVersion:
                    description: GitLabVersion is the version of GitLab it deploys.
                    type: string
                  hop:
                    description: Hop is the number of the current upgrade step, from
                      1. Each chart version on the way to the target is one upgrade
                      step.
                    format: int32
                    type: integer
                  hops:
                    description: Hops is the number of upgrade steps.
                    format: int32
                    type: integer
                  nextWindow:
                    description: NextWindow is when the maintenance window opens next.
                      It is absent while the window is open, and once the upgrade
                      step has begun.
                    format: date-time
                    type: string
                  step:
                    description: Step is the current stage of the upgrade step.
                    enum:
                    - PreMigrations
                    - Rollout
                    - Migrations
                    - Restart
                    - BatchedMigrations
                    - Window
                    - Preflight
                    - Backup
                    type: string
                  stepStartedAt:
                    description: StepStartedAt is when the stage began.
                    format: date-time
                    type: string
                  valuesHeld:
                    description: ValuesHeld says that changed values are postponed
                      until the upgrade begins, because they came with the version
                      or are written for its chart.
                    type: boolean
                  version:
                    description: Version is the chart version that is being applied,
                      or that waits in the stages Window, Preflight and Backup.
                    type: string
                required:
                - hop
                - hops
                - step
                - stepStartedAt
                - version
                type: object
              upgradeHops:
                description: UpgradeHops lists the chart versions of the current or
                  last upgrade, with the start and end of each stage.
                items:
                  description: UpgradeHop is one chart version of an upgrade.
                  properties:
                    from:
                      description: From is the chart version that the upgrade step
                        starts from.
                      type: string
                    steps:
                      description: Steps lists the stages that were started, in order.
                        It is empty until the upgrade step starts.
                      items:
                        description: UpgradeStepRecord says when a step ran.
                        properties:
                          finishedAt:
                            description: FinishedAt is when it succeeded.
                            format: date-time
                            type: string
                          startedAt:
                            description: StartedAt is when it began.
                            format: date-time
                            type: string
                          step:
                            description: Step is the name of the stage.
                            enum:
                            - PreMigrations
                            - Rollout
                            - Migrations
                            - Restart
                            - BatchedMigrations
                            - Window
                            - Preflight
                            - Backup
                            type: string
                          warning:
                            description: Warning names what the preflight could not
                              check.
                            type: string
                        required:
                        - startedAt
                        - step
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    version:
                      description: Version is the chart version that it applies.
                      type: string
                  required:
                  - version
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              version:
                description: Version is the chart version that is applied.
                type: string
              writtenValuesDigest:
                description: |-
                  WrittenValuesDigest is effectiveValuesDigest without the operator's defaults, for a GitLabCore. Only a change of these values
                  can be postponed with a version.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - fieldPath: .metadata
          message: 'must be at most 53 characters of lower-case letters, digits and
            dashes, start with a letter and end with a letter or a digit: it becomes
            the release name and the prefix of every object'
          rule: has(self.status) || self.metadata.name.size() <= 53 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      status: {}
