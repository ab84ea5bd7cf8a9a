# The cookbook's recipes for packages, on a used machine whose mirror is alive, and then dead.
# Right: they change only the packages that they name. Without the mirror, what is installed is stable, and the rest fails and changes nothing.
# Tier: slow
. "$LIB/recipes.sh"
need gpg gpg-agent
used_machine
stand_in reboot
# packages_are 'NAME VERSION'...: these are all installed packages.
packages_are() { holds test "$(dpkg-query -W -f '${db:Status-Status} ${Package} ${Version}\n' | sed -n 's/^installed //p')" = "$(printf '%s-1\n' "$@")"; }

recipe cookbook 'Only on some machines, or if a file exists'
follow
packages_are 'editor 1' 'kernel 1' 'less 1' 'mdadm 1' 'orphan 1'
changed_only 'added /opt/mdadm' "${APT_FILES[@]}"

recipe cookbook 'Only on some machines, or if a file exists'
touch /etc/no-raid
follow
changed_only

# The mirror has replaced the version that the lists know.
recipe cookbook 'Install packages from a list'
rm /srv/main/curl_*; build main curl 2; index main
follow
packages_are 'curl 2' 'editor 1' 'kernel 1' 'less 1' 'orphan 1'
holds test "$(apt-mark showauto) $(apt-mark showhold)" = 'orphan kernel'
changed_only 'added /opt/curl' "${APT_FILES[@]}"

# The reboot is asked for until it has happened.
recipe cookbook 'Upgrade everything, and reboot if needed'
SCRIPT='touch /run/reboot-required' build main less 2; index main
find /var/lib/apt /var/cache/apt -exec touch -d '2 hours ago' {} +
# The watched copy is in RAM, where ccm cannot count reboots.
mkdir -m 700 /opt/state; watch; mkdir -p /var/lib/ccm; mount --bind /run/outside/opt/state /var/lib/ccm
ends 8 ccm apply m.yaml
has_text /run/calls reboot
cat /proc/sys/kernel/random/uuid >/run/boot_id; mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
rm /run/reboot-required; second_run "${commands[@]}"; umount /var/lib/ccm
packages_are 'editor 2' 'kernel 1' 'less 2'
has_text /etc/editor.conf edited
changed_only 'content /opt/less' 'removed /opt/orphan' 'added /etc/editor.conf.dpkg-dist' 'added /var/lib/ccm' "${APT_FILES[@]}"

recipe cookbook 'Add a repository for apt'
suite=/srv/main/debian/dists/$(. /etc/os-release; echo "$VERSION_CODENAME") index=main/binary-$(dpkg --print-architecture)/Packages
build main/debian example 1; mkdir -p "$suite/${index%/*}"; publish main/debian; mv /srv/main/debian/Packages "$suite/$index"
sign() { gpg --homedir "$PWD" --batch --passphrase '' --armor "$@"; }
quietly sign --quick-generate-key example rsa2048; sign --export >example.asc
printf '%s\n' "Codename: ${suite##*/}" "Date: $(date -Ru)" SHA256: " $(sha256sum <"$suite/$index" | cut -c-64) $(stat -c %s "$suite/$index") $index" |
    sign --clearsign >"$suite/InRelease"
key=$PWD/example.asc; rm -rf /etc/apt/keyrings
follow
packages_are 'editor 1' 'example 1' 'kernel 1' 'less 1' 'orphan 1'
has_modes '755 644 644' /etc/apt/{keyrings,keyrings/example.asc,sources.list.d/example.list}
REPOSITORY=('added /opt/example' 'added /etc/apt/keyrings?(/example.asc)' 'added /etc/apt/sources.list.d/example.list' "${APT_FILES[@]}")
changed_only "${REPOSITORY[@]}"

# The repository was added by hand before, with its key in another place. The run says why it fails, and works once that entry is gone.
recipe cookbook 'Add a repository for apt'
cp "$key" .
echo "deb [signed-by=/usr/share/keyrings/example.asc] http://127.0.0.1:8099/debian ${suite##*/} main" >/etc/apt/sources.list.d/old.list
watch
refuses 4 'Conflicting values set for option Signed-By' m.yaml
rm /etc/apt/sources.list.d/old.list
follow
holds installed example
changed_only 'removed /etc/apt/sources.list.d/old.list' 'added /var/lib/ccm' "${REPOSITORY[@]}"
rm /etc/apt/sources.list.d/old.list

unplug
for heading in 'Install packages from a list' 'Upgrade everything, and reboot if needed'; do
    recipe cookbook "$heading"
    watch
    ends 4 ccm apply m.yaml
    changed_only 'added /var/lib/ccm?(/stale-package-lists)' "${APT_FILES[@]}"
done

recipe cookbook 'Install packages from a list'
quietly dpkg -i /srv/main/curl_*
follow
changed_only
