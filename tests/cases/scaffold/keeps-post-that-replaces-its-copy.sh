# Commands of `post` replace a file with a secret. One of them then gives it a mode.
# Right: that file has the mode, and the other stays private.
. "$LIB/secret-data.sh"
mkdir templates; echo 'pw=[[ Data.password ]]' | tee templates/a.conf >templates/b.ini
with_secrets <<'END'
- scaffold:
    - /srv/app:
        source: templates
        post:
          - "*.conf": sh -c 'umask 022; sort $0 >$0.new && mv $0.new $0' {}
          - "*.ini": sh -c 'sed -i s/pw/key/ $0 && chmod 640 $0' {}
END
applies; has_modes 600 /srv/app/a.conf; has_modes 640 /srv/app/b.ini; stable
