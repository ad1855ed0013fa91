#!/usr/bin/env bash
# Installs the suites' dependencies from package registries, into the cache directory and git-ignored folders here.
#
#   prepare.sh STEP...    steps: system kerberos java python node confluent-javascript go rust examples flink avro protoc shells aiven
#
# The step kafka-VERSION downloads another release of Apache Kafka. A step returns quickly if its result is already in place.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
kafka=$here/../../support/kafka/kafka.sh
export CLIENTS_CACHE=${CLIENTS_CACHE:-$HOME/.cache/odradek-clients}
mkdir -p "$CLIENTS_CACHE"

# Runs a command up to three times, because registries sometimes time out.
retry() { "$@" || { sleep 2 && "$@"; } || { sleep 5 && "$@"; }; }

debian() { retry bash "$here/../../support/debian.sh" "$@"; }

# kcat, and the headers that librdkafka is built against.
system() {
  command -v kcat >/dev/null || debian kcat
  debian zlib1g-dev libssl-dev libzstd-dev
}

# MIT's KDC and kinit, and the GSSAPI plug-in of the SASL library that kcat uses.
kerberos() {
  debian krb5-kdc krb5-admin-server krb5-user libsasl2-modules-gssapi-mit
}

# The shells of `odradek completion`. Debian has no PowerShell, so it comes from conda-forge.
shells() {
  debian zsh fish
  [ -x "$CLIENTS_CACHE/powershell/bin/pwsh" ] ||
    retry micromamba create -y -q -p "$CLIENTS_CACHE/powershell" --override-channels -c conda-forge powershell=7 >&2
}

