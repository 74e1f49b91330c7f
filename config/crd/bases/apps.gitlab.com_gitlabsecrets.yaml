---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: gitlabsecrets.apps.gitlab.com
spec:
  group: apps.gitlab.com
  names:
    categories:
    - gitlab
    kind: GitLabSecrets
    listKind: GitLabSecretsList
    plural: gitlabsecrets
    shortNames:
    - gls
    singular: gitlabsecrets
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: READY
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: REASON
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    - jsonPath: .spec.suspend
      name: SUSPENDED
      type: boolean
    name: v2alpha1
    schema:
      openAPIV3Schema:
        description: |-
          GitLabSecrets declares the Secrets a release needs and how a missing value of each is made. The GitLab chart renders
          one per release; a person may write one as well.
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
            description: Spec is what the release needs.
            properties:
              certificates:
                description: Certificates is at most one set of a CA, a wildcard certificate
                  and their chain.
                items:
                  description: CertificateSet is a CA, a certificate for a domain
                    and everything below it, and the chain of both.
                  properties:
                    authority:
                      description: Authority describes the CA and the keys.
                      properties:
                        algorithm:
                          description: Algorithm of both keys.
                          enum:
                          - rsa
                          - ecdsa
                          type: string
                        commonName:
                          description: CommonName of the CA.
                          maxLength: 64
                          minLength: 1
                          type: string
                        keySize:
                          description: KeySize of both keys, in bits.
                          format: int32
                          type: integer
                        organization:
                          description: Organization of the CA.
                          maxLength: 64
                          type: string
                        organizationalUnit:
                          description: OrganizationalUnit of the CA.
                          maxLength: 64
                          type: string
                      required:
                      - algorithm
                      - commonName
                      - keySize
                      type: object
                      x-kubernetes-validations:
                      - fieldPath: .keySize
                        message: must be an even number from 2048 to 8192 for algorithm
                          rsa
                        rule: self.algorithm != 'rsa' || (self.keySize >= 2048 &&
                          self.keySize <= 8192 && self.keySize % 2 == 0)
                      - fieldPath: .keySize
                        message: must be 256, 384 or 521 for algorithm ecdsa
                        rule: self.algorithm != 'ecdsa' || self.keySize in [256, 384,
                          521]
                    caDays:
                      description: CADays is how long the CA is valid.
                      format: int32
                      maximum: 106751
                      minimum: 1
                      type: integer
                    caKey:
                      description: CAKey is the key of the CA's certificate.
                      maxLength: 253
                      type: string
                    caSecret:
                      description: CASecret gets the certificate of the CA. Its key
                        is not kept.
                      maxLength: 253
                      type: string
                    certDays:
                      description: CertDays is how long the certificate is valid;
                        at most CADays.
                      format: int32
                      maximum: 106751
                      minimum: 1
                      type: integer
                    chainKey:
                      description: ChainKey is the key of the chain.
                      maxLength: 253
                      type: string
                    chainSecret:
                      description: ChainSecret gets the CA's certificate and then
                        the domain's.
                      maxLength: 253
                      type: string
                    domain:
                      description: Domain the certificate is for, with one wildcard
                        below it.
                      maxLength: 253
                      minLength: 1
                      type: string
                    tlsSecret:
                      description: TLSSecret gets the certificate and its key, under
                        tls.crt and tls.key.
                      maxLength: 253
                      type: string
                  required:
                  - authority
                  - caDays
                  - caKey
                  - caSecret
                  - certDays
                  - chainKey
                  - chainSecret
                  - domain
                  - tlsSecret
                  type: object
                  x-kubernetes-validations:
                  - fieldPath: .certDays
                    message: 'must be at most caDays: a certificate must not outlive
                      its CA'
                    rule: self.certDays <= self.caDays
                  - fieldPath: .tlsSecret
                    message: 'must be the name of a Secret: lower-case letters, digits,
                      dashes and dots'
                    rule: self.tlsSecret.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  - fieldPath: .caSecret
                    message: 'must be the name of a Secret: lower-case letters, digits,
                      dashes and dots'
                    rule: self.caSecret.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  - fieldPath: .chainSecret
                    message: 'must be the name of a Secret: lower-case letters, digits,
                      dashes and dots'
                    rule: self.chainSecret.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  - fieldPath: .caKey
                    message: 'must be a key of a Secret: letters, digits, dashes,
                      underscores and dots, and not . or .. or something that starts
                      with ..'
                    rule: self.caKey.matches('^[.]?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$')
                  - fieldPath: .chainKey
                    message: 'must be a key of a Secret: letters, digits, dashes,
                      underscores and dots, and not . or .. or something that starts
                      with ..'
                    rule: self.chainKey.matches('^[.]?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$')
                  - fieldPath: .caSecret
                    message: 'must differ from tlsSecret: each part of the set has
                      a Secret of its own'
                    rule: self.caSecret != self.tlsSecret
                  - fieldPath: .chainSecret
                    message: 'must differ from tlsSecret and caSecret: each part of
                      the set has a Secret of its own'
                    rule: self.chainSecret != self.tlsSecret && self.chainSecret !=
                      self.caSecret
                maxItems: 1
                type: array
                x-kubernetes-list-type: atomic
              secrets:
                description: Secrets are the declared Secrets. Entries that name one
                  Secret merge.
                items:
                  description: SecretEntry is one Secret and the generators of its
                    keys.
                  properties:
                    generators:
                      description: Generators make the keys of the Secret.
                      items:
                        description: Generator makes one key of a Secret, or the keys
                          of one unit. Which fields belong to it depends on its type.
                        properties:
                          bits:
                            description: Bits of rsa and x509.
                            format: int32
                            maximum: 8192
                            minimum: 2048
                            type: integer
                          certKey:
                            description: CertKey is the key an x509 certificate is
                              stored under.
                            maxLength: 253
                            type: string
                          charset:
                            description: Charset of random.
                            enum:
                            - alphanumeric
                            - hex
                            - lowerAlphanumeric
                            type: string
                          commonName:
                            description: CommonName of x509.
                            maxLength: 64
                            minLength: 1
                            type: string
                          days:
                            description: Days an x509 certificate is valid.
                            format: int32
                            maximum: 106751
                            minimum: 1
                            type: integer
                          encoding:
                            description: Encoding of random (none, base64) and bytes
                              (raw, base64).
                            enum:
                            - none
                            - base64
                            - raw
                            type: string
                          env:
                            description: Env is the environment of a secrets.yml.
                            maxLength: 253
                            minLength: 1
                            type: string
                          fields:
                            description: Fields of a secrets.yml.
                            items:
                              description: RailsField is one field of an environment
                                of a secrets.yml.
                              properties:
                                bits:
                                  description: Bits of pem.
                                  format: int32
                                  maximum: 8192
                                  minimum: 2048
                                  type: integer
                                charset:
                                  description: Charset of scalar and list.
                                  enum:
                                  - alphanumeric
                                  - hex
                                  - lowerAlphanumeric
                                  type: string
                                length:
                                  description: Length of scalar and list, in characters.
                                  format: int32
                                  maximum: 4096
                                  minimum: 1
                                  type: integer
                                path:
                                  description: Path is the name of the field below
                                    its environment.
                                  maxLength: 128
                                  minLength: 1
                                  type: string
                                shape:
                                  description: Shape of the field.
                                  enum:
                                  - scalar
                                  - pem
                                  - list
                                  type: string
                              required:
                              - path
                              - shape
                              type: object
                              x-kubernetes-validations:
                              - fieldPath: .charset
                                message: 'this shape needs a charset: alphanumeric,
                                  hex or lowerAlphanumeric'
                                messageExpression: '''shape '' + self.shape + '' needs
                                  a charset: alphanumeric, hex or lowerAlphanumeric'''
                                reason: FieldValueRequired
                                rule: '!(self.shape in [''scalar'', ''list'']) ||
                                  has(self.charset)'
                              - fieldPath: .charset
                                message: charset belongs to the shapes scalar and
                                  list
                                messageExpression: '''charset belongs to the shapes
                                  scalar and list: remove it, or change shape '' +
                                  self.shape'
                                rule: self.shape != 'pem' || !has(self.charset)
                              - fieldPath: .length
                                message: this shape needs a length from 1 to 4096
                                messageExpression: '''shape '' + self.shape + '' needs
                                  a length from 1 to 4096'''
                                reason: FieldValueRequired
                                rule: '!(self.shape in [''scalar'', ''list'']) ||
                                  has(self.length)'
                              - fieldPath: .length
                                message: length belongs to the shapes scalar and list
                                messageExpression: '''length belongs to the shapes
                                  scalar and list: remove it, or change shape '' +
                                  self.shape'
                                rule: self.shape != 'pem' || !has(self.length)
                              - fieldPath: .bits
                                message: 'shape pem needs bits: an even number from
                                  2048 to 8192'
                                reason: FieldValueRequired
                                rule: self.shape != 'pem' || has(self.bits)
                              - fieldPath: .bits
                                message: bits belong to shape pem
                                messageExpression: '''bits belong to shape pem: remove
                                  them, or change shape '' + self.shape'
                                rule: '!(self.shape in [''scalar'', ''list'']) ||
                                  !has(self.bits)'
                              - fieldPath: .path
                                message: 'must not hold a dot: a field is one key
                                  below its environment, not a path'
                                rule: '!self.path.contains(''.'')'
                              - fieldPath: .bits
                                message: must be an even number of bits
                                rule: '!has(self.bits) || self.bits % 2 == 0'
                            maxItems: 64
                            type: array
                            x-kubernetes-list-map-keys:
                            - path
                            x-kubernetes-list-type: map
                          key:
                            description: Key the value is stored under; of random,
                              bytes, static, rsa and railsSecrets.
                            maxLength: 253
                            type: string
                          keyKey:
                            description: KeyKey is the key an x509 private key is
                              stored under.
                            maxLength: 253
                            type: string
                          length:
                            description: Length of random in characters, of bytes
                              in bytes.
                            format: int32
                            maximum: 4096
                            minimum: 1
                            type: integer
                          persistent:
                            description: |-
                              Persistent says that the value is kept by a database or a server as well: once it was ready, a missing one is
                              reported, since a fresh one would not fit.
                            type: boolean
                          type:
                            description: Type selects the recipe.
                            enum:
                            - random
                            - bytes
                            - static
                            - rsa
                            - x509
                            - sshHostKeys
                            - railsSecrets
                            type: string
                          value:
                            description: Value of static; it may be empty.
                            maxLength: 65536
                            type: string
                          wrap:
                            description: Wrap of random.
                            enum:
                            - none
                            - jsonArray
                            type: string
                        required:
                        - type
                        type: object
                        x-kubernetes-validations:
                        - fieldPath: .key
                          message: this type needs a key to store the value under
                          messageExpression: '''type '' + self.type + '' needs a key
                            to store the value under'''
                          reason: FieldValueRequired
                          rule: '!(self.type in [''random'', ''bytes'', ''static'',
                            ''rsa'', ''railsSecrets'']) || has(self.key)'
                        - fieldPath: .key
                          message: key belongs to the types random, bytes, static,
                            rsa and railsSecrets
                          messageExpression: '''key belongs to the types random, bytes,
                            static, rsa and railsSecrets: remove it, or change type
                            '' + self.type'
                          rule: '!(self.type in [''x509'', ''sshHostKeys'']) || !has(self.key)'
                        - fieldPath: .charset
                          message: 'type random needs a charset: alphanumeric, hex
                            or lowerAlphanumeric'
                          reason: FieldValueRequired
                          rule: self.type != 'random' || has(self.charset)
                        - fieldPath: .charset
                          message: charset belongs to type random
                          messageExpression: '''charset belongs to type random: remove
                            it, or change type '' + self.type'
                          rule: '!(self.type in [''bytes'', ''static'', ''rsa'', ''x509'',
                            ''sshHostKeys'', ''railsSecrets'']) || !has(self.charset)'
                        - fieldPath: .length
                          message: this type needs a length from 1 to 4096
                          messageExpression: '''type '' + self.type + '' needs a length
                            from 1 to 4096'''
                          reason: FieldValueRequired
                          rule: '!(self.type in [''random'', ''bytes'']) || has(self.length)'
                        - fieldPath: .length
                          message: length belongs to the types random and bytes
                          messageExpression: '''length belongs to the types random
                            and bytes: remove it, or change type '' + self.type'
                          rule: '!(self.type in [''static'', ''rsa'', ''x509'', ''sshHostKeys'',
                            ''railsSecrets'']) || !has(self.length)'
                        - fieldPath: .encoding
                          message: encoding belongs to the types random and bytes
                          messageExpression: '''encoding belongs to the types random
                            and bytes: remove it, or change type '' + self.type'
                          rule: '!(self.type in [''static'', ''rsa'', ''x509'', ''sshHostKeys'',
                            ''railsSecrets'']) || !has(self.encoding)'
                        - fieldPath: .wrap
                          message: wrap belongs to type random
                          messageExpression: '''wrap belongs to type random: remove
                            it, or change type '' + self.type'
                          rule: '!(self.type in [''bytes'', ''static'', ''rsa'', ''x509'',
                            ''sshHostKeys'', ''railsSecrets'']) || !has(self.wrap)'
                        - fieldPath: .value
                          message: 'type static needs a value; write value: "" for
                            an empty one'
                          reason: FieldValueRequired
                          rule: self.type != 'static' || has(self.value)
                        - fieldPath: .value
                          message: value belongs to type static
                          messageExpression: '''value belongs to type static: remove
                            it, or change type '' + self.type'
                          rule: '!(self.type in [''random'', ''bytes'', ''rsa'', ''x509'',
                            ''sshHostKeys'', ''railsSecrets'']) || !has(self.value)'
                        - fieldPath: .bits
                          message: 'this type needs bits: an even number from 2048
                            to 8192'
                          messageExpression: '''type '' + self.type + '' needs bits:
                            an even number from 2048 to 8192'''
                          reason: FieldValueRequired
                          rule: '!(self.type in [''rsa'', ''x509'']) || has(self.bits)'
                        - fieldPath: .bits
                          message: bits belong to the types rsa and x509
                          messageExpression: '''bits belong to the types rsa and x509:
                            remove them, or change type '' + self.type'
                          rule: '!(self.type in [''random'', ''bytes'', ''static'',
                            ''sshHostKeys'', ''railsSecrets'']) || !has(self.bits)'
                        - fieldPath: .commonName
                          message: type x509 needs a commonName of 1 to 64 characters
                          reason: FieldValueRequired
                          rule: self.type != 'x509' || has(self.commonName)
                        - fieldPath: .commonName
                          message: commonName belongs to type x509
                          messageExpression: '''commonName belongs to type x509: remove
                            it, or change type '' + self.type'
                          rule: '!(self.type in [''random'', ''bytes'', ''static'',
                            ''rsa'', ''sshHostKeys'', ''railsSecrets'']) || !has(self.commonName)'
                        - fieldPath: .days
                          message: 'type x509 needs days: how long the certificate
                            is valid, from 1 to 106751'
                          reason: FieldValueRequired
                          rule: self.type != 'x509' || has(self.days)
                        - fieldPath: .days
                          message: days belong to type x509
                          messageExpression: '''days belong to type x509: remove them,
                            or change type '' + self.type'
                          rule: '!(self.type in [''random'', ''bytes'', ''static'',
                            ''rsa'', ''sshHostKeys'', ''railsSecrets'']) || !has(self.days)'
                        - fieldPath: .certKey
                          message: type x509 needs a certKey to store the certificate
                            under
                          reason: FieldValueRequired
                          rule: self.type != 'x509' || has(self.certKey)
                        - fieldPath: .certKey
                          message: certKey belongs to type x509
                          messageExpression: '''certKey belongs to type x509: remove
                            it, or change type '' + self.type'
                          rule: '!(self.type in [''random'', ''bytes'', ''static'',
                            ''rsa'', ''sshHostKeys'', ''railsSecrets'']) || !has(self.certKey)'
                        - fieldPath: .keyKey
                          message: type x509 needs a keyKey to store the private key
                            under
                          reason: FieldValueRequired
                          rule: self.type != 'x509' || has(self.keyKey)
                        - fieldPath: .keyKey
                          message: keyKey belongs to type x509
                          messageExpression: '''keyKey belongs to type x509: remove
                            it, or change type '' + self.type'
                          rule: '!(self.type in [''random'', ''bytes'', ''static'',
                            ''rsa'', ''sshHostKeys'', ''railsSecrets'']) || !has(self.keyKey)'
                        - fieldPath: .env
                          message: 'type railsSecrets needs an env: the environment
                            its fields stand under, such as production'
                          reason: FieldValueRequired
                          rule: self.type != 'railsSecrets' || has(self.env)
                        - fieldPath: .env
                          message: env belongs to type railsSecrets
                          messageExpression: '''env belongs to type railsSecrets:
                            remove it, or change type '' + self.type'
                          rule: '!(self.type in [''random'', ''bytes'', ''static'',
                            ''rsa'', ''x509'', ''sshHostKeys'']) || !has(self.env)'
                        - fieldPath: .fields
                          message: type railsSecrets needs fields to fill
                          reason: FieldValueRequired
                          rule: self.type != 'railsSecrets' || has(self.fields)
                        - fieldPath: .fields
                          message: fields belong to type railsSecrets
                          messageExpression: '''fields belong to type railsSecrets:
                            remove them, or change type '' + self.type'
                          rule: '!(self.type in [''random'', ''bytes'', ''static'',
                            ''rsa'', ''x509'', ''sshHostKeys'']) || !has(self.fields)'
                        - fieldPath: .encoding
                          message: 'type random takes encoding none or base64: it
                            draws characters'
                          rule: self.type != 'random' || !has(self.encoding) || self.encoding
                            != 'raw'
                        - fieldPath: .encoding
                          message: 'type bytes takes encoding raw or base64: it draws
                            bytes'
                          rule: self.type != 'bytes' || !has(self.encoding) || self.encoding
                            != 'none'
                        - fieldPath: .keyKey
                          message: 'must differ from certKey: one of the two would
                            overwrite the other'
                          rule: '!has(self.certKey) || !has(self.keyKey) || self.certKey
                            != self.keyKey'
                        - fieldPath: .key
                          message: 'must be a key of a Secret: letters, digits, dashes,
                            underscores and dots, and not . or .. or something that
                            starts with ..'
                          rule: '!has(self.key) || self.key.matches(''^[.]?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$'')'
                        - fieldPath: .certKey
                          message: 'must be a key of a Secret: letters, digits, dashes,
                            underscores and dots, and not . or .. or something that
                            starts with ..'
                          rule: '!has(self.certKey) || self.certKey.matches(''^[.]?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$'')'
                        - fieldPath: .keyKey
                          message: 'must be a key of a Secret: letters, digits, dashes,
                            underscores and dots, and not . or .. or something that
                            starts with ..'
                          rule: '!has(self.keyKey) || self.keyKey.matches(''^[.]?[-_a-zA-Z0-9][-._a-zA-Z0-9]*$'')'
                        - fieldPath: .env
                          message: 'must not hold a dot: the environment is one key
                            of the file, not a path'
                          rule: '!has(self.env) || !self.env.contains(''.'')'
                        - fieldPath: .bits
                          message: must be an even number of bits
                          rule: '!has(self.bits) || self.bits % 2 == 0'
                      maxItems: 16
                      type: array
                      x-kubernetes-list-type: atomic
                    name:
                      description: Name of the Secret.
                      maxLength: 253
                      type: string
                    type:
                      description: Type of the Secret when it is created; absent means
                        Opaque. An existing Secret keeps its type.
                      maxLength: 253
                      type: string
                  required:
                  - generators
                  - name
                  type: object
                  x-kubernetes-validations:
                  - fieldPath: .name
                    message: 'must be the name of a Secret: lower-case letters, digits,
                      dashes and dots'
                    rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  - fieldPath: .generators
                    message: 'railsSecrets must be the only generator of its entry:
                      give the others an entry of their own'
                    rule: self.generators.size() <= 1 || !self.generators.exists(g,
                      g.type == 'railsSecrets')
                maxItems: 128
                type: array
                x-kubernetes-list-type: atomic
              suspend:
                description: Suspend stops the operator from creating and changing
                  the Secrets. Their state is still reported.
                type: boolean
            type: object
            x-kubernetes-validations:
            - fieldPath: .certificates
              message: 'tlsSecret is declared in spec.secrets as well: a Secret belongs
                to the certificates or to spec.secrets'
              messageExpression: '''tlsSecret '' + self.certificates[0].tlsSecret
                + '' is declared in spec.secrets as well: a Secret belongs to the
                certificates or to spec.secrets'''
              rule: '!has(self.certificates) || !has(self.secrets) || self.certificates.all(c,
                self.secrets.all(s, s.name != c.tlsSecret))'
            - fieldPath: .certificates
              message: 'caSecret is declared in spec.secrets as well: a Secret belongs
                to the certificates or to spec.secrets'
              messageExpression: '''caSecret '' + self.certificates[0].caSecret +
                '' is declared in spec.secrets as well: a Secret belongs to the certificates
                or to spec.secrets'''
              rule: '!has(self.certificates) || !has(self.secrets) || self.certificates.all(c,
                self.secrets.all(s, s.name != c.caSecret))'
            - fieldPath: .certificates
              message: 'chainSecret is declared in spec.secrets as well: a Secret
                belongs to the certificates or to spec.secrets'
              messageExpression: '''chainSecret '' + self.certificates[0].chainSecret
                + '' is declared in spec.secrets as well: a Secret belongs to the
                certificates or to spec.secrets'''
              rule: '!has(self.certificates) || !has(self.secrets) || self.certificates.all(c,
                self.secrets.all(s, s.name != c.chainSecret))'
          status:
            default:
              observedGeneration: -1
            description: Status is what is there, and the record of what was there
              once.
            properties:
              conditions:
                description: Conditions holds Ready and, while they apply, Reconciling
                  and Stalled.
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
              lastHandledReconcileAt:
                description: LastHandledReconcileAt is the value of the annotation
                  reconcile.fluxcd.io/requestedAt that was last acted on.
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation this status speaks
                  of.
                format: int64
                type: integer
              secrets:
                description: Secrets has one entry for each declared Secret.
                items:
                  description: SecretStatus is the state of one declared Secret.
                  properties:
                    name:
                      description: Name of the Secret.
                      type: string
                    ready:
                      description: Ready says that every declared unit is there.
                      type: boolean
                    readyUnits:
                      description: |-
                        ReadyUnits are the persistent keys, key pairs and fields that have been ready. If one goes missing it is reported, not
                        regenerated. The list is kept while the Secret is declared.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: set
                    reported:
                      description: Reported are the keys, key pairs and fields that
                        an administrator must fix.
                      items:
                        description: ReportedUnit is a unit that is not there and
                          is not made.
                        properties:
                          message:
                            description: Message says what was found and what helps.
                              It names keys, never values.
                            type: string
                          reason:
                            description: Reason is why it is not made.
                            type: string
                          unit:
                            description: Unit names the key, the pair, the field or
                              the set.
                            type: string
                        required:
                        - message
                        - reason
                        - unit
                        type: object
                      type: array
                      x-kubernetes-list-map-keys:
                      - unit
                      x-kubernetes-list-type: map
                  required:
                  - name
                  - ready
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
