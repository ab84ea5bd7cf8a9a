# A comment above a key of data starts with @, but is no rule.
# Right: the warning names ##, which ends it.
. "$LIB/levels.sh"
data=$'\n  # @see the handbook\n  size: 1\n  '
writes 'content: "{{ Data.size }}"'; is plain 'with ##'
sed -i 's/# @/## @/' m.yaml; is silent ''
