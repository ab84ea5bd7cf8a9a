b: yaml
