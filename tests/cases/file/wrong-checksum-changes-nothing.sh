# The source of a copy does not have its `checksum`.
# Right: a run and a dry run give the same message, and leave no file, folder or backup.
echo new >image; echo old >/srv/image
sum=$(echo other | sha256sum | head -c 64)
message="checksum of /case/image is $(sha256sum <image | head -c 64), not $sum"
for resource in '/srv/image: {' '/srv/image: {backup: true, ' '/srv/new: {' '/srv/folder/new: {parents: true, '; do
    echo "- file: [${resource}source: /case/image, checksum: $sum}]" | manifest
    for flag in --noop ''; do
        ends 4 ccm apply --detailed-exitcodes $flag m.yaml
        tr -s ' \n' ' ' <out.txt | grep -qF "$message" || fail "$resource $flag: $(cat out.txt)"
        [ "$(ls -A /srv)" = image ] && [ "$(</srv/image)" = old ] || fail "$resource $flag changes /srv"
        [ ! -e /var/lib/ccm/backups ] || fail "$resource $flag makes a backup"
    done
done
