# The last administrator is dropped. Another account has a key, but has expired, or its ~/.ssh is open to all.
# Right: she stays until that account can log in.
# Tier: slow
. "$LIB/retire.sh"
. "$LIB/admins.sh"
server_without_logins
useradd -m -p '*' carl; install -d -o carl -m 777 ~carl/.ssh; public_key carl >~carl/.ssh/authorized_keys
revision <<<"- user: [$(admin ann)]"; applies
revision <<<'- file: [/srv/mark: {content: x}]'
keeps_out carl; refuses 4 'last way in'; lets_in ann
chmod 700 ~carl/.ssh; usermod -e 2001-01-01 carl; refuses 4 'last way in'; lets_in ann
usermod -e 2099-01-01 carl; applies; lets_in carl; keeps_out ann
