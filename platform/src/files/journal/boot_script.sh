#!/bin/sh
# Restores the files of a trial of ccm that was not confirmed. The next ccm removes this script.
# shellcheck disable=SC3013
export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
umask 077
state=${0%/*} tasks=$0.d new=./.undo.00000000.ccm

say() {
	echo "ccm: $1"
	[ ! -c /dev/kmsg ] || echo "ccm: $1" >/dev/kmsg
}

# slice START LENGTH: prints a part of the journal.
slice() {
	[ "$2" = 0 ] || { dd bs="$1" skip=1 count=0 && dd bs="$2" count=1; } <"$journal" 2>/dev/null
}

# is_saved: whether standard input is the content of the task's record.
is_saved() {
	[ "$({ slice $((start - entry)) "$entry"; cat; } | sha256sum)" = "$digest  -" ]
}

is_directory() { [ -d "$name" ] && [ ! -L "$name" ]; }
is_file() { [ -f "$name" ] && [ ! -L "$name" ]; }
set_rights() { chown "$owner" "$1" && chmod "$mode" "$1"; }
clean() { rm -rf "$1"/.*.[0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f].ccm; }
remove() { if is_directory; then clean "$name" && rmdir "$name"; else rm -f "$name"; fi; }
replace() { sync && { [ ! -d "$name" ] || remove; } && mv -f $new "$name"; }

is_longer() { [ "$(dd bs=1 skip="$1" count=1 <"$name" 2>/dev/null | sha256sum)" != "$(: | sha256sum)" ]; }

is_edited() {
	if [ -e "$tasks/left" ]; then
		# Do not read a file that has become huge.
		read -r largest <"$tasks/left" && is_longer "$largest" && return
		! grep -q "^$(sha256sum <"$name")" "$tasks/left"
	else
		[ "$name" -nt "$journal" ]
	fi && { is_longer "$length" || ! is_saved <"$name"; }
}

# Keeps a file that was edited after the run.
back_up() {
	is_file && [ "${journal##*.}" != running ] && is_edited || return 0
	set -- "$state/displaced-$number$path"
	mkdir -p "${1%/*}" && rm -f "$1" && { ln "$name" "$1" || cp -p "$name" "$1"; }
}

restore() {
	[ "$kind" != other ] && slice "$start" "$length" | is_saved || return
	# A task that failed in an earlier boot must not replace a later edit.
	[ -e "$tasks/first" ] || [ ! "$path" -nt "$journal" ] || return
	# Keep the order of the tasks for one path.
	case $failed in *"$path/"*) [ "$kind" = directory ] || return ;; esac
	name=./${path##*/}
	# Follow no symlink.
	if ! cd -P "${path%/*}/" 2>/dev/null || [ "${PWD%/}" != "${path%/*}" ]; then
		[ "$kind" = missing ] || [ "$kind" = attributes ]
		return
	fi
	[ "$cleaned" = "$PWD" ] || clean .
	cleaned=$PWD
	[ "$kind" = attributes ] || back_up || return
	case $kind in
	missing) remove || { is_directory && say "$path was not removed"; } ;;
	attributes) ! is_file || set_rights "$name" ;;
	directory) { is_directory || { remove && mkdir "$name"; }; } && set_rights "$name" ;;
	file) slice "$start" "$length" >$new && is_saved <$new && set_rights $new && replace ;;
	symlink) to=$(slice "$start" "$length" && echo /) && ln -s -- "${to%/}" $new && chown -h "$owner" $new && replace ;;
	esac || { rm -f $new; false; }
}

# Runs each task, and succeeds if another pass may restore more.
pass() {
	failed='' progress=''
	for task in "$tasks"/[0-9]*; do
		[ -e "$task" ] || break
		{ read -r kind owner mode entry start length digest && path=$(cat); } <"$task" &&
			path=${path%/} && restore && sync && rm "$task" && sync && progress=1 || failed="$failed $path/"
	done
	[ -n "$failed" ] && [ -n "$progress" ]
}

main() {
	[ -e "$tasks/trial" ] && read -r number boot marker point <"$tasks/trial" || return
	# systemd also starts the hook before any reboot.
	[ -e "$marker" ] && [ "$boot" = "$(cat /proc/sys/kernel/random/boot_id)" ] && return
	for journal in "$state/journal/$number.running" "$state/journal/$number.trial" "$state/journal/$number.undoing" ''; do
		[ ! -e "$journal" ] || break
	done
	set -- "$tasks"/[0-9]*
	[ -e "$tasks/first" ] || [ -e "$1" ] || return
	set --
	for it in / "$point"; do
		grep -v ^rootfs /proc/mounts | grep -q "^[^ ]* $it [^ ]* rw" && continue
		grep -q "^[^ ]* $it [^ ]* ro" /proc/mounts && mount -o remount,rw "$it" && set -- "$@" "$it"
	done
	rm -f "$state/journal/reserve" "$tasks/ccm" /etc/ccm-undo/fstab
	if [ -n "$journal" ]; then
		rm -f "$tasks/unused" && sync
		while pass; do :; done
		rm -f "$tasks/first" && sync
		[ ! -d /run/systemd/system ] || systemctl daemon-reload
		say "The files of run $number were restored${failed:+ in part}: it was not confirmed before a reboot."
		[ -z "$failed" ] || say "Not restored:$failed"
	fi
	cd / && for it; do mount -o remount,ro "$it"; done
}

[ -e /proc/mounts ] || { mount -t proc proc /proc && trap 'umount /proc' EXIT; }
main
exit 0
