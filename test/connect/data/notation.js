// Converts between the JSON notation of the recorded cases and Connect's data. README.md has the format.

const NUMBER_TYPES = ['int8', 'int16', 'int32', 'float32', 'float64'];

/** `model` holds the exports of src/connect/data, from the sources or from the build. */
export function notationReader({ Decimal, Narrow, Struct, dateOf, orderedParameters }) {
  function schema(json) {
    if (json === null) return null;
    const result = { ...json };
    // JSON.parse moves a name such as "7" to the front. The recorder adds it last.
    if (json.parameters) {
      const entries = Object.entries(json.parameters);
      result.parameters = orderedParameters(
        entries.sort(([a], [b]) => /^\d/.test(a) - /^\d/.test(b)),
      );
    }
    if (json.keys) result.keys = schema(json.keys);
    if (json.values) result.values = schema(json.values);
    if (json.fields)
      result.fields = json.fields.map(([name, each]) => ({ name, schema: schema(each) }));
    if ('default' in json) result.default = value(json.default, result);
    return result;
  }

  function value(json, expected) {
    if (json === null || typeof json !== 'object') return json;
    if (Array.isArray(json)) return json.map((item) => value(item, expected?.values));
    const [[tag, content]] = Object.entries(json);
    if (tag === 'int64') return BigInt(content);
    if (tag === 'bytes') return Buffer.from(content, 'hex');
    if (tag === 'decimal') return new Decimal(BigInt(content), json.scale);
    if (tag === 'instant') return dateOf(BigInt(content));
    if (tag === 'map')
      return new Map(
        content.map(([key, item]) => [value(key, expected?.keys), value(item, expected?.values)]),
      );
    if (tag === 'struct') {
      const own = json.schema ? schema(json.schema) : expected;
      return new Struct(
        own,
        content.map(([, item], index) => value(item, own.fields[index].schema)),
      );
    }
    const number = tag === 'float32' ? Math.fround(Number(content)) : Number(content);
    // A plain number takes the type of its schema, so a number of another type needs a wrapper to stay a mismatch.
    return tag === numberTypeIn(expected) ? number : new Narrow(tag, number);
  }

  function data(json) {
    const own = schema(json.schema);
    return { schema: own, value: value(json.value, own) };
  }

  function record({ from, topic, partition, offset, timestamp, key, value: content, headers }) {
    return {
      ...{ topic, partition, timestamp, key: data(key), value: data(content) },
      headers: headers.map(([name, each]) => [name, data(each)]),
      ...(from === 'sink' && { origin: { topic, partition, offset: Number(offset) } }),
    };
  }

  const bytes = (json) =>
    json && ('text' in json ? Buffer.from(json.text) : Buffer.from(json.hex, 'hex'));
  return { data, record, bytes };
}

export function notationWriter({
  Decimal,
  Narrow,
  Struct,
  epochMsOf,
  itemSchemaOf,
  keySchemaOf,
  numberText,
  schemasEqual,
}) {
  function schema(own) {
    if (own === null) return null;
    const { type, optional, name, version, doc, parameters } = own;
    return {
      ...{ type, optional: optional || undefined, name, version, doc, parameters },
      keys: type === 'map' ? schema(keySchemaOf(own)) : undefined,
      values: type === 'map' || type === 'array' ? schema(itemSchemaOf(own)) : undefined,
      fields: own.fields?.map((field) => [field.name, schema(field.schema)]),
      default: value(own.default ?? null, own) ?? undefined,
    };
  }

  const number = (type, content) => ({
    [type]: type.startsWith('float') ? numberText(type, content) : content,
  });

  function value(content, expected) {
    if (typeof content === 'number') return number(numberTypeIn(expected), content);
    if (typeof content === 'bigint') return { int64: String(content) };
    if (content === null || typeof content !== 'object') return content;
    if (content instanceof Narrow) return number(content.type, content.value);
    if (content instanceof Uint8Array) return { bytes: Buffer.from(content).toString('hex') };
    if (content instanceof Decimal)
      return { decimal: String(content.unscaled), scale: content.scale };
    if (content instanceof Date) return { instant: String(epochMsOf(content)) };
    if (Array.isArray(content)) return content.map((item) => value(item, itemSchemaOf(expected)));
    if (!(content instanceof Struct)) {
      return {
        map: [...content].map(([key, item]) => [
          value(key, keySchemaOf(expected)),
          value(item, itemSchemaOf(expected)),
        ]),
      };
    }
    return {
      struct: content.schema.fields.map((field, index) => [
        field.name,
        value(content.at(index, false), field.schema),
      ]),
      schema: schemasEqual(content.schema, expected) ? undefined : schema(content.schema),
    };
  }

  const data = (own) => ({ schema: schema(own.schema), value: value(own.value, own.schema) });

  function record(own) {
    if (own === null) return null;
    const { origin, topic, partition, timestamp } = own;
    return {
      ...{
        from: origin ? 'sink' : 'source',
        topic,
        partition,
        offset: origin && String(origin.offset),
        timestamp,
      },
      ...{
        key: data(own.key),
        value: data(own.value),
        headers: own.headers.map(([name, each]) => [name, data(each)]),
      },
    };
  }

  function bytes(own) {
    if (own === null) return null;
    const text = Buffer.from(own).toString();
    const isText =
      Buffer.from(text).equals(own) && own.every((byte) => byte >= 32 || byte === 9 || byte === 10);
    return isText ? { text } : { hex: Buffer.from(own).toString('hex') };
  }

  return { data, record, bytes };
}

function numberTypeIn(schema) {
  return NUMBER_TYPES.includes(schema?.type) ? schema.type : 'float64';
}
