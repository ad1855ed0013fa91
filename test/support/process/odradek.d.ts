import { Child, type ChildOptions } from './child.js';

export const launcher: string;

export class Odradek extends Child {
  constructor(args: readonly string[], options?: ChildOptions);
}
