// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are shell scripts.

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { MemoryFiles } from '../../../src/containers/image/memory-files.ts';
import { realSystemOf } from '../../../src/containers/shell/image-files.ts';
import type { Machine } from '../../../src/containers/shell/machine.ts';
import { runProgram } from '../../../src/containers/shell/shell.ts';
import { inputOf } from '../../../src/interpreter/process.ts';

const cwd = mkdtempSync(join(tmpdir(), 'odradek-test-'));
afterAll(() => rmSync(cwd, { recursive: true }));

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

// The reference is a current Bash with GNU's tools, as in the images. macOS has Bash 3.2 and BSD's tools.
it
  .runIf(process.platform === 'linux')
  .each([
    'l=(a "" "b c"); set -- p q; for IFS in " " : ""; do printf "<%s>" x"${l[*]^}$@"y "$@ ${!l[*]}" "$@${l[*]}"; done',
    'l=(""); f() { echo $#; }; f "$@${l[@]}"; f "$@${l[*]}"; f "$@${l[*]#a}"; f "$@${l[0]}"; f "${u:-$@}"',
    'mkdir d; cd d; : >a; IFS=:; l=(x); echo [[:alpha:]]$@ [[:alpha:]]${l:+} [[:alpha:]]"$@" [[:alpha:]]"$u"',
    'l=(a b); printf "<%s>" x${l+"${!l[@]}" }y',
    'v=aN; l=(a b); echo "${v#"$@"}"; IFS=:; echo "${v/N/${#l[@]}}" ${v:+"$@"} ${l[@]+"${l[@]}"} "${@:-${l[@]}}"',
    'IFS=$\'\\n\\t\'; l=(a b); v=N; echo "${v/N/$(echo "${l[@]}")}" "${v/N/"$(echo "${l[@]}")"}" "${v/N/-${l[@]}}" "${v/N/\'$@\'}"',
    'set -- a b; v=abN; echo "${v#"$1"}" "${v/N/"$@"}" "${v:+-a \\\n$@}"; IFS=$\'\\n\\t\'; printf "<%s>" ${v:+-u="$v" $@} ${v:+"$@"}',
    'IFS=:; x=a:b; l=(1); printf "<%s>" ${x:+$x${l[@]:+c}}',
    'v=q; l=(); printf "<%s>" L${v:+ "${l[@]:+c}" }R; IFS=:; x=a:b; printf "<%s>" ${v:+$x${l[@]:+c}}',
    'IFS=:; x=a:b; set -- 1; printf "<%s>" ${x:+$x${u:+$@}} ${x:+$x${x:-"$@"}}',
    'set -- ""; a=${@:-c}; export b=${*:-c}; echo "[$a$b]" ${@:-c}; cat <<<${@:-c}; case ${@:-c} in c) echo c; esac',
    'l=(a "b c"); for IFS in " " $\'\\n\\t\'; do [[ " ${l[@]} " =~ " b c " && -n "$@${l[@]}" ]]; echo $?; done',
    'IFS=$\'\\n\\t\'; set -- x "" a -h; declare -A m=([a]="${@:3}"); [[ "${@:3}" == "a -h" && " ${!m[@]} " == *" a "* && -n "${@// }" ]]; echo $? "${m[a]}"',
    'set -- "a b" c; [[ -n ${u:-$@} ]]; echo $?; for a in "$*" ""; do set -- "$a"; case " $* " in *" c "*) echo c;; esac; case "$@" in "") echo none;; esac; done; case ${u:-""} in "") echo unset;; esac',
    'IFS=$\'\\n\\t\'; f() { local m=${*:-none}; echo "[$m]"; }; f ""',
    'v=q; e=; f() { echo $#; }; f "$@${v/q/}"; f "$@${v:1}"; f "$@${v:9}"; f "$@${e^}"; f "$@${u#q}"; f "$@${e#q}"; f "$@${e:0}"; f "$@${v:0:0}"; f "${e#${w:=x}}" $w; case "${v#q}k" in k) echo k;; esac; case "${v#q}" in "") echo e;; esac',
    'set -u -- start; d=/; case ${1:-""}:"${2:-x}":$* in start:x:start) echo 1;; esac; case /x in "${d%/}/"*) echo 2;; esac; set -- ""; case x"$@" in x) echo 3;; esac',
    't=H; cat <<E\n${t/H/"${u:-$\'a\\tb\'}"} ${t#"${u:-$\'H\'}"}\nE',
    'set -- a b; l=([0]="$@"); IFS=,; l+=([1]="$*"); echo "${l[0]}|${l[1]}"',
    'set -- -h ""; case " $@ " in *" -x "*) echo x;; *" -h "*) echo h;; esac; case ${u:-"$w":9092} in *:9092) echo port;; esac',
    'k="b]=c"; declare -A m=(["$k"]=d [e]=f]=g [h]=~/{a,b}); echo "${m[$k]} ${m[e]} ${m[h]}"',
    "v=q; cat <<E\n${v:+$v$'b'}\nE",
    'IFS=:; v=q; set -- "" a; cat <<E\n${v/q/"$*"}\nE',
    'v=q; set -- a b; echo "${v:+"$v"-x}" "${v:+"${v}"x}" "${v:+"\\$"v}" ${v:+"$v"x} "${u:=${w:-"$@"}}"',
    'a=0; f() { local a=$1 b; shift; echo "$a|$b|$#|$*|${@:2}"; return 3; echo late; }; b=9; f 1 2 3; echo $? $a $b',
    'set -e; f() { for i in 1 2; do return 4; done; }; f || echo $?; if ! f; then echo no; fi; f; echo late',
    'f() { exit 5; }; while true; do f; done; echo late',
    'a=(x "y z"); a+=(w); e=(); printf "[%s]" "${a[@]}" "${e[@]}" ${a[1]} "${#a[@]}" "${!a[@]}" "${a[*]}" "p${a[@]}s"',
    'declare -A t=(["a.b"]=3 [c]="4 5"); t[d]=6; for k in "${!t[@]}"; do echo "$k ${t[$k]}"; done | sort',
    'IFS=: read -r a b c <<< "x::y:z"; echo "$a|$b|$c"; IFS=", " read -ra l <<< "a, b,,c,"; printf "[%s]" "${l[@]}"',
    'printf " a  b c \\n#x\\nlast" > f; while read a b || [ -n "$a" ]; do echo "$b|$a"; done < f; echo "$(<f)"',
    'l=a,b,,c; IFS=,; for t in $l; do echo "[$t]"; done; set -- $l; unset IFS; echo $# $2 $l',
    's=a.b:3:x; echo ${s%%:*} ${s%:*} ${s#*:} ${s##*:} ${s//:/ } ${s/./_} ${s:2:3} ${#s} ${s^^} ${s:+y} ${n:=d} $n',
    's=\'a "b"\'; echo "${s//\\"/\\\\\\"}"',
    'i=0; ((i++)); echo $?; i=$((i + $i * 7 * 24 * (60 - 1))); ((i > 3 && i != 5)) && echo $((i % 5 ? -i : $(echo 2)))',
    'for ((i = 0; i < 3; i += 2)); do echo $i; done; echo t{1..3} {a,b}.x %{http_code} $(seq 2) $(seq 1 2 5) $(expr 1 + 2)',
    'for v in "" "#c" a1 "*"; do case "$v" in ""|\\#*) continue;; "*") echo star;; a[0-9]) echo a;; *) echo no;; esac; done',
    '[[ ab == a* && ! ab == "a*" && ( 2 -lt 1 || x ) ]]; echo $?; [[ " #a" =~ ^[[:space:]]*#(.) ]] && echo ${BASH_REMATCH[1]}',
    '[ 000 -ne 200 ]; echo $?; [ x -eq 1 ]; echo $?; [ "" ]; echo $?; mkdir d; [ -d d ]',
    'set -euo pipefail; set +e; false; c="echo \'a  b\'"; eval $c; (exit 3) & wait $!; echo $?',
    String.raw`printf '{"a": "\\\\"}\n#x\nb' | sed -e 's/\\/\\\\/g; s/"/\\"/g' -e '/^#/d' | tr -d '\n'`,
    String.raw`echo 'ab,c  d' | sed -E 's|(a)(b)|\2&$|' | tr ',' '\n' | tr -s ' ' | tr '[:lower:]' A-Z`,
    'seq 5 | tail -n +2 | head -n 3 | tail -2; echo a:b:c | cut -d: -f2-; echo a1b22 | grep -o "[0-9]*"',
    'export PATH=$PATH:/x; mkdir m; echo a | tee m/a; cp m/a m/b; mv m/b m/c; ls m; rm -r m; [ -e m/a ]',
    'f() { echo bye $?; }; trap f EXIT INT; (exit 1); echo $(echo a); exit 3',
    'trap "echo a; exit 4" 0; echo b',
    'trap "echo a" EXIT; trap - EXIT; trap "" ERR; false; echo b',
    'trap "echo a" EXIT; exec echo b',
    'set -e; trap "false; echo late" EXIT; echo a',
    "set -e; trap 'echo err $?' ERR; trap 'echo bye $?' EXIT; false || true; (exit 3); echo late",
    'set -e; trap "echo err" ERR; f() { false; }; f',
    'set -e; trap "echo err" ERR; trap false EXIT; f() { false; }; f',
    'set -e; trap "echo err" ERR; trap false EXIT; f() { eval false; }; f',
    'set -e; trap "echo bye" EXIT; f() { false; }; { eval f; } >/dev/null',
    'set -e; trap \'echo "[$v]"\' EXIT; f() { export v; false; }; v=t f',
    'set -e; trap "false; echo a" EXIT; f() { eval exit; }; f || :',
    'f() { export v; }; g() { local v=x; v=t f; }; g; echo $v',
    'v=1; f() { local v=l; unset v; echo "[$v]"; }; v=t f; echo $v',
    'export v=1; f() { local v; bash -c "echo \\$v"; }; f',
    'if eval \'bash -ec "false; echo late"\'; then echo passed; fi',
    'echo "$(trap "echo bye" EXIT; { exit; } >/dev/null)"',
    'readonly v=1; export v=2; bash -c "echo \\$v"',
    'set -e; trap "echo err" ERR; for i in 1 2; do ! { false; :; }; set +e; done',
    'f() { local v=x; v=t export v; echo $v; v=u declare -x v; echo $v; }; v=0; f; echo $v',
    'export v=1; f() { local v=(x y); bash -c "echo [\\$v]"; }; f',
    'export v=1; f() { local v=l; unset v; bash -c "echo \\$v"; v=5; bash -c "echo \\$v"; }; v=t f',
    'echo "$(set -e; trap "echo bye" EXIT; { eval false; } >/dev/null)"',
    'set -e; trap "set -e; false; echo after" EXIT; f() { eval exit || :; }; f',
    'cat <<<"${v:=x} $((i++))"; command cat <<<${w:=y}; echo a <<<${z:=z}; echo "[$v$i$w$z]"',
    'if v=$(set -e; trap "false; echo a" EXIT; :); then echo $v; fi',
    'if (set -e; trap "false; echo a" EXIT; :); then echo b; fi',
    'set -eE; trap "echo err; exit 7" ERR; f() { false; }; f',
    'while true; do echo y; done | head -2; timeout 0.01 sleep 5; echo $?',
    'echo " a  b " | xargs; seq 2 | xargs -I{} echo x{}; env A=1 sh -c \'echo $A\'; basename /a/b.avsc .avsc',
    String.raw`printf '%-4s|%03d|%%|\"\n' a 7; echo -e '\033[0m'; command -v echo`,
    'while read l; do n=$l; done < <(seq 3); echo $n; printf "A=1\\n" > e; set -a; . ./e; sh -c \'echo $A\'',
  ])('the interpreter gives the same result as Bash for %s', async (script) => {
  const env = { PATH: process.env['PATH'] };
  const { status, stdout } = spawnSync('bash', ['--norc', '-c', script], {
    cwd,
    env,
    encoding: 'utf8',
  });
  expect(await interpret(script)).toEqual({ status, stdout });
});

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
])("the image's own files do not get in the way of %s", async (script, stdout) => {
  expect(await interpret(script)).toEqual({ status: 0, stdout });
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
