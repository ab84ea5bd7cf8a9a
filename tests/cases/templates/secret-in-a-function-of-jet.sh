# A scaffold passes a secret through the functions of expressions.
# Right: no diff or error shows it, and a check without the key finds no mistake.
. "$LIB/slips.sh"
need age age-keygen
quietly age-keygen -o key
echo 'data: {token: lantern}' | age -r "$(age-keygen -y key)" -o all.age
mkdir templates
manifest <<<'- scaffold: [/srv/app: {ensure: present, source: templates}]'
echo '  secrets: [all.age]' >>m.yaml
echo '[[ Data.token | toBase64 ]] [[ toJSON(Data.token) ]] [[ printf("%9s", Data.token) ]]' >templates/conf
ends 0 ccm check m.yaml
export CCM_IDENTITY=$PWD/key
applies m.yaml --diff; lacks lantern; lacks bGFudGVybg
has_text /srv/app/conf 'bGFudGVybg== "lantern"   lantern'
for call in 'int(' 'date(' 'printf("%d", ' 'printf("%x", '; do
    echo "[[ $call Data.token) ]]" >templates/conf
    ends 4 ccm apply m.yaml; lacks lantern
done
