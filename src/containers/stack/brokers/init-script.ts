/**
 * `CUSTOM_INIT_SCRIPT` of wurstmeister/kafka, which runs between writing `server.properties` and starting the broker. That file
 * does not exist here, so a script can append configs to it, but fails if it reads or edits it.
 */
import { parseProperties } from '../../../base/text/properties.ts';
import { RefusalError } from '../../../interpreter/errors.ts';
import { restrictsAccess } from '../../image/access-control.ts';
import type { Warn } from '../../image/container-files.ts';
import { INIT_SCRIPT } from '../../image/wurstmeister-variables.ts';
import type { ServerCall } from '../../shell/machine.ts';
import type { Process } from '../../shell/process.ts';
import { runProgram } from '../../shell/shell.ts';

const KAFKA_HOME = '/opt/kafka';
const CONFIG_FILE = `${KAFKA_HOME}/config/server.properties`;

/**
 * Runs the script in `process`, and returns the call with the configs that the script has appended. A script that fails only
 * causes a warning, because most of them prepare a JVM or edit files that do not exist here.
 * One with security settings is refused.
 */
export async function afterInitScript(
  call: ServerCall,
  process: Process,
  warn: Warn,
): Promise<ServerCall> {
  const { image, files } = process.machine;
  const script = call.variables.get(INIT_SCRIPT);
  // A container with its own file either bypasses the entry script, or is refused for that file.
  if (image.vendor !== 'wurstmeister' || !script || call.configFile || files.has(CONFIG_FILE))
    return call;
  const environment = new Map([['KAFKA_HOME', KAFKA_HOME], ...call.variables]);
  try {
    await runInitScript(script, { ...process, environment });
    const appended = files.has(CONFIG_FILE) ? parseProperties(files.readText(CONFIG_FILE)) : [];
    return { ...call, overrides: new Map([...appended, ...(call.overrides ?? [])]) };
  } catch (error) {
    if (!(error instanceof RefusalError)) throw error;
    if (restrictsAccess(script))
      throw new RefusalError(`its ${INIT_SCRIPT} has security settings, and ${error.message}`);
    warn(
      `the broker starts without the configs and the remaining steps of ${INIT_SCRIPT}, because ${error.message}`,
    );
    return call;
  } finally {
    files.remove(CONFIG_FILE);
  }
}

/** Throws a `RefusalError` if the script cannot have its whole effect. */
async function runInitScript(script: string, process: Process): Promise<void> {
  // The script runs in a shell of its own, whose variables do not reach the broker.
  if (script.includes('KAFKA_OPTS')) throw new RefusalError('it uses KAFKA_OPTS');
  const code = await runProgram(['bash', '-e', '-c', script], process);
  if (code !== 0) throw new RefusalError(`it ends with exit code ${code}`);
}
