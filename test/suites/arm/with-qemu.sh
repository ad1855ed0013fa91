#!/bin/sh
# with-qemu.sh COMMAND...: replaces itself with the command, in namespaces in which QEMU runs every arm64 program.
# `odradek run` starts its own executable again, so the kernel must know QEMU. The registration is in a binfmt_misc of the
# new user namespace (Linux 6.7), and ends with its last process. An older kernel refuses the mount.
set -eu

export QEMU_LD_PREFIX=/usr/aarch64-linux-gnu
# The ELF header of an aarch64 executable, as in QEMU's qemu-binfmt-conf.sh.
magic='\x7fELF\x02\x01\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x02\x00\xb7\x00'
mask='\xff\xff\xff\xff\xff\xff\xff\x00\xff\xff\xff\xff\xff\xff\xff\xff\xfe\xff\xff\xff'
qemu=$(command -v qemu-aarch64)

exec unshare --user --map-root-user --mount sh -euc '
  mount -t binfmt_misc binfmt_misc /proc/sys/fs/binfmt_misc
  printf %s "$1" >/proc/sys/fs/binfmt_misc/register
  shift
  exec "$@"
' with-qemu ":aarch64:M::$magic:$mask:$qemu:" "$@"
