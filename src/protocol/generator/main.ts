/**
 * `npm run generate`: writes each generated file whose content has changed, and deletes generated files that no schema
 * produces any more.
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { orElse } from '../../base/or-else.ts';
import { generateAll, packageRoot } from './generate.ts';

const files = generateAll();
let written = 0;
for (const [path, content] of files) {
  const target = join(packageRoot, path);
  if (orElse(() => readFileSync(target, 'utf8'), null) === content) continue;
  writeFileSync(target, content);
  written++;
}
const folder = 'src/protocol/generated';
for (const name of readdirSync(join(packageRoot, folder))) {
  if (!files.has(`${folder}/${name}`)) rmSync(join(packageRoot, folder, name));
}
console.log(`${files.size} generated files, ${written} written`);
