export function checkSeededStack(
  directory: string,
  odradek: (args: string[]) => Promise<string>,
  client: string[],
): Promise<void>;
export function writeStack(directory: string, commands: string[]): Promise<void>;
