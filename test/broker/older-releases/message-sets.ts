/** Builds and reads message sets of the formats 0 and 1. */
import {
  CODEC_MASK,
  type LegacyMessage,
  MessageSetBuilder,
  readMessages,
  unwrap,
  wrap,
} from '../../../src/protocol/records/legacy/message.ts';

type Text = string | Buffer | null;
export type Fields = { key?: Text; value?: Text; attributes?: number; timestamp?: number };

const bytesOf = (text: Text = null) => (text === null ? null : Buffer.from(text));

export function messageSet(magic: number, messages: readonly Fields[], codec = 0): Buffer {
  const builder = new MessageSetBuilder();
  for (const [
    offset,
    { key, value, attributes = 0, timestamp = 1000 + offset },
  ] of messages.entries())
    builder.append({
      offset,
      magic,
      attributes,
      timestamp,
      key: bytesOf(key),
      value: bytesOf(value),
    });
  return codec === 0 ? builder.build() : wrapped(builder.build(), magic, codec);
}

export function wrapped(set: Buffer, magic: number, codec: number): Buffer {
  return messageSet(magic, [{ attributes: codec, value: wrap(set, magic, codec) }]);
}

/** Returns the messages of a fetched set as a consumer sees them: unwrapped, and with absolute offsets. */
export function consumed(set: Buffer): LegacyMessage[] {
  return [...readMessages(set)].flatMap((outer) => {
    if ((outer.attributes & CODEC_MASK) === 0) return outer;
    const inner = [...readMessages(unwrap(outer, 2 ** 30))];
    const base = outer.magic === 0 ? 0 : outer.offset - inner.at(-1)!.offset;
    return inner.map((it) => ({ ...it, offset: base + it.offset }));
  });
}
