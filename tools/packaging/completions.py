"""Writes shell completions for commands, options, lab names and files."""

import shlex

from command_help import Command, Entry

TAKES_LABS = ["fencepost run", "fencepost explore", "fencepost labs"]

BASH = """\
_fencepost() {
  local -A options=(%(options)s)
  local -A operands=(%(operands)s)
  local command=fencepost word current=${COMP_WORDS[COMP_CWORD]}
  for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    word="$command $word"
    if [[ ${options[$word]-} ]]; then command=$word; fi
  done
  mapfile -t COMPREPLY < <(
    if [[ $current == -* ]]; then
      compgen -W "${options[$command]}" -- "$current"
    else
      compgen -W "${operands[$command]}" -- "$current" &&
        case $command in %(takes_labs)s) compgen -f -- "$current" ;; esac
    fi
  )
  case $command in %(takes_labs)s) compopt -o filenames 2> /dev/null ;; esac
  return 0
}
complete -o default -F _fencepost fencepost
"""

ZSH = """\
#compdef fencepost
local -A flags=(%(options)s)
local -A operands=(%(operands)s)
local command=fencepost word
for word in "${(@)words[2,CURRENT-1]}"; do
  word="$command $word"
  if [[ -n ${flags[$word]-} ]]; then command=$word; fi
done
if [[ $PREFIX == -* ]]; then
  compadd -- ${=flags[$command]}
else
  case $command in
    %(takes_labs)s) _alternative "labs:lab:(${operands[$command]})" 'files:file:_files' ;;
    *) compadd -- ${=operands[$command]} || _files ;;
  esac
fi
"""


def names_of(entries: list[Entry]) -> list[str]:
    return [name for entry in entries for name in entry.names]


def associative_array(table: dict[str, list[str]]) -> str:
    return "".join(
        f"\n    [{shlex.quote(key)}]={shlex.quote(' '.join(words))}" for key, words in table.items()
    )


def completion_script(template: str, commands: list[Command], labs: list[str]) -> str:
    operands = {command.name: names_of(command.subcommands) for command in commands}
    return template % {
        "options": associative_array({it.name: names_of(it.options) for it in commands}),
        "operands": associative_array(operands | dict.fromkeys(TAKES_LABS, labs)),
        "takes_labs": " | ".join(map(shlex.quote, TAKES_LABS)),
    }
