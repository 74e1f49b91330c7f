---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: orbits.apps.gitlab.com
spec:
  group: apps.gitlab.com
  names:
    categories:
    - gitlab
    kind: Orbit
    listKind: OrbitList
    plural: orbits
    shortNames:
    - orb
    singular: orbit
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.gitlabRef.name
      name: GITLAB
      type: string
    - jsonPath: .spec.siphonRef.name
      name: SIPHON
      type: string
    - jsonPath: .status.phase
      name: STATUS
      type: string
    - jsonPath: .status.version
      name: VERSION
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
        description: |-
          Orbit declares the knowledge graph of one GitLab instance. Its name begins the name of every object of the release,
          hence the bound of 44 characters.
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
            description: Spec is the desired state of the knowledge graph.
            properties:
              adoptHelmRelease:
                description: |-
                  AdoptHelmRelease takes over the objects of the Helm release that has the name and the namespace of this resource.
                  Once they are applied, the operator makes Helm forget the release.
                type: boolean
              chart:
                description: Chart holds free-form chart values.
                properties:
                  values:
                    description: |-
                      Values are merged over the structured fields, as Helm merges value files.
                      To complete their keys in an editor, use the JSON schema that `portcullis schema --pull -f FILE` prints.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              datalake:
                description: Datalake holds the credentials of the database the Siphon
                  fills. Its host and its name follow from the Siphon.
                properties:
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
                  username:
                    description: Username of the ClickHouse user.
                    maxLength: 63
                    minLength: 1
                    type: string
                required:
                - passwordSecretRef
                - username
                type: object
              gitlabRef:
                description: GitLabRef names the GitLabCore the graph is built of.
                  Nothing renders before it is available.
                properties:
                  name:
                    description: Name of the GitLabCore.
                    maxLength: 253
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - fieldPath: .name
                  message: 'must be the name of a GitLabCore: lower-case letters,
                    digits, dashes and dots'
                  rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
              graph:
                description: Graph is the ClickHouse database the graph is kept in.
                properties:
                  database:
                    description: Database name.
                    maxLength: 63
                    minLength: 1
                    type: string
                  host:
                    description: Host of the server.
                    maxLength: 253
                    type: string
                    x-kubernetes-validations:
                    - message: must be a lower-case DNS name, such as clickhouse.example.com,
                        without scheme, port or path
                      rule: self.matches('^([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?[.])*[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$')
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
                    description: Port of ClickHouse's HTTP interface. Absent means
                      8123.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: 'must be the port of ClickHouse''s HTTP interface,
                        such as 8123: 9000 is its native protocol, which Orbit does
                        not speak'
                      rule: self != 9000
                  readPasswordSecretRef:
                    description: ReadPasswordSecretRef names the Secret key that holds
                      the password of ReadUsername.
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
                  readUsername:
                    description: ReadUsername of the ClickHouse user that queries
                      the graph. Absent means the one that writes it.
                    maxLength: 63
                    minLength: 1
                    type: string
                  ssl:
                    description: SSL speaks https to the server.
                    type: boolean
                  username:
                    description: Username of the ClickHouse user that writes the graph.
                    maxLength: 63
                    minLength: 1
                    type: string
                required:
                - database
                - host
                - passwordSecretRef
                - username
                type: object
                x-kubernetes-validations:
                - fieldPath: .readPasswordSecretRef
                  message: 'readUsername needs its password: set readPasswordSecretRef,
                    or remove readUsername'
                  reason: FieldValueRequired
                  rule: '!has(self.readUsername) || has(self.readPasswordSecretRef)'
                - fieldPath: .readUsername
                  message: 'readPasswordSecretRef needs its user: set readUsername,
                    or remove readPasswordSecretRef'
                  reason: FieldValueRequired
                  rule: '!has(self.readPasswordSecretRef) || has(self.readUsername)'
              jwtSecretRef:
                description: JWTSecretRef names the Secret key that holds the key
                  GitLab and Orbit sign their requests with.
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
                  message: 'must be the name of a Secret: lower-case letters, digits,
                    dashes and dots'
                  rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                - fieldPath: .key
                  message: 'must be a key of a Secret: letters, digits, dashes, underscores
                    and dots'
                  rule: self.key.matches('^[-._a-zA-Z0-9]+$')
              siphonRef:
                description: SiphonRef names the Siphon that fills the datalake. It
                  must name the same GitLabCore.
                properties:
                  name:
                    description: Name of the Siphon.
                    maxLength: 253
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - fieldPath: .name
                  message: 'must be the name of a Siphon: lower-case letters, digits,
                    dashes and dots'
                  rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
              suspend:
                description: |-
                  Suspend stops the operator from changing the objects of this resource. Its status is still reported, and deleting it
                  still deletes them.
                type: boolean
              tls:
                description: TLS serves gRPC over TLS. Without it the Operator reports
                  no endpoint.
                properties:
                  secretName:
                    description: SecretName is the Secret that holds tls.crt and tls.key.
                    maxLength: 253
                    type: string
                required:
                - secretName
                type: object
                x-kubernetes-validations:
                - fieldPath: .secretName
                  message: 'must be the name of a Secret: lower-case letters, digits,
                    dashes and dots'
                  rule: self.secretName.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
              version:
                description: Version chooses the chart version.
                properties:
                  type:
                    description: Type says how the version is chosen. Only Static
                      is known.
                    enum:
                    - Static
                    type: string
                  version:
                    description: Version is the chart version, such as 4.1.0.
                    maxLength: 128
                    minLength: 1
                    type: string
                  versionRef:
                    description: VersionRef names the ConfigMap key that holds the
                      chart version.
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
            required:
            - datalake
            - gitlabRef
            - graph
            - jwtSecretRef
            - siphonRef
            - version
            type: object
          status:
            default:
              observedGeneration: -1
            description: Status is what the Operator did and found.
            properties:
              appliedReferences:
                description: |-
                  AppliedReferences is what the release took from the GitLabCore and the Siphon. The reconciler corrects drift from it
                  while one of them is not available.
                properties:
                  datalakeDatabase:
                    description: DatalakeDatabase is the database the Siphon writes
                      to.
                    type: string
                  datalakeHost:
                    description: DatalakeHost is the server the Siphon writes to.
                    type: string
                  gitlabURL:
                    description: GitLabURL is the address of the instance.
                    type: string
                  queueTLS:
                    description: QueueTLS names the certificates for NATS.
                    properties:
                      caCertKey:
                        description: CACertKey is the key of the CA certificate. Absent
                          means ca.crt.
                        maxLength: 253
                        type: string
                      clientCertKey:
                        description: ClientCertKey is the key of the client's certificate.
                          Absent means tls.crt.
                        maxLength: 253
                        type: string
                      clientKeyKey:
                        description: ClientKeyKey is the key of the client's private
                          key. Absent means tls.key.
                        maxLength: 253
                        type: string
                      secretName:
                        description: SecretName is the Secret that holds the certificates.
                        maxLength: 253
                        type: string
                    required:
                    - secretName
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .secretName
                      message: 'must be the name of a Secret: lower-case letters,
                        digits, dashes and dots'
                      rule: self.secretName.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                    - fieldPath: .caCertKey
                      message: 'must be a key of a Secret: letters, digits, dashes,
                        underscores and dots'
                      rule: '!has(self.caCertKey) || self.caCertKey.matches(''^[-._a-zA-Z0-9]+$'')'
                    - fieldPath: .clientCertKey
                      message: 'must be a key of a Secret: letters, digits, dashes,
                        underscores and dots'
                      rule: '!has(self.clientCertKey) || self.clientCertKey.matches(''^[-._a-zA-Z0-9]+$'')'
                    - fieldPath: .clientKeyKey
                      message: 'must be a key of a Secret: letters, digits, dashes,
                        underscores and dots'
                      rule: '!has(self.clientKeyKey) || self.clientKeyKey.matches(''^[-._a-zA-Z0-9]+$'')'
                  queueURL:
                    description: QueueURL is the address of NATS.
                    type: string
                  streamName:
                    description: StreamName is the stream of the Siphon.
                    type: string
                type: object
              caSecretRef:
                description: |-
                  CASecretRef names the Secret key that holds the certificate the endpoint is trusted by. It is there exactly while
                  GRPCEndpoint is.
                properties:
                  key:
                    description: Key inside the Secret.
                    type: string
                  name:
                    description: Name of the Secret.
                    type: string
                required:
                - key
                - name
                type: object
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
              gitlabVersion:
                description: |-
                  GitLabVersion is the version of GitLab, such as 19.4.1: the one the chart deploys, or the one of the instance an
                  add-on belongs to.
                type: string
              grpcEndpoint:
                description: |-
                  GRPCEndpoint is the tls:// address GitLab connects to, such as tls://graph-orbit-webserver.team.svc:50054. It is
                  there while the webserver serves TLS.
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
              lastAttemptedVersion:
                description: |-
                  LastAttemptedVersion is the chart version that was begun to be applied last, whether or not all of it arrived. Its
                  migrations may have changed the database, so nothing below it is applied. It is written after the hooks and before the first object.
                type: string
              lastHandledReconcileAt:
                description: LastHandledReconcileAt is the value of the annotation
                  reconcile.fluxcd.io/requestedAt that was last acted on.
                type: string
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
              renderedKinds:
                description: |-
                  RenderedKinds lists what the release may own, as <apiVersion>/<Kind> in order. It is written before the first
                  object of a kind is applied, and a kind leaves it only after a clean list. The prune and the finalizer read it.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: set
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
          message: 'must be at most 44 characters of lower-case letters, digits and
            dashes, start with a letter and end with a letter or a digit: the name
            of an indexer pool adds -orbit-indexer-sdlc to it and is cut at 63'
          rule: has(self.status) || self.metadata.name.size() <= 44 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      status: {}
