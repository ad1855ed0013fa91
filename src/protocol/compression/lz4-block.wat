;; Decodes a block of an LZ4 frame, sixteen bytes at a time where JavaScript has to take one after the other.
;; lz4-block-code.ts holds what `npx -p wabt wat2wasm lz4-block.wat` makes of it, and this file's hash.
(module
  (memory (export "memory") 4)
  ;; Set by `decode`: 1 if fewer than 5 literals follow the block's last match, or that match starts in the last 12 bytes of the room.
  (global $hasLateMatch (export "hasLateMatch") (mut i32) (i32.const 0))

  ;; The block is [$in, $inEnd); its output begins at $out and may reach $outEnd, and its matches back to $base. Answers where
  ;; the output ends, or: -1 the block ends inside a sequence, -2 a match goes back too far, -3 there is no room.
  ;; Reads up to 32 bytes behind $inEnd, and writes as many behind $outEnd.
  (func (export "decode")
    (param $in i32) (param $inEnd i32) (param $base i32) (param $out i32) (param $outEnd i32)
    (result i32)
    (local $token i32) (local $length i32) (local $from i32) (local $end i32) (local $more i32) (local $match i32)
    (local $next i32) (local $isExtended i32)
    (loop $sequence
      ;; Most sequences have up to 14 literals and a match of up to 32 bytes. Far from both ends, such a sequence is copied
      ;; without a branch on its lengths, which the processor would mispredict. Nothing is written before all checks have passed.
      (block $unusual
        (br_if $unusual (i32.gt_u (i32.add (local.get $in) (i32.const 32)) (local.get $inEnd)))
        (br_if $unusual (i32.gt_u (i32.add (local.get $out) (i32.const 64)) (local.get $outEnd)))
        (local.set $token (i32.load8_u (local.get $in)))
        (local.set $length (i32.shr_u (local.get $token) (i32.const 4)))
        (br_if $unusual (i32.eq (local.get $length) (i32.const 15)))
        (local.set $end (i32.add (local.get $out) (local.get $length)))
        (local.set $next (i32.add (local.get $in) (local.get $length)))
        (local.set $more (i32.load16_u offset=1 (local.get $next)))
        (br_if $unusual (i32.lt_u (local.get $more) (i32.const 8)))
        (br_if $unusual (i32.gt_u (local.get $more) (i32.sub (local.get $end) (local.get $base))))
        (local.set $length (i32.and (local.get $token) (i32.const 15)))
        (local.set $isExtended (i32.eq (local.get $length) (i32.const 15)))
        (local.set $length
          (i32.add (local.get $length) (i32.mul (local.get $isExtended) (i32.load8_u offset=3 (local.get $next)))))
        (br_if $unusual (i32.gt_u (local.get $length) (i32.const 28)))
        (i64.store (local.get $out) (i64.load offset=1 (local.get $in)))
        (i64.store offset=8 (local.get $out) (i64.load offset=9 (local.get $in)))
        (local.set $from (i32.sub (local.get $end) (local.get $more)))
        (i64.store (local.get $end) (i64.load (local.get $from)))
        (i64.store offset=8 (local.get $end) (i64.load offset=8 (local.get $from)))
        (i64.store offset=16 (local.get $end) (i64.load offset=16 (local.get $from)))
        (i64.store offset=24 (local.get $end) (i64.load offset=24 (local.get $from)))
        (local.set $match (local.get $end))
        (local.set $out (i32.add (i32.add (local.get $end) (local.get $length)) (i32.const 4)))
        (local.set $in (i32.add (i32.add (local.get $next) (local.get $isExtended)) (i32.const 3)))
        (br $sequence))

      (if (i32.ge_u (local.get $in) (local.get $inEnd)) (then (return (i32.const -1))))
      (local.set $token (i32.load8_u (local.get $in)))
      (local.set $in (i32.add (local.get $in) (i32.const 1)))

      ;; literals
      (local.set $length (i32.shr_u (local.get $token) (i32.const 4)))
      (if (i32.eq (local.get $length) (i32.const 15))
        (then
          (loop $extend
            (if (i32.ge_u (local.get $in) (local.get $inEnd)) (then (return (i32.const -1))))
            (local.set $more (i32.load8_u (local.get $in)))
            (local.set $in (i32.add (local.get $in) (i32.const 1)))
            (local.set $length (i32.add (local.get $length) (local.get $more)))
            ;; Before it can wrap around.
            (if (i32.gt_u (local.get $length) (i32.const 0x40000000)) (then (return (i32.const -3))))
            (br_if $extend (i32.eq (local.get $more) (i32.const 255))))))
      (if (i32.gt_u (local.get $length) (i32.sub (local.get $inEnd) (local.get $in)))
        (then (return (i32.const -1))))
      (if (i32.gt_u (local.get $length) (i32.sub (local.get $outEnd) (local.get $out)))
        (then (return (i32.const -3))))
      (local.set $end (i32.add (local.get $out) (local.get $length)))
      (local.set $from (local.get $in))
      (local.set $in (i32.add (local.get $in) (local.get $length)))
      (loop $copy
        (i64.store (local.get $out) (i64.load (local.get $from)))
        (i64.store offset=8 (local.get $out) (i64.load offset=8 (local.get $from)))
        (local.set $out (i32.add (local.get $out) (i32.const 16)))
        (local.set $from (i32.add (local.get $from) (i32.const 16)))
        (br_if $copy (i32.lt_u (local.get $out) (local.get $end))))
      (local.set $out (local.get $end))
      (if (i32.eq (local.get $in) (local.get $inEnd))
        (then
          (global.set $hasLateMatch
            (i32.and
              (i32.ne (local.get $match) (i32.const 0))
              (i32.or
                (i32.lt_u (local.get $length) (i32.const 5))
                (i32.lt_u (i32.sub (local.get $outEnd) (local.get $match)) (i32.const 12)))))
          (return (local.get $out))))

      ;; match
      (local.set $match (local.get $out))
      (if (i32.lt_u (i32.sub (local.get $inEnd) (local.get $in)) (i32.const 2))
        (then (return (i32.const -1))))
      (local.set $more (i32.load16_u (local.get $in)))
      (local.set $in (i32.add (local.get $in) (i32.const 2)))
      (if (i32.eqz (local.get $more)) (then (return (i32.const -2))))
      (if (i32.gt_u (local.get $more) (i32.sub (local.get $out) (local.get $base)))
        (then (return (i32.const -2))))
      (local.set $from (i32.sub (local.get $out) (local.get $more)))
      (local.set $length (i32.and (local.get $token) (i32.const 15)))
      (if (i32.eq (local.get $length) (i32.const 15))
        (then
          (loop $extend
            (if (i32.ge_u (local.get $in) (local.get $inEnd)) (then (return (i32.const -1))))
            (local.set $more (i32.load8_u (local.get $in)))
            (local.set $in (i32.add (local.get $in) (i32.const 1)))
            (local.set $length (i32.add (local.get $length) (local.get $more)))
            (if (i32.gt_u (local.get $length) (i32.const 0x40000000)) (then (return (i32.const -3))))
            (br_if $extend (i32.eq (local.get $more) (i32.const 255))))))
      (local.set $length (i32.add (local.get $length) (i32.const 4)))
      (if (i32.gt_u (local.get $length) (i32.sub (local.get $outEnd) (local.get $out)))
        (then (return (i32.const -3))))
      (local.set $end (i32.add (local.get $out) (local.get $length)))
      ;; A match that overlaps what it writes repeats it. Eight bytes later there is more of the same to copy from, far enough
      ;; behind for eight at a time.
      (if (i32.lt_u (local.tee $more (i32.sub (local.get $out) (local.get $from))) (i32.const 8))
        (then
          (local.set $token (i32.add (local.get $out) (i32.const 8)))
          (loop $near
            (i32.store8 (local.get $out) (i32.load8_u (local.get $from)))
            (local.set $from (i32.add (local.get $from) (i32.const 1)))
            (local.set $out (i32.add (local.get $out) (i32.const 1)))
            (br_if $near (i32.lt_u (local.get $out) (local.get $token))))
          (loop $back
            (local.set $from (i32.sub (local.get $from) (local.get $more)))
            (br_if $back (i32.lt_u (i32.sub (local.get $out) (local.get $from)) (i32.const 8))))))
      (loop $copy
        (i64.store (local.get $out) (i64.load (local.get $from)))
        (i64.store offset=8 (local.get $out) (i64.load offset=8 (local.get $from)))
        (local.set $out (i32.add (local.get $out) (i32.const 16)))
        (local.set $from (i32.add (local.get $from) (i32.const 16)))
        (br_if $copy (i32.lt_u (local.get $out) (local.get $end))))
      (local.set $out (local.get $end))
      (br $sequence))
    (unreachable)))
