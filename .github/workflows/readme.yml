# The README's lines, with the packages and images that Kubernetes, CRI-O and Calico publish.
name: readme
on:
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  cluster:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {machine: ubuntu-24.04, flags: ""}
          - {machine: ubuntu-24.04-arm, flags: ""}
          - {machine: ubuntu-22.04, flags: --runtime cri-o --pod-network calico}
    runs-on: ${{ matrix.machine }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: scripts/try-readme --on-this-machine ${{ matrix.flags }}
