// .proto files that both `npm test` and the comparison with protoc in the clients suite use.
import { readFileSync } from 'node:fs';
import { OPTIONS_FILE, randomProto } from './random-proto.js';

const fixtures = new URL('../../../fixtures/protoc/', import.meta.url);

/** protoc's descriptor set for each of `sampleSets()`. `UPDATE=1 npm run suite -- clients --suite protoc` records it. */
export const RECORDED_ANSWERS = new URL('descriptor-sets.json.gz', fixtures);

const proto2 = (text) => `syntax = "proto2"; ${text}`;
const proto3 = (text) => `syntax = "proto3"; ${text}`;
const edition = (text) => `edition = "2023"; ${text}`;
const withOption = (option) =>
  proto2(`import "google/protobuf/descriptor.proto"; message R { optional int32 a = 1; }
    extend google.protobuf.FileOptions { optional R r = 50000; } ${option}`);

const VALIDATE = proto2(`package buf.validate; import "google/protobuf/descriptor.proto";
  message Rule { optional string id = 1; optional string expression = 3; }
  message FieldRules { repeated Rule cel = 23; }
  extend google.protobuf.FieldOptions { optional FieldRules field = 1159; }`);

/** Returns texts by import path. */
export function randomFiles(firstSeed, count) {
  const seeds = Array.from({ length: count }, (_, index) => firstSeed + index);
  const files = seeds.map((seed) => [`random/s${seed}.proto`, randomProto(seed)]);
  return { [OPTIONS_FILE.name]: OPTIONS_FILE.text, ...Object.fromEntries(files) };
}

/** Returns sets of valid files by name. Each set is one run of protoc. */
export function sampleSets() {
  const lines = readFileSync(new URL('valid.jsonl', fixtures), 'utf8').trim().split('\n');
  const single = lines
    .map((line) => JSON.parse(line))
    .map(({ name, schema }) => [name, { 'a.proto': schema }]);
  return {
    ...Object.fromEntries(single),
    'import after a message': {
      'a.proto': proto3(
        'message A { google.protobuf.Empty e = 1; } import "google/protobuf/empty.proto"; package p;',
      ),
    },
    'list of messages in an imported option': {
      'buf/validate/validate.proto': VALIDATE,
      'a.proto': proto3(`import "buf/validate/validate.proto"; message A {
        int32 a = 1 [(buf.validate.field) = { cel: [{ id: "low", expression: "this > 0" }, { id: "high" }] }]; }`),
    },
    'import option': {
      'buf/validate/validate.proto': VALIDATE,
      'a.proto': `edition = "2024"; import option "buf/validate/validate.proto";
        message A { int32 a = 1 [(buf.validate.field).cel = { id: "a" }]; }`,
    },
    'shadowed option name': {
      'buf/validate/validate.proto': VALIDATE,
      'a.proto': proto3(`package my.buf; import "buf/validate/validate.proto";
        message A { int32 a = 1 [(.buf.validate.field).cel = { id: "a" }]; }`),
    },
    'public and weak imports': {
      'c.proto': proto3('package c; message C {}'),
      'b.proto': proto3('import public "c.proto";'),
      'a.proto': proto3(
        'import weak "google/protobuf/empty.proto"; import "b.proto"; message A { c.C c = 1; }',
      ),
    },
    'language features': {
      'a.proto':
        edition(`import "google/protobuf/java_features.proto"; enum E { option features.enum_type = CLOSED; B = 1; }
        message A { string s = 1 [features.(pb.java).utf8_validation = VERIFY, features.field_presence = LEGACY_REQUIRED]; }`),
    },
    'message set': {
      'a.proto': proto2(
        'message A { extensions 4 to max; option message_set_wire_format = true; }',
      ),
    },
    'synthetic oneof names': {
      'a.proto': proto3(
        'message A { optional int32 a = 1; oneof _a { int32 b = 2; } optional int32 _c = 3; }',
      ),
    },
    random: randomFiles(0, 18),
  };
}

