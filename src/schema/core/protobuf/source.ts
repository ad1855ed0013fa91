/**
 * A `ProtoSource` is a Protobuf descriptor plus its spelling: the details of the source text that a descriptor cannot
 * represent, such as relative type names and the form of option values. The canonical text preserves these details, as
 * in Confluent Schema Registry, because schemas are looked up by that text.
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import { errorAt, type ProtoSourceError, type Token } from './lexer.ts';
import type { DescriptorProto, FileDescriptorProto } from './protobuf-runtime.ts';

export type OptionNamePart = { readonly name: string; readonly isExtension: boolean };

export type SourceOption = {
  /** The parts of the option's name. For example, `(confluent.field_meta).tags` has two. */
  readonly name: readonly OptionNamePart[];
  readonly value: readonly Token[];
  /** The whole option as it is printed in the canonical text: `name = value`. */
  readonly text: string;
  readonly offset: number;
};

/** An `extend` block. Its fields share this object, so that they are printed in one block again. */
export type ExtendBlock = { readonly extendee: string };

export type SourceDetails = {
  /** The position of the declaration in the text. */
  offset: number;
  /** The element's options as written. For a field, they include the pseudo-options `default` and `json_name`. */
  options: SourceOption[];
  /** The type names as the source text has them: the type of a field, or the input and output types of a method. */
  typeNames: string[];
  /** The message that a `map` or `group` field declares implicitly. */
  body: DescriptorProto | null;
  extendBlock: ExtendBlock | null;
  /** The ranges or names of each `reserved` statement of a message or an enum. */
  reserved: string[][];
  /** The text of each `extensions` statement of a message, without the keyword. */
  extensions: string[];
};

export class ProtoSource {
  readonly descriptor: FileDescriptorProto;
  /** The `syntax` or `edition` statement without its semicolon; null if the file has none. */
  syntaxStatement: string | null = null;
  private readonly text: string;
  private readonly detailsByElement: Map<object, SourceDetails> = new Map();

  constructor(descriptor: FileDescriptorProto, text: string) {
    this.descriptor = descriptor;
    this.text = text;
  }

  /**
   * Returns how the file, or one of its declarations, was written in the source text. The `SourceDetails` is created empty
   * on first use, and the parser fills it in.
   */
  detailsOf(proto: object): SourceDetails {
    return getOrMake(this.detailsByElement, proto, () => ({
      offset: 0,
      options: [],
      typeNames: [],
      body: null,
      extendBlock: null,
      reserved: [],
      extensions: [],
    }));
  }

  errorAt({ offset }: { readonly offset: number }, reason: string): ProtoSourceError {
    return errorAt(this.text, offset, reason);
  }

  errorIn(proto: object, reason: string): ProtoSourceError {
    return this.errorAt(this.detailsOf(proto), reason);
  }
}

/** Whether the option has this one-part name, such as `packed`. */
export function isOption({ name }: SourceOption, wanted: string): boolean {
  return name.length === 1 && !name[0]!.isExtension && name[0]!.name === wanted;
}

/** Returns true for `default` and `json_name`, which are written as options but set fields of the descriptor itself. */
export function isPseudoOption(option: SourceOption): boolean {
  return isOption(option, 'default') || isOption(option, 'json_name');
}
