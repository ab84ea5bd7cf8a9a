# Systems that keep their changes in RAM.
. "$LIB/slips.sh"

# in_ram DIRECTORY...: covers each with an overlay whose upper layer is RAM, as overlayroot does.
in_ram() {
    mkdir -p /ram; quietly mount -t tmpfs none /ram
    for top; do
        mkdir -p "/ram$top"/{upper,work}
        quietly mount -t overlay -o "lowerdir=$top,upperdir=/ram$top/upper,workdir=/ram$top/work" overlay "$top"
    done
}
