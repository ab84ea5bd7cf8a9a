# The manual's line for debos runs as debos runs it: in /scratch of a virtual machine, with the site beside the recipe.
# Right: the image has the site, and the build machine keeps its kernel parameters and firewall.
# Tier: slow
. "$LIB/builders.sh"
small_system /scratch/root
ends 0 env --chdir=/scratch ROOTDIR=/scratch/root RECIPEDIR=/case sh -c "$(line_of debos)"
is_prepared /scratch/root
