// Describes what a release file contains, as a CycloneDX document. config/release/notices.js checks it against the schema.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * @typedef {object} Component
 * @property {'application' | 'library' | 'platform'} type
 * @property {string} name
 * @property {string} version
 * @property {string} purl
 * @property {string} [cpe]
 * @property {object[]} [licenses]
 */

/** The name of the document inside a release file. */
export const BILL_FILE = 'sbom.cdx.json';
const root = fileURLToPath(new URL('../..', import.meta.url));

/**
 * @param {string} directory The folder of an npm package.
 * @returns {Component}
 */
export function npmComponent(directory) {
  const { name, version, license } = JSON.parse(
    readFileSync(join(directory, 'package.json'), 'utf8'),
  );
  if (typeof license !== 'string') throw new Error(`${name} ${version} declares no licence`);
  return {
    type: 'library',
    name,
    version,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
    licenses: [license.includes(' ') ? { expression: license } : { license: { id: license } }],
  };
}

/**
 * @param {string} version
 * @returns {Component}
 */
export function nodeComponent(version) {
  return {
    type: 'platform',
    name: 'node',
    version,
    purl: `pkg:generic/node@${version}`,
    cpe: `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`,
    licenses: [{ license: { id: 'MIT' } }],
  };
}

/**
 * Returns Odradek's unpacked npm package, and the packages that are bundled into it.
 * @param {string} directory
 * @returns {Component[]}
 */
export function packedComponents(directory) {
  const { components } = JSON.parse(
    readFileSync(join(directory, 'dist/bundle', BILL_FILE), 'utf8'),
  );
  return [npmComponent(directory), ...components];
}

/**
 * Returns the document's text. It has no timestamp and no serial number, so that the same input produces the same file.
 * @param {string} name The name of the package or file.
 * @param {readonly Component[]} components
 */
export function billOfMaterials(name, components) {
  const { version, licenses } = npmComponent(root);
  const byPurl = new Map(components.map((component) => [component.purl, component]));
  const document = {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: { type: 'application', name, version, licenses } },
    components: [...byPurl.keys()].sort().map((purl) => ({ 'bom-ref': purl, ...byPurl.get(purl) })),
  };
  return `${JSON.stringify(document, null, 2)}\n`;
}
