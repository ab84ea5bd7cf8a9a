# Values for an option file of MySQL have a #, and one is in the file already, without quotes.
# Right: MariaDB reads each as it was written.
# Tier: slow
need my_print_defaults
printf '%s\n' '[client]' 'a = hunter#2' "b = 'old' # why" >/srv/my.cnf
manifest <<'END'
- file:
    - /srv/my.cnf:
        into: ini
        values:
          client: {a: "hunter#2", b: "x #y", c: '#a\sb"c''d', d: '"a"#b', e: '"a#b"', f: '"a" # comment', g: 'a"b#c"d'}
END
applies; exits 1 grep level=WARN out.txt || fail "a warning"; stable
my_print_defaults --defaults-file=/srv/my.cnf client >read.txt
has_text read.txt "$(printf -- '--%s\n' 'a=hunter#2' 'b=x #y' "c=#a\\sb\"c'd" 'd="a"#b' 'e=a#b' f=a 'g=a"b#c"d')"
