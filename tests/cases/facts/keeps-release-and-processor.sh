# os-release has quotes, and a later line that is a comment. An ARM kernel has `model name` and `CPU part`.
# Right: the comment does not count, and the part gives the name.
. "$LIB/named-image.sh"
. "$LIB/processor.sh"
image card gw
printf '%s\n' "ID='gateway'" 'VERSION_ID="3.1"' '#VERSION_ID=4' IMAGE_VERSION_ID=5 >card/etc/os-release
[ "$(ccm facts --root card host.info.platformVersion)" = '"3.1"' ] || fail "wrong version"
name=$(processor 'processor\t: 0\nmodel name\t: ARMv7 Processor rev 10 (v7l)\nCPU implementer\t: 0x41\nCPU part\t: 0xc09\n\n' modelName)
[ "$name" = '"Cortex-A9"' ] || fail "modelName is $name"
