# The operator in a Kind cluster configures a Harbor that runs beside it.
name: Harbor
on:
  workflow_dispatch:
  schedule:
    - cron: "17 4 * * 1"
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
      - name: Start a cluster with a Harbor
        run: |
          kind create cluster
          helm repo add harbor https://helm.goharbor.io
          helm install harbor harbor/harbor --namespace harbor --create-namespace --wait --timeout 15m \
            --set expose.type=clusterIP --set expose.tls.enabled=false --set externalURL=http://harbor.harbor.svc \
            --set persistence.enabled=false --set trivy.enabled=false
      - name: Install the operator
        run: |
          docker build --tag portcullis:e2e .
          kind load docker-image portcullis:e2e
          helm install harbor-operator charts/harbor-operator --namespace portcullis-system --create-namespace --wait --timeout 5m \
            --set portcullis.image.registry= --set portcullis.image.tag=e2e
      - name: Configure the Harbor
        run: |
          kubectl --namespace harbor port-forward service/harbor 8085:80 &
          HARBOR_URL=http://harbor.harbor.svc HARBOR_LOCAL_URL=http://127.0.0.1:8085 HARBOR_PASSWORD=Harbor12345 \
            go test -tags e2e -count=1 ./test/e2e/harbor
