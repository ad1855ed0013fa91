/** The outcome of a replay. */
export type ReplayEnding =
  /** The replay matched the whole recording. */
  | { readonly kind: 'end' }
  /** The replay matched, but the recording is incomplete because its process was killed or its disk was full. */
  | { readonly kind: 'cut' }
  /** The recorded broker failed with this error, and the replay reproduced it. */
  | { readonly kind: 'failed'; readonly error: Error }
  /**
   * The replay behaved differently from the recording, because the version differs or the broker is not deterministic.
   */
  | { readonly kind: 'diverged'; readonly error: Error }
  /** The recording file is corrupt. */
  | { readonly kind: 'damaged'; readonly error: Error };
