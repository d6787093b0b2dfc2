name: test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  quick-tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the linters and the tests of earlier releases read the history
          persist-credentials: false
      - run: sudo scripts/test
