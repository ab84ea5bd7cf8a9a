# A file of sops ends with a comment after a list. sops 3.13 decrypts all values, but leaves that comment encrypted.
# Right: the values are used. The stand-in prints what the real sops prints.
printf 'data: {}\nsops: {version: 3.13.1}\n' >site.yaml
cat >/case/sops <<'END'
#!/bin/sh
cat >/dev/null
printf '%s\n' 'data:' '    tokens:' '        - lantern-4471' \
    '        #ENC[AES256_GCM,data:FOdn2Mg=,iv:G/cuUWBAbJaRwtCZoQbsyOa2hb9OarIWsvMg9IMunJA=,tag:S3fDf/jYFh1CaXv1Yx4rHw==,type:comment]'
END
chmod +x sops; PATH=/case:$PATH
manifest <<'END'
- file:
    - /srv/token: {ensure: present, mode: "0600", content: "{{ Data.tokens[0] }}"}
END
echo '  secrets: [site.yaml]' >>m.yaml; applies
grep -qx lantern-4471 /srv/token || fail "the token has not arrived"

# A value that is still encrypted is refused, also in a file that has lost its key `sops`.
echo 'data: {tokens: ["ENC[AES256_GCM,data:AA==,type:str]"]}' | tee .hiera >cut.yaml
refuses 1 'cut.yaml is damaged' --hiera cut.yaml m.yaml
ends 1 ccm ensure file /srv/other --content '{{ Data.tokens[0] }}'
grep -q 'sops has encrypted' out.txt || fail "$(cat out.txt)"
echo 'data: {motd: "sops writes ENC[AES256_GCM,...]"}' >text.yaml
applies --hiera text.yaml m.yaml
