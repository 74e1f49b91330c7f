---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: immutabletagrules.harbor.harbor-operator.io
spec:
  group: harbor.harbor-operator.io
  names:
    categories:
    - harbor
    kind: ImmutableTagRule
    listKind: ImmutableTagRuleList
    plural: immutabletagrules
    singular: immutabletagrule
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.projectRef.name
      name: PROJECT
      type: string
    - jsonPath: .spec.disabled
      name: DISABLED
      type: boolean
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
        description: ImmutableTagRule keeps tags of a project from being overwritten
          or deleted.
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
            description: ImmutableTagRuleSpec chooses tags.
            properties:
              action:
                description: Action is immutable.
                enum:
                - immutable
                type: string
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
              disabled:
                description: Disabled keeps the rule without effect.
                type: boolean
              driftDetectionInterval:
                description: |-
                  DriftDetectionInterval is how often Harbor is compared with the spec although nothing changed, such as 10m. 0s turns it off.
                  Absent means the Operator's default.
                type: string
                x-kubernetes-validations:
                - message: must not be negative
                  rule: duration(self) >= duration('0s')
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
              priority:
                description: 'Priority has no effect: Harbor applies every rule.'
                format: int64
                type: integer
              projectRef:
                description: ProjectRef names the Project it belongs to.
                properties:
                  name:
                    description: Name of the resource.
                    maxLength: 253
                    minLength: 1
                    type: string
                  namespace:
                    description: Namespace of the resource. Absent means that of the
                      resource that refers to it.
                    maxLength: 63
                    type: string
                required:
                - name
                type: object
                x-kubernetes-validations:
                - message: 'cannot be changed: create another resource for another
                    project'
                  rule: self == oldSelf
              reconcileNonce:
                description: ReconcileNonce makes the Operator compare with Harbor
                  at once when it changes. Its text has no meaning.
                maxLength: 253
                type: string
              scopeSelectors:
                additionalProperties:
                  items:
                    description: Selector chooses tags or repositories by a pattern.
                    properties:
                      decoration:
                        description: Decoration is matches or excludes for tags, repoMatches
                          or repoExcludes for repositories.
                        enum:
                        - matches
                        - excludes
                        - repoMatches
                        - repoExcludes
                        type: string
                      extras:
                        description: Extras is JSON that some selectors understand,
                          such as {"untagged":true}.
                        maxLength: 1024
                        type: string
                      kind:
                        description: 'Kind is doublestar: ** stands for anything,
                          * for anything without a slash.'
                        enum:
                        - doublestar
                        type: string
                      pattern:
                        description: Pattern is the pattern, such as release-*.
                        maxLength: 1024
                        type: string
                    type: object
                  type: array
                description: ScopeSelectors choose the repositories, under the key
                  repository. Absent means all. Harbor before 2.13.6, 2.14.5 and 2.15.3
                  reads only the first selector.
                maxProperties: 1
                type: object
                x-kubernetes-validations:
                - message: 'knows one key: repository'
                  rule: self.all(k, k == 'repository')
              suspend:
                description: Suspend stops all requests to Harbor for this resource.
                  Deleting a suspended resource leaves its object in Harbor.
                type: boolean
              tagSelectors:
                description: TagSelectors choose the tags. Absent means all. Harbor
                  before 2.13.6, 2.14.5 and 2.15.3 reads only the first selector.
                items:
                  description: Selector chooses tags or repositories by a pattern.
                  properties:
                    decoration:
                      description: Decoration is matches or excludes for tags, repoMatches
                        or repoExcludes for repositories.
                      enum:
                      - matches
                      - excludes
                      - repoMatches
                      - repoExcludes
                      type: string
                    extras:
                      description: Extras is JSON that some selectors understand,
                        such as {"untagged":true}.
                      maxLength: 1024
                      type: string
                    kind:
                      description: 'Kind is doublestar: ** stands for anything, *
                        for anything without a slash.'
                      enum:
                      - doublestar
                      type: string
                    pattern:
                      description: Pattern is the pattern, such as release-*.
                      maxLength: 1024
                      type: string
                  type: object
                maxItems: 15
                type: array
                x-kubernetes-list-type: atomic
              template:
                description: 'Template is immutable_template. The value repoMatches
                  means the same: Harbor does not read the template.'
                enum:
                - immutable_template
                - repoMatches
                type: string
            required:
            - projectRef
            type: object
          status:
            default:
              observedGeneration: -1
            description: ImmutableTagRuleStatus is what a ImmutableTagRule reports.
            properties:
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
              harborImmutableRuleID:
                description: HarborImmutableRuleID is the id of the rule.
                format: int64
                type: integer
              harborProjectID:
                description: HarborProjectID is the id of the project in Harbor.
                format: int64
                type: integer
              match:
                description: Match says whether the rule matches a tag of the project.
                properties:
                  example:
                    description: Example is an artifact that the rule protects.
                    type: string
                  nextCheck:
                    description: NextCheck is when the tags are read again. It is
                      absent once the rule has matched.
                    format: date-time
                    type: string
                  observedGeneration:
                    description: ObservedGeneration is the generation whose selectors
                      were matched.
                    format: int64
                    type: integer
                required:
                - observedGeneration
                type: object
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
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
