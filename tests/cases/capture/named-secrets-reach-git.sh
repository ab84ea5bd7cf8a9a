# The user captures secrets whose flag, variable, header or file name says what they are.
# Right: none is in the files for git.
. "$LIB/capture.sh"
put /srv/app/tunnel.service 644 '[Service]' 'ExecStart=/usr/bin/cloudflared tunnel run --token hush1'
put /srv/app/compose.yaml 644 'services:' '  redis:' '    command: redis-server --requirepass hush2'
put /srv/app/.env 644 POSTGRES_PW=hush3
put /srv/app/camera.conf 644 'proxy_set_header Authorization "Basic hush4aGVsbG86d29ybGQ=";'
put /srv/app/secrets.yaml 644 'mqtt_password: hush5' 'telegram_bot: "123456:hush6"'
put /srv/app/secrets.yml 644 --- '# Bots' 'telegram_bot: hush7'
put /srv/app/one-dash.sh 755 'serve -token hush8'
put /srv/app/continued.sh 755 'serve --api-key \' '    hush9'
put /srv/app/list.yaml 644 command: '  - --token' '  - hushA'
put /srv/app/windows.yaml 644 $'command:\r' $'  - "--token"\r' $'  - "hushB"\r'
put /srv/app/flow.yaml 644 'command: ["serve", "--password", "hushC"]'
put /srv/app/defaults 644 'OPTIONS="--token hushD"'
put /srv/app/dollar.sh 755 "serve --password '\$hushE'"
put /srv/app/fallback.sh 755 'serve --password "${1:-hushF}"'
put /srv/app/header.sh 755 "curl -H 'authorization: basic hushG' localhost"
put /srv/app/Secrets.YAML 644 'telegram_bot: hushH'
put /srv/app/lines.json 644 '[' '  "--token",' '  "hushI"' ']'
put /srv/app/arguments 644 --token hushJ
put /srv/app/remark.yaml 644 command: '  - --token # of the tunnel' '  - hushK'
put /srv/app/old.yaml 644 '- serve # old: --token hushL'
put /srv/app/ending.sh 755 'serve --password hushM.key'
captures /srv/app
stable site
through_git
! grep -rq hush clone || fail "in git: $(grep -rho 'hush.' clone | sort)"
