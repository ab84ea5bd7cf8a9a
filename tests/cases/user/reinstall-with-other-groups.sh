# A machine keeps its /home over a new installation. Its users are in a later role, have a common primary group, or share their homes.
# Right: every entry of /home has its old owner and group. If a home and its dotfiles disagree, ccm may only warn.
. "$LIB/reinstall.sh"
. "$LIB/slips.sh"
first_install
owners() { stat -c %n=%U:%G /home/*; }
site() { reinstall; find /home -mindepth 1 -delete; printf -- '- %s\n' "$@" | manifest; applies; }
returns() { local old; old=$(owners); reinstall; applies; [ "$(owners)" = "$old" ] || fail "$old became $(owners)"; }

manifest role.yaml <<<'- user: {name: "{{ Item }}", each: [ann, bob], home: "/home/of-{{ Item }}"}'
site 'group: [family: {}]' 'apply: [role.yaml: {}]'; install -d -o ann -g family /home/photos; returns
for users in 'ann: {group: family}' 'ann: {group: family}, bob: {group: family}'; do
    site 'group: [family: {}]' "user: [$users]"; sed -i 's/group: \[/&guests: {}, /' m.yaml; returns
done
for primary in '' 'group: users'; do
    site 'group: [family: {}]' "user: [ann: {$primary}, bob: {$primary}]"; chgrp family /home/*; returns; lacks dotfiles
done
for others in '' ', bob: {group: family}' ', bob: {group: family}, cy: {group: family}'; do
    site 'group: [family: {}, media: {gid: 2000}]' "user: [ann: {group: family}$others]"; chgrp media /home/ann; returns
done

# The manifest gives the homes to a group that is not the primary one.
for users in ann 'ann, bob'; do for primary in '' 'group: family,'; do
    site 'group: [web: {}, family: {}]' "user: {$primary name: '{{ Item }}', each: [$users]}" \
        "file: {name: '/home/{{ Item }}', each: [$users], ensure: directory, group: web}"
    old=$(stat -c %U:%G /home/*/.profile); returns; lacks dotfiles; has_text <(stat -c %U:%G /home/*/.profile) "$old"
done; done
# The dotfiles do not show the primary group either: one has a third group, all have that of the home, or there are none.
for primary in '' 'group: family'; do for groups in 'web: {}, family: {}' 'family: {}, web: {}'; do
    for files in 'group: users}, /home/ann/.profile: {content: x, owner: ann, group: web' 'group: web, recurse: true' \
        'group: web}, /home/ann/.profile: {ensure: absent}, /home/ann/.bashrc: {ensure: absent'; do
        site "group: [$groups]" "user: [ann: {$primary}]" "file: [/home/ann: {ensure: directory, $files}]"
        old=$(getent group web family ann); returns; lacks dotfiles; has_text <(getent group web family ann) "$old"
    done
done; done
# Another member's home still shows a common group, and a new group leaves the number of a private group free.
site 'group: [family: {}, web: {}]' 'user: [ann: {group: family}, bob: {group: family}]' 'file: [/home/ann: {ensure: directory, group: web, recurse: true}]'; returns
for rest in ', recurse: false' '}, /home/ann/.profile: {ensure: absent}, /home/ann/.bashrc: {ensure: absent'; do
    site 'group: [family: {}]' 'user: [ann: {}]' "file: [/home/ann: {ensure: directory, group: www-data$rest}]"
    install -o ann -g ann /dev/null /home/ann/doc; sed -i 's/group: \[/&guests: {}, /' m.yaml; returns; has_text <(stat -c %G /home/ann/doc) ann
done
# The home was given to another group by hand, and the new manifest begins with a new group.
for gid in 33 2000; do for dotfiles in kept removed; do
    site 'user: [ann: {}]' 'group: [media: {gid: 2000}]'; chgrp "$gid" /home/ann; install -o ann -g ann /dev/null /home/ann/doc
    [ "$dotfiles" = kept ] || rm /home/ann/{.profile,.bashrc}
    manifest <<<$'- group: [guests: {}, media: {gid: 2000}]\n- user: [ann: {}]'; returns; has_text <(stat -c %G /home/ann/doc) ann
done; done
# But a group that has had the number of a user gets it back.
for step in 'chgrp www-data /home/ann' 'rm /home/*/{.profile,.bashrc}' 'rm /home/*/{.profile,.bashrc}; chgrp www-data /home/*'; do
    site 'group: [family: {}]' 'user: [ann: {}, bob: {}]'; eval "$step"
    old=$(getent group family ann bob); returns; has_text <(getent group family ann bob) "$old"
done
# One member's home was given to a group that follows the users.
site 'group: [family: {}]' 'user: {name: "{{ Item }}", each: [ann, bob, cy], group: family}' 'group: [media: {}, web: {}]'; chgrp web /home/bob; returns
# A single dotfile with another group is no reason for a warning.
site 'user: [ann: {}]' 'file: [/home/ann/.profile: {content: x, owner: ann, group: users}]'; returns; lacks dotfiles
# Only the manifest of the new installation gives the home to another group.
for group in users guests; do
    site 'group: [family: {}]' 'user: [ann: {group: family}]'; reinstall
    printf -- '- %s\n' 'group: [guests: {}, family: {}]' 'user: [ann: {group: family}]' "file: [/home/ann: {ensure: directory, group: $group}]" | manifest
    applies; lacks dotfiles; has_text <(stat -c %G /home/ann/.profile) family
done
# Otherwise the home itself decides.
site 'group: [family: {}]' 'user: [ann: {group: family}, bob: {group: family}]'; chgrp users /home/ann/.profile; returns
# ccm cannot tell whether the home or its dotfiles were changed by hand, so the run that creates the user warns.
site 'group: [web: {}, family: {}]' 'user: [ann: {group: family}]'; chgrp web /home/ann; gid=$(stat -c %g /home/ann/.profile)
reinstall; warns "the dotfiles in /home/ann have gid $gid"; silent

# A new common group gets neither of the two private homes.
site 'user: [ann: {}, bob: {}]'; reinstall
manifest <<<$'- group: [family: {}]\n- user: [ann: {group: family}, bob: {group: family}]'; applies; lacks dotfiles
has_text <(find /home -group family) ''
