/** The names that .proto files define, and their resolution: https://protobuf.com/docs/language-spec#reference-resolution */
import { type Element, qualify } from './descriptor.ts';
import type { FileDescriptorProto } from './protobuf-runtime.ts';

/** The maximum number of dot-separated parts in a name that `findBySuffix` can match. */
const SUFFIX_PARTS_MAX = 4;

export function isType(element: Element | undefined): element is Element<'message' | 'enum'> {
  return element?.kind === 'message' || element?.kind === 'enum';
}

/** Resolves a name that is written in `scope`, among the definitions that are visible to one file. */
export type Resolver = (
  name: string,
  scope: string,
  isWanted: (element: Element) => boolean,
) => Element | undefined;

export class SymbolTable {
  private readonly elements: Map<string, Element> = new Map();
  private typesBySuffix: Map<string, Element> | null = null;

  /**
   * Adds an element under its full name. On a name conflict it returns the earlier element, which is replaced only if
   * the new one is a message or enum.
   */
  define(element: Element): Element | undefined {
    if (element.kind === 'file' || element.kind === 'extension range') return undefined;
    const other = this.elements.get(element.fullName);
    if (other === undefined || isType(element)) this.elements.set(element.fullName, element);
    return other;
  }

  /** Returns the element with this full name, which may have a leading dot. */
  get(fullName: string): Element | undefined {
    return this.elements.get(fullName.startsWith('.') ? fullName.slice(1) : fullName);
  }

  /**
   * Returns a resolver that follows protoc's scoping rules, and finds only the definitions of the files in `visible`.
   */
  resolverFor(visible: ReadonlySet<FileDescriptorProto>): Resolver {
    const packages = new Set([...visible].flatMap((file) => scopesOf(file.package)));
    const find = (fullName: string): Element | undefined => {
      const found = this.get(fullName);
      return found !== undefined && visible.has(found.file) ? found : undefined;
    };
    return (name, scope, isWanted) => {
      const wanted = (found?: Element) =>
        found !== undefined && isWanted(found) ? found : undefined;
      if (name.startsWith('.')) return wanted(find(name));
      const [first] = name.split('.', 1) as [string];
      for (const each of scopesOf(scope)) {
        const start = qualify(each, first);
        const found = find(start);
        if (first === name) {
          if (wanted(found) !== undefined) return found;
        } else if (packages.has(start) || isType(found) || found?.kind === 'service') {
          // As in protoc, the search ends in the innermost scope that has the name's first part, even if the rest is
          // not found.
          return wanted(find(qualify(each, name)));
        }
      }
      return undefined;
    };
  }

  /**
   * Resolves a name without protoc's visibility rules: it also finds definitions in files that are not imported, and
   * definitions that an inner scope shadows. Returns undefined if there is none.
   */
  findAnywhere(
    name: string,
    scope: string,
    isWanted: (element: Element) => boolean,
  ): Element | undefined {
    for (const each of scopesOf(name.startsWith('.') ? '' : scope)) {
      const found = this.get(qualify(each, name));
      if (found !== undefined && isWanted(found)) return found;
    }
    return undefined;
  }

  /** Finds a type by the end of its full name, as a stored schema may need: `Line` matches `shop.Order.Line` from any scope. */
  findBySuffix(name: string): Element | undefined {
    if (this.typesBySuffix === null) {
      this.typesBySuffix = new Map();
      for (const type of [...this.elements.values()].filter(isType).reverse()) {
        const parts = type.fullName.split('.').slice(-SUFFIX_PARTS_MAX);
        for (const index of parts.keys())
          this.typesBySuffix.set(parts.slice(index).join('.'), type);
      }
    }
    return this.typesBySuffix.get(name.replace(/^\./, ''));
  }
}

/** Returns a scope and its enclosing scopes, innermost first: `a.b` gives `a.b`, `a` and the empty root scope. */
function scopesOf(scope: string): string[] {
  const scopes: string[] = [];
  for (let end = scope.length; end > 0; end = scope.lastIndexOf('.', end - 1)) {
    scopes.push(scope.slice(0, end));
  }
  return [...scopes, ''];
}
