export class ProtocComparison {
  constructor(
    schemas: object,
    descriptorSet: Uint8Array,
    readText: (name: string) => string | undefined,
  );
  check(name: string): void;
}
