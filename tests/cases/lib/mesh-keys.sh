# A mesh whose module `ssh` keeps a block of keys in the authorized_keys of an account.
LAPTOP_KEY=AAAAC3NzaC1lZDI1NTE5AAAAIG7pvoJacQybbB7M8HPVy3nK2j3o3tdih0GIEdnHUmY+
mkdir -p modules/ssh
cat >modules/ssh/module.yaml <<'END'
facts:
  keys:
    path: ~/.ssh/authorized_keys
    shared: true
    mode: "0600"
    template: "{{ range .Machines }}{{ if .AccountKey }}{{ .AccountKey }} {{ .Name }}\n{{ end }}{{ end }}"
END

# roster ACCOUNT MODULES: the machine gw has this account and these modules. A laptop has $LAPTOP_KEY.
roster() {
    printf '%s\n' machines: "  gw: {address: 192.0.2.1, account: $1, modules: $2}" \
        "  laptop: {address: 192.0.2.2, account: ann, modules: [network], account_key: ssh-ed25519 $LAPTOP_KEY}" >mesh.yaml
}
# applies_roster ACCOUNT MODULES: writes that roster, and applies it as gw.
applies_roster() { roster "$@"; ends 0 ccm mesh apply --node gw; }
