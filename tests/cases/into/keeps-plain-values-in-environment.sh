# Sets a whole PATH and a password with `$` in /etc/environment, and extends PATH in a file of the shell.
# Right: all three are written, and a login gets the first two.
useradd -m app; : >/etc/environment
manifest <<'END'
- file:
    - /etc/environment: {into: ini, values: {PATH: "/usr/bin:/bin:/opt/app/bin", TOKEN: "ab$cd"}}
    - /etc/default/app: {into: ini, values: {PATH: '"$PATH:/opt/app/bin"'}}
END
applies
su app -c 'printenv PATH TOKEN' >seen.txt; has_text seen.txt $'/usr/bin:/bin:/opt/app/bin\nab$cd'
has_text /etc/default/app 'PATH="$PATH:/opt/app/bin"'
