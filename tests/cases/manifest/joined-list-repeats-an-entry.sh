# The common list has one package. A group's list repeats it, and adds another. `merge: deep` joins the lists.
# Right: the run works without a warning, as it does if the repeated entry is not the second.
. "$LIB/slips.sh"
manifest <<<'- package: ["{{ Item }}": {each: "{{ Data.packages }}"}]'
cat >>m.yaml <<'END'
data: {packages: [bash]}
hierarchy: {merge: deep, order: [web]}
overrides: {web: {packages: [bash, sed]}}
END
stable; unwarned
