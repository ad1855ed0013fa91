// npm run docs:api: generates docs/reference/api.md and a page for each module from the TSDoc of the package's exports.
//
// TypeDoc needs the JavaScript API of the compiler, which TypeScript 7 does not have. The sources use
// `isolatedDeclarations`, so every signature is written out and a parser is enough.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseSync } from 'rolldown/utils';

/**
 * @typedef {Record<string, any>} Node An ESTree node.
 * @typedef {{ path: string, text: string, body: Node[], comments: Node[] }} Source
 * @typedef {{ name: string, source: Source, statement: Node, node: Node }} Declaration
 * @typedef {{ id: string, title: string, sources: RegExp }} Part
 */

const root = fileURLToPath(new URL('../..', import.meta.url));
const FOLDER = 'docs/reference/api';

const GENERATED =
  '<!-- Generated from the TSDoc in src by `npm run docs:api`. Edit the comments, not this file. -->';

const INTRODUCTION = `# JavaScript API

Each module of the package has one or more pages that list its exports. For guides with examples, see [Testing](../testing/README.md) and
[Streams](../streams/README.md).`;

/**
 * The further pages of a module that is too long for one. Each takes the declarations of the source files that match.
 * @type {Record<string, Part[]>}
 */
const PARTS = {
  'odradek/testing': [
    { id: 'records', title: 'Records and groups', sources: /\/(?:topics|groups)\/[^/]+$/ },
    { id: 'faults', title: 'Faults and time', sources: /\/(?:faults|time)\/[^/]+$/ },
  ],
  'odradek/streams': [
    { id: 'dsl', title: 'Streams, tables and windows', sources: /\/(?:dsl|windows)\.ts$/ },
    {
      id: 'steps',
      title: 'Step options and processors',
      sources: /\/(?:options|processor|stores)\.ts$/,
    },
    {
      id: 'running',
      title: 'Running and testing',
      sources: /\/(?:running-application|test-driver)\.ts$/,
    },
  ],
};

/** @type {Map<string, Source>} */
const sources = new Map();

/** @type {(path: string) => Source} */
function load(path) {
  if (!sources.has(path)) {
    const text = readFileSync(path, 'utf8').replaceAll('\r\n', '\n');
    const { program, comments } = parseSync(path, text);
    sources.set(path, { path, text, body: program.body, comments });
  }
  return sources.get(path);
}

/** @type {(node: Node) => string | undefined} */
function nameOf(node) {
  return (node.id ?? node.declarations?.[0].id)?.name;
}

/**
 * Finds the declaration of a name, following imports and re-exports within the repository.
 * @type {(source: Source, name: string) => Declaration | undefined}
 */
function resolve(source, name) {
  for (const statement of source.body) {
    const node = statement.declaration ?? statement;
    if (nameOf(node) === name) return { name, source, statement, node };
    const specifier = statement.specifiers?.find((it) => (it.exported ?? it.local).name === name);
    const from = statement.source?.value;
    if (specifier === undefined || !from?.startsWith('.')) continue;
    const original = (specifier.imported ?? specifier.local).name;
    return resolve(load(join(dirname(source.path), from)), original);
  }
}

/**
 * Returns the exports of each entry point in package.json, by import specifier.
 * @type {() => Map<string, Declaration[]>}
 */
export function publicExports() {
  const { name, exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const entries = new Map();
  for (const [subpath, conditions] of Object.entries(exports)) {
    const types = (conditions.require ?? conditions).types;
    if (types === undefined) continue;
    const source = load(join(root, types.replace(/dist\/types\/(.*)\.d\.ts/, 'src/$1.ts')));
    const names = source.body
      .filter(({ type }) => type === 'ExportNamedDeclaration')
      .flatMap(({ declaration, specifiers }) =>
        declaration ? [nameOf(declaration)] : specifiers.map((it) => it.exported.name),
      );
    const declarations = [...new Set(names)].sort().map((it) => resolve(source, it));
    entries.set(name + subpath.slice(1), declarations);
  }
  return entries;
}

/**
 * Returns the TSDoc comment that directly precedes a node, as Markdown.
 * @type {(source: Source, node: Node) => string}
 */
function docOf({ text, comments }, node) {
  const comment = comments.findLast(({ end }) => end <= node.start);
  if (!comment?.value.startsWith('*') || !/^\n? *$/.test(text.slice(comment.end, node.start))) {
    return '';
  }
  const lines = comment.value.slice(1).replace(/^ *\* ?/gm, '');
  const blocks = lines.replace(/\{@link ([^}]+)\}/g, '`$1`').split(/^ ?(?=@\w+)/m);
  return joined(blocks.map((block) => tagToMarkdown(block.trim())));
}

