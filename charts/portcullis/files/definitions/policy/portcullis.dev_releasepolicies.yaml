---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: releasepolicies.portcullis.dev
spec:
  group: portcullis.dev
  names:
    categories:
    - portcullis
    kind: ReleasePolicy
    listKind: ReleasePolicyList
    plural: releasepolicies
    singular: releasepolicy
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.validationActions
      name: ACTIONS
      type: string
    - jsonPath: .spec.matchConstraints.resourceRules[*].resources
      name: RESOURCES
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: ReleasePolicy holds rules over the effective values and the rendered
          objects of releases.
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
            description: ReleasePolicySpec says which resources a policy is about,
              and what holds for them.
            properties:
              failurePolicy:
                description: |-
                  FailurePolicy says what happens where an expression cannot be evaluated: Fail counts the rule as broken, Ignore as kept.
                  Absent means Fail.
                enum:
                - Fail
                - Ignore
                type: string
              matchConditions:
                description: MatchConditions are further conditions. The policy applies
                  where all of them are true.
                items:
                  description: MatchCondition is a condition for a policy to apply.
                  properties:
                    expression:
                      description: Expression is a CEL expression that is true or
                        false. It has the same variables as those of the validations,
                        but for variables.
                      maxLength: 4096
                      minLength: 1
                      type: string
                    name:
                      description: Name tells the condition from others.
                      maxLength: 253
                      minLength: 1
                      type: string
                  required:
                  - expression
                  - name
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              matchConstraints:
                description: MatchConstraints select the resources that the policy
                  is about.
                properties:
                  excludeResourceRules:
                    description: ExcludeResourceRules name resources that the policy
                      is not about, whatever resourceRules say.
                    items:
                      description: |-
                        ResourceRule names resources by group, version and plural. "*" stands for all, except that HelmReleases and Applications
                        are selected only by a rule that names their group or their plural.
                      properties:
                        apiGroups:
                          description: APIGroups are the groups, such as apps.gitlab.com.
                          items:
                            type: string
                          maxItems: 16
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: atomic
                        apiVersions:
                          description: APIVersions are the versions, such as v2alpha1.
                          items:
                            type: string
                          maxItems: 16
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: atomic
                        operations:
                          description: |-
                            Operations is accepted as in a ValidatingAdmissionPolicy. A release is checked on both CREATE and UPDATE if either is listed, and
                            excluded only if both are. Absent means both.
                          items:
                            enum:
                            - CREATE
                            - UPDATE
                            - DELETE
                            - CONNECT
                            - '*'
                            type: string
                          maxItems: 5
                          type: array
                          x-kubernetes-list-type: atomic
                        resourceNames:
                          description: ResourceNames are names of resources. Absent
                            matches every name.
                          items:
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                        resources:
                          description: 'Resources are the plurals: gitlabcores, siphons,
                            orbits, helmreleases, applications.'
                          items:
                            type: string
                          maxItems: 16
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: atomic
                        scope:
                          description: Scope is accepted as in a ValidatingAdmissionPolicy.
                            Every resource with a release is namespaced.
                          enum:
                          - Namespaced
                          - '*'
                          type: string
                      required:
                      - apiGroups
                      - apiVersions
                      - resources
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  matchPolicy:
                    description: |-
                      MatchPolicy is accepted as in a ValidatingAdmissionPolicy. With Equivalent, the default, a rule for one version of a resource
                      matches its other versions too.
                    enum:
                    - Exact
                    - Equivalent
                    type: string
                  namespaceSelector:
                    description: NamespaceSelector selects by the labels of the resource's
                      namespace. Absent matches every namespace.
                    properties:
                      matchExpressions:
                        description: matchExpressions is a list of label selector
                          requirements. The requirements are ANDed.
                        items:
                          description: |-
                            A label selector requirement is a selector that contains values, a key, and an operator that
                            relates the key and values.
                          properties:
                            key:
                              description: key is the label key that the selector
                                applies to.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to a set of values.
                                Valid operators are In, NotIn, Exists and DoesNotExist.
                              type: string
                            values:
                              description: |-
                                values is an array of string values. If the operator is In or NotIn,
                                the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                the values array must be empty. This array is replaced during a strategic
                                merge patch.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - key
                          - operator
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      matchLabels:
                        additionalProperties:
                          type: string
                        description: |-
                          matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                          map is equivalent to an element of matchExpressions, whose key field is "key", the
                          operator is "In", and the values array contains only "value". The requirements are ANDed.
                        type: object
                    type: object
                    x-kubernetes-map-type: atomic
                  objectSelector:
                    description: ObjectSelector selects by the labels of the resource,
                      which its author chooses. Absent matches every resource.
                    properties:
                      matchExpressions:
                        description: matchExpressions is a list of label selector
                          requirements. The requirements are ANDed.
                        items:
                          description: |-
                            A label selector requirement is a selector that contains values, a key, and an operator that
                            relates the key and values.
                          properties:
                            key:
                              description: key is the label key that the selector
                                applies to.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to a set of values.
                                Valid operators are In, NotIn, Exists and DoesNotExist.
                              type: string
                            values:
                              description: |-
                                values is an array of string values. If the operator is In or NotIn,
                                the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                the values array must be empty. This array is replaced during a strategic
                                merge patch.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - key
                          - operator
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      matchLabels:
                        additionalProperties:
                          type: string
                        description: |-
                          matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                          map is equivalent to an element of matchExpressions, whose key field is "key", the
                          operator is "In", and the values array contains only "value". The requirements are ANDed.
                        type: object
                    type: object
                    x-kubernetes-map-type: atomic
                  resourceRules:
                    description: ResourceRules name the resources. One of them has
                      to match.
                    items:
                      description: |-
                        ResourceRule names resources by group, version and plural. "*" stands for all, except that HelmReleases and Applications
                        are selected only by a rule that names their group or their plural.
                      properties:
                        apiGroups:
                          description: APIGroups are the groups, such as apps.gitlab.com.
                          items:
                            type: string
                          maxItems: 16
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: atomic
                        apiVersions:
                          description: APIVersions are the versions, such as v2alpha1.
                          items:
                            type: string
                          maxItems: 16
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: atomic
                        operations:
                          description: |-
                            Operations is accepted as in a ValidatingAdmissionPolicy. A release is checked on both CREATE and UPDATE if either is listed, and
                            excluded only if both are. Absent means both.
                          items:
                            enum:
                            - CREATE
                            - UPDATE
                            - DELETE
                            - CONNECT
                            - '*'
                            type: string
                          maxItems: 5
                          type: array
                          x-kubernetes-list-type: atomic
                        resourceNames:
                          description: ResourceNames are names of resources. Absent
                            matches every name.
                          items:
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                        resources:
                          description: 'Resources are the plurals: gitlabcores, siphons,
                            orbits, helmreleases, applications.'
                          items:
                            type: string
                          maxItems: 16
                          minItems: 1
                          type: array
                          x-kubernetes-list-type: atomic
                        scope:
                          description: Scope is accepted as in a ValidatingAdmissionPolicy.
                            Every resource with a release is namespaced.
                          enum:
                          - Namespaced
                          - '*'
                          type: string
                      required:
                      - apiGroups
                      - apiVersions
                      - resources
                      type: object
                    maxItems: 16
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - resourceRules
                type: object
              validationActions:
                description: 'ValidationActions say what happens to a resource that
                  breaks a rule: Deny refuses it, Warn lets it pass with a warning.'
                items:
                  description: ValidationAction is what happens to a resource that
                    breaks a rule.
                  enum:
                  - Deny
                  - Warn
                  type: string
                maxItems: 2
                minItems: 1
                type: array
                x-kubernetes-list-type: set
                x-kubernetes-validations:
                - message: must be either Deny or Warn, since a refusal needs no warning
                  rule: size(self) < 2
              validations:
                description: Validations are the rules. Each has to be true.
                items:
                  description: Validation is a rule.
                  properties:
                    expression:
                      description: |-
                        Expression is a CEL expression that is true for a resource that keeps the rule. Beside the functions of the API server it has
                        values, the effective chart values with the chart's defaults; objects, the rendered objects; object and oldObject, the resource
                        as it is written and as it is stored; chart, with name and version; namespaceObject; and variables.
                      maxLength: 4096
                      minLength: 1
                      type: string
                    message:
                      description: Message says what is expected. Everyone who writes
                        a resource may read it.
                      maxLength: 1024
                      type: string
                      x-kubernetes-validations:
                      - message: must have a single line
                        rule: '!self.contains(''\n'')'
                    messageExpression:
                      description: |-
                        MessageExpression is a CEL expression for the message, which wins over Message. Secrets are masked in it. Where it depends on
                        what the reader of the message may be unable to read, Message takes its place.
                      maxLength: 4096
                      type: string
                    reason:
                      description: Reason is the reason of the API server's answer
                        where a resource is refused for this rule alone. Absent means
                        Invalid.
                      enum:
                      - Unauthorized
                      - Forbidden
                      - Invalid
                      - RequestEntityTooLarge
                      type: string
                  required:
                  - expression
                  type: object
                maxItems: 64
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
              variables:
                description: Variables are expressions with a name, which later variables
                  and the validations use as variables.NAME.
                items:
                  description: Variable is an expression with a name.
                  properties:
                    expression:
                      description: Expression is a CEL expression of any type. It
                        is evaluated once for each resource, when it is first used.
                      maxLength: 4096
                      minLength: 1
                      type: string
                    name:
                      description: 'Name is what the variable is called in later expressions:
                        variables.NAME.'
                      maxLength: 63
                      pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                      type: string
                  required:
                  - expression
                  - name
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            required:
            - matchConstraints
            - validationActions
            - validations
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources: {}
