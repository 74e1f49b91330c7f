# The verbs of the project. Without an installed task: go tool -modfile=tools/task/go.mod task VERB
version: "3"

silent: true

# As in the README and the scripts, so that each package is compiled once.
env:
  CGO_ENABLED: "0"

vars:
  HELM: go tool -modfile=tools/helm/go.mod helm
  GINKGO: go run github.com/onsi/ginkgo/v2/ginkgo
  CLUSTER: go run -C test/cluster .
  KUBECTL: '{{.KUBECTL | default "kubectl"}}'
  TEST_PKGS: '{{.TEST_PKGS | default "./..."}}'
  FUZZ_TIME: '{{.FUZZ_TIME | default "1m"}}'
  IMG: '{{.IMG | default "portcullis:latest"}}'
  REGISTRY: '{{.REGISTRY | default "ghcr.io/portcullis-operator"}}'
  REPOSITORY_URL: '{{.REPOSITORY_URL | default "https://github.com/portcullis-operator/portcullis"}}'

tasks:
  default:
    desc: List the tasks.
    cmd: '{{.TASK_EXE | default "task"}} --list'

  build:
    desc: Build the manager and the offline command, with the GitLab kinds, into bin/.
    cmds:
      - echo "building bin/manager and bin/portcullis (a few minutes the first time) ..."
      - CGO_ENABLED=0 go build -tags bridge -o bin/ ./cmd/manager ./cmd/portcullis

  generate:
    desc: Regenerate everything that is generated.
    cmd: bash scripts/generate.sh

  verify:
    desc: Check generated files, go.mod and the workflows, then lint.
    cmd: bash scripts/verify.sh

  lint:
    desc: Run golangci-lint, with go vet, on new files. GOLANGCI_LINT names an installed linter; building it takes minutes.
    cmd: bash scripts/lint.sh

  test:
    desc: The fast tier, with the product's unit tests and the API-server specs that guard data.
    cmd: bash scripts/test.sh

  test:full:
    desc: Every unit test, and the suites against a real API server without their slow specs.
    cmd: bash scripts/test.sh full

  test:all:
    desc: Every test, with the end-to-end specs and the race detector, on the newest Kubernetes.
    cmd: bash scripts/test.sh all

  test:quick:
    desc: The tests of the edited packages and the fast tier's unit tests that they can break, or the packages named after --.
    cmd: bash scripts/test.sh quick {{.CLI_ARGS}}

  test:unit:
    desc: Tests that need no cluster.
    cmd: bash scripts/test.sh unit

  test:envtest:
    desc: Suites against a real API server.
    cmd: bash scripts/test.sh envtest

  test:e2e:
    desc: Suites against a whole cluster with controllers and simulated nodes, brought up for them.
    cmd: bash scripts/test.sh e2e

  test:charts:
    desc: Compare the verdicts with Helm's on published charts. CHARTS names a folder with archives, and values files in its folder values.
    cmd: go test -tags bridge -count=1 -v -timeout 4h ./test/published -charts "{{if isAbs .CHARTS}}{{else}}{{.USER_WORKING_DIR}}/{{end}}{{.CHARTS}}" {{.CLI_ARGS}}
    requires:
      vars: [CHARTS]

  test:race:
    desc: The tests of the packages with goroutines of their own, under the race detector. It needs a C compiler.
    cmd: bash scripts/test.sh race

  test:golden:
    desc: Rewrite the golden files and docs/reference/cli.md from what the code does now. Read the diff before committing it.
    cmds:
      - go test -tags bridge ./internal/gitlab/derive/... ./internal/cli ./internal/render ./webhooks -update

  test:fuzz:
    desc: Run every fuzz target for FUZZ_TIME (1m) each.
    cmd: bash scripts/fuzz.sh {{.FUZZ_TIME}}

  bench:
    desc: Print the ratios of the speed table.
    cmd: bash scripts/bench.sh

  unit-tests:
    desc: Ginkgo specs of TEST_PKGS; HELM_CHARTS and CHART_VERSION name the chart, else a fixture is used.
    cmd: '{{.GINKGO}} --tags bridge {{.TEST_PKGS}}'

  e2e-tests:
    desc: End-to-end specs of TEST_PKGS against the cluster kubectl points at. Without the CRDs they skip, but test/e2e fails if MANAGER and HELM_CHARTS are set.
    cmd: '{{.GINKGO}} --tags bridge,e2e --timeout 30m {{.TEST_PKGS}}'

  check:
    desc: What a change must pass before it is committed - verify, test, test:race. CI also builds the site and runs some end-to-end specs.
    cmds:
      - task: verify
      - task: test
      - task: test:race

  cluster:up:
    desc: A cluster from nothing on loopback, with simulated nodes. A second call reuses it.
    cmd: '{{.CLUSTER}} up'

  cluster:down:
    desc: Stop the cluster.
    cmd: '{{.CLUSTER}} down'

  demo:
    desc: Start a local cluster and the operator, and show a tour of the webhook and the controller.
    cmd: bash scripts/demo.sh

  demo:down:
    desc: Stop the demo's cluster and manager.
    cmd: bash scripts/demo.sh down

  retrieve-charts:
    desc: Retrieve the chart archives of CHART_VERSIONS and GitLab's signing key into charts/. CHART_REPOSITORY and CHART_KEYSERVER name other servers.
    cmd: go run ./scripts/retrieve-charts -versions CHART_VERSIONS -to charts {{.CLI_ARGS}}

  check-charts:
    desc: Say whether the archives of GitLab's chart in the folder CHARTS are supported, and their additions classified. Without CHARTS, retrieve the maintained minors and the one before.
    dir: '{{.USER_WORKING_DIR}}'
    cmd: bash "{{.ROOT_DIR}}/scripts/check_support.sh" "{{.CHARTS}}"

  pin-charts:
    desc: Check the samples against the charts of CHART_VERSIONS that have no pin, or against the one after --, and pin them, each at the newest patch of its minor. A release bundles only pinned charts.
    cmd: bash scripts/pin_charts.sh {{.CLI_ARGS}}

  install_v2alpha1_crds:
    desc: Install the CRDs of the GitLab kinds and of policies, and the role they need.
    cmds:
      - '{{.KUBECTL}} apply --server-side -f config/crd/bases -f config/crd/policy'
      - '{{.KUBECTL}} wait --for=condition=Established -f config/crd/bases -f config/crd/policy --timeout=60s'
      - '{{.KUBECTL}} apply -f config/rbac/gitlab.yaml'

  install_harbor_crds:
    desc: Install the CRDs of the Harbor kinds and the role they need.
    cmds:
      - '{{.KUBECTL}} apply --server-side -f config/crd/harbor'
      - '{{.KUBECTL}} wait --for=condition=Established -f config/crd/harbor --timeout=60s'
      - '{{.KUBECTL}} apply -f config/rbac/harbor.yaml'

  deploy_operator:
    desc: Deploy the operator of config/default, or of CONFIG=separate-webhooks, to the cluster kubectl points at. IMG names its image (portcullis:latest), which must have the GitLab kinds, COMPONENTS may list configmap-webhook and cert-manager.
    env:
      IMG: '{{.IMG}}'
      CONFIG: '{{.CONFIG | default "default"}}'
      COMPONENTS: '{{.COMPONENTS}}'
      KUBECTL: '{{.KUBECTL}}'
    cmd: bash scripts/deploy.sh {{.CLI_ARGS}}

  run:
    desc: Run the manager without the GitLab kinds against the cluster kubectl points at.
    cmd: go run ./cmd/manager --webhook-port 0 {{.CLI_ARGS}}

  run_bridge:
    desc: Run the manager with the GitLab kinds compiled in (ENABLE_BRIDGE=true registers them) against the cluster kubectl points at.
    cmd: HELM_CHARTS="${HELM_CHARTS:-$(pwd)/charts}" go run -tags bridge ./cmd/manager --webhook-port 0 {{.CLI_ARGS}}

  docker-build:
    desc: Build the image IMG without the GitLab kinds.
    cmds:
      - task: docker
        vars: {FILE: Dockerfile}

  docker-build-bridge:
    desc: Build the image IMG with the GitLab kinds and the charts in charts/.
    cmds:
      - task: docker
        vars: {FILE: Dockerfile.bridge}

  docker:
    internal: true
    env:
      IMG: '{{.IMG}}'
      VERSION: '{{.VERSION}}'
    cmd: docker build -f {{.FILE}} --build-arg CHART_KEYSERVER --build-arg VERSION="${VERSION:-$(git describe --always --dirty --tags 2>/dev/null || echo dev)}" -t "$IMG" .

  release:check:
    desc: Check the manual's GitLabCore and the samples against every chart archive in charts/, which the image bundles. A warning fails it.
    cmd: bash scripts/check_bundle.sh

  release:snapshot:
    desc: Make everything a release has into dist/, without a Docker daemon. VERSION is its version (0.0.0-snapshot), PLATFORMS=linux/amd64,... limits it. The charts take their images from REGISTRY, and links point to REPOSITORY_URL. Cross-compiling takes long the first time.
    cmd: >-
      go run ./scripts/release -version "{{.VERSION | default "0.0.0-snapshot"}}" -platforms "{{.PLATFORMS}}"
      -registry "{{.REGISTRY}}" -repository "{{.REPOSITORY_URL}}" -date "$(git log -1 --format=%cI)"

  release:publish:
    desc: Put the images and the chart in dist/ into REGISTRY (ghcr.io/portcullis-operator), with the credentials of docker login. VERSION is that of the snapshot.
    cmds:
      - go run ./scripts/release -version "{{.VERSION | default "0.0.0-snapshot"}}" -push "{{.REGISTRY}}"
      - '{{.HELM}} push "dist/portcullis-{{.VERSION | default "0.0.0-snapshot"}}.tgz" "oci://{{.REGISTRY}}/charts" {{.CLI_ARGS}}'
      - '{{.HELM}} push "dist/harbor-operator-{{.VERSION | default "0.0.0-snapshot"}}.tgz" "oci://{{.REGISTRY}}/charts" {{.CLI_ARGS}}'

  clean:
    desc: Stop the demo and every cluster of this checkout, and remove what was built and cached.
    cmd: bash scripts/clean.sh
