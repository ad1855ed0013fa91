/**
 * The completion script of each shell. A script passes the command line up to the cursor to `odradek __complete`, which
 * prints one candidate per line. If there is none, the shell completes file names.
 *
 * Group ids can contain any character, so a script quotes candidates and never evaluates them.
 */

const BASH = `_odradek() {
  local line=\${COMP_LINE:0:COMP_POINT} candidate
  # Bash replaces only the part of a word after its last colon or equals sign.
  local word=\${line##* }
  local kept=\${word%"$2"}
  [[ $kept == *[:=] ]] || kept=
  COMPREPLY=()
  while IFS= read -r candidate; do
    candidate=\${candidate#"$kept"}
    [[ $word == [\\'\\"]* && $candidate != *[\\'\\"\\$\\\`\\\\\\!]* ]] || printf -v candidate %q "$candidate"
    COMPREPLY+=("$candidate")
  done < <(ODRADEK_COMPLETION_LINE=$line "$1" __complete 2>/dev/null)
  # The value of a config follows its name without a space.
  [[ \${COMPREPLY[0]-} != *= ]] || compopt -o nospace 2>/dev/null
}
complete -o default -F _odradek odradek
`;

const ZSH = `#compdef odradek
_odradek() {
  local -a candidates
  local typed="\${words[1,CURRENT-1]} $QIPREFIX$PREFIX"
  candidates=(\${(f)"$(ODRADEK_COMPLETION_LINE=$typed \${(Q)words[1]} __complete 2>/dev/null)"})
  if [[ $candidates[1] == *= ]]; then compadd -S '' -a candidates
  elif (( $#candidates )); then compadd -a candidates
  else _files; fi
}
if [[ $funcstack[1] == _odradek ]]; then
  _odradek "$@"
else
  (( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i }
  compdef _odradek odradek
fi
`;

const FISH = `function __odradek_complete
    set -lx ODRADEK_COMPLETION_LINE (commandline -cp | string collect)
    set -l words (commandline -opc)
    set -l candidates ($words[1] __complete 2>/dev/null)
    if set -q candidates[1]
        printf '%s\\n' $candidates
    else
        __fish_complete_path (commandline -ct)
    end
end
complete -c odradek -f -a '(__odradek_complete)'
`;

const POWERSHELL = `Register-ArgumentCompleter -Native -CommandName odradek, odradek.cmd, odradek.exe -ScriptBlock {
    param($word, $command, $cursor)
    $length = $cursor - $command.Extent.StartOffset
    $env:ODRADEK_COMPLETION_LINE = $command.Extent.Text.PadRight($length).Substring(0, $length)
    try { $candidates = & $command.GetCommandName() __complete 2>$null }
    finally { Remove-Item Env:ODRADEK_COMPLETION_LINE }
    foreach ($candidate in $candidates) {
        $escaped = [System.Management.Automation.Language.CodeGeneration]::EscapeSingleQuotedStringContent($candidate)
        $text = if ($candidate -cmatch '^[A-Za-z0-9_.=-]+$') { $candidate } else { "'$escaped'" }
        [System.Management.Automation.CompletionResult]::new($text, $candidate, 'ParameterValue', $candidate)
    }
}
`;

export const SCRIPTS: { readonly [shell: string]: string } = {
  bash: BASH,
  zsh: ZSH,
  fish: FISH,
  powershell: POWERSHELL,
};
