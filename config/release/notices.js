// The NOTICE and the bill of materials of each release file. The file contains both, and has the bill beside it too.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Version } from '@cyclonedx/cyclonedx-library/Spec';
import { JsonStrictValidator } from '@cyclonedx/cyclonedx-library/Validation';
import { BILL_FILE, billOfMaterials } from '../build/bill-of-materials.js';
import { root } from './files.js';

/** @import { Component } from '../build/bill-of-materials.js' */
/** @import { Entry } from './files.js' */

const validator = new JsonStrictValidator(Version.v1dot6);

/** @type {Entry} */
export const license = { path: 'LICENSE', content: readFileSync(join(root, 'LICENSE')) };
/** @type {Entry} */
export const notice = { path: 'NOTICE', content: readFileSync(join(root, 'NOTICE')) };

/**
 * Returns the name of the bill of materials beside a release file.
 * @param {string} file
 */
export function billFileOf(file) {
  return `${file}.cdx.json`;
}

/**
 * Writes the bill of materials of a release file to `out`, and resolves to the copy for the file itself.
 * @param {string} out
 * @param {string} file
 * @param {readonly Component[]} components
 * @returns {Promise<Entry>}
 */
export async function writeBill(out, file, components) {
  const text = billOfMaterials(file, components);
  await checkBill(text);
  writeFileSync(join(out, billFileOf(file)), text);
  return { path: BILL_FILE, content: Buffer.from(text) };
}

/**
 * Rejects unless the text conforms to CycloneDX's JSON schema.
 * @param {string} text
 */
export async function checkBill(text) {
  const errors = await validator.validate(text);
  if (errors !== null) throw new Error(`invalid bill of materials: ${JSON.stringify(errors)}`);
}
