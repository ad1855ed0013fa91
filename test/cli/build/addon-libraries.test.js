// The release files have the notices of the libraries inside the native addons, whose packages ship none.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from '../../support/run.js';

const read = (path, encoding = 'utf8') => readFileSync(join(root, path), encoding);
const notices = read('config/release/addon-libraries.txt');

it('the notices are for the locked versions of the addons', () => {
  const { packages } = JSON.parse(read('package-lock.json'));
  const [lz4, crc32, koffi] = ['lz4-napi', '@node-rs/crc32', '@koromix/koffi-linux-x64'].map(
    (name) => packages[`node_modules/${name}`].version,
  );
  expect(notices).toContain(`lz4-napi ${lz4}, @node-rs/crc32 ${crc32} and koffi ${koffi}.`);
});

it("the notices have each Rust crate whose source path is in this machine's addons", () => {
  const addons = ['node_modules/@antoniomuso', 'node_modules/@node-rs'].flatMap((scope) =>
    readdirSync(join(root, scope), { recursive: true })
      .filter((path) => path.endsWith('.node'))
      .map((path) => read(`${scope}/${path}`, 'latin1')),
  );
  const sourcePath = /(?:index\.crates\.io-\w+|rust[\\/]deps)[\\/]([\w-]+?)-\d+\.\d+/g;
  const crates = new Set(
    addons.flatMap((it) => [...it.matchAll(sourcePath)].map(([, name]) => name)),
  );
  expect(crates).toContain('lz4_flex');
  const words = notices.split(/[\s,]+/);
  expect([...crates].filter((name) => !words.includes(name))).toEqual([]);
});
