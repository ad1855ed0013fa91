;; Decodes and encodes the elements of a raw Snappy block: everything after its uncompressed size.
;; snappy-block-code.ts holds the output of `npx -p wabt wat2wasm snappy-block.wat`, and this file's hash.
;;
;; The low two bits of an element's first byte, the tag, give its kind. 0 is a literal. 1, 2 and 3 are copies of earlier
;; output, with an offset of 11, 16 and 32 bits.
;; Both functions may read up to 32 bytes past their input, and write as many past their output.
(module
  (memory (export "memory") 4)

  ;; Decodes [$in, $inEnd) into [$out, $outEnd). Returns 0, or: -1 the block ends inside an element, -2 an offset is
  ;; invalid, -3 the output is too long, -4 the output is too short.
  (func (export "decode")
    (param $in i32) (param $inEnd i32) (param $out i32) (param $outEnd i32)
    (result i32)
    (local $base i32) (local $tag i32) (local $length i32) (local $offset i32) (local $from i32) (local $end i32)
    (local $count i32)
    (local.set $base (local.get $out))
    (loop $element
      (if (i32.eq (local.get $in) (local.get $inEnd))
        (then (return (select (i32.const 0) (i32.const -4) (i32.eq (local.get $out) (local.get $outEnd))))))
      (local.set $tag (i32.load8_u (local.get $in)))
      (local.set $in (i32.add (local.get $in) (i32.const 1)))
      ;; Until the element is validated, $length is one less than its length, so that it cannot wrap around.
      (local.set $length (i32.shr_u (local.get $tag) (i32.const 2)))

      (if (i32.eqz (i32.and (local.get $tag) (i32.const 3)))
        (then
          ;; A literal. From 60 on, the tag gives the size of a length field of one to four bytes.
          (if (i32.ge_u (local.get $length) (i32.const 60))
            (then
              (local.set $count (i32.sub (local.get $length) (i32.const 59)))
              (if (i32.gt_u (local.get $count) (i32.sub (local.get $inEnd) (local.get $in)))
                (then (return (i32.const -1))))
              (local.set $length
                (i32.and
                  (i32.load (local.get $in))
                  (i32.shr_u (i32.const -1) (i32.sub (i32.const 32) (i32.shl (local.get $count) (i32.const 3))))))
              (local.set $in (i32.add (local.get $in) (local.get $count)))))
          (if (i32.ge_u (local.get $length) (i32.sub (local.get $inEnd) (local.get $in)))
            (then (return (i32.const -1))))
          (if (i32.ge_u (local.get $length) (i32.sub (local.get $outEnd) (local.get $out)))
            (then (return (i32.const -3))))
          (local.set $length (i32.add (local.get $length) (i32.const 1)))
          (local.set $end (i32.add (local.get $out) (local.get $length)))
          (local.set $from (local.get $in))
          (local.set $in (i32.add (local.get $in) (local.get $length))))
        (else
          ;; A copy. `select` chooses between the two usual kinds, because a branch would often be mispredicted.
          (local.set $count (i32.and (local.get $tag) (i32.const 3)))
          (local.set $offset
            (select
              (i32.load16_u (local.get $in))
              (i32.or (i32.shl (i32.and (local.get $tag) (i32.const 0xe0)) (i32.const 3)) (i32.load8_u (local.get $in)))
              (i32.and (local.get $tag) (i32.const 2))))
          (local.set $length
            (select
              (local.get $length)
              (i32.add (i32.and (local.get $length) (i32.const 7)) (i32.const 3))
              (i32.and (local.get $tag) (i32.const 2))))
          (if (i32.eq (local.get $count) (i32.const 3))
            (then
              (local.set $offset (i32.load (local.get $in)))
              (local.set $count (i32.const 4))))
          (local.set $in (i32.add (local.get $in) (local.get $count)))
          (if (i32.gt_u (local.get $in) (local.get $inEnd)) (then (return (i32.const -1))))
          ;; An offset of 0 wraps around.
          (if (i32.ge_u (i32.sub (local.get $offset) (i32.const 1)) (i32.sub (local.get $out) (local.get $base)))
            (then (return (i32.const -2))))
          (if (i32.ge_u (local.get $length) (i32.sub (local.get $outEnd) (local.get $out)))
            (then (return (i32.const -3))))
          (local.set $end (i32.add (i32.add (local.get $out) (local.get $length)) (i32.const 1)))
          (local.set $from (i32.sub (local.get $out) (local.get $offset)))
          ;; A copy that overlaps its own output repeats a pattern. Copy eight single bytes, then move the source back by
          ;; whole patterns until it is far enough behind to copy eight bytes at a time.
          (if (i32.lt_u (local.get $offset) (i32.const 8))
            (then
              (local.set $count (i32.add (local.get $out) (i32.const 8)))
              (loop $byte
                (i32.store8 (local.get $out) (i32.load8_u (local.get $from)))
                (local.set $from (i32.add (local.get $from) (i32.const 1)))
                (local.set $out (i32.add (local.get $out) (i32.const 1)))
                (br_if $byte (i32.lt_u (local.get $out) (local.get $count))))
              (loop $back
                (local.set $from (i32.sub (local.get $from) (local.get $offset)))
                (br_if $back (i32.lt_u (i32.sub (local.get $out) (local.get $from)) (i32.const 8))))))))

      (loop $copy
        (i64.store (local.get $out) (i64.load (local.get $from)))
        (i64.store offset=8 (local.get $out) (i64.load offset=8 (local.get $from)))
        (i64.store offset=16 (local.get $out) (i64.load offset=16 (local.get $from)))
        (local.set $out (i32.add (local.get $out) (i32.const 24)))
        (local.set $from (i32.add (local.get $from) (i32.const 24)))
        (br_if $copy (i32.lt_u (local.get $out) (local.get $end))))
      (local.set $out (local.get $end))
      (br $element))
    (unreachable))

  ;; Encodes [$in, $inEnd), which has 1 to 65,536 bytes, at $out, and returns the end of the output. The first 32 KB of
  ;; the memory hold a hash table: for each hash of four bytes, their latest position relative to $in.
  (func (export "encode")
    (param $in i32) (param $inEnd i32) (param $out i32)
    (result i32)
    ;; [$pending, $at) is the input that has been searched but not yet encoded.
    (local $pending i32) (local $at i32) (local $from i32) (local $length i32) (local $offset i32)
    (local $shift i32) (local $slot i32) (local $word i32) (local $misses i32) (local $part i32) (local $difference i64)
    ;; The table has 256 to 16,384 slots, so that a short input does not have to clear all of it.
    (local.set $shift
      (i32.clz (i32.or (i32.sub (i32.sub (local.get $inEnd) (local.get $in)) (i32.const 1)) (i32.const 255))))
    (local.set $shift (select (local.get $shift) (i32.const 18) (i32.gt_u (local.get $shift) (i32.const 18))))
    (memory.fill (i32.const 0) (i32.const 0) (i32.shl (i32.const 2) (i32.sub (i32.const 32) (local.get $shift))))
    (local.set $pending (local.get $in))
    (local.set $at (i32.add (local.get $in) (i32.const 1)))

    (loop $sequence
      ;; Find four bytes at $at that also occur at $from. The steps grow with the misses, to skip incompressible input.
      (local.set $misses (i32.const 32))
      (block $searched
        (loop $search
          (if (i32.gt_u (i32.add (local.get $at) (i32.const 4)) (local.get $inEnd))
            (then
              (local.set $at (local.get $inEnd))
              (br $searched)))
          (local.set $word (i32.load (local.get $at)))
          (local.set $slot
            (i32.shl (i32.shr_u (i32.mul (local.get $word) (i32.const 0x1e35a7bd)) (local.get $shift)) (i32.const 1)))
          (local.set $from (i32.add (local.get $in) (i32.load16_u (local.get $slot))))
          (i32.store16 (local.get $slot) (i32.sub (local.get $at) (local.get $in)))
          (br_if $searched (i32.eq (i32.load (local.get $from)) (local.get $word)))
          (local.set $part (i32.shr_u (local.get $misses) (i32.const 5)))
          (local.set $at (i32.add (local.get $at) (local.get $part)))
          (local.set $misses (i32.add (local.get $misses) (local.get $part)))
          (br $search)))

      ;; Write the pending input as a literal.
      (if (i32.lt_u (local.get $pending) (local.get $at))
        (then
          (local.set $length (i32.sub (i32.sub (local.get $at) (local.get $pending)) (i32.const 1)))
          (if (i32.lt_u (local.get $length) (i32.const 60))
            (then
              (i32.store8 (local.get $out) (i32.shl (local.get $length) (i32.const 2)))
              (local.set $out (i32.add (local.get $out) (i32.const 1))))
            (else
              (local.set $part (i32.gt_u (local.get $length) (i32.const 255)))
              (i32.store8 (local.get $out) (i32.shl (i32.add (local.get $part) (i32.const 60)) (i32.const 2)))
              (i32.store16 offset=1 (local.get $out) (local.get $length))
              (local.set $out (i32.add (i32.add (local.get $out) (local.get $part)) (i32.const 2)))))
          (loop $copy
            (i64.store (local.get $out) (i64.load (local.get $pending)))
            (i64.store offset=8 (local.get $out) (i64.load offset=8 (local.get $pending)))
            (local.set $out (i32.add (local.get $out) (i32.const 16)))
            (local.set $pending (i32.add (local.get $pending) (i32.const 16)))
            (br_if $copy (i32.lt_u (local.get $pending) (local.get $at))))
          (local.set $out (i32.sub (local.get $out) (i32.sub (local.get $pending) (local.get $at))))))
      (if (i32.eq (local.get $at) (local.get $inEnd)) (then (return (local.get $out))))

      ;; Extend the match by up to eight bytes at a time. It ends with the input at the latest.
      (local.set $offset (i32.sub (local.get $at) (local.get $from)))
      (local.set $pending (local.get $at))
      (local.set $at (i32.add (local.get $at) (i32.const 4)))
      (loop $extend
        (local.set $difference
          (i64.xor (i64.load (local.get $at)) (i64.load (i32.sub (local.get $at) (local.get $offset)))))
        (local.set $at
          (i32.add (local.get $at) (i32.shr_u (i32.wrap_i64 (i64.ctz (local.get $difference))) (i32.const 3))))
        (if (i32.gt_u (local.get $at) (local.get $inEnd))
          (then (local.set $at (local.get $inEnd)))
          (else (br_if $extend (i64.eqz (local.get $difference))))))
      (local.set $length (i32.sub (local.get $at) (local.get $pending)))
      (local.set $pending (local.get $at))

      ;; Write the match as copies of up to 64 bytes, and leave at least four bytes for the last one.
      (loop $long
        (if (i32.gt_u (local.get $length) (i32.const 64))
          (then
            (local.set $part (select (i32.const 64) (i32.const 60) (i32.ge_u (local.get $length) (i32.const 68))))
            (i32.store8 (local.get $out) (i32.sub (i32.shl (local.get $part) (i32.const 2)) (i32.const 2)))
            (i32.store16 offset=1 (local.get $out) (local.get $offset))
            (local.set $out (i32.add (local.get $out) (i32.const 3)))
            (local.set $length (i32.sub (local.get $length) (local.get $part)))
            (br $long))))
      ;; A copy of kind 1 is one byte shorter than one of kind 2. Its tag holds the offset's upper three bits.
      (local.set $part
        (i32.and (i32.lt_u (local.get $length) (i32.const 12)) (i32.lt_u (local.get $offset) (i32.const 2048))))
      (i32.store8 (local.get $out)
        (i32.add
          (i32.shl (local.get $length) (i32.const 2))
          (select
            (i32.sub (i32.shl (i32.shr_u (local.get $offset) (i32.const 8)) (i32.const 5)) (i32.const 15))
            (i32.const -2)
            (local.get $part))))
      (i32.store16 offset=1 (local.get $out) (local.get $offset))
      (local.set $out (i32.sub (i32.add (local.get $out) (i32.const 3)) (local.get $part)))

      ;; Index the last byte of the match too, which finds more matches.
      (local.set $from (i32.sub (local.get $at) (i32.const 1)))
      (i32.store16
        (i32.shl
          (i32.shr_u (i32.mul (i32.load (local.get $from)) (i32.const 0x1e35a7bd)) (local.get $shift))
          (i32.const 1))
        (i32.sub (local.get $from) (local.get $in)))
      (br $sequence))
    (unreachable)))
