/** The canonical and normalized texts of schemas. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  InvalidSchemaError,
  parseSchema,
  type SchemaType,
  serializeProtobufSchema,
} from '../../../src/schema/core/schema.ts';

const canonical = (type: SchemaType, text: string): string =>
  parseSchema(type, text, []).canonicalText;
const normalized = (type: SchemaType, text: string): string =>
  parseSchema(type, text, []).normalizedText;

describe('Avro', () => {
  const table = readFileSync(new URL('pairs/avro-texts.md', import.meta.url), 'utf8');
  const rows = [...table.matchAll(/^\| `(.*?)` \| (?:`(.*)`|refused) \|$/gm)];

  it.each(rows.map(([, schema, text]) => [schema!, text] as const))('%s', (schema, text) => {
    if (text === undefined) {
      expect(() => canonical('AVRO', schema)).toThrow(InvalidSchemaError);
    } else {
      expect(canonical('AVRO', schema)).toBe(text);
      expect(canonical('AVRO', text)).toBe(text);
    }
  });

  it('reads every row of the table', () => {
    expect(rows).toHaveLength(table.match(/^\| [`"]/gm)!.length);
    expect(rows.length).toBeGreaterThan(50);
  });

  it('normalizes the order of attributes', () => {
    const one =
      '{"type":"long","connect.version":1,"connect.name":"T","logicalType":"timestamp-millis","m":{"b":1,"a":2}}';
    const other =
      '{"m":{"a":2,"b":1},"logicalType":"timestamp-millis","connect.name":"T","connect.version":1,"type":"long"}';
    expect(normalized('AVRO', one)).toBe(normalized('AVRO', other));
    expect(normalized('AVRO', one)).toBe(
      '{"type":"long","logicalType":"timestamp-millis","connect.name":"T","connect.version":1,"m":{"a":2,"b":1}}',
    );
  });

  it('keeps the order of fields, branches and symbols', () => {
    for (const text of ['["null","int"]', '{"type":"enum","name":"E","symbols":["B","A"]}']) {
      expect(normalized('AVRO', text)).toBe(text);
    }
  });
});

describe('JSON Schema', () => {
  it('removes only whitespace', () => {
    const text =
      '{ "type": "number",\r\n\t"maximum": 1.50, "b": [1e3, 12345678901234567890], "10": 1, "2": "\\u00e9" }';
    expect(canonical('JSON', `\ufeff${text}`)).toBe(
      '{"type":"number","maximum":1.50,"b":[1e3,12345678901234567890],"10":1,"2":"é"}',
    );
  });

  it('normalizes the order of members', () => {
    expect(
      normalized('JSON', '{"type":"object","properties":{"b":{},"a":{}},"required":["b","a"]}'),
    ).toBe('{"properties":{"a":{},"b":{}},"required":["b","a"],"type":"object"}');
  });
});

describe('Protobuf', () => {
  const text = `
    // An order.
    syntax = 'proto3';
    package shop.v1;
    option java_package = "com.example";   import public "google/protobuf/any.proto";
    import "google/protobuf/timestamp.proto";
    enum State { NEW = 0; DONE = 0x1 [deprecated = true]; }
    message Order {
      message Line { string article = 2; int32 count = 1; }
      oneof payment { string card = 5; string iban = 4; }
      repeated Line lines = 3 [json_name = "rows", deprecated = true]; /* many */
      map<string , State> states = 2;
      google.protobuf.Timestamp at = 1;
      reserved 9 to 11, 7; reserved "old";
    }
    message Empty {}
    service Orders { rpc Get (Empty) returns (stream Order) { option idempotency_level = NO_SIDE_EFFECTS; } }`;

  it('prints Protobuf as Confluent Schema Registry does', () => {
    const expected = `syntax = "proto3";
package shop.v1;

import "google/protobuf/timestamp.proto";
import public "google/protobuf/any.proto";

option java_package = "com.example";

