# The value of a git alias has its own quotes.
# Right: it is written as typed.
need git; rm -f ~/.gitconfig
manifest <<<"- file: [~/.gitconfig: {into: ini, values: {alias: {up: '\"!f() { git pull; }; f\"'}}}]"
applies; git config --global alias.up >got; has_text got '!f() { git pull; }; f'
