# An encrypted file is cut off, and the user has its key.
# Right: the check fails. With another key, the whole file is only not checked.
. "$LIB/repository.sh"
repository; age-keygen -o other 2>/dev/null
for flag in '' --armor; do
    encrypt gate.age 'data: {key: hunter2-wifi}' $flag; cp repo/secrets/gate.age good.age
    CCM_IDENTITY=other ends 0 ccm check repo/gate.yaml; says 'not checked: cannot decrypt'
    for size in 40 170 184 190 -40 -3; do
        head -c $size good.age >repo/secrets/gate.age
        ends 1 ccm check repo/gate.yaml; says 'error: cannot decrypt'
    done
done
