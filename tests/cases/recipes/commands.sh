# The cookbook's recipes for commands, on a used machine.
# Right: each command runs as often as its recipe says, with the right user and input, and all else stays.
. "$LIB/recipes.sh"
need git
used_machine

# The manifest is in a folder that ann cannot enter.
recipe cookbook 'Run a command once, or with a pipe'
git init -q app; echo hello >app/README; git -C app add README; git -C app -c user.name=a -c user.email=a@b commit -qm first
git clone -q --bare app /srv/main/app.git; git -C /srv/main/app.git update-server-info
follow
has_text ~ann/app/README hello
holds test -z "$(find ~ann/app ! -user ann)"
changed_only 'added /home/ann/app' 'added /home/ann/app/*'

recipe cookbook "Use a command's output as a value"
install -m 640 -g team /dev/stdin /srv/banner <<<old
follow
edited /srv/banner -old '+Runs on Linux'
changed_only 'added /srv/system'

# These commands have no guard, so they run each time.
recipe cookbook 'Give a password to a shell command'
printf '#!/bin/sh\n{ cat; echo; } >>/run/inputs\n' | install /dev/stdin /usr/bin/sha256sum
for command in "${commands[@]}"; do first_run "$command"; done
has_text /run/inputs "it's-secret"$'\n'"it's-secret"
holds exits 1 grep -q s-secret out.txt
changed_only