/** @type {(block: string) => string} */
function tagToMarkdown(block) {
  const [, tag, text] = /^@(\w+)\s*([\s\S]*)/.exec(block) ?? [];
  if (tag === undefined) return block;
  if (tag === 'example') return text.includes('```') ? text : fenced(text);
  if (tag === 'throws') return `Throws ${text.replace(/^\{(\w+)\}/, '`$1`:')}`;
  if (tag === 'param') return text.replace(/^(\S+)(?: -)?/, 'Parameter `$1`:');
  if (tag === 'typeParam') return text.replace(/^(\S+)(?: -)?/, 'Type parameter `$1`:');
  if (tag === 'default' || tag === 'defaultValue') return `Default: ${text}`;
  return `${tag[0].toUpperCase()}${tag.slice(1)}: ${text}`;
}

/** @type {(code: string) => string} */
function fenced(code) {
  return `\`\`\`ts\n${code}\n\`\`\``;
}

/** @type {(paragraphs: string[]) => string} */
function joined(paragraphs) {
  return paragraphs.filter((text) => text !== '').join('\n\n');
}

/**
 * Returns the source text of a signature on one line, without comments, a body or an initializer.
 * @type {(source: Source, node: Node) => string}
 */
function signatureOf({ text }, node) {
  const value = node.value ?? node.declarations?.[0].init;
  const end = (node.body ?? node.value?.body ?? value)?.start ?? node.end;
  return oneLine(text.slice(node.start, end)).replace(/\s*[;=,]$/, '');
}

/** @type {(code: string) => string} */
function oneLine(code) {
  return code
    .replace(/\/\*[\s\S]*?\*\/|\s\/\/ .*/g, '')
    .replace(/(?<=[(<[])\s+|,?\s+(?=[)\]])|,?\n\s*(?=>)/g, '')
    .replace(/\s+/g, ' ')
    .replace('= | ', '= ')
    .trim();
}

/**
 * Returns the nodes that hold the members of a declaration: a class or interface body, or the object types of an alias.
 * @type {(node: Node) => Node[]}
 */
function bodiesOf(node) {
  if (node.type === 'TSTypeAliasDeclaration') return bodiesOf(node.typeAnnotation);
  if (node.type === 'TSIntersectionType') return node.types.flatMap(bodiesOf);
  if (node.type === 'TSTypeLiteral') return [node];
  return /^(?:TSInterface|Class)Declaration$/.test(node.type) ? [node.body] : [];
}

/** @type {(member: Node) => boolean} */
function isPrivate({ accessibility, key }) {
  return accessibility === 'private' || key?.type === 'PrivateIdentifier';
}

/**
 * Returns the members to document. The only exported classes are errors, which users do not construct.
 * @type {(node: Node) => Node[]}
 */
function membersOf(node) {
  return bodiesOf(node)
    .flatMap((body) => body.members ?? body.body)
    .filter((it) => !isPrivate(it) && !it.override && it.kind !== 'constructor');
}

/** @type {(declaration: Declaration) => string} */
function render({ name, source, statement, node }) {
  const bodies = bodiesOf(node);
  let signature = source.text.slice(node.start, node.end);
  for (const { start, end } of bodies.toReversed()) {
    signature = `${signature.slice(0, start - node.start)}{ … }${signature.slice(end - node.start)}`;
  }
  signature = bodies.length > 0 ? oneLine(signature).replace(/;$/, '') : signatureOf(source, node);
  /** @type {(member: Node) => string} */
  const codeOf = (member) =>
    inline(signatureOf(source, member).replace(/^(?:readonly|override) /, ''));
  const members = membersOf(node);
  const properties = members
    .filter((it) => !isMethod(it))
    .map((member) => {
      const doc = docOf(source, member).replace(/\n(?=.)/g, '\n  ');
      return `- ${codeOf(member)}${doc === '' ? '' : `\n\n  ${doc}`}`;
    });
  const methods = members.filter(isMethod).flatMap((member, index, all) => {
    const isOverload = all[index - 1]?.key.name === member.key.name;
    return [
      isOverload ? '' : `#### ${name}.${member.key.name}`,
      codeOf(member),
      docOf(source, member),
    ];
  });
  return joined([
    `### ${name}`,
    inline(signature),
    docOf(source, statement),
    ...properties,
    ...methods,
  ]);
}

/**
 * A method gets a heading, so that a link can lead to it. An optional one, which the user passes in, is listed as a property.
 * @type {(member: Node) => boolean}
 */
function isMethod({ type, kind, computed, optional }) {
  return (
    /^(?:TSMethodSignature|MethodDefinition)$/.test(type) &&
    kind === 'method' &&
    !computed &&
    !optional
  );
}

/** @type {(code: string) => string} */
function inline(code) {
  return code.includes('`') ? `\`\` ${code} \`\`` : `\`${code}\``;
}

/**
 * Returns the names of the types that a node mentions, outside function bodies.
 * @type {(node: unknown) => string[]}
 */