java() {
  local libs
  libs=$(bash "$kafka" jars)
  local classes=${libs%/*}-classes
  if ! cat "$here"/java/*.java | cmp -s - "$classes/compiled"; then
    mkdir -p "$classes"
    javac -Xlint:all,-processing,-classfile,-path -cp "$libs" -d "$classes" "$here"/java/*.java
    cat "$here"/java/*.java >"$classes/compiled"
  fi
}

# Aiven's plug-in for tiered storage, with its backend for a directory.
aiven() {
  local kept=$CLIENTS_CACHE/aiven-tiered-storage artifact
  local artifacts=(io.aiven:tiered-storage-for-apache-kafka-{core,commons,storage-core,storage-filesystem}:1.0.0
    org.bouncycastle:bcprov-jdk18on:1.80 commons-io:commons-io:2.16.1 com.bucket4j:bucket4j_jdk11-core:8.14.0)
  echo "${artifacts[*]}" | cmp -s - "$kept/installed" && return
  rm -rf "$kept"
  for artifact in "${artifacts[@]}"; do
    retry mvn -B -q dependency:copy -Dartifact="$artifact" -DoutputDirectory="$kept" >&2
  done
  echo "${artifacts[*]}" >"$kept/installed"
}

python() {
  local venv=$CLIENTS_CACHE/python
  cmp -s "$here/python/requirements.txt" "$venv/installed.txt" && return
  [ -x "$venv/bin/pip" ] || python3 -m venv "$venv"
  retry "$venv/bin/pip" install -q -r "$here/python/requirements.txt"
  cp "$here/python/requirements.txt" "$venv/installed.txt"
}

# protoc, real .proto files, and Confluent's Python client with its rule engine.
protoc() {
  local venv=$CLIENTS_CACHE/protoc googleapis=google-proto-files@5.0.3
  { cat "$here/protoc/requirements.txt" && echo "$googleapis"; } | cmp -s - "$venv/installed.txt" && return
  [ -x "$venv/bin/pip" ] || python3 -m venv "$venv"
  retry "$venv/bin/pip" install -q --no-compile -r "$here/protoc/requirements.txt"
  local archive
  archive=$(cd "$venv" && retry npm pack --silent "$googleapis")
  rm -rf "$venv/googleapis"
  mkdir "$venv/googleapis"
  tar -xzf "$venv/$archive" -C "$venv/googleapis" --strip-components=1 package/google package/grafeas
  { cat "$here/protoc/requirements.txt" && echo "$googleapis"; } >"$venv/installed.txt"
}

node() {
  local kept=$CLIENTS_CACHE/node lock=$here/node/package-lock.json modules=$here/node/node_modules
  cmp -s "$lock" "$modules/.installed" && return
  cmp -s "$lock" "$kept/installed" || install_node_clients "$kept"
  rm -rf "$modules"
  # Hard links fail if the cache is on another file system.
  cp -al "$kept/node_modules" "$modules" 2>/dev/null || { rm -rf "$modules" && cp -a "$kept/node_modules" "$modules"; }
  cp "$lock" "$modules/.installed"
}

install_node_clients() {
  rm -rf "$1"
  mkdir "$1"
  cp "$here"/node/{.npmrc,package.json,package-lock.json} "$1"
  # The install scripts of two packages would download binaries from other hosts, so .npmrc sets ignore-scripts. `npm
  # run` passes on the root package's engine-strict, and some of these clients require a newer Node.
  (cd "$1" && retry npm ci --engine-strict=false)
  cp "$1/package-lock.json" "$1/installed"
}

# Builds the native binding from the package's own sources. The cache directory is named after the versions that it
# depends on.
confluent_javascript() {
  node
  local package=$here/node/node_modules/@confluentinc/kafka-javascript
  local version prefix kept gyp
  version=$(command node -p "require('$package/package.json').version + '-node' + process.versions.modules")
  kept=$CLIENTS_CACHE/confluent-javascript-$version
  [ -e "$package/build/$version" ] && return
  # A binding loads only on the Node version that it was built for.
  rm -rf "$package/build"
  if [ ! -d "$kept" ]; then
    gyp=$(dirname "$(readlink -f "$(command -v npm)")")/../node_modules/node-gyp/bin/node-gyp.js
    prefix=$(command node -p 'require("path").resolve(process.execPath, "../..")')
    local options=()
    [ -d "$prefix/include/node" ] && options=("--nodedir=$prefix")
    # The makefile that gyp writes does not know that librdkafka's config.h comes from its configure script.
    export CKJS_LINKING=dynamic
    (cd "$package" && command node "$gyp" configure "${options[@]}")
    (cd "$package/deps" && command node ../util/configure)
    # The makefile would also rerun configure during the build, and would start an unlimited number of compilers.
    sed -i -e 's#node ../util/configure#true#' -e 's#make -j -C#make -j2 -C#' "$package/build/deps/librdkafka.target.mk"
    (cd "$package" && JOBS=2 command node "$gyp" build "${options[@]}")
    mkdir -p "$kept.new/Release" "$kept.new/deps"
    cp "$package/build/Release/confluent-kafka-javascript.node" "$kept.new/Release/"
    cp -a "$package"/build/deps/librdkafka*.so* "$kept.new/deps/"
    mv "$kept.new" "$kept"
  fi
  rm -rf "$package/build"
  cp -a "$kept" "$package/build"
  touch "$package/build/$version"
}

go() {
  mkdir -p "$CLIENTS_CACHE/go"
  (cd "$here/go" && retry command go build -o "$CLIENTS_CACHE/go/" ./...)
}

rust() {
  (cd "$here/rust" && retry cargo build -q --release --target-dir "$CLIENTS_CACHE/rust")
}

# Installs the test runners for the examples. Needs the steps java and python.
examples() {
  local kept=$CLIENTS_CACHE/examples junit=$here/../../../docs/examples/junit/OrdersTest.java
  "$CLIENTS_CACHE/python/bin/python" -c 'import pytest' 2>/dev/null ||
    retry "$CLIENTS_CACHE/python/bin/pip" install -q pytest==9.0.2
  (cd "$here/go" && retry command go test -c -o "$kept/orders.test" ./examples)
  cmp -s "$junit" "$kept/compiled" && return
  retry mvn -B -q dependency:copy -DoutputDirectory="$kept" \
    -Dartifact=org.junit.platform:junit-platform-console-standalone:1.13.4 >&2
  javac -cp "$kept/*:$(bash "$kafka" jars)" -d "$kept" "$junit"
  cp "$junit" "$kept/compiled"
}

# Installs Java's serializers separately from Apache Kafka's jars, because some packages are in both. Needs the step
# java.
flink() {
  local kept=$CLIENTS_CACHE/flink sources=$here/java/flink
  cat "$sources"/* | cmp -s - "$kept/compiled" && return
  retry mvn -B -q -f "$sources/pom.xml" dependency:copy-dependencies -DoutputDirectory="$kept" >&2
  javac -Xlint:all,-processing,-classfile,-path -cp "$kept/*:$(bash "$kafka" jars)" -d "$kept" "$sources/FlinkAvro.java"
  cat "$sources"/* >"$kept/compiled"
}

# Installs Apache Avro's Java library.
avro() {
  local kept=$CLIENTS_CACHE/avro sources=$here/java/avro
  cat "$sources"/* | cmp -s - "$kept/compiled" && return
  rm -rf "$kept"
  retry mvn -B -q -f "$sources/pom.xml" dependency:copy-dependencies -DoutputDirectory="$kept" >&2
  javac -Xlint:all,-processing,-classfile,-path -cp "$kept/*" -d "$kept" "$sources/AvroValues.java"
  cat "$sources"/* >"$kept/compiled"
}

for step in "$@"; do
  case $step in
    kafka-*) KAFKA_VERSION=${step#kafka-} bash "$kafka" jars >/dev/null ;;
    *) "${step//-/_}" ;;
  esac
done
