/** Avro object container files: https://avro.apache.org/docs/1.12.0/specification/#object-container-files */
import { createHash } from 'node:crypto';
import { crc32, deflateRawSync } from 'node:zlib';
import { compressSnappyBlock } from '../../../protocol/compression/snappy.ts';
import { type AvroSchema, parseAvroSchema } from '../../../schema/core/avro/avro-schema.ts';
import { ByteWriter } from '../../../schema/core/data/byte-writer.ts';
import type { Schema } from '../../data/data.ts';
import { DataError } from '../../data/errors.ts';
import type { AvroOptions } from '../../data/formats/avro-constants.ts';
import { printAvroSchema } from '../../data/formats/avro-schema-writer.ts';
import { AvroValueWriter } from '../../data/formats/avro-value-writer.ts';
import { cachedBySchema } from '../../data/schemas.ts';
import type { FileFormat } from './file-format.ts';
import type { StorageConfig } from './storage-settings.ts';

const BLOCK_BYTES = 64_000;

export function avroOptionsOf(config: StorageConfig): AvroOptions {
  return {
    hasMetadata: config['connect.meta.data'],
    isEnhanced: config['enhanced.avro.schema.support'],
    scrubsNames: false,
    replaceNullWithDefault: true,
  };
}

export function avroFileFormat(config: StorageConfig): FileFormat {
  const options = avroOptionsOf(config);
  const compress = compressorOf(config['avro.codec']);
  const values = new AvroValueWriter(options);
  const parse = (schema: Schema | null): AvroSchema => {
    const text = printAvroSchema(schema, options);
    try {
      return parseAvroSchema(text, [], true);
    } catch (cause) {
      throw new DataError(`The schema is not valid in Avro: ${(cause as Error).message}`, {
        cause,
      });
    }
  };
  const parseCached = cachedBySchema<Schema, AvroSchema>(parse);
  return {
    extension: '.avro',
    open(schema) {
      const { avro, canonicalText } = schema === null ? parse(null) : parseCached(schema);
      let marker: Buffer | null = null;
      return {
        blockBytes: BLOCK_BYTES,
        record(data) {
          const out = new ByteWriter();
          values.write(avro, data.schema, data.value, out);
          return out.toBuffer();
        },
        block(records, count) {
          const out = new ByteWriter();
          if (marker === null) {
            // The marker is derived, not random, so that a file that is written again has the same bytes.
            marker = createHash('sha256').update(canonicalText).digest().subarray(0, 16);
            out.bytes(headerOf(canonicalText, config['avro.codec'], marker));
          }
          out.zigzag(count);
          out.sized(compress(records));
          out.bytes(marker);
          return out.toBuffer();
        },
      };
    },
  };
}

function headerOf(schemaText: string, codec: string, marker: Buffer): Buffer {
  const out = new ByteWriter();
  out.bytes(Buffer.from('Obj\x01'));
  out.zigzag(2);
  for (const text of ['avro.schema', schemaText, 'avro.codec', codec]) out.sized(Buffer.from(text));
  out.zigzag(0);
  out.bytes(marker);
  return out.toBuffer();
}

function compressorOf(codec: StorageConfig['avro.codec']): (block: Buffer) => Uint8Array {
  if (codec === 'null') return (block) => block;
  if (codec === 'deflate') return (block) => deflateRawSync(block);
  return (block) => {
    const checksum = Buffer.alloc(4);
    checksum.writeUInt32BE(crc32(block));
    return Buffer.concat([compressSnappyBlock(block), checksum]);
  };
}
