# An alias has its quotes after the `!`. Another has the escapes that the manual asks for.
# Right: git reads both as they are meant.
need git; rm -f ~/.gitconfig
manifest <<'END'
- file:
    - ~/.gitconfig:
        into: ini
        values: {alias: {up: '!"f() { git pull; }; f"', find: '!grep \\* a;true'}}
END
applies; git config --global alias.up >got; has_text got '!f() { git pull; }; f'
git config --global alias.find >got; has_text got '!grep \* a;true'
