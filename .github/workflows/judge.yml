# What the command predicts for a change, against what real Flux and real Argo CD do with it.
name: Flux and Argo CD
on:
  workflow_dispatch:
  schedule:
    - cron: "29 2 * * 3"
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  judge:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        part: [flux, argocd, journey]
    env:
      PART: ${{ matrix.part }}
      ARGOCD_VERSION: v3.5.1
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
      - name: Install Argo CD and the programs that it calls
        if: matrix.part != 'flux'
        run: |
          mkdir "$RUNNER_TEMP/argocd"
          cd "$RUNNER_TEMP/argocd"
          release=https://github.com/argoproj/argo-cd/releases/download/$ARGOCD_VERSION
          sources=https://raw.githubusercontent.com/argoproj/argo-cd/$ARGOCD_VERSION
          curl --fail --silent --show-error --location --remote-name-all "$release/argocd-linux-amd64" "$release/cli_checksums.txt" \
            "$sources/hack/git-verify-wrapper.sh" "$sources/manifests/crds/"{application,applicationset,appproject}-crd.yaml
          sha256sum --check --ignore-missing cli_checksums.txt
          chmod +x argocd-linux-amd64 git-verify-wrapper.sh
          GOBIN=$PWD go install helm.sh/helm/v4/cmd/helm@v4.2.1
          GOBIN=$PWD go install sigs.k8s.io/kustomize/kustomize/v5@v5.8.1
          sudo apt-get update -qq
          sudo apt-get install -y -qq redis-server
          echo "$PWD" >>"$GITHUB_PATH"
          printf '%s\n' "ARGOCD=$PWD/argocd-linux-amd64" "ARGOCD_CRDS=$PWD" >>"$GITHUB_ENV"
      - name: Allow a network namespace without root
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Compare
        run: bash scripts/judge.sh "$PART"
