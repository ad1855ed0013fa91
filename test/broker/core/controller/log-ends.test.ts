import { describe, expect, it } from 'vitest';
import {
  LOG_END_REPORTS_FEATURE,
  mostComplete,
} from '../../../../src/broker/core/controller/partitions/log-ends.ts';
import { SUPPORTED_FEATURES } from '../../../../src/broker/core/metadata/features.ts';
import { brokerHeartbeatApi } from '../../../../src/protocol/generated/broker-heartbeat.ts';
import {
  type LogEndReport,
  reportingHeartbeat,
  reportingHeartbeatApi,
} from '../../../../src/protocol/log-end-reports.ts';
import { WireReader } from '../../../../src/protocol/wire-reader.ts';
import { WireWriter } from '../../../../src/protocol/wire-writer.ts';
import { assigned, ControllerHarness, incarnationOf, LOG_DIR } from './controller-harness.ts';

/** `log` has one digit for each record: its leader epoch. */
function report(brokerId: number, log: string, more: Partial<LogEndReport> = {}): LogEndReport {
  return {
    topicId: LOG_DIR,
    partitionIndex: 0,
    leaderEpoch: 9,
    brokerId,
    brokerEpoch: 7,
    endOffset: log.length,
    lastEpoch: Number(log.at(-1) ?? -1),
    logEndOffset: log.length,
    highWatermark: 0,
    recentEpochs: [...new Set(log)].map((it) => ({
      leaderEpoch: Number(it),
      startOffset: log.indexOf(it),
    })),
    ...more,
  };
}

describe('the most complete log', () => {
  const allDeleted = { endOffset: 3, logEndOffset: 3, highWatermark: 3 };
  it.each([
    ['is the longest of an epoch', [report(1, '00'), report(2, '000')], 1],
    ['has the newest epoch', [report(1, '0000'), report(2, '01')], 3],
    ['is not an empty last leader', [report(1, ''), report(2, '0')], 1],
    ['ends at its gap', [report(1, '0', { logEndOffset: 9 }), report(2, '00')], 1],
    ['has records after an equal gap', [report(1, '0'), report(2, '0', { logEndOffset: 9 })], 1],
    ['may have deleted all its records', [report(1, '00'), report(2, '', allDeleted)], 1],
    ['keeps records that another has deleted', [report(1, '', allDeleted), report(2, '000')], 1],
    ['does not contradict the last leader', [report(1, '01'), report(2, '000')], 2],
    [
      'does not contradict a high watermark',
      [report(1, '012'), report(2, '00', { highWatermark: 2 })],
      3,
    ],
    [
      'has the newer of two committed histories',
      [report(1, '000', { highWatermark: 3 }), report(2, '01', { highWatermark: 2 })],
      1,
    ],
  ])('%s', (_, reports, lastLeaderId) => {
    expect(mostComplete(reports, lastLeaderId).map(({ brokerId }) => brokerId)).toEqual([2]);
  });
});

it.each(['leaderEpoch', 'brokerEpoch'] as const)(
  'the controller ignores a report with an old %s',
  (field) => {
    const controller = new ControllerHarness();
    const features = [...SUPPORTED_FEATURES, LOG_END_REPORTS_FEATURE];
    for (const id of [1, 2]) controller.addBroker(id, { features });
    const { topicId } = controller.createTopics([assigned('t', [[0, [1, 2]]])])[0]!;
    const [first, second] = [1, 2]
      .map((id) => controller.addBroker(id, { features, incarnationId: incarnationOf(id) }))
      .map((brokerEpoch, i) =>
        report(i + 1, '0', {
          topicId,
          brokerEpoch,
          leaderEpoch: controller.partition('t').leaderEpoch,
        }),
      );
    const send = (it: LogEndReport) =>
      controller.run({ kind: 'logEnds', senderId: it.brokerId, reports: [it] });
    send({ ...first!, [field]: first![field] - 1 });
    send(second!);
    expect(controller.partition('t').leader).toBe(-1);
    send(first!);
    expect(controller.partition('t')).toMatchObject({ leader: 2, isr: [2] });
  },
);

it.each(Array.from({ length: brokerHeartbeatApi.maxVersion + 1 }, (_, version) => version))(
  "BrokerHeartbeat v%i carries reports, which Kafka's definition of it skips",
  (version) => {
    const standard = {
      brokerId: 1,
      brokerEpoch: 7,
      currentMetadataOffset: 8,
      wantFence: false,
      wantShutDown: true,
      offlineLogDirs: version >= 1 ? [LOG_DIR] : [],
      cordonedLogDirs: version >= 2 ? [] : null,
    };
    const logEnds = Array.from({ length: 2000 }, (_, partitionIndex) =>
      report(1, '0112', { partitionIndex, highWatermark: 2, logEndOffset: 5 }),
    );
    const writer = new WireWriter();
    reportingHeartbeat.write(writer, { ...standard, logEnds }, version);
    const bytes = writer.toBuffer();
    expect(reportingHeartbeatApi.read(new WireReader(bytes), version)).toEqual({
      ...standard,
      logEnds,
    });
    expect(brokerHeartbeatApi.read(new WireReader(bytes), version)).toEqual(standard);
  },
);
