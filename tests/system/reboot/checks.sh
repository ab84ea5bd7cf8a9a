# For each type, and for `mkfs`, `priority` and `words`, how the system's own tools confirm what manifest.yaml asks for.
is() { [ "$1" = "$2" ] || { echo "found '$1', wanted '$2'"; return 1; }; }

# For Dropbear. A system with OpenSSH replaces these two.
make_key() { dropbearkey -t ed25519 -f key | grep ^ssh- >key.pub; }
log_in() { dbclient -y -y -i key "$1@127.0.0.1" "$2" </dev/null; }

check_apply() { is "$(cat /srv/nested)" nested; }
check_archive() { cmp /srv/app/templates/greeting templates/greeting; }
check_cron() { is "$(cat /home/ann/job)" "ann #$(cat /proc/sys/kernel/random/boot_id)"; }
check_exec() { is "$(cat /srv/ran)" once; }
check_file() { ls -l /home/ann/note | grep '^-rw-r----- .* ann  *crew ' && is "$(cat /home/ann/note)" hello; }
check_group() { id ann | grep '2400(crew)'; }
check_hostname() { is "$(uname -n)" router7; }
check_line() { is "$(sh -l -c 'echo $SITE' | tail -n 1)" north; }
check_link() { is "$(readlink -f /srv/current)" /srv/app; }
check_mkfs() { mount | grep '^/dev/nvme0n2 on /srv/data type ext4 ' && is "$(cat /srv/data/kept)" data; }
check_module() { lsmod | grep '^dummy '; }
check_mount() { mount | grep ' /srv/ram .*size=3072k' && df /srv/later | grep ' 2048 '; }
check_package() { has_package ccm && /usr/bin/ccm --version; }
check_priority() { grep '^/dev/nvme0n3 .*[[:space:]]5$' /proc/swaps; }
check_scaffold() { is "$(cat /srv/made/greeting)" 'hello north'; }
check_service() { grep -x beacon /proc/[0-9]*/comm 2>/dev/null | grep .; }
check_swap() { grep '^/swapfile .*file' /proc/swaps && grep '^/dev/nvme0n3 ' /proc/swaps; }
check_sysctl() { is "$(sysctl -n vm.swappiness) $(sysctl -n net.ipv4.tcp_fin_timeout)" '17 23'; }
check_timezone() { is "$(date +%z)" +0900; }
check_uci() { is "$(uci get 'system.@system[0].description')" north; }
check_user() { id ann && is "$(log_in ann 'id -u') $(log_in root 'id -u')" '2401 0'; }
# The file has the word at once, the kernel only after the boot.
check_words() { grep -w 'sysctl.vm.dirty_ratio=33' /proc/cmdline && is "$(sysctl -n vm.dirty_ratio)" 33; }
