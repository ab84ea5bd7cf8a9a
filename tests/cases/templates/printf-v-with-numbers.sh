# printf has a flag, a width or a precision with %v.
# Right: what Go's fmt prints for a number, a boolean or a text.
. "$LIB/levels.sh"
data=
writes "content: \"{{ printf('%.2v %.2v %04v % v %.4v %-4v|%#v %#v %.2v %.2v', 255, 2.5, -7, 7, 7, 1.5, 7, 'a', true, 'abc') }}\""
applies; wrote '255 2.5 -007  7 0007 1.5 |7 "a" true ab'
echo '[[ printf("%.2v %06.3v", 255, -3.14159) ]]' >t.jet
writes "content: \"{{ jet('t.jet') }}\""
applies; wrote '255 -03.14'
