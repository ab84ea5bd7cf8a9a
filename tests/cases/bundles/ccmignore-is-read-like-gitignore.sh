# The rules of a .gitignore are copied to .ccmignore: those for macOS, wildcards that include files again, and rare spellings.
# Right: the bundle has the files that git would add. No wildcard brings .git back, whose history has the files that were left out.
. "$LIB/packing.sh"
need git
mkdir -p site/{sub,keys}; manifest site/manifest.yaml <<<'- file: [/srv/done: {ensure: present}]'
touch site/{Icon,.gitattributes,nas.key,'end ',end,'!x','{arch}',id7,idx,sub/a.txt,keys/{a,b}}; quietly git -C site init
# agrees RULES: the rules may have escapes such as \n.
agrees() {
    printf '%b' "$1\n/.ccmignore\n" >site/.ccmignore; packs
    git -C site ls-files -zo -X .ccmignore | tr '\0' '\n' | sort >git.txt
    grep -v -e '^bundle\.' -e '^\.ccm-modes' members.txt | sort | diff - git.txt >diff.txt || fail "$1: $(cat diff.txt)"
}
for rules in '.*\n!.git*' '*\n!*/\n!*.*' '*.key\n!**' 'end\\ ' 'end  ' '/!x' '*.key\n!/!x' 'id[[:digit:]]' 'id[![:alpha:][:punct:]]' 'keys/**\n!keys/a' '***/nas.key' '\\nas.key' '{arch}'; do
    agrees "$rules"
done
touch site/Icon$'\r'
for rules in 'Icon[\r]\n*.key' 'Icon[\r]\r\n*.key\r' 'Icon\r\r\n*.key'; do agrees "$rules"; done
