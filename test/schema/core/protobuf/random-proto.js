// Generates a valid .proto file from a seed. Each file has a package of its own, so that protoc can compile many in one run.

const SCALARS = {
  int32: ['0', '-1', '0x7fffffff', '-2147483648', '017'],
  int64: ['9223372036854775807', '-9223372036854775808', '- 5'],
  uint32: ['4294967295', '0XaB'],
  uint64: ['18446744073709551615', '0'],
  sint32: ['-7'],
  sint64: ['-0x10'],
  fixed32: ['7'],
  fixed64: ['0777'],
  sfixed32: ['-3'],
  sfixed64: ['4'],
  bool: ['true', 'false'],
  string: [
    '""',
    '"a" \'b\'',
    '"é\\u20ac\\U0001F600"',
    '"\\"\\\\\\n\\t\\x41\\101\\0"',
    '"// /* ;}"',
    "'\\''",
  ],
  bytes: ['"\\x00\\377"', '"é\'\\r"', '""'],
  float: ['1.5', '-inf', 'nan', '3.4e38', '.1', '16777217', '1e-7'],
  double: [
    '1e+3',
    'inf',
    '-0.0',
    '0.1',
    '1e100',
    '5.',
    '123456789012345678',
    '1.7976931348623157e308',
  ],
};
const MAP_KEYS = Object.keys(SCALARS).filter((type) => !/float|double|bytes/.test(type));
const KEYWORDS = [
  'message',
  'option',
  'reserved',
  'optional',
  'map',
  'stream',
  'to',
  'max',
  'constructor',
  'group',
];
const HEADERS = [
  '',
  'syntax = "proto2";',
  "syntax = 'proto3';",
  'syntax = "proto3";',
  'edition = "2023";',
  'edition = "2024";',
];
const TARGETS = [
  'File',
  'Message',
  'Field',
  'Oneof',
  'Enum',
  'EnumValue',
  'Service',
  'Method',
  'ExtensionRange',
];
const STANDARD_OPTIONS = {
  File: ['java_package = "a" ".b"', 'optimize_for = CODE_SIZE', 'cc_enable_arenas = false'],
  Field: [
    'deprecated = true',
    'debug_redact = true',
    'targets = TARGET_TYPE_FIELD, targets = TARGET_TYPE_FILE',
  ],
  Method: ['idempotency_level = IDEMPOTENT', 'deprecated = false'],
  Oneof: [],
  ExtensionRange: [],
};

/** The file that every generated file imports: a custom option of each type, for each kind of element. */
export const OPTIONS_FILE = {
  name: 'random/options.proto',
  text: `syntax = "proto2"; package random.opt; import "google/protobuf/descriptor.proto"; import "google/protobuf/any.proto";
enum Color { RED = 1; BLUE = -2; }
message Rule {
  ${Object.keys(SCALARS)
    .map((type, index) => `optional ${type} a_${type} = ${index + 1};`)
    .join(' ')}
  repeated string list = 20; repeated int32 packed = 21 [packed = true]; repeated Rule rules = 22; optional Rule next = 23;
  map<string, int32> counts = 24; optional Color color = 25; optional group Part = 26 { optional int32 x = 1; }
  optional google.protobuf.Any any = 27; extensions 100 to 200;
}
extend Rule { optional string note = 100; }
${TARGETS.map((target) => {
  const name = target.toLowerCase();
  return `extend google.protobuf.${target}Options { optional Rule ${name}_rule = 50001; repeated sint64 ${name}_list = 50002; }`;
}).join('\n')}`,
};

export function randomProto(seed) {
  return new Generator(seed).file();
}

class Generator {
  constructor(seed) {
    this.package = `random.s${seed}`;
    this.state = seed;
    this.count = 0;
    this.header = HEADERS[seed % HEADERS.length];
    this.isProto3 = this.header.includes('proto3');
    this.isEditions = this.header.includes('edition');
    this.isProto2 = !this.isProto3 && !this.isEditions;
    /** The types declared so far, as `{ path, firstValue }`; only an enum has a first value. */
    this.types = [];
  }

  /** Mulberry32. */
  below(bound) {
    this.state = (this.state + 0x6d2b79f5) | 0;
    let bits = Math.imul(this.state ^ (this.state >>> 15), this.state | 1);
    bits ^= bits + Math.imul(bits ^ (bits >>> 7), bits | 61);
    return ((bits ^ (bits >>> 14)) >>> 0) % bound;
  }

  pick(choices) {
    return choices[this.below(choices.length)];
  }

  oneIn(count) {
    return this.below(count) === 0;
  }

