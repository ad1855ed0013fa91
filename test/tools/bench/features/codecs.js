// Avro and Protobuf on the command line. `produce` and `consume` count what `--schema` costs beyond plain lines, beside
// what a package with JSON.parse or JSON.stringify costs a program beyond reading the same records.
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { ORDER_AVRO, order } from '../feature-context.js';

const require = createRequire(import.meta.url);
const record = (name, fields) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
});

const SHIPMENT_AVRO = record('Shipment', {
  id: { type: 'string', logicalType: 'uuid' },
  at: { type: 'long', logicalType: 'timestamp-millis' },
  state: { type: 'enum', name: 'State', symbols: ['NEW', 'SENT', 'LOST'] },
  note: ['null', 'string'],
  to: record('Address', { city: 'string', floor: ['null', 'int', 'string'] }),
  lines: { type: 'array', items: record('Line', { sku: 'long', kg: 'float', price: 'double' }) },
  tags: { type: 'map', values: 'string' },
});

const ORDER_PROTO = `syntax = "proto3";
  message Order { int64 id = 1; string city = 2; double total = 3; int32 count = 4; bool paid = 5; string note = 6; }`;

const SHIPMENT_PROTO = `syntax = "proto3";
  message Shipment {
    string id = 1; int64 at = 2; State state = 3; optional string note = 4; Address to = 5;
    repeated Line lines = 6; map<string, string> tags = 7;
  }
  enum State { NEW = 0; SENT = 1; LOST = 2; }
  message Address { string city = 1; oneof floor { int32 int = 2; string string = 3; } }
  message Line { sint64 sku = 1; float kg = 2; double price = 3; }`;

/** Returns about 330 bytes of JSON with unions, nested records, a map and text that is not ASCII. */
function shipment(id, isAvro) {
  const city = ['Zürich', '東京', 'Plzeň "město"'][id % 3];
  const floor = id % 2 === 0 ? { int: id % 30 } : { string: 'přízemí' };
  const note = `leave at door ${id} 📦`;
  return {
    id: `0e6f1c52-7a3b-4c1d-9e2f-${String(id).padStart(12, '0')}`,
    at: 1_767_225_600_000 + id * 7919,
    state: ['NEW', 'SENT', 'LOST'][id % 3],
    note: id % 4 === 0 ? null : isAvro ? { string: note } : note,
    to: isAvro ? { city, floor } : { city, ...floor },
    lines: Array.from({ length: 1 + (id % 4) }, (_, at) => {
      return { sku: id * 31 + at, kg: ((id + at) % 977) / 10, price: ((id * 7) % 99_991) / 100 };
    }),
    tags: { source: 'web', [`étape${id % 5}`]: `n°${id % 100}` },
  };
}

const WORKLOADS = {
  'flat Avro': { schema: ORDER_AVRO, value: order },
  'nested Avro': { schema: SHIPMENT_AVRO, value: (id) => shipment(id, true) },
  'flat Protobuf': { schema: ORDER_PROTO, message: 'Order', value: order },
  'nested Protobuf': {
    schema: SHIPMENT_PROTO,
    message: 'Shipment',
    value: (id) => shipment(id, false),
  },
};

function openPeer({ schema, message }) {
  if (message === undefined) {
    const type = require('avsc').Type.forSchema(schema, { wrapUnions: true });
    return {
      produce: (line) => type.toBuffer(JSON.parse(line)),
      consume: (bytes) => JSON.stringify(type.fromBuffer(bytes)),
    };
  }
  const type = require('protobufjs').parse(schema).root.lookupType(message);
  const options = { longs: String, enums: String, defaults: true };
  return {
    produce: (line) => type.encode(type.fromObject(JSON.parse(line))).finish(),
    consume: (bytes) => JSON.stringify(type.toObject(type.decode(bytes), options)),
  };
}

/** The peer's program. Its file has each record after two bytes of length. With the command `read`, it converts none. */
export function runPeer(workload, command, path) {
  const convert = command === 'read' ? (bytes) => bytes : openPeer(WORKLOADS[workload])[command];
  const file = readFileSync(path);
  for (let at = 0; at < file.length; ) {
    const end = at + 2 + file.readUInt16BE(at);
    if (convert(file.subarray(at + 2, end)).length === 0) throw new Error('an empty record');
    at = end;
  }
}

/** Returns a topic with the workload's schema and one without, and a function that produces the same lines to either. */
async function newTopics(context, { schema, message, value }, size) {
  const [typed, plain] = [context.name('typed'), context.name('plain')];
  const { registryUrl } = await context.broker();
  const text = message === undefined ? JSON.stringify(schema) : schema;
  const response = await fetch(`${registryUrl}/subjects/${typed}-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ schema: text, schemaType: message ? 'PROTOBUF' : 'AVRO' }),
  });
  if (!response.ok) throw new Error(await response.text());
  const input = context.lines(size, (id) => JSON.stringify(value(id)));
  const withSchema = (topic) => (topic === typed ? ['--schema', '--registry', registryUrl] : []);
  const run = (topic, args, options) => context.odradek([...args, ...withSchema(topic)], options);
  const produce = (topic) => run(topic, ['produce', topic], { input });
  for (const topic of [typed, plain]) await produce(topic);
  return { typed, plain, run, produce };
}

function converting(name, command) {
  const workload = WORKLOADS[name];
  const prepare = async (context, size) => {
    const { typed, plain, run, produce } = await newTopics(context, workload, size);
    const consume = (topic) => run(topic, ['consume', topic, '-x'], { lineCount: size });
    const measure = command === 'produce' ? produce : consume;
    const encode = command === 'produce' ? Buffer.from : openPeer(workload).produce;
    const path = `${context.directory}/${context.name('records')}`;
    const records = Array.from({ length: size }, (_, id) =>
      encode(JSON.stringify(workload.value(id))),
    );
    const framed = records.flatMap((it) => [Buffer.of(it.length >> 8, it.length), it]);
    writeFileSync(path, Buffer.concat(framed));
    const peer = (word) => {
      const program = `(await import(${JSON.stringify(import.meta.url)})).runPeer(...process.argv.slice(1))`;
      return context.cpu(process.execPath, [
        '--input-type=module',
        '-e',
        program,
        name,
        word,
        path,
      ]);
    };
    return {
      ours: async () => (await measure(typed)) - (await measure(plain)),
      baseline: async () => (await peer(command)) - (await peer('read')),
    };
  };
  const baseline = workload.message === undefined ? 'avsc' : 'protobufjs';
  return { name: `command line: ${command} --schema, ${name}`, baseline, ratioMax: 1, prepare };
}

function querying(name) {
  const prepare = async (context, size) => {
    const { typed, plain, run } = await newTopics(context, WORKLOADS[name], size);
    const [column, lineCount] = name.startsWith('flat') ? ['city', 50] : ['state', 3];
    const query = (topic) => {
      const text = `select ${column}, count(*) from ${topic} group by all`;
      return run(topic, ['sql', text, '--json'], { lineCount });
    };
    return { ours: () => query(typed), baseline: () => query(plain) };
  };
  return { name: `command line: sql --schema, ${name}`, baseline: 'JSON', ratioMax: 1.5, prepare };
}

export const cases = Object.keys(WORKLOADS)
  .flatMap((name) => [converting(name, 'produce'), converting(name, 'consume'), querying(name)])
  .map((it) => ({ ...it, sizes: [20_000, 200_000], of: 'records' }));
