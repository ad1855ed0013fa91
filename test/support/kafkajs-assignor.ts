import { type PartitionAssigner, PartitionAssigners } from 'kafkajs';

/** Like NestJS's assignor, it leaves no trace of KafkaJS in JoinGroup. */
export const customAssignor: PartitionAssigner = (options) => {
  const inner = PartitionAssigners.roundRobin(options);
  const name = 'custom';
  return { ...inner, name, protocol: (it) => ({ ...inner.protocol(it), name }) };
};
