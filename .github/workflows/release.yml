# Tests a tagged commit, builds its release files and drafts the release. publish.yml runs when the owner publishes the draft.
name: Release

on:
  push:
    tags: ["v*"]
  # A trial run: every job but the draft.
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # The Windows executable is built with this machine's build of its Node version.
      - id: windows
        run: node -p "'node=' + require('./config/release/platforms.js').PLATFORMS.find((it) => it.os === 'win32').nodeVersion" >>"$GITHUB_OUTPUT"
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ steps.windows.outputs.node }}
      - name: Check that this Node is the Node project's build
        run: node config/release/verify-node.js
      - uses: actions/setup-node@v6
        with:
          node-version: "24"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "17"
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Check the commit's repository, version and Node
        run: node config/release/check-commit.js
      - run: npm run release -- --platform all --out "$RUNNER_TEMP/release"
      - name: Check that the release reports its commit
        run: test "$("$RUNNER_TEMP/release/odradek-"*-linux-x64 --version 2>&1 >/dev/null)" = "commit $(git rev-parse HEAD)"
      - run: npm run suite -- sdk --release "$RUNNER_TEMP/release"
      - run: npm run suite -- install --case Publishing --release "$RUNNER_TEMP/release"
      - uses: actions/upload-artifact@v7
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
        os: [ubuntu-latest, ubuntu-24.04-arm, windows-latest, macos-latest, macos-26-intel]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "24"
      - id: bundled
        shell: bash
        run: node -p "'node=' + require('./config/release/platforms.js').hostPlatform().nodeVersion" >>"$GITHUB_OUTPUT"
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ steps.bundled.outputs.node }}
      - name: Check that the bundled Node is the Node project's build
        run: node config/release/verify-node.js
      - uses: actions/setup-python@v6
        with:
          python-version: "3.12"
      - uses: actions/download-artifact@v7
        with:
          name: release
          path: release
      - run: pip install -r test/suites/sdk/python/requirements.txt
      - run: pip install --no-index --only-binary=odradek --find-links release odradek
      - run: pytest docs/examples/python
      - name: Run the command of the macOS archive
        if: runner.os == 'macOS'
        run: |
          tar xzf release/odradek-*-macos-"$(node -p process.arch)".tar.gz
          odradek-*-macos-*/bin/odradek --version

  draft:
    if: github.event_name == 'push'
    needs: [test, verify]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
          path: release
      - run: gh release create "$GITHUB_REF_NAME" release/* --draft --verify-tag --generate-notes --prerelease="$IS_PRERELEASE"
        env:
          IS_PRERELEASE: ${{ contains(github.ref_name, '-') }}
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
