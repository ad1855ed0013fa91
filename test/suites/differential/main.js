// The differential suite. suite.ts describes its options.
import '../../support/typescript.js';

await import('./suite.ts');
