# The path of a file has a fact with a default, and the fact goes away.
# Right: the run uses the default, and the earlier file stays.
manifest <<<"- file: [\"/srv/{{ lookup('facts.plant', 'none') }}\": {content: x}]"
applies --fact plant=north m.yaml; applies; has_text /srv/north x; has_text /srv/none x
