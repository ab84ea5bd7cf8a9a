# Data computes sizes and growing delays with `**`.
# Right: whole exponents and square roots give the digits of 0.6.0, so that no file changes after an upgrade.
manifest <<'M'
- file:
    name: /etc/powers
    ensure: present
    content: "{{ int(1024 ** 3) }} {{ 1.1 ** 8 }} {{ 10 ** -3 }} {{ 2 ** 0.5 }}"
    owner: root
    group: root
    mode: "0644"
M
applies
has_text /etc/powers '1073741824 2.143588810000001 0.001 1.4142135623730951'
