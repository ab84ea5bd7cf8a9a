# release TEXT: site/app.tgz holds the program app/run with this text.
release() { mkdir -p site build/app; echo "$1" | install /dev/stdin build/app/run; tar czf site/app.tgz -C build app; }
