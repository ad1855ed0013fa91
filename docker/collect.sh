#!/bin/sh
# collect.sh DIRECTORY: assembles the image's file system in DIRECTORY. From the base image it copies Node and the tools
# that scripts and health checks use, with their libraries. It adds the files that `npm run image` or
# `odradek compose` put next to this script. src/containers/docker/image-sources.ts lists the resulting programs.
set -eu
image=$1
here=$(dirname "$0")

TOOLS=$(cat "$here/system-tools.txt")
KAFKA_TOOLS=$(cat "$here/kafka-tools.txt")

mkdir -p "$image/usr/bin" "$image/usr/sbin" "$image/usr/lib" "$image/usr/lib64" "$image/usr/local/bin"
for name in bin sbin lib lib64; do ln -s "usr/$name" "$image/$name"; done

# Copies a file into the image. A symbolic link is replaced with a copy of its target.
copy() {
  mkdir -p "$image$(dirname "$1")"
  cp -L "$1" "$image$1"
  realpath "$1" >>"$here/copied"
}
copy_program() {
  copy "$1"
  for library in $(ldd "$1" 2>/dev/null | grep -o '/[^ ]*'); do [ -e "$image$library" ] || copy "$library"; done
}
for tool in $TOOLS; do copy_program "/usr/bin/$tool"; done
copy_program /usr/local/bin/node
node "$here/strip.js" "$image/usr/local/bin/node"
# A JRE that users add for Java plug-ins needs this library, besides those of Node.
copy /usr/lib/*-linux-gnu/librt.so.1
ln -s dash "$image/usr/bin/sh"
for file in /etc/nsswitch.conf /usr/local/LICENSE /usr/share/doc/*/copyright; do
  if [ -e "$file" ]; then copy "$file"; fi
done

# The files may come from Windows, or from a user with a strict umask.
chmod -R 755 "$here/root"
chmod -R u=rwX,go=rX "$here/odradek"
cp -R "$here/root/." "$image/"
cp -R "$here/odradek/$(node -p process.arch)/." "$image/usr/local/"
for addon in $(find "$image/usr/local/lib/node_modules" -name '*.node'); do
  for library in $(ldd "$addon" | grep -o '=> /[^ ]*' | cut -c4-); do
    [ -e "$image$library" ] || copy "$library"
  done
  node "$here/strip.js" "$addon"
done
# Only an image that can be published has a bill of materials.
bill=$image/usr/local/share/doc/odradek/sbom.cdx.json
if [ -e "$bill" ]; then node "$here/describe.js" "$bill" "$here/copied"; fi

mkdir -p "$image/opt/kafka/bin"
for tool in $KAFKA_TOOLS; do
  ln -s kafka-tool "$image/usr/local/bin/kafka-$tool"
  ln -s /usr/local/bin/kafka-tool "$image/usr/bin/kafka-$tool"
  ln -s /usr/local/bin/kafka-tool "$image/opt/kafka/bin/kafka-$tool.sh"
done
ln -s /usr/local/bin/kafka-server-start "$image/opt/kafka/bin/kafka-server-start.sh"
for mode in standalone distributed; do
  ln -s "/usr/local/bin/connect-$mode" "$image/opt/kafka/bin/connect-$mode.sh"
done
ln -s cub "$image/usr/local/bin/ub"
for name in rpk nc curl; do ln -s "/usr/local/bin/$name" "$image/usr/bin/$name"; done
# The tools and start scripts of Bitnami's, Debezium's and wurstmeister's images.
mkdir -p "$image/opt/bitnami/kafka" "$image/kafka"
ln -s /opt/kafka/bin "$image/kafka/bin"
ln -s /opt/kafka/bin "$image/opt/bitnami/kafka/bin"
for script in opt/bitnami/scripts/kafka/run.sh run.sh usr/bin/start-kafka.sh; do
  ln -s /etc/kafka/docker/run "$image/$script"
done

mkdir -p "$image/proc" "$image/dev" "$image/sys" "$image/run" "$image/root" "$image/tmp" "$image/var/tmp"
# `odradek compose` keeps the data here, as whichever user the service has.
mkdir -p "$image/var/lib/odradek"
chmod 1777 "$image/tmp" "$image/var/tmp" "$image/var/lib/odradek"
printf 'root:x:0:0:root:/root:/bin/bash\nappuser:x:1000:0::/home/appuser:/bin/bash\n' >"$image/etc/passwd"
printf 'root:x:0:\nappuser:x:1000:\n' >"$image/etc/group"

# Any user in group 0 can run the broker. Testcontainers modules also need to overwrite the scripts.
# A new volume gets the owner of the directory at which it is mounted.
for directory in home/appuser var/lib/kafka/data var/lib/kafka var/lib/redpanda/data var/lib/zookeeper \
  bitnami/kafka/data bitnami kafka tmp/kraft-combined-logs tmp/kafka-logs \
  mnt/shared/config etc/kafka/secrets etc/kafka etc/confluent etc/redpanda; do
  mkdir -p "$image/$directory"
  chown -R 1000:0 "$image/$directory"
  chmod -R g=u "$image/$directory"
done
