/** The labels of the reader and writer schemas in compatibility messages. */
export type Roles = { readonly reader: 'new' | 'old'; readonly writer: 'new' | 'old' };
