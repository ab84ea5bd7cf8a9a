# The user splits the output of `find -print0`, and cuts off the empty last piece.
# Right: no name is lost, also if there is only one.
mkdir /srv/{one,two}; touch /srv/one/a /srv/two/{a,b}
manifest <<'END'
- file:
    - "/srv/{{ Item }}.list":
        each: [one, two]
        content: '{{ join(sort(split(output(["find", "/srv/" + Item, "-type", "f", "-print0"]), "\x00")[:-1]), " ") }} '
END
echo '  strict: true' >>m.yaml; applies
[ "$(cat /srv/{one,two}.list)" = '/srv/one/a /srv/two/a /srv/two/b ' ] || fail "the lists are: $(cat /srv/*.list)"