  some(max, make) {
    return Array.from({ length: this.below(max + 1) }, make);
  }

  name(prefix) {
    return `${prefix}${++this.count}`;
  }

  /** Joins statements in a random order, with comments and empty statements between them. */
  join(statements, separators = [' ', '\n', '\r\n', ' /* } */ ', ' // "\n', ';']) {
    const left = [...statements];
    return statements
      .map(() => left.splice(this.below(left.length), 1) + this.pick(separators))
      .join('');
  }

  file() {
    const statements = [
      `package ${this.package};`,
      `import "${OPTIONS_FILE.name}";`,
      `import ${this.pick(['', 'public '])}"google/protobuf/timestamp.proto";`,
      this.message([]),
      ...this.some(3, () => (this.oneIn(3) ? this.enum([]) : this.message([]))),
      ...this.some(1, () => this.service()),
      ...this.optionStatements('File'),
    ];
    if (this.isEditions && this.oneIn(2))
      statements.push('option features.utf8_validation = NONE;');
    return `${this.header}\n${this.join(statements)}`;
  }

  typeName({ path }, scope) {
    const shared = path.findIndex(
      (part, index) => part !== scope[index] || index === path.length - 1,
    );
    const relative = path.slice(this.below(shared + 1)).join(this.pick(['.', '.', ' . ']));
    const full = `${this.package}.${path.join('.')}`;
    return this.pick([relative, relative, full, `.${full}`, full.replace('random.', '')]);
  }

  visibility() {
    return this.header.includes('2024') ? this.pick(['', 'export ', 'local ']) : '';
  }

  message(scope) {
    const path = [...scope, this.name('Msg')];
    this.types.push({ path });
    return `${this.visibility()}message ${path.at(-1)} { ${this.messageBody(path)} }`;
  }

  messageBody(path) {
    const state = { number: 0, keywords: [...KEYWORDS] };
    const nested = () => (this.oneIn(2) ? this.enum(path) : this.message(path));
    const statements = [
      ...this.some(path.length < 3 ? 2 : 0, nested),
      ...this.some(5, () => this.field(path, state, 'message')),
      ...this.some(1, () => this.oneof(path, state)),
      ...this.optionStatements('Message'),
    ];
    if (this.oneIn(3))
      statements.push('reserved 900, 0x390 to 950, 20000 to max;', this.reservedNames());
    if (!this.isProto3 && this.oneIn(3)) {
      statements.push(
        `extensions 1000 to 1999, 3000 ${this.compact(this.options('ExtensionRange'))};`,
      );
      const extension = this.field(path, { number: 999, keywords: [] }, 'extend');
      statements.push(`extend ${this.typeName({ path }, path)} { ${extension} }`);
    }
    return this.join(statements);
  }

  reservedNames() {
    return this.isEditions ? 'reserved old, older;' : 'reserved "old", \'older\';';
  }

  oneof(path, state) {
    const field = () => this.field(path, state, 'oneof');
    const statements = [field(), ...this.some(2, field), ...this.optionStatements('Oneof')];
    return `oneof ${this.name('choice')} { ${this.join(statements, [' '])} }`;
  }

  field(path, state, context) {
    state.number += 1 + this.below(9);
    const number = this.pick([
      state.number,
      `0x${state.number.toString(16)}`,
      `0${state.number.toString(8)}`,
    ]);
    const name =
      (this.oneIn(6) && state.keywords.pop()) || this.name(this.pick(['f', 'my_field', 'a_b_c']));
    const options = this.options('Field');
    const label = this.label(context);
    if (this.isProto2 && path.length < 3 && this.oneIn(10)) {
      const group = this.name('Group');
      return `${label} group ${group} = ${number} ${this.compact(options)} { ${this.messageBody([...path, group])} }`;
    }
    const named = this.oneIn(3) ? this.pick(this.types) : null;
    const scalar = this.pick([...Object.keys(SCALARS), 'google.protobuf.Timestamp']);
    const type = named === null ? scalar : this.typeName(named, path);
    if (context !== 'extend' && this.oneIn(8)) options.push(`json_name = "${this.name('json ')}"`);
    if (context === 'message' && this.oneIn(6)) {
      const key = this.pick(MAP_KEYS);
      if (this.isEditions && key === 'string') options.push('features.utf8_validation = NONE');
      return `map<${key}, ${type}> ${name} = ${number} ${this.compact(options)};`;
    }
    const values = named === null ? SCALARS[scalar] : named.firstValue && [named.firstValue];
    if (values && !this.isProto3 && label !== 'repeated' && this.oneIn(2)) {
      options.push(`default = ${this.pick(values)}`);
    } else if (values && label === 'repeated' && !/string|bytes/.test(type)) {
      options.push(
        this.isEditions ? 'features = { repeated_field_encoding: EXPANDED }' : 'packed = true',
      );
    } else if (!values && this.isEditions && this.oneIn(2)) {
      options.push('features.message_encoding = DELIMITED');
    }
    return `${label} ${type} ${name} = ${number} ${this.compact(options)};`;
  }

