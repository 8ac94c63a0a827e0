/** The shells' scripts only ask `godwit complete`. Without an answer, they offer files. They never evaluate a name. */
export const COMPLETION_SCRIPTS = {
  bash: `_godwit() {
  local words
  # Bash would split its own list of words at each colon.
  read -ra words <<<"\${COMP_LINE:0:COMP_POINT}"
  [[ \${COMP_LINE:0:COMP_POINT} == *[[:space:]] ]] && words+=("")
  mapfile -t COMPREPLY < <(godwit complete -- "\${words[@]:1}" 2>/dev/null)
  [[ \${words[-1]} == *:* && $COMP_WORDBREAKS == *:* ]] && COMPREPLY=("\${COMPREPLY[@]#"\${words[-1]%:*}:"}")
  return 0
}
complete -o default -F _godwit godwit
`,
  zsh: `#compdef godwit
_godwit() {
  local -a found
  found=(\${(f)"$(godwit complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  if (( $#found )); then compadd -a found; else _files; fi
}
if [[ $funcstack[1] == _godwit ]]; then _godwit; else compdef _godwit godwit; fi
`,
  fish: `function __godwit_complete
    set -l last (commandline -ct)
    set -l found (godwit complete -- (commandline -opc)[2..] "$last" 2>/dev/null)
    if set -q found[1]
        printf '%s\\n' $found
    else
        __fish_complete_path "$last"
    end
end
complete -c godwit -f -a '(__godwit_complete)'
`,
};
