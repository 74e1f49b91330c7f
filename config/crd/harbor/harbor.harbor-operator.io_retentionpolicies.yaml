---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: retentionpolicies.harbor.harbor-operator.io
spec:
  group: harbor.harbor-operator.io
  names:
    categories:
    - harbor
    kind: RetentionPolicy
    listKind: RetentionPolicyList
    plural: retentionpolicies
    singular: retentionpolicy
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.projectRef.name
      name: PROJECT
      type: string
    - jsonPath: .status.schedule
      name: CRON
      type: string
    - jsonPath: .status.forecast.wouldDelete
      name: DELETES
      type: integer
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
        description: RetentionPolicy says which tags of a project are kept when others
          are deleted.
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
            description: RetentionPolicySpec are rules and when they are applied.
              What no rule keeps is deleted.
            properties:
              acceptRules:
                description: |-
                  AcceptRules applies a change that is blocked because it deletes more, or may do so. Copy the value from the message of the blocked
                  resource. It accepts that one change in that project, so a later change or a copy is checked again.
                maxLength: 64
                type: string
              creationPolicy:
                description: CreationPolicy must be Adopt or CreateOrAdopt to replace
                  anything but Harbor's defaults. Absent means the Operator's default.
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
              driftDetectionInterval:
                description: |-
                  DriftDetectionInterval is how often Harbor is compared with the spec although nothing changed, such as 10m. 0s turns it off.
                  Absent means the Operator's default.
                type: string
                x-kubernetes-validations:
                - message: must not be negative
                  rule: duration(self) >= duration('0s')
              dryRun:
                description: |-
                  DryRun starts Harbor's dry run of the rules once per generation, and reports in status.dryRun what they would delete. The project
                  keeps the rules and the schedule that it had, unless the trigger is removed.
                type: boolean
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
              maxDeletions:
                description: |-
                  MaxDeletions is the most artifacts that one scheduled run may delete. While the forecast is higher, a change that deletes more is
                  blocked, and the schedule is removed in Harbor. It is also removed before a run that cannot be forecast. Absent means no limit, so that
                  a change that deletes more needs acceptRules.
                format: int64
                minimum: 0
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
              rules:
                description: Rules say what is kept.
                items:
                  description: RetentionRule keeps some tags.
                  properties:
                    action:
                      description: Action is retain.
                      enum:
                      - retain
                      type: string
                    disabled:
                      description: Disabled keeps the rule without effect.
                      type: boolean
                    params:
                      additionalProperties:
                        x-kubernetes-preserve-unknown-fields: true
                      description: 'Params has the number under the name of the template,
                        such as latestPushedK: 10.'
                      maxProperties: 1
                      type: object
                    scopeSelectors:
                      additionalProperties:
                        items:
                          description: Selector chooses tags or repositories by a
                            pattern.
                          properties:
                            decoration:
                              description: Decoration is matches or excludes for tags,
                                repoMatches or repoExcludes for repositories.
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
                      description: ScopeSelectors choose the repositories, under the
                        key repository. Absent means all.
                      maxProperties: 1
                      type: object
                      x-kubernetes-validations:
                      - message: 'knows one key: repository'
                        rule: self.all(k, k == 'repository')
                    tagSelectors:
                      description: TagSelectors choose the tags. Absent means all.
                      items:
                        description: Selector chooses tags or repositories by a pattern.
                        properties:
                          decoration:
                            description: Decoration is matches or excludes for tags,
                              repoMatches or repoExcludes for repositories.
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
                      maxItems: 15
                      type: array
                      x-kubernetes-list-type: atomic
                    template:
                      description: Template says what is counted.
                      enum:
                      - latestPushedK
                      - latestPulledN
                      - nDaysSinceLastPush
                      - nDaysSinceLastPull
                      - always
                      - latestActiveK
                      - lastXDays
                      type: string
                  required:
                  - template
                  type: object
                maxItems: 15
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
              suspend:
                description: Suspend stops all requests to Harbor for this resource.
                  Deleting a suspended resource leaves its object in Harbor.
                type: boolean
              trigger:
                description: Trigger says when. Absent means by hand.
                properties:
                  kind:
                    description: Kind is Schedule.
                    enum:
                    - Schedule
                    type: string
                  settings:
                    description: Settings has the schedule.
                    properties:
                      cron:
                        description: Cron has six fields, seconds first. Empty means
                          by hand.
                        maxLength: 255
                        type: string
                    type: object
                type: object
            required:
            - projectRef
            - rules
            type: object
          status:
            default:
              observedGeneration: -1
            description: RetentionPolicyStatus is what a RetentionPolicy reports.
            properties:
              adoptedSchedule:
                description: AdoptedSchedule is the schedule of an adopted policy
                  whose spec has never had a trigger. spec.maxDeletions limits it
                  too.
                properties:
                  cron:
                    description: Cron is the schedule. Absent means none.
                    type: string
                  removed:
                    description: Removed says that the Operator has removed the schedule
                      because of spec.maxDeletions, and restores it later.
                    type: boolean
                type: object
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
              dryRun:
                description: DryRun is the latest dry run, while spec.dryRun is set.
                properties:
                  executionID:
                    description: ExecutionID is the id of the run in Harbor, whose
                      logs list every artifact. It is 0 until the run has started.
                    format: int64
                    type: integer
                  observedGeneration:
                    description: ObservedGeneration is the generation whose rules
                      were run.
                    format: int64
                    type: integer
                  result:
                    description: Result is absent until the run has succeeded.
                    properties:
                      artifacts:
                        description: Artifacts names up to 100 of those, as REPOSITORY:TAGS
                          or REPOSITORY@DIGEST.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      total:
                        description: Total is the number of artifacts in the repositories
                          that the rules select.
                        format: int64
                        type: integer
                      wouldDelete:
                        description: WouldDelete is how many of them would be deleted.
                        format: int64
                        type: integer
                    required:
                    - total
                    - wouldDelete
                    type: object
                required:
                - executionID
                - observedGeneration
                type: object
              earlierRules:
                description: |-
                  EarlierRules are the first and the last rules that were replaced since the last scheduled run, as JSON. The forecast counts as newly
                  deleted what they kept.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
              forecast:
                description: Forecast is what the next run of the rules in Harbor
                  would delete. A policy without a schedule has one only after a change
                  that deletes more.
                properties:
                  artifacts:
                    description: Artifacts names up to 100 of those, as REPOSITORY:TAGS
                      or REPOSITORY@DIGEST.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  digest:
                    description: Digest identifies the rules. The forecast of a change
                      has the whole value of spec.acceptRules for that change.
                    type: string
                  newlyDeleted:
                    description: NewlyDeleted is how many of the deleted artifacts
                      the earlier rules kept.
                    format: int64
                    type: integer
                  newlyDeletedArtifacts:
                    description: NewlyDeletedArtifacts names up to 100 of those.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  nextRun:
                    description: NextRun is when the schedule runs next.
                    format: date-time
                    type: string
                  observedGeneration:
                    description: ObservedGeneration is the generation of the resource
                      at that time.
                    format: int64
                    type: integer
                  readSeconds:
                    description: ReadSeconds is how long that took.
                    format: int64
                    type: integer
                  schedule:
                    description: Schedule is the cron of the run. Absent means by
                      hand.
                    type: string
                  tiesRetained:
                    description: |-
                      TiesRetained is how many of the artifacts in wouldDelete stay at least. They tie for the last places of a rule that counts, and Harbor
                      chooses among them. maxDeletions is compared with the difference.
                    format: int64
                    type: integer
                  time:
                    description: Time is when the artifacts were read.
                    format: date-time
                    type: string
                  total:
                    description: Total is the number of artifacts in the repositories
                      that the rules select.
                    format: int64
                    type: integer
                  unmatchedRules:
                    description: UnmatchedRules are the indexes of the rules that
                      match no artifact.
                    items:
                      format: int32
                      type: integer
                    type: array
                    x-kubernetes-list-type: atomic
                  wouldDelete:
                    description: WouldDelete is how many of them would be deleted.
                    format: int64
                    type: integer
                required:
                - digest
                - observedGeneration
                - time
                - total
                - wouldDelete
                type: object
              harborProjectID:
                description: HarborProjectID is the id of the project in Harbor.
                format: int64
                type: integer
              harborRetentionID:
                description: HarborRetentionID is the id of the policy.
                format: int64
                type: integer
              held:
                description: 'Held describes a change that is not applied: it waits
                  for spec.acceptRules, or a run would exceed spec.maxDeletions.'
                properties:
                  artifacts:
                    description: Artifacts names up to 100 of those, as REPOSITORY:TAGS
                      or REPOSITORY@DIGEST.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  digest:
                    description: Digest is the value of spec.acceptRules that applies
                      the rules.
                    type: string
                  total:
                    description: Total is the number of artifacts in the repositories
                      that the rules select.
                    format: int64
                    type: integer
                  unmatchedRules:
                    description: UnmatchedRules are the indexes in spec.rules of the
                      rules that match no artifact.
                    items:
                      format: int32
                      type: integer
                    type: array
                    x-kubernetes-list-type: atomic
                  wouldDelete:
                    description: WouldDelete is how many of them would be deleted.
                    format: int64
                    type: integer
                required:
                - digest
                - total
                - wouldDelete
                type: object
              nextForecast:
                description: NextForecast is when the forecast is renewed.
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
              pending:
                description: Pending is a change that was sent to Harbor and is not
                  confirmed yet. Harbor may have it.
                properties:
                  forecast:
                    description: Forecast is what its rules would delete. It is absent
                      if the rules alone show that they delete nothing more.
                    properties:
                      artifacts:
                        description: Artifacts names up to 100 of those, as REPOSITORY:TAGS
                          or REPOSITORY@DIGEST.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      digest:
                        description: Digest identifies the rules. The forecast of
                          a change has the whole value of spec.acceptRules for that
                          change.
                        type: string
                      newlyDeleted:
                        description: NewlyDeleted is how many of the deleted artifacts
                          the earlier rules kept.
                        format: int64
                        type: integer
                      newlyDeletedArtifacts:
                        description: NewlyDeletedArtifacts names up to 100 of those.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      nextRun:
                        description: NextRun is when the schedule runs next.
                        format: date-time
                        type: string
                      observedGeneration:
                        description: ObservedGeneration is the generation of the resource
                          at that time.
                        format: int64
                        type: integer
                      readSeconds:
                        description: ReadSeconds is how long that took.
                        format: int64
                        type: integer
                      schedule:
                        description: Schedule is the cron of the run. Absent means
                          by hand.
                        type: string
                      tiesRetained:
                        description: |-
                          TiesRetained is how many of the artifacts in wouldDelete stay at least. They tie for the last places of a rule that counts, and Harbor
                          chooses among them. maxDeletions is compared with the difference.
                        format: int64
                        type: integer
                      time:
                        description: Time is when the artifacts were read.
                        format: date-time
                        type: string
                      total:
                        description: Total is the number of artifacts in the repositories
                          that the rules select.
                        format: int64
                        type: integer
                      unmatchedRules:
                        description: UnmatchedRules are the indexes of the rules that
                          match no artifact.
                        items:
                          format: int32
                          type: integer
                        type: array
                        x-kubernetes-list-type: atomic
                      wouldDelete:
                        description: WouldDelete is how many of them would be deleted.
                        format: int64
                        type: integer
                    required:
                    - digest
                    - observedGeneration
                    - time
                    - total
                    - wouldDelete
                    type: object
                  schedule:
                    description: Schedule is its cron. Absent means none.
                    type: string
                type: object
              previewOnly:
                description: PreviewOnly says that the resource has only made dry
                  runs on a policy that existed before. Deleting it leaves that policy.
                type: boolean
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
              schedule:
                description: Schedule is the cron on which Harbor runs the policy.
                  Absent means none.
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
