/**
 * Recognizes a MariaDB server, which has no UUID. A replacement usually has the same `server_id`, and so in time the same
 * GTIDs and file names. An offset therefore has the ID of its binlog file: the server that created it, and when.
 */
import type { Flat } from '../../../data/record.ts';
import type { MysqlConnection } from '../../sql/mysql-connection.ts';
import { BATCH_BYTES } from '../../sql/row-queue.ts';
import { BinlogStream, BinlogUnavailableError } from './binlog/binlog-stream.ts';
import { parseGtidSet } from './binlog/gtid-set.ts';
import type { MysqlConfig } from './mysql-config.ts';
import { comparePositions, type FilePosition, filePositionOf, gtidsOf } from './offsets.ts';
import { findGtidsAt, type ServerFacts, textRows } from './server.ts';

const FIRST_POSITION = 4;

/** Returns null if the server lacks the file, or that position in it. It closes the connection. */
export async function readFileId(
  connection: MysqlConnection,
  { file, pos }: FilePosition,
  config: MysqlConfig,
): Promise<string | null> {
  const silenceMs = config['connect.keep.alive.interval.ms'];
  try {
    const stream = await BinlogStream.open(connection, {
      ...{ gtids: null, file, position: pos, queueBytesMax: BATCH_BYTES, silenceMs },
      // The ID 0 displaces no other replica.
      ...{ replicaId: 0, annotates: false, ends: true },
    });
    for (;;) {
      const body = stream.next()?.body;
      if (body?.type === 'FORMAT') return body.fileId;
      if (body === undefined) await stream.wait(silenceMs);
    }
  } catch (error) {
    if (error instanceof BinlogUnavailableError) return null;
    throw error;
  } finally {
    connection.close();
  }
}

/** Returns whether the offset is that of another server with the same `server_id`. It closes the connection. */
export async function isReplaced(
  connection: MysqlConnection,
  offset: Flat,
  { serverId }: ServerFacts,
  config: MysqlConfig,
): Promise<boolean> {
  try {
    // A promoted replica has another ID. It checks by itself that it has the offset's GTIDs.
    if (!String(offset['file_id']).startsWith(`${serverId}-`)) return false;
    const position = filePositionOf(offset);
    const [first] = await textRows(connection, 'SHOW BINARY LOGS');
    const oldest = { file: first![0]!, pos: FIRST_POSITION };
    if (comparePositions(position, oldest) >= 0)
      return (await readFileId(connection, position, config)) !== offset['file_id'];
    // The offset's file is purged, so the remaining files cannot begin before the offset.
    const gtids = gtidsOf(offset, true);
    return (
      gtids !== null && !parseGtidSet(await findGtidsAt(connection, oldest), true).contains(gtids)
    );
  } finally {
    connection.close();
  }
}
