// Provides the real programs that the interpreter is compared with. The machine's own serve only if they are the
// reference: Ubuntu 26.04, for example, has Bash 5.3 and Rust's coreutils. conda-forge then supplies them.
import { delimiter, join } from 'node:path';
import { findProgram, installDebianPackages, run } from '../../support/run.js';
import { installFromCondaForge } from '../connect/servers/install.js';

/** `version` matches the output of `--version`, and `spec` names a package that has such a version. */
const REFERENCES = [
  // Debian 12 has 5.2.15, and Ubuntu 24.04 has 5.2.21. Later patches change the values in `declare -A m=(…)`.
  { program: 'bash', version: /version 5\.2\.(?:1[5-9]|2[01])\(/, spec: 'bash=5.2.21' },
  { program: 'cat', version: /\(GNU coreutils\)/, spec: 'coreutils=9.4' },
];

/** Installs what is missing, and puts it first on this process's PATH. */
export async function installReferencePrograms() {
  if (findProgram('jq') === undefined) await installDebianPackages('jq');
  for (const { program, version, spec } of REFERENCES) {
    if (version.test(await run(program, ['--version']))) continue;
    const bin = join(installFromCondaForge(spec), 'bin');
    process.env['PATH'] = `${bin}${delimiter}${process.env['PATH']}`;
  }
}
