# Values of /etc/environment have a `#`, which ends them even in quotes, or another variable, which stays as it is.
# Right: the first is refused, and the second gets a warning unless it has single quotes.
useradd -m app; echo 'A="p#w"' >/etc/environment; has_text <(su app -c 'printenv A') p
manifest <<<'- file: [/etc/environment: {into: ini, values: {http_proxy: "http://u:p#w@h:3128"}}]'
refuses 4 'write %23'
manifest <<<'- file: [/etc/environment: {into: ini, values: {PATH: "/usr/bin:/bin:$JAVA_HOME/bin"}}]'
refuses 0 'does not expand'
manifest <<'END'
- file: [/etc/environment: {into: ini, values: {P: "'a$P'"}}]
END
applies; has_text <(grep -c 'does not expand' out.txt) 0; has_text <(su app -c 'printenv P') 'a$P'
