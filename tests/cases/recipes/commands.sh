# The cookbook's recipes for commands, on a used machine.
# Right: each command runs as often as its recipe says, with the right user and input, and all else stays.
# Tier: slow
. "$LIB/recipes.sh"
need git ssh-keygen
used_machine

. "$LIB/compose.sh"
recipe cookbook 'Run containers with Docker Compose'
cp -r /checkout/examples/roles .; printf 'services:\n  web: {image: shop}\n' >compose.yaml
follow
has_text /run/ups shop
changed_only 'added /srv/shop' 'added /srv/shop/compose.yaml' 'added /var/lib/ccm-roles*' "$PENDING"

# The manifest is in a folder that ann cannot enter.
recipe cookbook 'Run a command once, or with a pipe'
follow
holds test "$(stat -c %U ~ann/deploy-key)" = ann
changed_only 'added /home/ann/deploy-key' 'added /home/ann/deploy-key.pub'

recipe cookbook 'Deploy from git'
build main git 1; quietly dpkg -i /srv/main/git_1-1_all.deb
mkdir roles; cp -r /checkout/examples/roles/git roles
git init -q app; printf '#!/bin/sh\nid -un >>/srv/app/built\n' | install /dev/stdin app/build
git -C app add build; git -C app -c user.name=a -c user.email=a@b commit -qm first; git -C app tag v1.2
git -C app -c user.name=a -c user.email=a@b commit -q --allow-empty -m second; git -C app tag v1.3
git clone -q --bare app /srv/main/app.git; git -C /srv/main/app.git update-server-info
follow
has_text /srv/app/built ann
has_modes '755 755' /srv/app /srv/app/build
holds test -z "$(find /srv/app ! -user ann)"
# The build of the next version fails once. The next run builds again, although the commit stays.
sed -i s/v1.2/v1.3/ m.yaml
chmod -w /srv/app/built; refuses 4 'Permission denied'; chmod u+w /srv/app/built
applies; has_text /srv/app/built $'ann\nann'
changed_only 'added /srv/app' 'added /srv/app/*' "$PENDING"

recipe cookbook "Use a command's output as a value"
install -m 640 -g team /dev/stdin /srv/banner <<<old
follow
edited /srv/banner -old '+Runs on Linux'
changed_only

# These commands have no guard, so they run each time.
recipe cookbook 'Give a password to a shell command'
printf '#!/bin/sh\n{ cat; echo; } >>/run/inputs\n' | install /dev/stdin /usr/bin/sha256sum
for command in "${commands[@]}"; do first_run "$command"; done
has_text /run/inputs "it's-secret"$'\n'"it's-secret"
holds exits 1 grep -q s-secret out.txt
changed_only
