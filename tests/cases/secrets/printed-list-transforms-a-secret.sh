# The template of `resources_jet_file` prints what it makes of a secret: by a call, a pipe, a slice, variables,
# a writer and a printed map.
# Right: those files are private, and the diff hides them. A file of the same list without a secret is public.
(umask 077; echo 'data: {password: correct-horse}' >secrets.yaml)
echo '{data: {user: admin, owner: daemon}, ccm: {secrets: [secrets.yaml], resources_jet_file: list.jet}}' >m.yaml
cat >list.jet <<'END'
[[ big := replace(upper(Data.password), "-", "_", -1) ]]
- file:
    - /srv/a: {content: "pw=[[ upper(Data.password) ]]"}
    - /srv/b: {content: [[ toJSON(replace(Data.password, "r", "\"", -1)) ]]}
    - /srv/c: {content: "pw=[[ big ]]"}
    - /srv/d: {content: "pw=[[ big | lower ]]"}
    - /srv/e: {content: "pw=[[ Data.password[2:11] ]]"}
    - /srv/f: {content: "[[ range _, part := split(upper(Data.password), "-") ]][[ part ]] [[ end ]]"}
    - /srv/g: {content: x, ensure: [[ Data.password == "none" ? "absent" : "present" ]]}
    - /srv/h: {content: "pw=[[ raw: replace(Data.password, "-", "1", -1) ]]"}
    - /srv/j: {content: [[ toJSON(Data.owner) ]]}
    - /srv/word: {content: present}
    - /srv/public: {content: "[[ upper(Data.user) ]] [[ Data.password != "" ? "has one" : "none" ]]"}
- [[ toJSON(map("file", map("name", "/srv/i", "content", replace(Data.password, "-", "2", -1), "owner", Data.owner))) ]]
END
applies --diff m.yaml; has_modes '600 600 600 600 600 600 600 600 644 644 644' /srv/{a,b,c,d,e,f,h,i,j,word,public}
exits 1 grep -qi 'hor' out.txt || fail "the diff shows: $(grep -i hor out.txt)"
stable