  label(context) {
    if (context === 'oneof') return '';
    if (this.isProto2)
      return this.pick(['optional', 'repeated', context === 'extend' ? 'optional' : 'required']);
    return this.pick(['', 'repeated', this.isProto3 ? 'optional' : '']);
  }

  enum(scope) {
    const path = [...scope, this.name('Kind')];
    const value = (name, number) =>
      `${name} = ${number} ${this.compact(this.options('EnumValue'))};`;
    const firstValue = this.name('FIRST');
    const statements = [
      ...this.some(3, (_, index) =>
        value(this.name('VALUE'), `${this.pick(['', '-', '0x', '-0x'])}${index + 1}`),
      ),
      ...this.optionStatements('Enum'),
    ];
    if (this.oneIn(3)) statements.push(value(this.name('ALIAS'), 0), 'option allow_alias = true;');
    if (this.oneIn(3))
      statements.push('reserved -20 to -10, 50, 100 to max;', this.reservedNames());
    this.types.push({ path, firstValue });
    return `${this.visibility()}enum ${path.at(-1)} { ${value(firstValue, 0)} ${this.join(statements)} }`;
  }

  service() {
    const messages = this.types.filter(({ firstValue }) => firstValue === undefined);
    const type = () => `(${this.pick(['', 'stream '])}${this.typeName(this.pick(messages), [])})`;
    const end = () => (this.oneIn(2) ? ';' : `{ ${this.join(this.optionStatements('Method'))} }`);
    const methods = this.some(
      3,
      () => `rpc ${this.name('Call')} ${type()} returns ${type()} ${end()}`,
    );
    return `service ${this.name('Service')} { ${this.join([...methods, ...this.optionStatements('Service')])} }`;
  }

  optionStatements(target) {
    const options = this.options(target);
    return options.length === 0 ? [] : [options.map((option) => `option ${option};`).join(' ')];
  }

  compact(options) {
    return options.length === 0 ? '' : `[${options.join(', ')}]`;
  }

  options(target) {
    if (!this.oneIn(3)) return [];
    const options = (STANDARD_OPTIONS[target] ?? ['deprecated = true']).filter(() => this.oneIn(3));
    const prefix = `${this.pick(['opt', 'random.opt', '.random.opt'])}.${target.toLowerCase()}`;
    if (this.oneIn(2)) options.push(`(${prefix}_rule) = ${this.rule(0)}`);
    if (this.oneIn(2)) {
      const type = this.pick(Object.keys(SCALARS));
      const path = `(${prefix}_rule).next`;
      options.push(
        `${path}.a_${type} = ${this.pick(SCALARS[type])}`,
        `${path}.list = "x"`,
        `${path}.list = "y"`,
      );
      options.push(`${path}.(opt.note) = "n"`, `${path}.part.x = 1`);
    }
    return [...options, ...this.some(2, () => `(${prefix}_list) = ${this.pick(SCALARS.int64)}`)];
  }

  /** A value of `Rule` in the text format. */
  rule(depth) {
    const members = [
      ...Object.entries(SCALARS).map(
        ([type, values]) =>
          () =>
            `a_${type}: ${this.pick(values)}`,
      ),
      () => this.pick(['list: ["a", "b"]', 'list: []', 'list: "a" list: "b"']),
      () => 'packed: [1, -2] packed: 3',
      () => 'counts { key: "a" value: 1 } counts: [{ key: "b", value: 2 }]',
      () => `color: ${this.pick(['RED', 'BLUE', '1'])}`,
      () => 'Part < x: 2 >',
      () => `[${this.pick(['opt', 'random.opt'])}.note]: "n"`,
      () => 'any { [type.googleapis.com/random.opt.Rule] { a_int32: 1 } }',
      () => (depth > 1 ? 'rules {}' : `rules: [${this.rule(depth + 1)}, ${this.rule(depth + 1)}]`),
    ];
    const chosen = members.filter(() => this.oneIn(6)).map((member) => member());
    return `{ ${this.join(chosen, [' ', ', ', '; '])} }`;
  }
}
