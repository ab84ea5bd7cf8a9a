# A private property reads a file only if fileExists finds it, and that file cannot be read.
# Right: the error names the file, as it does without the test. The private line of the manifest stays hidden.
mkdir key.pem
manifest <<'END'
- file: {name: /srv/key, ensure: present, mode: "0600", content: "{{ fileExists('key.pem') ? file('key.pem') : 'none' }}"}
END
ends 1 ccm check m.yaml
grep -q 'reading file key.pem' out.txt || fail "the file has no name: $(head -n 1 out.txt)"
manifest <<'END'
- file: {name: /srv/key, ensure: present, mode: "0600", content: "{{ fileExists('key.pem') ? int('hunter/2.x') : 'none' }}"}
END
ends 1 ccm check m.yaml
grep -q REDACTED out.txt || fail "another error: $(head -n 1 out.txt)"
exits 1 grep hunter out.txt || fail "the error shows the private line"
