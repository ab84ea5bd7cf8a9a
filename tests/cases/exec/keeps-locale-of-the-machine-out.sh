# A command goes through su, which reads the machine's LANG. The manifest names no locale.
# Right: the command has the locale C.
useradd -m app; echo LANG=C.UTF-8 >/etc/default/locale
manifest <<<"- exec: [su app -c 'locale charmap' >/srv/charmap: {provider: shell}]"
applies; has_text /srv/charmap ANSI_X3.4-1968
