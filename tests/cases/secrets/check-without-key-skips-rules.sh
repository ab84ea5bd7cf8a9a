# A build server without the key checks a roster. A site's file gives a public value that breaks the product's rule.
# Right: the check fails and names the value, as it does with the key. The device would refuse this release.
need age age-keygen
# The key is thrown away.
echo 'data: {password: s3cret-value}' | age -r "$(age-keygen 2>/dev/null | age-keygen -y)" -o gw.age
printf 'data:\n  # @validate value >= 5\n  poll: 60\n' >product.yaml
echo 'data: {poll: 30}' >site.yaml
echo '- file: [/srv/conf: {content: "{{ Data.poll }} {{ Data.password }}"}]' | manifest gw.yaml
printf '  shared_data: [product.yaml, site.yaml]\n  secrets: [gw.age]\n' >>gw.yaml
echo 'machines: {gw: {manifest: gw.yaml}}' >mesh.yaml
ends 0 ccm mesh check
echo 'data: {poll: 1}' >site.yaml
ends 1 ccm mesh check
grep -q '"poll"' out.txt || fail "poll is not named"
