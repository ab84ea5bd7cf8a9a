# A MIPS kernel names its processor in the line `cpu model`.
# Right: that is the fact modelName.
. "$LIB/processor.sh"
name=$(processor 'system type\t\t: MediaTek MT7621 ver:1 eco:3\nprocessor\t\t: 0\ncpu model\t\t: MIPS 1004Kc V2.15\n\n' modelName)
[ "$name" = '"MIPS 1004Kc V2.15"' ] || fail "modelName is $name"
