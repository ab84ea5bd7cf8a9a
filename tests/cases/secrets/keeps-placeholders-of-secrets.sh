# Without the key, a shared file declares two secrets: one required, one with a placeholder that breaks its own rule.
# Right: neither is a mistake. A wrong parameter of a role is one.
need age age-keygen
# The key is thrown away, as on a build server.
echo 'data: {password: s3cret-value, pin: "12345678"}' | age -r "$(age-keygen 2>/dev/null | age-keygen -y)" -o gw.age
printf 'data:\n  # @require\n  password:\n  # @validate len(value) >= 8\n  pin: unset\n' >product.yaml
mkdir role
echo '- file: [/srv/conf: {content: "{{ Data.port }} {{ Data.pin }} {{ Data.password }}"}]' | manifest role/manifest.yaml
printf 'data:\n  # @validate value > 1023\n  port: 1883\n  # @validate len(value) >= 8\n  pin: ""\n' >>role/manifest.yaml
echo '- apply: [role: {data: {port: 8883}}]' | manifest
printf '  strict: true\n  shared_data: [product.yaml]\n  secrets: [gw.age]\n' >>m.yaml
ends 0 ccm check m.yaml
sed -i s/8883/80/ m.yaml
ends 1 ccm check m.yaml
grep -q '"port"' out.txt && ! grep -q '^error.*"pin"' out.txt || fail "not only the port is a mistake"
