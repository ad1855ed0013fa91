import { describe, expect, it } from 'vitest';
import { parseJaasConfig, parseJaasFile } from '../../../src/protocol/sasl/jaas.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule';

function optionsOf(text: string): Record<string, string> {
  return Object.fromEntries(parseJaasConfig(text).options);
}

describe('a sasl.jaas.config', () => {
  it('sasl.jaas.config is parsed into a login module and its options', () => {
    const module = parseJaasConfig(
      `${PLAIN} required username="admin" password="admin-secret" user_alice="alice-secret";`,
    );
    expect(module.name).toBe(PLAIN);
    expect([...module.options]).toEqual([
      ['username', 'admin'],
      ['password', 'admin-secret'],
      ['user_alice', 'alice-secret'],
    ]);
  });

  it.each([
    ['blanks and lines', `  ${PLAIN}\r\n\t REQUIRED\n user_a = "x" \n;\n`],
    ['comments', `/* the\nbroker's */ ${PLAIN} required // one\n user_a="x" / another\n;`],
    ['single quotes', `${PLAIN} required user_a='x';`],
    ['no quotes', `${PLAIN} required user_a=x;`],
  ])('sasl.jaas.config may be written with %s', (_, text) => {
    expect(optionsOf(text)).toEqual({ user_a: 'x' });
  });

  it('the JAAS parser accepts any characters in quoted values', () => {
    const text = String.raw`${PLAIN} required a="//;={}'" b='"' c="\"\\\t\101" d="päss 東" user_x.y-z=007;`;
    expect(optionsOf(text)).toEqual({
      a: "//;={}'",
      b: '"',
      c: '"\\\tA',
      d: 'päss 東',
      'user_x.y-z': '007',
    });
  });

  it.each([
    ['', 'Login module not specified'],
    [PLAIN, 'control flag not specified'],
    [`${PLAIN} username="admin";`, "Invalid login module control flag 'username'"],
    [`${PLAIN} required user_a="x"`, 'not terminated by semi-colon'],
    [`${PLAIN} required user_a;`, "Value not specified for key 'user_a'"],
    [`${PLAIN} required user_a=;`, "Value not specified for key 'user_a'"],
    [`${PLAIN} required user_a="se\ncret";`, 'unterminated quoted value'],
    [`${PLAIN} required user_a=se!cret;`, 'needs quotes'],
    [`${PLAIN} required; ${PLAIN} required;`, 'contains 2 login modules, should be 1 module'],
  ])(
    'the JAAS config parser reports the error in %j without revealing a password',
    (text, message) => {
      expect(() => parseJaasConfig(text)).toThrow(message);
      expect(() => parseJaasConfig(text)).not.toThrow(/se$|cret/);
    },
  );
});

describe('a JAAS file', () => {
  it('a JAAS file is parsed into contexts by name', () => {
    const contexts = parseJaasFile(`
      // As in Kafka's documentation.
      KafkaServer {
        ${PLAIN} required
        user_alice="a";
        org.apache.kafka.common.security.scram.ScramLoginModule required;
      };
      external.KafkaServer { ${PLAIN} required user_bob="b"; };
    `);
    expect([...contexts.keys()]).toEqual(['KafkaServer', 'external.KafkaServer']);
    expect(contexts.get('KafkaServer')!.map(({ name }) => name.split('.').at(-1))).toEqual([
      'PlainLoginModule',
      'ScramLoginModule',
    ]);
  });

  it.each([
    ['KafkaServer', "expected '{' after the context's name KafkaServer"],
    [`KafkaServer { ${PLAIN} required; }`, "expected ';' after the context KafkaServer"],
    [`KafkaServer { ${PLAIN} required;`, 'a login module not specified'],
    ['A { }; A { };', 'duplicate JAAS context A'],
  ])('the JAAS file parser reports the error in %j', (text, message) => {
    expect(() => parseJaasFile(text)).toThrow(message);
  });
});
