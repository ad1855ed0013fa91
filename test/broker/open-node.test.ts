import { expect, it } from 'vitest';
import type { BrokerLogger } from '../../src/base/logger.ts';
import { Prng } from '../../src/base/prng.ts';
import { KafkaConfig } from '../../src/broker/core/config/kafka-config.ts';
import { cleanerOptionsOf, openNode } from '../../src/broker/open-node.ts';
import { MemoryDisk } from '../../src/broker/runtime/disk/memory-disk.ts';

const silent: BrokerLogger = { debug() {}, info() {}, warn() {}, error() {} };

const PROPERTIES = {
  'process.roles': 'controller',
  'node.id': '1',
  listeners: 'OLD://127.0.0.1:9093,NEW://127.0.0.1:9094',
  'listener.security.protocol.map': 'OLD:PLAINTEXT,NEW:PLAINTEXT',
  'controller.listener.names': 'NEW,OLD',
  'controller.quorum.bootstrap.servers': '127.0.0.1:9094',
  'log.dirs': '/d',
};

it('a controller registers all its listeners with the quorum, the primary controller listener first', () => {
  const config = new KafkaConfig(new Map(Object.entries(PROPERTIES)));
  const memory = { isHeld: () => false, releaseFrame: () => {} };
  const node = openNode(new MemoryDisk(), config, new Prng(1), silent, 0, 0, memory);
  const { listenerName, listeners } = node.quorumOptions.raft;
  expect(listenerName).toBe('NEW');
  expect(listeners).toEqual([
    { name: 'NEW', host: '127.0.0.1', port: 9094 },
    { name: 'OLD', host: '127.0.0.1', port: 9093 },
  ]);
});

it.each([
  ['0', false],
  ['1', true],
])('log.cleaner.threads=%s enables the cleaner: %s', (threads, isEnabled) => {
  const properties = { ...PROPERTIES, 'log.cleaner.threads': threads };
  const config = new KafkaConfig(new Map(Object.entries(properties)));
  expect(cleanerOptionsOf(config).isEnabled).toBe(isEnabled);
});
