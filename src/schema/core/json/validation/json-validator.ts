/**
 * Validates data against a JSON Schema of drafts 4 to 2020-12. Numbers are compared as doubles.
 *
 * No library fits schemas that come from clients. Ajv generates code, which overflows the stack for
 * 2,000 properties, and it fails required cases of the official test suite. `@hyperjump/json-schema`
 * is asynchronous and keeps all schemas in one global registry. Neither can limit its work, and a
 * few nested `anyOf`s take exponential time.
 *
 * A keyword of a later draft is also enforced in a schema of an earlier draft, unless the two drafts
 * give it different meanings.
 */

import { isJsonObject, type Json, type JsonObject } from '../../../../base/json/lossless-json.ts';
import { StepBudget, StepLimitError } from '../../../../base/text/java-regex/bounded-matcher.ts';
import { JavaRegexError } from '../../../../base/text/java-regex/java-regex.ts';
import { InvalidSchemaError, type NamedSchema } from '../../parsed-schema.ts';
import { parseSchemaJson } from '../../schema-json.ts';
import { baseUriOf, JsonDocuments, type LocatedSchema } from '../json-documents.ts';
import { type JsonPattern, JsonPatterns } from '../json-pattern.ts';
import { arrayChecks, unevaluatedItemsChecks } from './array-keywords.ts';
import { type Check, every, fail, type Source } from './check.ts';
import { isolated, logicChecks } from './logic-keywords.ts';
import { objectChecks, unevaluatedPropertiesChecks } from './object-keywords.ts';
import { valueChecks } from './value-keywords.ts';

/**
 * Returns why the value is invalid, or null.
 * @param textLength The length of the value's JSON text, which determines the step limit.
 */
export type JsonValidator = (value: unknown, textLength: number) => string | null;

/**
 * The step limit of a validation is this base plus an allowance per character of the value. A step is one subschema
 * applied to one value, or one instruction of a regular expression.
 */
const STEPS_MIN = 2_000_000;
const STEPS_PER_CHARACTER = 100;

/**
 * Compiles a JSON Schema into a function that validates values.
 * @throws InvalidSchemaError If a reference cannot be resolved or a pattern cannot be evaluated.
 */
export function compileJsonValidator(
  text: string,
  references: readonly NamedSchema[],
): JsonValidator {
  const check = compile(text, references);
  return (value, textLength) => {
    const budget = new StepBudget(STEPS_MIN + STEPS_PER_CHARACTER * textLength);
    try {
      const failure = check(value, { budget, dynamicScope: new Set() }, null);
      if (failure === null) return null;
      const { path, message } = failure;
      return path.length === 0 ? message : `${path.reverse().join('/')}: ${message}`;
    } catch (error) {
      if (error instanceof StepLimitError)
        return 'validation exceeds the step limit: simplify the patterns or alternatives of the schema';
      // A `RangeError` is a stack overflow: with a recursive schema, stack use grows with the depth of the data.
      if (error instanceof RangeError) return 'the value is nested too deeply';
      throw error;
    }
  };
}

function compile(text: string, references: readonly NamedSchema[]): Check {
  try {
    const others = new Map(references.map((each) => [each.name, parseSchemaJson(each.text)]));
    return new Compiler(new JsonDocuments(parseSchemaJson(text), others)).compileAll();
  } catch (error) {
    if (!(error instanceof InvalidSchemaError)) throw error;
    throw new InvalidSchemaError(`The schema cannot be used for validation: ${error.message}`);
  }
}

const ACCEPT: Check = () => null;
const REJECT: Check = () => fail('is not allowed');

type Compiled = { readonly check: Check; readonly finish: () => void };

class Compiler {
  private readonly documents: JsonDocuments;
  private readonly patterns: JsonPatterns = new JsonPatterns();
  /**
   * The check for each schema object. The map is also the work queue: an entry is added before its keywords are
   * compiled, so schemas may be recursive.
   */
  private readonly compiled: Map<JsonObject, Compiled> = new Map();
  private readonly dynamicTargets: Map<string, ReadonlyMap<string, Check>> = new Map();

