# One small file of an overlay changes. The overlay also has two programs of 4 MB.
# Right: the run reads at most a tenth more than a converged one.
. "$LIB/large-overlay.sh"
overlay 2 5; program one 4; program two 4; applies site
traced ccm apply site; converged=$read
echo new >site/overlay/usr/share/p1/f1.conf
traced ccm apply site; copied
percent "$read" "$converged" 110 "bytes read, of a converged run"
