---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: robots.harbor.harbor-operator.io
spec:
  group: harbor.harbor-operator.io
  names:
    categories:
    - harbor
    kind: Robot
    listKind: RobotList
    plural: robots
    singular: robot
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.username
      name: USERNAME
      type: string
    - jsonPath: .spec.level
      name: LEVEL
      type: string
    - jsonPath: .status.expiresAt
      name: EXPIRES
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: REASON
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: MESSAGE
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    - jsonPath: .status.conditions[?(@.type=="SpecWarning")].reason
      name: WARNING
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: Robot is a robot account in Harbor. Its token is written into
          a Secret.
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
            description: RobotSpec is a robot account.
            properties:
              creationPolicy:
                description: CreationPolicy says what happens when Harbor already
                  has an object of that name. Absent means the Operator's default.
                enum:
                - Create
                - Adopt
                - CreateOrAdopt
                type: string
              deletionPolicy:
                description: |-
                  DeletionPolicy says what becomes of the remote object when this resource is deleted. Absent means that a created object is deleted, and
                  that an adopted object stays, except that it loses the access that the spec gave it, and a policy that the resource has changed is stopped.
                enum:
                - Delete
                - Orphan
                type: string
              description:
                description: Description is shown in Harbor.
                maxLength: 1024
                type: string
              disable:
                description: Disable keeps it from logging in. Removing it enables
                  the account; if it was never set, Harbor's value stays.
                type: boolean
              driftDetectionInterval:
                description: |-
                  DriftDetectionInterval is how often Harbor is compared with the spec although nothing changed, such as 10m. 0s turns it off.
                  Absent means the Operator's default.
                type: string
                x-kubernetes-validations:
                - message: must not be negative
                  rule: duration(self) >= duration('0s')
              duration:
                description: |-
                  Duration is how many days its token is valid, -1 for ever. The Operator replaces the token before it expires.
                  Absent means -1, except that an adopted account keeps its expiry.
                format: int64
                type: integer
                x-kubernetes-validations:
                - message: must be -1 for ever, or a number of days
                  rule: self == -1 || self > 0 && self <= 2147483646
              harborConnectionRef:
                description: HarborConnectionRef names the connection. It may be left
                  out where the Operator runs with --harbor-connection.
                properties:
                  kind:
                    default: HarborConnection
                    description: Kind of the connection.
                    enum:
                    - HarborConnection
                    - ClusterHarborConnection
                    type: string
                  name:
                    description: Name of the connection.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              level:
                description: Level is project for a robot of one project, system for
                  one of all of Harbor.
                enum:
                - system
                - project
                type: string
                x-kubernetes-validations:
                - message: 'cannot be changed: create another Robot'
                  rule: self == oldSelf
              name:
                description: Name is the name in Harbor, for one that Kubernetes does
                  not allow, such as "ci_push". Defaults to metadata.name. Immutable.
                maxLength: 255
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: must be lower-case letters and digits, with single dots,
                    dashes or underscores between them
                  rule: self.matches('^[a-z0-9]+([._-][a-z0-9]+)*$')
              permissions:
                description: Permissions are what it may do, and where.
                items:
                  description: RobotPermission is what a robot may do in one place.
                  properties:
                    access:
                      description: Access lists what it may do.
                      items:
                        description: RobotAccess is one action on one kind of resource.
                        properties:
                          action:
                            description: Action is what may be done with it, such
                              as pull.
                            maxLength: 64
                            minLength: 1
                            type: string
                          effect:
                            description: Effect is allow, also when absent.
                            enum:
                            - allow
                            type: string
                          resource:
                            description: Resource is the kind of resource, such as
                              repository.
                            maxLength: 64
                            minLength: 1
                            type: string
                        required:
                        - action
                        - resource
                        type: object
                      maxItems: 200
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                    kind:
                      description: Kind is project for one project, or all where projectRef
                        is absent, and system for what is no part of a project.
                      enum:
                      - project
                      - system
                      type: string
                    projectRef:
                      description: ProjectRef names the Project. Absent means all
                        projects.
                      properties:
                        name:
                          description: Name of the resource.
                          maxLength: 253
                          minLength: 1
                          type: string
                        namespace:
                          description: Namespace of the resource. Absent means that
                            of the resource that refers to it.
                          maxLength: 63
                          type: string
                      required:
                      - name
                      type: object
                  required:
                  - access
                  - kind
                  type: object
                  x-kubernetes-validations:
                  - fieldPath: .projectRef
                    message: belongs to kind project
                    rule: self.kind != 'system' || !has(self.projectRef)
                maxItems: 100
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
              pullSecret:
                description: PullSecret writes, besides, a Secret of type kubernetes.io/dockerconfigjson
                  with this name, for imagePullSecrets.
                maxLength: 253
                type: string
              reconcileNonce:
                description: ReconcileNonce makes the Operator compare with Harbor
                  at once when it changes. Its text has no meaning.
                maxLength: 253
                type: string
              secretRef:
                description: |-
                  SecretRef names the Secret that the token is written into. Absent means NAME-secret with the key secret; the key username has the name
                  of the account. The Secret stays when this resource is deleted. Deleted itself, it is written again with another token.
                properties:
                  key:
                    description: Key inside the Secret. Each field that refers to
                      one says what an absent key means.
                    maxLength: 253
                    type: string
                  name:
                    description: Name of the Secret.
                    maxLength: 253
                    minLength: 1
                    type: string
                  namespace:
                    description: Namespace of the Secret. Absent means that of the
                      resource.
                    maxLength: 63
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - fieldPath: .key
                  message: 'must not be username: that key has the name of the account'
                  rule: '!has(self.key) || self.key != ''username'''
              suspend:
                description: Suspend stops all requests to Harbor for this resource.
                  Deleting a suspended resource leaves its object in Harbor.
                type: boolean
              tokenFrom:
                description: |-
                  TokenFrom names an existing Secret whose value becomes the token, in place of one that Harbor generates. The key defaults to secret.
                  Harbor requires 8 to 128 characters with an upper-case letter, a lower-case letter and a digit. The token is copied into the Secret of
                  secretRef, and is renewed only when the value changes. A value that a person has replaced in Harbor is not set again.
                properties:
                  key:
                    description: Key inside the Secret. Each field that refers to
                      one says what an absent key means.
                    maxLength: 253
                    type: string
                  name:
                    description: Name of the Secret.
                    maxLength: 253
                    minLength: 1
                    type: string
                  namespace:
                    description: Namespace of the Secret. Absent means that of the
                      resource.
                    maxLength: 63
                    type: string
                required:
                - name
                type: object
              tokenNonce:
                description: |-
                  TokenNonce revokes the token and writes a new one into the Secret each time it gets a new value. An adopted account keeps its token
                  until this is set.
                maxLength: 253
                type: string
            required:
            - level
            - permissions
            type: object
            x-kubernetes-validations:
            - fieldPath: .permissions
              message: a robot of level project has exactly one entry
              rule: self.level != 'project' || self.permissions.size() == 1
            - fieldPath: .permissions
              message: a robot of level project needs kind project and a projectRef
              rule: self.level != 'project' || self.permissions.all(p, p.kind == 'project'
                && has(p.projectRef))
            - fieldPath: .permissions
              message: 'the project of a robot of level project cannot be changed:
                create another Robot'
              rule: self.level != 'project' || oldSelf.level != 'project' || self.permissions[0].projectRef.name
                == oldSelf.permissions[0].projectRef.name
            - fieldPath: .name
              message: 'cannot be changed: create another Robot'
              rule: has(self.name) == has(oldSelf.name) && (!has(self.name) || self.name
                == oldSelf.name)
            - fieldPath: .tokenNonce
              message: 'cannot be used with tokenFrom: change the value in that Secret
                instead'
              rule: '!has(self.tokenFrom) || !has(self.tokenNonce)'
          status:
            default:
              observedGeneration: -1
            description: RobotStatus is what a Robot reports.
            properties:
              appliedDuration:
                description: AppliedDuration is the last spec.duration that Harbor
                  accepted, -1 for ever. It counts from lastRotatedAt.
                format: int64
                type: integer
              appliedSecretsHash:
                description: 'AppliedSecretsHash tells the secrets that Harbor has
                  from those it should have: it never shows them. It is salted.'
                type: string
              conditions:
                description: Conditions are Ready, and Reconciling, Stalled, Suspended,
                  SpecWarning, UnmanagedFields, Inactive, GroupMismatch or TokenUnavailable
                  while they apply.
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
              creationStarted:
                description: CreationStarted says that Harbor was asked to create
                  the object and its answer is not on record yet.
                type: boolean
              expiresAt:
                description: ExpiresAt is when its token expires, absent for never.
                format: date-time
                type: string
              harborRobotID:
                description: HarborRobotID is the id in Harbor.
                format: int64
                type: integer
              lastRotatedAt:
                description: LastRotatedAt is when its token was made, absent while
                  the Secret does not have it. With tokenFrom, a change of duration
                  sets it too.
                format: date-time
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation the conditions describe.
                format: int64
                type: integer
              ownership:
                description: Ownership identifies the object in Harbor beyond its
                  id, and says how the resource came to manage it.
                properties:
                  creationRequested:
                    description: CreationRequested is when Harbor was asked to create
                      the object, by Harbor's clock. It is set while creationStarted
                      is.
                    format: date-time
                    type: string
                  effect:
                    description: |-
                      Effect is Changed or Unchanged, for a retention, webhook or replication policy. A changed policy stops with its resource.
                      Absent means that an earlier release began to manage the policy.
                    type: string
                  fields:
                    description: Fields lists every field that the spec has ever named,
                      for an adopted object or a Configuration.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  fingerprint:
                    description: Fingerprint distinguishes the object from another
                      with the same id. For most kinds it is the creation time.
                    type: string
                  managed:
                    description: Managed lists the fields that go back to Harbor's
                      default when they are removed from the spec.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  origin:
                    description: Origin is Created, Adopted or Migrated. It is absent
                      while the resource manages no object.
                    type: string
                  pendingAcceptance:
                    description: PendingAcceptance is the acceptRules that has allowed
                      an update which Harbor has not confirmed yet.
                    type: string
                  previous:
                    description: Previous lists the last objects that the resource
                      managed and that disappeared from Harbor. A backup may bring
                      one back.
                    items:
                      description: PreviousObject identifies an object that a resource
                        managed earlier.
                      properties:
                        effect:
                          description: Effect says whether the resource had changed
                            what a policy deletes or sends.
                          type: string
                        fields:
                          description: Fields lists the fields that the spec had named,
                            for an adopted object or a Configuration.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        fingerprint:
                          description: Fingerprint distinguishes the object from another
                            with the same id.
                          type: string
                        id:
                          description: ID is its id in Harbor.
                          type: string
                        origin:
                          description: Origin is Created, Adopted or Migrated.
                          type: string
                        projectFingerprint:
                          description: ProjectFingerprint is the creation time of
                            the project that contains the object.
                          type: string
                        salt:
                          description: Salt is the salt of secretsHash.
                          type: string
                        secretsHash:
                          description: SecretsHash is the appliedSecretsHash that
                            the object had.
                          type: string
                        usedAcceptance:
                          description: UsedAcceptance is the last acceptRules that
                            had allowed a change of an immutable tag rule.
                          type: string
                      required:
                      - id
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  project:
                    description: Project is the name in Harbor of the project that
                      contains the object.
                    type: string
                  projectFingerprint:
                    description: ProjectFingerprint is the creation time of that project.
                    type: string
                  salt:
                    description: Salt is the salt of appliedSecretsHash. Unlike the
                      UID of the resource, it survives a restore of the cluster.
                    type: string
                  suppliedToken:
                    description: SuppliedToken is what a Robot knows about the values
                      of its spec.tokenFrom. It outlasts the account.
                    properties:
                      accountCreated:
                        description: AccountCreated is the creation time of the account
                          that had the value.
                        type: string
                      accountUpdated:
                        description: AccountUpdated is the time of that account's
                          last update when it had the value, by Harbor's clock.
                        type: string
                      hash:
                        description: Hash identifies the value that was applied last.
                        type: string
                      lost:
                        description: Lost says that Harbor may lack the value although
                          nobody has revoked it.
                        type: boolean
                      revoked:
                        description: Revoked has the hashes of the last revoked values.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      salt:
                        description: Salt is the salt of the hashes.
                        type: string
                    required:
                    - salt
                    type: object
                  usedAcceptance:
                    description: |-
                      UsedAcceptance is the last acceptRules that has allowed a change of an immutable tag rule. It allows no second one.
                      An adopted rule begins with the UID of its resource.
                    type: string
                type: object
              resolvedHarborConnection:
                description: ResolvedHarborConnection is the connection the remote
                  object was reached with. Another one is refused.
                properties:
                  kind:
                    description: Kind, Name and Namespace name it.
                    enum:
                    - HarborConnection
                    - ClusterHarborConnection
                    type: string
                  name:
                    type: string
                  namespace:
                    type: string
                  uid:
                    description: UID tells it from another one of that name.
                    type: string
                required:
                - kind
                - name
                - uid
                type: object
              username:
                description: Username is the name the robot logs in with.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - fieldPath: .metadata
          message: 'must be a name that Harbor takes for a robot: lower-case letters
            and digits, with single dots, dashes or underscores between them'
          rule: has(self.status) || has(self.spec) && has(self.spec.name) || self.metadata.name.size()
            <= 255 && self.metadata.name.matches('^[a-z0-9]+([._-][a-z0-9]+)*$')
    served: true
    storage: true
    subresources:
      status: {}
