# The cookbook's recipes for files and loops, on a used machine.
# Right: they do their job, and all else stays, above all the modes of private paths.
. "$LIB/recipes.sh"
used_machine

recipe cookbook 'A part of a file'
stand_in update-grub
follow
has_text /run/calls update-grub
holds eval 'getent hosts nas | grep -q ^10.0.0.5 && getent hosts printer | grep -q ^10.0.0.9'
# The blank after the last mark records that the file had no final newline.
edited /etc/hosts '+# BEGIN ccm /etc/hosts' '+10.0.0.5 nas' '+# END ccm /etc/hosts '
edited /etc/default/grub '-GRUB_CMDLINE_LINUX_DEFAULT="quiet splash audit=0"' '+GRUB_CMDLINE_LINUX_DEFAULT="splash audit=1"'
changed_only "$PENDING"

recipe cookbook 'Loop over a list'
echo 'listen 80;' | tee /srv/sites/{blog,wiki}.conf >/dev/null; chown ann /srv/sites/*; chmod 640 /srv/sites/*
follow
has_text /srv/sites/shop.conf 'listen 8080;'
holds test "$(stat -c %G /srv/sites/shop.conf)" = team
edited /srv/sites/blog.conf '-listen 80;' '+listen 8081;'
changed_only 'added /srv/sites/shop.conf'

# As in a checkout of git, all sources are readable for everybody.
recipe cookbook 'Copy a directory, such as your dotfiles'
mkdir -p home/{.gnupg,.config/git,bin}
echo new | tee home/{.vimrc,.gnupg/gpg.conf,.config/git/config,bin/tool} >/dev/null; chmod +x home/bin/tool
chown -R ann: .
commands=('setpriv --reuid ann --regid ann --init-groups --reset-env ccm apply m.yaml')
follow
has_modes '700 700 600 700' ~ann ~ann/{.gnupg,.gnupg/gpg.conf,bin/tool}
edited ~ann/.vimrc '-set old' +new
edited ~ann/.gnupg/gpg.conf -secret +new
changed_only 'added /home/ann/@(bin|bin/tool|.config/git|.config/git/config)' 'mode /home/ann' 'mode /home/ann/.vimrc'
