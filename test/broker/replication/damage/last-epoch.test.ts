/** A batch's CRC does not cover its leader epoch, and a follower that believed a wrong last epoch would truncate sound records. */
import { expect, it } from 'vitest';
import { DamageCluster } from './damage-cluster.ts';

const [EPOCH_BYTE, MAGIC_BYTE] = [15, 16];

it.each(['sound', 'damaged'])(
  'a wrong epoch in the only batch of the last segment is repaired if the previous segment is %s',
  (previous) => {
    const cluster = new DamageCluster(3, {}, { 'internal.segment.bytes': '200' });
    for (let i = 0; i < 3; i++) cluster.append();
    cluster.awaitInSync();
    cluster.stopCleanly(3);
    cluster.flipAt(3, 4, EPOCH_BYTE, 4);
    if (previous === 'damaged') cluster.flipAt(3, 2, MAGIC_BYTE, 0x40);
    cluster.restart(3);
    cluster.awaitInSync();
    cluster.expectComplete(3);
    cluster.awaitRepairs(3);
    expect(cluster.findings(3)).toEqual([]);
    expect(cluster.bytesOf(3)).toBe(cluster.bytesOf(1));
  },
);
