# A mesh gives one machine a site with symlinks and a sticky folder.
# Right: `mesh push` and the bundle of `mesh compose` give the tree of a local run.
. "$LIB/overlay.sh"
with_links; mkdir -m 1777 site/overlay/spool; hostname box; server
echo 'machines: {box: {manifest: site}}' >mesh.yaml
road=push; ends 0 ccm mesh push; same_tree; rm -r /out
road=compose; ends 0 ccm mesh compose --all -o bundles --key site.key; applies bundles/box.ccm; same_tree
