#!/bin/bash
# Stands in for kubectl. test/real-node/exec-alias.test.ts uses the real program.
#
# `exec -it … -- COMMAND` runs COMMAND in the folder $POD with the programs of $POD_PATH. As with the real kubectl, COMMAND
# gets a terminal unless its stdin is a pipe or a file. That terminal has no size, and mixes stderr into stdout.
# Other subcommands only append what they would change to $KUBECTL_LOG.
if [[ $1 == exec ]]; then
  while [[ $1 != -- ]]; do shift; done
  shift
  cd "$POD" || exit
  export PATH=$POD_PATH
  [[ -c /dev/stdin ]] || exec "$@"
  # Nobody types, and the input never ends. `script` must have no other child, or it may return that child's exit code.
  keyboard=$HOME/keyboard-$$
  mkfifo "$keyboard" && exec 3<>"$keyboard" && rm "$keyboard"
  SHELL=/bin/bash exec script --quiet --return --flush --command "exec $(printf '%q ' "$@")" /dev/null <&3
fi
case " $* " in
  *' --dry-run=server '* | *' get '*) ;;
  *' -f - '*)
    # kubectl refuses input that does not begin with an object.
    input=$(tr -d '\r')
    [[ $input == apiVersion:* || $input == ---* ]] || { echo 'error: no objects passed' >&2 && exit 1; }
    grep '^kind:' <<<"$input" >>"$KUBECTL_LOG"
    ;;
  *) echo "$*" >>"$KUBECTL_LOG" ;;
esac
