// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are shell scripts.

import { expect, it } from 'vitest';
import { MemoryFiles } from '../../../src/containers/image/memory-files.ts';
import { realSystemOf } from '../../../src/containers/shell/image-files.ts';
import type { Machine } from '../../../src/containers/shell/machine.ts';
import { runProgram } from '../../../src/containers/shell/shell.ts';
import { inputOf } from '../../../src/interpreter/process.ts';

async function interpret(script: string) {
  let stdout = '';
  const machine = {
    files: new MemoryFiles(),
    user: '',
    resolve: () => ({ kind: 'kafka', port: 9092 }),
    image: { name: '' },
    tools: { kafkaToolNames: [] },
  } as unknown as Machine;
  const status = await runProgram(['bash', '-c', script], {
    machine: { ...machine, system: realSystemOf(machine) },
    startup: null,
    signal: new AbortController().signal,
    directory: '/',
    environment: new Map(),
    input: inputOf(''),
    out: (data) => (stdout += data),
    err: () => {},
    depth: 0,
  });
  return { status, stdout };
}

it.each([
  ['-Rs .', String.raw`"{\"a\": [1, \"x\"]}\n"`],
  [
    `-c '{schema: (. | tojson), "type": "AVRO"}'`,
    String.raw`{"schema":"{\"a\":[1,\"x\"]}","type":"AVRO"}`,
  ],
  [`-n --arg s x '{schema: $s}'`, '{\n  "schema": "x"\n}'],
  ["-r '.a[]'", '1\nx'],
])('jq %s transforms a document', async (args, output) => {
  expect(await interpret(`echo '{"a": [1, "x"]}' | jq ${args}`)).toEqual({
    status: 0,
    stdout: `${output}\n`,
  });
});

it.each([
  [': >/etc/kafka/a.jks; echo /etc/kafka/*.jks /tmp/* x=[a]', '/etc/kafka/a.jks /tmp/* x=[a]\n'],
  ['f=/etc/confluent/docker/ensure; echo echo ran >$f; $f', 'ran\n'],
  ['sed -i /KAFKA_ZOOKEEPER_CONNECT/d /etc/confluent/docker/configure && echo edited', 'edited\n'],
  ["sed -i 's/cub zk-ready/echo/' /etc/confluent/docker/ensure && echo edited", 'edited\n'],
])("the image's own files do not get in the way of %s", async (script, stdout) => {
  expect(await interpret(script)).toEqual({ status: 0, stdout });
});

it("sed edits a container's own file at the path of one of Confluent's scripts", async () => {
  const script = 'f=/etc/confluent/docker/configure; (echo a; echo b) >$f; sed -i /a/d $f; cat $f';
  expect(await interpret(script)).toEqual({ status: 0, stdout: 'b\n' });
});

it("sed does not skip a second file behind one of Confluent's scripts", async () => {
  const script = 'echo a >/tmp/f; sed -i -e /a/d /etc/confluent/docker/configure /tmp/f';
  await expect(interpret(script)).rejects.toThrow('sed');
});

it('cat waits on a port that is open until a timeout ends it', async () => {
  const script = 'cat </dev/tcp/kafka/9092; echo $?; timeout 0.01 cat </dev/tcp/kafka/9092';
  expect(await interpret(script)).toEqual({ status: 124, stdout: '0\n' });
});

