# The list is explicit: every linter is here because it found, or would have found, a fault worth a reader's time.
# The limits on complexity and file length are below. The order of imports is a test, internal/testing/floors.
version: "2"
run:
  relative-path-mode: cfg
  build-tags: [bridge, e2e]
linters:
  default: none
  enable:
    - bodyclose # a leaked response body is a leaked connection to the API server
    - containedctx # a context in a struct outlives the request it belongs to
    - copyloopvar
    - depguard # what third-party code a pure floor may use
    - errcheck
    - errname
    - errorlint # errors.Is and errors.As, never comparison or type switch
    - exhaustive # a new outcome, action or kind must be handled everywhere
    - forbidigo # clock, randomness, environment and printing stay in the mains
    - gocheckcompilerdirectives
    - gochecknoglobals # no package state; it allows errors and compiled regular expressions
    - gochecknoinits # nothing happens because a package was imported
    - gochecksumtype # outcome.Outcome is sealed
    - gocognit # nesting and mixed conditions make a function hard to read, not its length
    - gocritic
    - gosec # faults that archives, keys and servers turn into holes; the set is below
    - godoclint # exported names say what they promise
    - govet
    - importas
    - ineffassign
    - interfacebloat
    - makezero
    - misspell
    - modernize
    - nilerr # an error swallowed as nil is a lost fault
    - nolintlint # every exemption names its linter and its reason
    - perfsprint
    - prealloc
    - predeclared
    - reassign
    - revive
    - staticcheck
    - thelper
    - unconvert
    - unparam
    - unused
    - usestdlibvars
    - wastedassign
    - wrapcheck # an error that crosses a package says what was being done
  settings:
    depguard:
      rules:
        pure-floors-take-no-client:
          list-mode: lax
          files:
            - "**/internal/{finding,values,object,chart,policy,kube,gitlabchart}/**"
            - "**/internal/gitlab/{rules,version,derive,plan,admit,secretgen,tableset}/**"
            - "**/internal/runtime/{outcome,condition}/**"
            - "**/internal/harbor/rules/**"
            - "!**/internal/chart/pull/**"
            - "**/internal/render/*.go"
            - "**/api/**"
          deny:
            - pkg: sigs.k8s.io/controller-runtime/pkg/client
              desc: a pure package takes values and returns values
            - pkg: k8s.io/client-go/kubernetes$
              desc: a pure package takes values and returns values
            - pkg: net/http$
              desc: a pure package does not reach the network
            - pkg: os$
              desc: a pure package does not touch the disk
    # A default does not count as handling: it is where a new outcome would vanish. Kinds of YAML nodes are not ours.
    exhaustive:
      default-signifies-exhaustive: false
      ignore-types: ^go\.yaml\.in/yaml/v\d\.Kind$|^gopkg\.in/yaml\.v\d\.Kind$
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.Now$
          msg: take the clock as a parameter
        - pattern: ^os\.(Getenv|LookupEnv|Environ)$
          msg: settings are read once, in cmd
        - pattern: ^fmt\.Print(f|ln)?$
          msg: write to the writer you were given
        - pattern: ^rand\..*$
          pkg: ^math/rand
          msg: take the source of randomness as a parameter
        - pattern: ^yaml\.(Unmarshal|UnmarshalStrict|YAMLToJSON|YAMLToJSONStrict|NewDecoder)$
          msg: read YAML with the functions of internal/values, which bound what a short text expands to
        - pattern: ^context\.(Background|TODO)$
          msg: take the context from the caller
    gocognit:
      min-complexity: 30
    # Chosen, not all: paths and commands come from the operator's own settings, so what asks for fixed ones finds nothing.
    gosec:
      includes:
        - G110 # an archive that unpacks without a bound
        - G112 # an HTTP server that waits for ever for a header
        - G115 # a number that changes when it is converted
        - G305 # an archive entry that leaves its folder
        - G401 # weak digests
        - G402 # TLS that checks nothing, or an old version of it
        - G404 # secrets from a source that can be guessed
        - G501 # weak ciphers and digests, by their imports
        - G502
        - G503
        - G505
    importas:
      no-unaliased: true
      alias:
        - pkg: k8s.io/api/core/v1
          alias: corev1
        - pkg: k8s.io/api/apps/v1
          alias: appsv1
        - pkg: k8s.io/api/batch/v1
          alias: batchv1
        - pkg: k8s.io/apimachinery/pkg/apis/meta/v1
          alias: metav1
        - pkg: k8s.io/apimachinery/pkg/api/errors
          alias: apierrors
        - pkg: k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1
          alias: apiextensionsv1
    interfacebloat:
      max: 6
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: package-comments
        - name: exported
        - name: unexported-return
        - name: var-naming
          arguments:
            - []
            - []
            - - skip-package-name-checks: true
        - name: file-length-limit
          arguments:
            - max: 400
        - name: indent-error-flow
        - name: superfluous-else
    # Errors of other modules are wrapped where they come in, and say there what was being done. On the way up through our
    # floors they are not wrapped again: the sentence would only stutter.
    wrapcheck:
      ignore-package-globs:
        - github.com/portcullis-operator/portcullis/*
  exclusions:
    generated: strict
    rules:
      - path: ^internal/values/yaml\.go$
        text: read YAML with
        linters: [forbidigo]
      # Mains and tests own the clock, the environment, the root context and their output.
      - path: (^cmd/|^scripts/|^test/|^internal/testing/|_test\.go$)
        linters: [forbidigo, wrapcheck, gochecknoglobals, depguard, unparam, prealloc]
      # A table test is as long as its cases, and a file of tests as its subject. A default of a test fails it, and its
      # random numbers are the same every time on purpose.
      - path: (^test/|^internal/testing/|_test\.go$)
        linters: [gocognit, exhaustive, gosec]
      - path: _test\.go$
        linters: [revive]
        text: file length
      # The key identifiers of a certificate are SHA-1 by their standard. They are names and protect nothing.
      - path: ^internal/gitlab/secretgen/recipe/selfsigned\.go$
        linters: [gosec]
        text: G401|G505
      # The scheme builder is the one package variable every Kubernetes API package has.
      - path: ^api/
        linters: [gochecknoglobals]
      # The comments in api are the source of the CRDs.
      - path: ^api/
        linters: [golines]
formatters:
  enable: [gofmt, gci, golines]
  settings:
    golines:
      max-len: 120
      reformat-tags: false
    gci:
      sections: [standard, default, prefix(github.com/portcullis-operator/portcullis)]
