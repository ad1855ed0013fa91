/**
 * Frames the subscription and the assignment that a classic consumer embeds in JoinGroup and SyncGroup: an int16
 * version, followed by the message (ConsumerProtocol in Kafka's clients).
 */
import { ProtocolError } from './protocol-error.ts';
import { WireReader } from './wire-reader.ts';
import { WireWriter } from './wire-writer.ts';

/** The highest known version. Later versions only append fields, so they are read as this version. */
export const CONSUMER_PROTOCOL_VERSION_MAX = 3;

type Read<Message> = (reader: WireReader, version: number) => Message;

/** @throws ProtocolError If the bytes are malformed. */
export function decodeEmbedded<Message>(bytes: Buffer, read: Read<Message>): Message {
  const reader = new WireReader(bytes);
  return read(reader, Math.min(reader.int16(), CONSUMER_PROTOCOL_VERSION_MAX));
}

/** Returns `undefined` if the bytes are malformed or in another protocol, such as that of Connect workers. */
export function tryDecodeEmbedded<Message>(
  bytes: Buffer,
  read: Read<Message>,
): Message | undefined {
  try {
    return decodeEmbedded(bytes, read);
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

export function encodeEmbedded<Message>(
  message: Message,
  version: number,
  write: (writer: WireWriter, message: Message, version: number) => void,
): Buffer {
  const writer = new WireWriter(256);
  writer.int16(version);
  write(writer, message, version);
  return writer.toBuffer();
}