  constructor(documents: JsonDocuments) {
    this.documents = documents;
  }

  compileAll(): Check {
    const root = this.checkOf(this.documents.root);
    for (const { finish } of this.compiled.values()) finish();
    return root;
  }

  private checkOf(located: LocatedSchema): Check {
    const { schema } = located;
    if (!isJsonObject(schema)) return schema === false ? REJECT : ACCEPT;
    const known = this.compiled.get(schema);
    if (known !== undefined) return known.check;
    const resource = baseUriOf(located);
    let keywords = ACCEPT;
    const check: Check = (value, run, evaluated) => {
      run.budget.spend(1);
      if (run.dynamicScope.has(resource)) return keywords(value, run, evaluated);
      run.dynamicScope.add(resource);
      const failure = keywords(value, run, evaluated);
      run.dynamicScope.delete(resource);
      return failure;
    };
    const finish = (): void => {
      keywords = this.compileKeywords(schema, located, resource);
    };
    this.compiled.set(schema, { check, finish });
    return check;
  }

  private compileKeywords(schema: JsonObject, located: LocatedSchema, resource: string): Check {
    const { dialect } = located;
    const references = this.referenceChecks(schema, located);
    if (!dialect.readsBesideRef && typeof schema.get('$ref') === 'string') return references[0]!;
    const source: Source = {
      schema,
      dialect,
      subschema: (subschema: Json) =>
        this.checkOf({ schema: subschema, outerUri: resource, dialect }),
      pattern: (pattern) => this.patternOf(pattern),
    };
    const unevaluated = [...unevaluatedPropertiesChecks(source), ...unevaluatedItemsChecks(source)];
    const all = every([
      ...references,
      ...valueChecks(source),
      ...objectChecks(source),
      ...arrayChecks(source),
      ...logicChecks(source),
      ...unevaluated,
    ]);
    if (unevaluated.length === 0) return all;
    // The `unevaluated…` keywords must see only what this schema has evaluated, not what its parent or siblings have.
    return (value, run, evaluated) => isolated(all, value, run, evaluated ?? new Set());
  }

  private referenceChecks(schema: JsonObject, located: LocatedSchema): Check[] {
    return ['$ref', '$dynamicRef', '$recursiveRef'].flatMap((keyword) => {
      const reference = schema.get(keyword);
      if (typeof reference !== 'string') return [];
      const target = this.documents.find(reference, located);
      const check = this.checkOf(target);
      if (keyword === '$ref') return [check];
      // The reference is dynamic only if its static target declares the anchor as dynamic.
      const anchor = reference.split('#')[1] ?? '';
      const declared = this.documents.findDynamicAnchors(anchor).get(baseUriOf(target));
      return [declared?.schema === target.schema ? this.dynamicCheck(anchor, check) : check];
    });
  }

  /**
   * Returns the check for a dynamic reference. It applies the schema with this anchor in the outermost resource being
   * evaluated that has one, or else `fallback`.
   */
  private dynamicCheck(anchor: string, fallback: Check): Check {
    const targets =
      this.dynamicTargets.get(anchor) ??
      new Map(
        [...this.documents.findDynamicAnchors(anchor)].map(([uri, it]) => [uri, this.checkOf(it)]),
      );
    this.dynamicTargets.set(anchor, targets);
    return (value, run, evaluated) => {
      run.budget.spend(run.dynamicScope.size);
      const outermost = [...run.dynamicScope].find((resource) => targets.has(resource));
      return (outermost === undefined ? fallback : targets.get(outermost)!)(value, run, evaluated);
    };
  }

  private patternOf(pattern: string): JsonPattern {
    const compiled = this.patterns.compile(pattern);
    if (!(compiled instanceof JavaRegexError)) return compiled;
    throw new InvalidSchemaError(
      `pattern ${JSON.stringify(pattern.slice(0, 200))}: ${compiled.message}`,
    );
  }
}
