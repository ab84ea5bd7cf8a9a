# strict [TEXT] <<EOF: as `manifest`, with `strict` and that text at its end.
strict() { manifest; printf '  strict: true\n%s\n' "${1:-}" >>m.yaml; }
