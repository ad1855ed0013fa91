name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  # NODE_VERSION in config/release/platforms.js.
  BUNDLED_NODE: "22.23.3"

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: "24"
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "17"
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      - name: Check that the tag is the package's version
        run: test "$GITHUB_REF_NAME" = "v$(node -p "require('./package.json').version")"
      - run: npm run release -- --platform all --out "$RUNNER_TEMP/release"
      - run: npm run suite -- sdk --release "$RUNNER_TEMP/release"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: ${{ runner.temp }}/release
          compression-level: 0

  verify:
    name: verify (${{ matrix.os }})
    needs: build
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, ubuntu-24.04-arm, windows-latest, macos-latest, macos-15-intel]
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ env.BUNDLED_NODE }}
      - name: Check that the bundled Node is the Node project's build
        run: node config/release/verify-node.js
      - uses: actions/setup-python@v5
        with:
          python-version: "3.12"
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: release
      - run: pip install -r test/sdk/python/requirements.txt
      - run: pip install --no-index --only-binary=odradek --find-links release odradek
      - run: pytest docs/examples/python
      - name: Run the command of the macOS archive
        if: runner.os == 'macOS'
        run: |
          tar xzf release/odradek-*-macos-"$(node -p process.arch)".tar.gz
          odradek-*-macos-*/bin/odradek --version

  draft:
    needs: verify
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: release
      - run: gh release create "$GITHUB_REF_NAME" release/* --draft --verify-tag --generate-notes
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
