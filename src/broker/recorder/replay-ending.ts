/**
 * The outcome of a replay.
 *
 * - `end`: the replay matched the whole recording.
 * - `cut`: it matched, but the recording is incomplete because its process was killed or its disk was full.
 * - `failed`: the recorded broker failed with `error`, and the replay reproduced it.
 * - `diverged`: it behaved differently, because the version differs or the broker is not deterministic.
 * - `damaged`: the recording file is corrupt.
 */
export type ReplayEnding =
  | { readonly kind: 'end' }
  | { readonly kind: 'cut' }
  | { readonly kind: 'failed'; readonly error: Error }
  | { readonly kind: 'diverged'; readonly error: Error }
  | { readonly kind: 'damaged'; readonly error: Error };
