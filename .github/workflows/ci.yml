name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  # release.yml calls this workflow for a tag and for its trial run. `github.workflow` is then `Release`.
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: npm test (${{ matrix.os }}, Node ${{ matrix.node }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        # The oldest supported version, and each even major version since.
        node: ["20.19.0", "22", "24", "26"]
        # On Windows, Node 20 keeps the name of a deleted file until it is closed, and some tests delete open files.
        exclude: [{ os: windows-latest, node: "20.19.0" }]
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm test

  # The stages of .ci/run, each on a machine of its own: the short form for a change, and `--all` every night or on request.
  stage:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        stage:
          [
            check,
            test,
            connect,
            connect-capture,
            connect-faults,
            connect-pipelines,
            connect-java,
            clients,
            sdk,
            image,
            install,
            streams,
            testcontainers,
            shell,
            deploy,
            console,
            windows,
            arm,
            kafka,
            released,
            upstream,
            differential,
            node-20,
            node-24,
            node-newest,
            site,
          ]
    env:
      STAGE: ${{ matrix.stage }}
      TIER: ${{ (contains(fromJSON('["schedule", "workflow_dispatch"]'), github.event_name) || github.ref_type == 'tag') && '--all' || '' }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          # These suites read the released commits from the history.
          fetch-depth: ${{ (matrix.stage == 'released' || matrix.stage == 'image') && '0' || '1' }}
      # .ci/run installs any other version of Node that a stage needs.
      - uses: actions/setup-node@v6
        with:
          node-version: "24"
          cache: npm
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "17"
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # These suites run brokers in user namespaces, which Ubuntu restricts.
      - if: contains(fromJSON('["clients", "upstream", "arm"]'), matrix.stage)
        run: sudo sysctl --ignore kernel.apparmor_restrict_unprivileged_userns=0
      # The image suite starts a second Docker daemon. The firewall rules of the first would drop the traffic on its bridges.
      - if: matrix.stage == 'image'
        run: sudo sysctl --ignore net.bridge.bridge-nf-call-iptables=0
      - run: .ci/run --stage "$STAGE" ${TIER:+"$TIER"}

  soak:
    name: simulators with fresh seeds
    if: github.workflow == 'CI' && contains(fromJSON('["schedule", "workflow_dispatch"]'), github.event_name)
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: "24"
          cache: npm
      - run: npm run suite -- simulate --seeds 10000 --minutes 60
      - run: npm run suite -- soak --minutes 60
