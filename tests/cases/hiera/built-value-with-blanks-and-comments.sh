# A built value has white space or a comment in its expression.
# Right: it gives what the same expression gives in a resource.
for code in 'Data.b' "/* it's */ lookup('data.b', 'wrong') /* isn't */" 'Data[ "b" ]' 'Data.b /* not Data.z */'; do
    manifest <<END
- file:
    - /srv/out:
        content: |-
          {{ Data.a }} {{ $code }}
END
    printf '  strict: true\ndata:\n  a: |-\n    {{ %s }}\n  b: "{{ Data.c }}"\n  c: right\n' "$code" >>m.yaml
    works; has_text /srv/out 'right right'
done
