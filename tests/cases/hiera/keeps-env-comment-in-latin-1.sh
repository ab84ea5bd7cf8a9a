# `.env` is Latin-1, but only a comment and a value that nothing reads have an umlaut.
# Right: the other value is written.
printf '# B\xfcro\nPLACE=B\xfcro\nPORT=80\n' >.env
manifest <<<'- file: [/etc/app.conf: {content: "{{ Environ.PORT }}"}]'
applies; has_text /etc/app.conf 80
