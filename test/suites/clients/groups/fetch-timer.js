// A proxy in front of one broker, which measures how long each Fetch without records and errors has waited.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import {
  ApiKey,
  requestHeaderVersion,
  responseHeaderVersion,
} from '../../../../dist/protocol/api-keys.js';
import { readFetchRequest, readFetchResponse } from '../../../../dist/protocol/generated/fetch.js';
import {
  readRequestHeader,
  readResponseHeader,
} from '../../../../dist/protocol/generated/headers.js';
import { WireReader } from '../../../../dist/protocol/wire-reader.js';

/** Forwards the bytes of one direction, and calls `onFrame` before the last byte of each frame leaves. */
function relay(from, to, onFrame) {
  let bytes = Buffer.alloc(0);
  from.on('error', () => {}).on('close', () => to.destroy());
  from.on('data', (chunk) => {
    bytes = Buffer.concat([bytes, chunk]);
    while (bytes.length >= 4 && bytes.length >= 4 + bytes.readInt32BE(0)) {
      const end = 4 + bytes.readInt32BE(0);
      onFrame(bytes.subarray(4, end));
      bytes = bytes.subarray(end);
    }
    to.write(chunk);
  });
}

function isEmpty(frame, version) {
  const reader = new WireReader(frame);
  readResponseHeader(reader, responseHeaderVersion(ApiKey.Fetch, version));
  const { errorCode, responses } = readFetchResponse(reader, version);
  const partitions = responses.flatMap((it) => it.partitions);
  return errorCode === 0 && partitions.every((it) => it.errorCode === 0 && !it.records?.length);
}

export class FetchTimer {
  /** `{ clientId, askedMs, waitedMs }` for each Fetch. `waitedMs` is null unless it has received an empty response. */
  fetches = [];
  server = createServer({ noDelay: true }, (socket) => this.serve(socket));

  constructor(brokerPort) {
    this.brokerPort = brokerPort;
  }

  /** Resolves to the proxy's address. */
  async listen() {
    await once(this.server.listen(0, '127.0.0.1').unref(), 'listening');
    return `127.0.0.1:${this.server.address().port}`;
  }

  emptyFetchesOf(clientId) {
    return this.fetches.filter((it) => it.clientId === clientId && it.waitedMs !== null);
  }

  serve(client) {
    const broker = connect({ host: '127.0.0.1', port: this.brokerPort, noDelay: true });
    const pending = new Map();
    relay(client, broker, (frame) => {
      if (frame.readInt16BE(0) !== ApiKey.Fetch) return;
      const version = frame.readInt16BE(2);
      const reader = new WireReader(frame);
      const { clientId, correlationId } = readRequestHeader(
        reader,
        requestHeaderVersion(ApiKey.Fetch, version),
      );
      const fetch = {
        clientId,
        askedMs: readFetchRequest(reader, version).maxWaitMs,
        waitedMs: null,
      };
      this.fetches.push(fetch);
      pending.set(correlationId, { fetch, version, sentAtMs: performance.now() });
    });
    relay(broker, client, (frame) => {
      const request = pending.get(frame.readInt32BE(0));
      if (pending.delete(frame.readInt32BE(0)) && isEmpty(frame, request.version))
        request.fetch.waitedMs = performance.now() - request.sentAtMs;
    });
  }
}
