# The user captures files whose names or content mean something to git or ccm. Git converts line endings.
# Right: a checkout rebuilds all bytes and modes without a warning. What a manifest cannot name is left out.
. "$LIB/capture.sh"
need git
card old; card new
git config --global core.autocrlf true
app=old/srv/app
for name in 'a b' "it's" '"q"' '#x' '*' '{{ x }}' '${y}' $'two\nlines' 'back\slash' a a.jet .gitconfig/x CVS/x; do
    put "$app/open/$name" 4755 '{{ Data.x }}' $'dos\r'
    put "$app/mixed/$name" 644 '${1}' $'pin = 007\r'
    put "$app/closed/$name" 600 "$name"
done
put $app/mixed/a.templ 644 other
put $app/.gitignore 644 '*'; put $app/_.gitignore 644 other; put $app/.ccmignore 644 '*'
put $app/.gitattributes 644 '* text eol=crlf'
put $app/pointer 644 'version https://git-lfs.github.com/spec/v1' 'size 1'
put $app/$'latin\xe9' 644 x; ln -s $'\xe9' $app/latin-link
ln -s '{{ x }}' $app/link; ln -s \~ $app/tilde; chmod 1777 $app/open; chown 4321:4322 $app/mixed/a
captures --root old /srv/app
for name in latin$'\xef\xbf\xbd' latin-link tilde; do left_out "/srv/app/$name"; done
rm $app/latin* $app/tilde
through_git; cp site/secrets.yaml clone/
applies --root new clone
exits 1 grep 'level=WARN' out.txt || fail "the run warns"
same old/srv new/srv