function typeNamesIn(node) {
  if (node === null || typeof node !== 'object' || node.type === 'BlockStatement') return [];
  if (isPrivate(node) || node.kind === 'constructor') return [];
  const own = node.type === 'TSInterfaceHeritage' ? node.expression.name : node.typeName?.name;
  return [...(own === undefined ? [] : [own]), ...Object.values(node).flatMap(typeNamesIn)];
}

/** @type {(entry: string, part?: Part) => string} */
function fileOf(entry, part) {
  return `${entry.replace('odradek/', '').replaceAll('/', '-')}${part ? `-${part.id}` : ''}.md`;
}

/** @type {(entry: string, declaration: Declaration) => Part | undefined} */
function partOf(entry, { source }) {
  return PARTS[entry]?.find(({ sources }) => sources.test(source.path.replaceAll('\\', '/')));
}

/**
 * Returns the parts of a module, where undefined stands for its main page.
 * @type {(entry: string) => (Part | undefined)[]}
 */
function partsOf(entry) {
  return [undefined, ...(PARTS[entry] ?? [])];
}

/** @type {(declaration: Declaration) => number} */
function isType({ node }) {
  return Number(node.type.startsWith('TS') && node.type !== 'TSDeclareFunction');
}

/** @type {(entries: [string, Declaration[]][]) => string} */
function indexPage(entries) {
  const rows = entries.flatMap(([entry, declarations]) =>
    partsOf(entry).map((part) => {
      const own = declarations.filter((it) => partOf(entry, it) === part);
      const names = own.filter((it) => !isType(it)).map(({ name }) => inline(name));
      const label = part ? `${inline(entry)}: ${part.title}` : inline(entry);
      return `| [${label}](api/${fileOf(entry, part)}) | ${names.join(', ') || 'Only types'} |`;
    }),
  );
  const table = ['| Module | Functions, classes and constants |', '|---|---|', ...rows].join('\n');
  return `${joined([INTRODUCTION, GENERATED, table])}\n`;
}

/**
 * `others` are the links to exports that another module documents.
 * @type {(entry: string, part: Part | undefined, own: Declaration[], supporting: Declaration[], others: string[]) => string}
 */
function modulePage(entry, part, own, supporting, others) {
  /** @type {(title: string, declarations: Declaration[], note?: string) => string} */
  const section = (title, declarations, note = '') => {
    const list = declarations.filter((it) => partOf(entry, it) === part);
    return list.length === 0 ? '' : joined([`## ${title}`, note, ...list.map(render)]);
  };
  const siblings = partsOf(entry)
    .filter((it) => it !== part)
    .map((it) => `- [${it?.title ?? 'Main page'}](${fileOf(entry, it)})`);
  const values = own.filter((it) => !isType(it));
  const page = joined([
    `# ${entry}${part ? `: ${part.title}` : ''}`,
    GENERATED,
    siblings.length === 0 ? '' : `The module has these other pages:\n\n${siblings.join('\n')}`,
    part || others.length === 0 ? '' : `This module also exports ${others.join(', ')}.`,
    section('Functions, classes and constants', values),
    section('Types', own.filter(isType)),
    section(
      'Supporting types',
      supporting,
      'These types appear in signatures but are not exported.',
    ),
  ]);
  return `${page}\n`;
}

/**
 * Returns the text of each page, by its path in the repository.
 * @type {() => Map<string, string>}
 */
export function apiPages() {
  const entries = [...publicExports()].filter(([, declarations]) => declarations.length > 0);
  /** @type {Map<Node, string>} The entry point under which each declaration is documented. */
  const home = new Map();
  for (const [entry, declarations] of entries) {
    for (const { node } of declarations) if (!home.has(node)) home.set(node, entry);
  }
  const modules = entries.flatMap(([entry, declarations]) => {
    const own = declarations.filter(({ node }) => home.get(node) === entry);
    const others = declarations
      .filter((it) => !own.includes(it))
      .map((it) => {
        const file = fileOf(home.get(it.node), partOf(home.get(it.node), it));
        return `[${inline(it.name)}](${file}#${it.name.toLowerCase()})`;
      });
    own.sort((a, b) => isType(a) - isType(b));
    // The loop also visits the types that it appends, so it collects indirect references too.
    const all = [...own];
    for (const { source, node } of all) {
      for (const type of typeNamesIn(node).flatMap((name) => resolve(source, name) ?? [])) {
        if (home.has(type.node)) continue;
        home.set(type.node, entry);
        all.push(type);
      }
    }
    return partsOf(entry).map((part) => [
      `${FOLDER}/${fileOf(entry, part)}`,
      modulePage(entry, part, own, all.slice(own.length), others),
    ]);
  });
  return new Map([[`${FOLDER}.md`, indexPage(entries)], ...modules]);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const pages = apiPages();
  rmSync(join(root, FOLDER), { recursive: true, force: true });
  mkdirSync(join(root, FOLDER));
  for (const [path, text] of pages) writeFileSync(join(root, path), text);
}
