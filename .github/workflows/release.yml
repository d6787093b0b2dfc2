name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
  packages: write
jobs:
  publish:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: sudo --preserve-env=RELEASE_KEY,GH_TOKEN,GITHUB_ACTOR,GITHUB_SERVER_URL scripts/publish "$GITHUB_REPOSITORY" "$GITHUB_REF_NAME"
        env:
          RELEASE_KEY: ${{ secrets.RELEASE_KEY }}
          GH_TOKEN: ${{ github.token }}
