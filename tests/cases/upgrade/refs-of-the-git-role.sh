# The released role for git has deployed a commit. Then ccm and the role are upgraded, and a forced push drops that commit.
# Right: the new role changes nothing at first. It knows that the dropped commit is not local work, and follows the branch.
# Tier: system
. "$LIB/git-role.sh"
released=${released:-ccm-released}
need $released
mv roles new; quietly cp -r "/checkout/tests/compat/$($released --version)/roles" .
publish version 2; wants main
ends 0 $released apply m.yaml; has_text "$APP/version" 2; refreshed 1
rm -r roles; mv new roles
stays main
quietly up reset --hard v1; publish version 3
deploys main 3