message Order {
  reserved 9 to 11, 7;
  reserved "old";

  repeated Line lines = 3 [
    deprecated = true,
    json_name = "rows"
  ];
  map<string, State> states = 2;
  google.protobuf.Timestamp at = 1;

  oneof payment {
    string card = 5;
    string iban = 4;
  }

  message Line {
    string article = 2;
    int32 count = 1;
  }
}
message Empty {}
enum State {
  NEW = 0;
  DONE = 1 [deprecated = true];
}

service Orders {
  rpc Get (Empty) returns (stream Order) {
    option idempotency_level = NO_SIDE_EFFECTS;
  };
}
`;
    expect(canonical('PROTOBUF', text)).toBe(expected);
    expect(canonical('PROTOBUF', expected)).toBe(expected);
  });

  it('normalizes to field number order and full names', () => {
    expect(normalized('PROTOBUF', text)).toBe(`syntax = "proto3";
package shop.v1;

import "google/protobuf/timestamp.proto";
import public "google/protobuf/any.proto";

option java_package = "com.example";

message Order {
  reserved 7;
  reserved 9 to 11;
  reserved "old";

  .google.protobuf.Timestamp at = 1;
  map<string, .shop.v1.State> states = 2;
  repeated .shop.v1.Order.Line lines = 3 [
    deprecated = true,
    json_name = "rows"
  ];

  oneof payment {
    string iban = 4;
    string card = 5;
  }

  message Line {
    int32 count = 1;
    string article = 2;
  }
}
message Empty {}
enum State {
  NEW = 0;
  DONE = 1 [deprecated = true];
}

service Orders {
  rpc Get (.shop.v1.Empty) returns (stream .shop.v1.Order) {
    option idempotency_level = NO_SIDE_EFFECTS;
  };
}
`);
  });

  it('keeps options as they are written', () => {
    const options = `syntax = "proto2";

option (my.file) = { a: 1 b: [ 1, 2 ] c { d: "x;}" } };

message M {
  optional bytes a = 1 [default = "\\001\\xff"];
  optional int64 b = 2 [
    (my.field).part = VALUE,
    default = 9223372036854775807
  ];
}
`;
    const printed = canonical('PROTOBUF', options);
    expect(printed).toContain('"x;}"');
    expect(printed).toContain('[default = "\\001\\xff"]');
    expect(printed).toContain('(my.field).part = VALUE');
    expect(printed).toContain('default = 9223372036854775807');
    expect(canonical('PROTOBUF', printed)).toBe(printed);
  });
});

describe('descriptors', () => {
  const text = `syntax = "proto3";
package shop;

import "google/protobuf/timestamp.proto";

option java_package = "com.example";
option optimize_for = SPEED;

message Order {
  reserved 7;
  reserved 9 to 11;
  reserved "old";

  int32 id = 1;
  optional string note = 2;
  repeated .shop.Order.Line lines = 3;
  map<string, .shop.State> states = 4;
  .google.protobuf.Timestamp at = 8 [deprecated = true];

  oneof payment {
    string card = 5;
    bytes token = 6 [json_name = "secret"];
  }

  message Line {
    uint64 article = 1;
  }
}
enum State {
  NEW = 0;
  DONE = 1;
}

service Orders {
  rpc Get (.shop.Order) returns (stream .shop.Order);
}
`;

  it('descriptors round-trip to the text that they describe', () => {
    const descriptor = serializeProtobufSchema(text, []);
    expect(descriptor).toMatch(/^[\w+/]+=*$/);
    expect(canonical('PROTOBUF', descriptor)).toBe(text);
  });

  it('descriptors keep proto2 defaults and labels', () => {
    const old = `syntax = "proto2";

message M {
  required int32 a = 1;
  optional string b = 2 [default = "say \\"x\\""];
  optional bytes c = 3 [default = "\\001\\377"];
  repeated double d = 4 [packed = true];

  extensions 100 to 199;
}

extend .M {
  optional string e = 100;
}
`;
    expect(canonical('PROTOBUF', serializeProtobufSchema(old, []))).toBe(old);
  });

  it('rejects invalid descriptors', () => {
    expect(() => parseSchema('PROTOBUF', 'bm8gZGVzY3JpcHRvcg==', [])).toThrow(
      'Neither a .proto file nor',
    );
  });
});
