# Data has the ratio 1.0, which a file prints alone. One number is only used to calculate, and one is never read.
# Right: the run succeeds, and prints the ratio as 1.
manifest <<<'- file: [/srv/out: {content: "ratio = {{ Data.ratio }}, limit = {{ Data.share * 100 }}"}]'
echo 'data: {ratio: 1.0, share: 0.50, mode: 0644}' >>m.yaml
applies; has_text /srv/out 'ratio = 1, limit = 50'
