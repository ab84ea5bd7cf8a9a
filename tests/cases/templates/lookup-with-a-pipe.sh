# A path has a pipe after `#`, and another one in an escaped key or in a query.
# Right: only the outer pipe ends the part for each item.
manifest <<'END'
- file:
    - /srv/out:
        content: |
          {{ lookup(`data.rows.#.rx\|tx|0`) }} {{ lookup(`data.rows.#.tags.#(=="a|b")|0`) }} {{ lookup(`data.rows.#.{n,tags}|0.n`) }}
END
echo 'data: {rows: [{"rx|tx": 7, n: 1, tags: ["a|b"]}]}' >>m.yaml
applies; has_text /srv/out '7 a|b 1'
