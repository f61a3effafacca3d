// The output of `moldau completion SHELL`. All three scripts only pass the typed words to `moldau __complete`, so that they stay
// valid when commands change.
export const shells = ["bash", "zsh", "fish"] as const;
export type Shell = (typeof shells)[number];

export function completionScript(shell: Shell): string {
  return scripts[shell];
}

// Bash also splits words at = and :. So the line is split at blanks here, and the part that Bash considers typed is cut off.
const bash = String.raw`# Bash completion for moldau. For this shell: source <(moldau completion bash)
# Permanently: moldau completion bash > ~/.local/share/bash-completion/completions/moldau
_moldau() {
  local line="\${COMP_LINE:0:COMP_POINT}" words candidate current part
  read -ra words <<< "$line"
  [[ "$line" == *[[:space:]] ]] && words+=("")
  current="\${words[\${#words[@]}-1]}"
  part="\${COMP_WORDS[COMP_CWORD]:0:\${#current}}"
  [[ "$current" == *"$part" ]] || part="$current"
  COMPREPLY=()
  while IFS=$'\t' read -r candidate _; do
    COMPREPLY+=("\${candidate#"\${current%"$part"}"}")
  done < <("\${words[0]}" __complete -- "\${words[@]:1}" 2>/dev/null)
  [[ \${#COMPREPLY[@]} -eq 1 && "\${COMPREPLY[0]}" == *= ]] && compopt -o nospace
  return 0
}
complete -F _moldau moldau
`.replaceAll("\\$", "$");

const zsh = String.raw`#compdef moldau
# Zsh completion for moldau. For this shell: source <(moldau completion zsh)
# Permanently: moldau completion zsh > a directory of $fpath/_moldau
_moldau() {
  local -a plain open
  local line word
  for line in "\${(@f)$("\${words[1]}" __complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)}"; do
    [[ -n "$line" ]] || continue
    word="\${line%%$'\t'*}"
    if [[ "$word" == *= ]]; then
      open+=("\${word//:/\\:}:\${line#*$'\t'}")
    else
      plain+=("\${word//:/\\:}:\${line#*$'\t'}")
    fi
  done
  (( \${#plain} )) && _describe 'moldau' plain
  (( \${#open} )) && _describe 'moldau' open -S ''
  return 0
}
if [[ "\${funcstack[1]}" == "_moldau" ]]; then
  _moldau "$@"
else
  compdef _moldau moldau
fi
`.replaceAll("\\$", "$");

const fish = String.raw`# Fish completion for moldau. For this shell: moldau completion fish | source
# Permanently: moldau completion fish > ~/.config/fish/completions/moldau.fish
function __moldau_complete
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    command $words[1] __complete -- $words[2..-1] "$current" 2>/dev/null
end
complete -c moldau -f -a '(__moldau_complete)'
`;

const scripts: Readonly<Record<Shell, string>> = { bash, zsh, fish };
