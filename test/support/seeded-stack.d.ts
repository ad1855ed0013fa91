export function checkSeededStack(
  directory: string,
  odradek: (args: string[]) => Promise<string>,
  client: string[],
): Promise<void>;
