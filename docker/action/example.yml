# .github/workflows/test.yml of a project that tests against a broker.
name: Test
on: [push]
jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      # The repository of Odradek: OWNER/odradek/docker/action@main
      - id: kafka
        uses: OWNER/odradek/docker/action@main
        with:
          config: |
            num.partitions=3
            group.initial.rebalance.delay.ms=0
      - run: npm ci && npm test
        env:
          KAFKA_BROKERS: ${{ steps.kafka.outputs.bootstrap-servers }}
