# The user follows "The second week" of capture.md: takes in an edit, adds a file, and moves its secret. `nas` is this machine.
# Right: the edits survive the next run, git gets no secret, and a clone with secrets.yaml rebuilds the files.
. "$LIB/capture.sh"
. "$LIB/recipes.sh"
# runs PATTERN: runs these commands of the section.
runs() { succeeds "$(grep -E "$1" excerpt.txt | sed 's/ --host root@nas//')"; }
shows_no_change() { runs '^ccm apply'; holds grep -q '^Dry run: nothing would change' out.txt; }

# second_week OLD NEW: a line of .env at the first capture, and after the edit.
second_week() {
    recipe capture 'The second week'
    put /srv/app/.env 644 PORT=80 "$1"
    ends 0 ccm capture -o nas /srv/app
    put /srv/app/.env 644 PORT=8080 "$2"
    put /etc/cron.d/ping 644 '0 3 * * * root notify ann:secret localhost'
    cat /srv/app/.env /etc/cron.d/ping >wanted.txt

    runs '^(ccm capture|cp) '
    sed -i '\,- /srv/app/.env:,d' nas/manifest.yaml
    grep -e '- /' "$(quoted new/manifest)" >>nas/manifest.yaml
    [ ! -e new/secrets.yaml ] || holds cp "$(quoted new/secrets)" nas/
    rm -r new
    shows_no_change

    [ -e nas/secrets.yaml ] || put nas/secrets.yaml 600 "$(quoted data:)"
    echo "  $(quoted ping_login:)" >>nas/secrets.yaml
    holds mv nas/files/etc/cron.d/ping "nas/$(quoted files/)"
    sed -i "s/ann:secret/$(quoted '{{ Data')/" "nas/$(quoted files/)"
    sed -i "s,source: files/etc/cron.d/ping,$(quoted content:)," nas/manifest.yaml
    grep -q '^  secrets:' nas/manifest.yaml || sed -i "s/^ccm:/&\n  $(quoted secrets:)/" nas/manifest.yaml
    shows_no_change
    stable nas

    mv nas site; through_git
    ! grep -rE 'hush|ann:secret' clone || fail "a secret is in git"
    cp site/secrets.yaml clone/; rm -r /srv/app /etc/cron.d/ping
    applies clone
    cat /srv/app/.env /etc/cron.d/ping | cmp - wanted.txt || fail "the rebuild lacks an edit"
}
second_week DEBUG=0 DEBUG=1
second_week TOKEN=hush-old TOKEN=hush-new
