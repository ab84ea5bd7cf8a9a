# Hands all mail of this machine to another server, with Postfix. It accepts no mail from the network, and keeps none.
data:
  # The server that takes the mail.
  # @require
  # @validate isHostname(value) || isIPv4(value)
  relay_host:

  # Its port. 465 has TLS from the start, and all others use STARTTLS.
  # @validate value >= 1 && value <= 65535
  relay_port: 587

  # secure: the certificate must be trusted and have the name relay_host. encrypt: any certificate.
  # may: also without TLS, but then no password is sent in plain text.
  # @validate value in ["secure", "encrypt", "may"]
  relay_tls: secure

  # The login at the server, if it needs one.
  # @validate value matches "^[^:\\s]*$"
  relay_user: ""

  # Needed with relay_user. Give it with --hiera, from a file that only root can read.
  # @validate value matches "^\\S(.*\\S)?$"
  relay_password:

  # The name of this machine in greetings and in the addresses of its accounts.
  # @validate isHostname(value)
  relay_name: "{{ Facts.host.info.fqdn }}"

  # The address that gets the mail for root and postmaster.
  # @validate value matches "^([\\w.+-]+@[\\w.-]+)?$"
  relay_admin: ""

  # The sender of all mail, for a server that accepts only its own addresses.
  # @validate value matches "^([\\w.+-]+@[\\w.-]+)?$"
  relay_sender: ""

ccm:
  fail_on_error: true
  resources:
    - package:
        - ca-certificates
        - libsasl2-modules
        # With another answer, Postfix would listen on all addresses until main.cf is written.
        - postfix:
            ensure: present
            answers: {postfix/main_mailer_type: Satellite system}

    - file:
        - /etc/postfix/relay_login:
            control: {if: 'Data.relay_user != ""'}
            ensure: present
            owner: root
            mode: "0600"
            content: "[{{ Data.relay_host }}]:{{ Data.relay_port }} {{ Data.relay_user }}:{{ Data.relay_password }}\n"

        - /etc/postfix/main.cf:
            ensure: present
            mode: "0644"
            content: "{{ jet('main.cf.jet') }}"

        - /etc/postfix/relay_login:
            control: {if: 'Data.relay_user == ""'}
            alias: old login
            ensure: absent

    # Postfix can only check the files that are in place. Its unit is active even if the daemon has died.
    - service:
        name: postfix
        ensure: running
        enable: true
        subscribe: ["file#/etc/postfix/*"]
        health_checks:
          - {command: postfix status, tries: 3}