/** Files that protoc rejects, with the registry's reason. */
export const INVALID_FILES = [
  ['syntax = "proto4";', 'the syntax must be "proto2" or "proto3"'],
  ['edition = "2022";', 'the edition must be 2023 or 2024'],
  ['package a; syntax = "proto3";', '"syntax" must be the first statement'],
  ['package a; package b;', 'more than one package statement'],
  ['message A {} /* open', 'line 1, column 14: unterminated comment'],
  ['option java_package = "a\n";', 'unterminated string'],
  [proto3('message A {\n  int32 a = 1\n}'), 'line 3, column 1: expected ";", found "}"'],
  [proto3('message A { int32 a = 1x; }'), 'invalid number 1x'],
  [proto3('message Ä {}'), 'unexpected character "Ä"'],
  [proto2('message A { int32 a = 1; }'), 'expected "optional", "required" or "repeated"'],
  [proto3('message A { required int32 a = 1; }'), '"required" is not allowed in proto3'],
  [edition('message A { optional int32 a = 1; }'), 'use features.field_presence'],
  [proto3('message A { oneof o { repeated int32 a = 1; } }'), 'not allowed in a oneof'],
  [proto3('message A { oneof o {} }'), 'must have at least one field'],
  [proto3('message A { repeated map<int32, A> a = 1; }'), 'not allowed on a map field'],
  [proto3('message A { map<float, A> a = 1; }'), 'its key must be an integer, a bool or a string'],
  [proto3('message A { optional group G = 1 {} }'), 'groups are allowed only in proto2'],
  [proto3('message A { int32 a = 0; }'), 'must have a number from 1 to 536870911'],
  [proto3('message A { int32 a = 536870912; }'), 'must have a number from 1 to 536870911'],
  [proto3('message A { int32 a = 19000; }'), 'which Protobuf reserves'],
  [proto3('message A { int32 a = 1; string a = 2; }'), '"A.a" is already defined'],
  [proto3('message A { int32 a_b = 1; int32 aB = 2; }'), 'two fields with the JSON name "aB"'],
  [proto3('message A { reserved 1 to 3; int32 a = 2; }'), 'uses the reserved number 2'],
  [proto3('message A { reserved "a"; int32 a = 2; }'), 'uses the reserved name "a"'],
  [proto3('message A { reserved 1 to 3, 3; }'), 'ranges that overlap at 3'],
  [proto3('message A { reserved 1, "a"; }'), 'both numbers and names'],
  [edition('message A { reserved "a"; }'), 'expected a number or an identifier'],
  [proto3('message A { extensions 5; }'), 'an extension range, which proto3 does not allow'],
  [proto2('message A {} extend A { optional int32 a = 1; }'), 'in no extension range of "A"'],
  [proto2('enum E { X = 0; } extend E { optional int32 a = 1; }'), '"E" is not a message type'],
  [
    proto3('message A { int32 a = 1 [default = 1]; }'),
    'a default value, which proto3 does not allow',
  ],
  [proto2('message A { optional uint32 a = 1 [default = -1]; }'), 'is not a value of its type'],
  [
    proto2('enum E { X = 0; } message A { optional E a = 1 [default = Y]; }'),
    'is not a value of its type',
  ],
  [proto3('message A { repeated string a = 1 [packed = true]; }'), 'cannot be packed'],
  [proto3('option features.enum_type = OPEN;'), 'allowed only in editions'],
  [proto3('enum E {}'), 'must have at least one value'],
  [proto3('enum E { A = 1; }'), 'must have 0 as its first value'],
  [proto3('enum E { A = 0; B = 0; }'), 'without "option allow_alias = true"'],
  [proto3('enum E { A = 0; } enum F { A = 0; }'), 'enum values are siblings of their enum'],
  [proto3('message A { message B {} } message C { B b = 1; }'), '"B" is not defined.'],
  [proto3('package p; message B {} message A { message p {} p.B b = 1; }'), 'write ".p.B"'],
  [proto3('message A { google.protobuf.Empty a = 1; }'), 'Import "google/protobuf/empty.proto"'],
  [
    proto3(
      'import "google/protobuf/timestamp.proto"; message A { google.protobuf.TimeStamp a = 1; }',
    ),
    '"google.protobuf.TimeStamp" is not defined.',
  ],
  [proto3('option optimize_for = FAST;'), 'invalid option optimize_for'],
  [proto3('option java_package = "a"; option java_package = "b";'), 'invalid option java_package'],
  [withOption('option (r).b = 1;'), 'invalid option (r).b: unknown field "b"'],
  [withOption('option (r) = { a: "one" };'), 'invalid option (r)'],
  [withOption('option (r) = { a: 1 ];'), 'expected "}", found "]"'],
];
