/**
 * Recognizes a server's binlog. After a reset or a restore, a server has its old UUID, and in time its old GTIDs and file
 * names again. So does a replacement for MariaDB, which has no UUID. An offset therefore has the ID of its binlog file: the
 * server that created it, and in which second.
 */
import type { Flat } from '../../../data/record.ts';
import type { MysqlConnection } from '../../sql/mysql-connection.ts';
import { BinlogUnavailableError, scanBinlog } from './binlog/binlog-stream.ts';
import { parseGtidSet } from './binlog/gtid-set.ts';
import { type FilePosition, filePositionOf, gtidsOf } from './offsets.ts';
import { findGtidsAt, type OpenServer, textRows } from './server.ts';

const FIRST_POSITION = 4;

/** Returns null if the server lacks the file, or that position in it. */
export async function readFileId(
  { connect, silenceMs }: OpenServer,
  { file, pos }: FilePosition,
): Promise<string | null> {
  try {
    const options = { gtids: null, file, position: pos, silenceMs };
    for await (const { body } of scanBinlog(await connect(), options))
      if (body.type === 'FORMAT') return body.fileId;
  } catch (error) {
    if (!(error instanceof BinlogUnavailableError)) throw error;
  }
  return null;
}

/** Returns whether the offset is from another binlog than that of the server, although it has the server's identity. */
export async function isReplaced(server: OpenServer, offset: Flat): Promise<boolean> {
  const { sql, facts } = server;
  const fileId = offset['file_id'];
  // A promoted replica has another identity. It checks by itself that it has the offset's GTIDs.
  const isSameServer = facts.isMariadb
    ? String(fileId).startsWith(`${facts.serverId}-`)
    : fileId != null && offset['server_uuid'] === facts.uuid;
  const position = filePositionOf(offset);
  // An operator who edits an offset's file may leave the ID of the former one in it.
  if (!isSameServer || (offset['file_id_of'] ?? position.file) !== position.file) return false;
  const files = (await textRows(sql, 'SHOW BINARY LOGS')).map(([name]) => name!);
  const hasFile = files.includes(position.file);
  if (hasFile && (await readFileId(server, position)) === fileId) return false;
  const gtids = facts.hasGtids ? gtidsOf(offset, facts.isMariadb) : null;
  if (!gtids?.toString()) return hasFile;
  // The offset's file is gone, so the remaining files cannot begin before the offset.
  const purged = await findPurgedGtids(sql, facts.isMariadb, files[0]!);
  return !parseGtidSet(purged, facts.isMariadb).contains(gtids);
}

async function findPurgedGtids(
  sql: MysqlConnection,
  isMariadb: boolean,
  oldestFile: string,
): Promise<string> {
  if (isMariadb) return findGtidsAt(sql, { file: oldestFile, pos: FIRST_POSITION });
  return (await textRows(sql, 'SELECT @@gtid_purged'))[0]![0]!;
}
