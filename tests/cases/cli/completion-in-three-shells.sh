# A user presses the tab key in bash, fish and zsh.
# Right: each shell offers the same words, also after an alias, after `help`, for arguments that are not commands, and after a flag that takes a value only in some commands.
need fish zsh
for shell in bash fish zsh; do ccm --completion-script-$shell >ccm.$shell || fail "no script for $shell"; done
in_bash() (
    . ./ccm.bash
    read -ra COMP_WORDS <<<"$1"; COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
    _ccm; echo "${COMPREPLY[@]}"
)
in_fish() { fish --private --no-config -c "source ccm.fish; complete -C '$1'" | cut -f1 | xargs; }
# zsh completes only in its line editor, which needs a terminal.
[ -e /dev/ptmx ] || { mkdir -p /dev/pts && mount -t devpts -o newinstance devpts /dev/pts && ln -s pts/ptmx /dev/ptmx; }
cat >.zshrc <<'ZSH'
autoload compinit; compinit -u; source ./ccm.zsh
record() { print -r -- ${BUFFER% } >line.txt; exit }
zle -N record; bindkey '^T' record
zle-line-init() { print ready }
zle -N zle-line-init
ZSH
in_zsh() {
    rm -f line.txt
    ZDOTDIR=$PWD TERM=xterm zsh -fc 'zmodload zsh/zpty; zpty shell zsh -di; zpty -r shell text "*ready*"
        zpty -wn shell "$1"; zpty -r shell' zsh "$1"$'\t\cT' >/dev/null
    awk '{ print $NF }' line.txt
}
mkdir -p ~/.ssh; printf 'Host %s\n' '*' 'nas gatehouse *.lan' >~/.ssh/config
while IFS=: read -r line word; do
    for shell in bash fish zsh; do
        got=$("in_$shell" "$line" </dev/null)
        [ "$got" = "$word" ] || fail "$shell offers '$got' for '$line'"
    done
done <<'LINES'
ccm agent st:status
ccm agent --config a.yaml pa:pause
ccm agent --json ru:run
ccm agent res:resume
ccm agent --check --conf:--config
ccm agent --check st:status
ccm ensure --check true pack:package
ccm ensure pkg --check true htop lat:latest
ccm mesh status --watch --cont:--context
ccm ensure api pi:piped
ccm he:help
ccm help expr:expressions
ccm help pack:package
ccm help mesh pub:publish
ccm reg wa:watch
ccm ensure svc web sto:stopped
ccm apply --format js:json
ccm apply --host gateh:gatehouse
ccm mesh apply --registration-destination je:jetstream
LINES
touch board.yaml
for word in --format=json --facts=board.yaml --host=root@gatehouse; do
    got=$(in_zsh "ccm apply ${word%??}" </dev/null)
    [ "$got" = "$word" ] || fail "zsh offers '$got' for $word"
done
