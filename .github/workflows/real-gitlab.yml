# The operator in a kind cluster installs, verifies and upgrades a GitLab with its real images. See test/kubelet/README.md.
name: Real GitLab
on:
  workflow_dispatch:
  schedule:
    - cron: "29 2 * * 4"
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  kind:
    strategy:
      fail-fast: false
      matrix:
        # The fixed charts show what a change of ours breaks. The maintained charts are what a user installs.
        charts: [fixed, maintained]
    runs-on: ubuntu-24.04
    # Longer than the waits of the test, which saves the logs when it gives up.
    timeout-minutes: 240
    steps:
      - name: Check the memory
        run: |
          if (($(free --giga | awk '/^Mem:/ {print $2}') < 15)); then
            echo "::error::GitLab needs a runner with 16 GB of memory. The standard runner of a private repository has less."
            exit 1
          fi
      # A runner promises 14 GB, which the builds and the images of two GitLab versions can exceed.
      - name: Free disk space
        run: |
          sudo rm -rf /usr/local/lib/android /usr/local/.ghcup /usr/share/dotnet /usr/share/swift /opt/hostedtoolcache/CodeQL
          df -h /
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          persist-credentials: false
      - uses: actions/setup-go@d35c59abb061a4a6fb18e82ac0862c26744d6ab5 # v5.5.0
        with:
          go-version: "1.27" # its newest patch; go.mod has the oldest
          # The build cache of the whole test suite would take disk space.
          cache: false
      - name: Install, verify and upgrade GitLab
        run: bash test/kubelet/healthy.sh real
        env:
          GITLAB_CHARTS: ${{ matrix.charts }}
      - name: Keep the status, the events and the logs
        if: always()
        uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: diagnostics-${{ matrix.charts }}
          path: .cache/healthy
          include-hidden-files: true
          retention-days: 14
