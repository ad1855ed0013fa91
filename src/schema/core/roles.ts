/** The labels of the reader and writer schemas in compatibility messages. */
export type ReaderWriterLabels = { readonly reader: 'new' | 'old'; readonly writer: 'new' | 'old' };
