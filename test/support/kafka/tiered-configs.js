import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the properties of a broker that tiers to a directory within seconds, with Aiven's plug-in. */
export function tieredConfigs(root, replicationFactor = 1) {
  mkdirSync(root, { recursive: true });
  const jars = join(process.env['CLIENTS_CACHE'], 'aiven-tiered-storage');
  return {
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.manager.class.name': 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
    'remote.log.storage.manager.class.path': `${jars}/*`,
    'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
    'rsm.config.chunk.size': '262144',
    'rsm.config.key.prefix': 'cluster/',
    'rsm.config.storage.backend.class':
      'io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage',
    'rsm.config.storage.root': root,
    'rlmm.config.remote.log.metadata.topic.replication.factor': String(replicationFactor),
    'rlmm.config.remote.log.metadata.topic.min.isr': '1',
    'rlmm.config.remote.log.metadata.topic.num.partitions': '7',
    'remote.log.manager.task.interval.ms': '500',
    'log.retention.check.interval.ms': '500',
    'log.initial.task.delay.ms': '500',
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.min.isr': '1',
  };
}
