# The source of a copy does not have the `checksum` that the manifest gives.
# Right: the resource fails, and the old file stays.
seq -f 'record %g of a large file' 100000 | head -c 2000000 >image; echo old >/srv/image
echo "- file: [/srv/image: {source: image, checksum: $(echo other | sha256sum | head -c 64)}]" | manifest
refuses 4 'the checksum of' --detailed-exitcodes m.yaml; has_text /srv/image old