it.each([
  ['f() { f; }; f', 'nests more than'],
  ['echo {1..999999999}', 'counts more than'],
  ['a=x; while true; do a=$a$a; done', 'too large'],
  ['(cat) <<<${v:=x}', 'redirection of a subshell'],
  ['x=1; echo $x\\\na', 'continues the name $x'],
  ['IFS=:; set -- a b; v=q; echo "${v/q/${@:1}}"', '`${v/q/'],
  ['set -- a "" b; v=q; echo ${v/q/"$@"}', '`${v/q/'],
  ['IFS=", "; set -- a,b; echo x${1:+$@y}', '`${1:+$@y}`'],
  ['IFS=:; l=(a b); echo ${l:+x${!l[@]}}', '`${l:+x${!l[@]}}`'],
  ['v=[; echo "${v//[*/}"', '`${v//[*/}`'],
  ["v=1; echo \"${v=${u+$'\\''}}\"", '`${v='],
  ["v=1; cat <<E\n${v-$'\\''}\nE", '`${v-'],
  ["cat <<E\n${v-[$'\\'']}\nE", '`${v-['],
  ['HOME=/h; echo ~:"a"', '`~:"a"`'],
  ['set -- a; echo "${1:+\\ $@}"', '`${1:+\\ $@}`'],
  ['[[ a = ]] ]]', '`= ]]`'],
  ['x="a  b"; set -- a b; v=q; echo "${v/q/$x "$@"}"', '`${v/q/'],
  ['IFS=" ,"; set -- a b; v=q; echo "${v/q/x,y"$@"}"', '`${v/q/'],
  ['IFS=,; set -- ""; echo ${u:-$@}', '`${u:-$@}`'],
  ['IFS=:; set -- a b; echo ${1:+$@${u:-"$@"}}', '`${1:+$@'],
  ['IFS=:; x=a:b; l=(); echo "${x/a/$x${l[@]:+c}}"', '`${x/a/'],
  ['IFS=:; set -- a; echo "${1:+:$@}"', '`${1:+:$@}`'],
  ['IFS=:; x=a:b; set -- c; [[ $x$@ == a:bc ]]', '`$x$@`'],
  ['set -- "" a; [[ $*"$2${@:3}" == aa ]]', '`$*'],
  ['set -- ""; case k"$*" in k) ;; esac', '`k"$*"`'],
  ['case ${u:-""}k in k) ;; esac', '`${u:-""}k`'],
  ['v=q; case "${v#q}"k in k) ;; esac', '`"${v#q}"k`'],
  ['case ${u:-"$w"}:k in :k) ;; esac', '`${u:-"$w"}:k` in `case`'],
  ["case :k in ${u:-''}:*) ;; esac", "`${u:-''}:*` in `case`"],
  ['set -- a "" b; case " $@ " in " a  b ") ;; esac', '`" $@ "` in `case`'],
  ['IFS=; l=(""); case ${l[*]}k in k) ;; esac', 'an empty `IFS`'],
  ['set -- a b; case a in "$@") ;; esac', '`"$@"` in `case`, where Bash uses only the first item'],
  ['v=q; case "${w:=${v#q}}"k in k) ;; esac', '`"${w:=${v#q}}"k` in `case`'],
  ['case "${w:=$u}"k in k) ;; esac', '`"${w:=$u}"k` in `case`'],
  ['v=q; set -- a; echo "${v/q/"${w:=$@}"}"', '`${w:=$@}`'],
  ['set -- a; cat <<E\n${w:=$@}\nE', '`${w:=$@}`'],
  ['v=q; echo "${v/q/${u:-$v$\'x\'}}"', "`$v$'x'`"],
  ['v=q; y=$\'a\\nb\'; case ${v/q/"$@"$y} in *) ;; esac', '`${v/q/'],
  [
    'set -- "" "" "" "" "" "" ""; case " $@ " in *) ;; esac',
    'more than 6 texts in quotes are empty',
  ],
  ['l=([0]=~/y)', '`[0]=~/y`'],
  ['l=([0]={a,b})', '`[0]={a,b}`'],
  ['IFS=,; set -- a b; l=([0]="$@")', '`[0]="$@"`'],
  ['v=q; echo "${v:+$v$\'x\'}"', "`$v$'x'`"],
  [`sh -c 'a=\${@:-c}' sh ''`, '`${@:-c}`'],
  ['IFS=; set -- a b; x=${1:+$*$@}', '`${1:+$*$@}`'],
  ['IFS=:; set -- a; cat <<E\n${u:-:}$@\nE', '${u:-:} and a list'],
  ['IFS=:; set -- a b; cat <<E\n${1/a/$*}\nE', '`${1/a/$*}`'],
  ['IFS=; set -- "" a; cat <<E\nx${@:+$*"$@"}\nE', '`${@:+$*'],
  ['set -- "" a; l=("$@"); cat <<E\nx${l[@]:+"${*:-c}"${l[@]/a/z}}\nE', '`${l[@]:+'],
  ['IFS=; set -- a b; x=${1:+$*}', '`${1:+$*}`'],
  ['v=q; set -- ""; echo ${v:+${@:-c}}', '`${@:-c}`'],
  ['v=q; echo "${v:+"$v"x}"', '`"$v"x`'],
  ['v=q; echo "${v:+"$"v}"', '`"$"v`'],
  ['trap "echo step" DEBUG', '`trap DEBUG`'],
  ['command -v python3 || echo skipped', '`command -v python3`'],
  ['echo $((1 / 0))', '`$((1 / 0))`'],
  ['seq 5000 | { head -1; cat; }', 'an input that `head` has begun'],
  ['seq 5000 >f; { grep -q 1; cat; } <f', 'an input that `grep` has begun'],
  ['cd /; for f in *; do echo $f; done', '`*`'],
  ['cd /; : >f; ls', '`ls`'],
  ['for f in /opt/kafka/bin/*.sh; do echo $f; done', '`/opt/kafka/bin/*.sh`'],
  [': >/etc/kafka/a.properties; cat /etc/kafka/*.properties', '`/etc/kafka/*.properties`'],
  [': >/etc/kafka/a.properties; ls /etc/kafka', '`ls /etc/kafka`'],
  ["echo \"${u:-$'\\''}\"", '`${u:-'],
  ['set -e; readonly a=1; a=2', 'readonly variable a'],
  ["read a b <<< 'x \\  \\ '", 'escaped blanks'],
  ['sed -n 1l', '`sed 1l`'],
  ["jq 'map(.a)'", '`jq map(.a)`'],
])('the interpreter refuses %s', async (script, reason) => {
  await expect(interpret(script)).rejects.toThrow(reason);
});
