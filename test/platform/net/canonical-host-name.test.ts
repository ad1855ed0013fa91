import { expect, it } from 'vitest';
import { canonicalNameIn } from '../../../src/platform/net/canonical-host-name.ts';

const POD = `# Kubernetes-managed hosts file.
127.0.0.1\tlocalhost
::1\tlocalhost ip6-localhost ip6-loopback
10.244.1.7\tkafka-0.kafka.default.svc.cluster.local\tkafka-0
`;

it.each([
  ['kafka-0', POD, 'kafka-0.kafka.default.svc.cluster.local'],
  ['kafka-1', POD, 'kafka-1'],
  ['3f2a1b', '127.0.0.1 localhost\n172.17.0.2 3f2a1b\n', '3f2a1b'],
  ['laptop', '127.0.0.1 localhost laptop\n127.0.1.1 laptop.home laptop # mine\n', 'laptop'],
  ['laptop', '', 'laptop'],
])('finds the canonical host name of %s', (name, hosts, canonical) => {
  expect(canonicalNameIn(hosts, name)).toBe(canonical);
});
