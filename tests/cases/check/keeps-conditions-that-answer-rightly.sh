# One condition has the word of another platform, after a test for that platform. Another searches a text that ends with NUL.
# Right: both give their answer, and the run succeeds.
. "$LIB/first-change.sh"
printf 'Board 4\0' >model
site <<'END'
- file:
    - /srv/rpm: {content: x, control: {if: "Facts.host.info.platformFamily == 'rhel' && Facts.host.info.packageArch == 'x86_64'"}}
    - /srv/board: {content: x, control: {if: "output('cat /case/model') contains 'Board'"}}
END
applies m.yaml --fact host.info.platformFamily=debian --fact host.info.packageArch=amd64 --fact host.info.kernelArch=x86_64
srv_has board first
