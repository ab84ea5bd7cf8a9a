# Opens ports in ufw, and then enables it. By default, ufw blocks all other incoming and routed connections, except those of Docker.
# Other rules stay, and come first. So does a rule that leaves a list: remove it with `ufw delete allow RULE`.
# Apply the role as a trial, once you have installed ufw and iproute2. It fails with --root or in a chroot, since ufw asks the running kernel.
data:
  # What follows `ufw allow`: a port such as 443/tcp, a profile such as Nginx Full, or a rule such as
  # "from 10.0.0.0/8 to any port 5432 proto tcp comment 'the shop'". Quotes group words, and nothing is expanded.
  # An entry replaces a rule that has another action for the same traffic. A new comment alone changes nothing.
  # @validate type(value) == "array"
  ufw_allow: []

  # The same for `ufw limit`, which rejects an address at its sixth connection in 30 seconds. An entry in both lists is limited.
  # @validate type(value) == "array"
  ufw_limit: []

  # The same for `ufw route allow`, such as "in on wg0 out on eth0". Without such a rule, a gateway or VPN server cuts off
  # its clients, and a trial does not notice. Remove a rule with `ufw route delete allow RULE`.
  # @validate type(value) == "array"
  ufw_route: []

  # Whether ufw stays off if no rule opens a port of OpenSSH or Dropbear, or if none of their present clients could connect again.
  # Nothing is checked once ufw is on: open a new port before you move the server there.
  # @validate value == true || value == false
  ufw_check_ssh: true

ccm:
  # ufw must not be enabled after a rule has failed.
  fail_on_error: true
  resources:
    - exec:
        name: ufw needs a running system
        each: "{{ lookup('facts.offline', false) ? [1] : [] }}"
        provider: shell
        command: echo 'skip the role if the fact offline is set, and apply it after the boot' >&2; exit 1

    # In a chroot, ufw would close the firewall of the machine around it. There, / is not a mount point, or not the root of process 1.
    - exec:
        name: no chroot for ufw
        provider: shell
        unless: findmnt --mountpoint / && { [ ! -e /proc/1/root ] || [ / -ef /proc/1/root ]; }
        command: echo 'ufw needs a running system, and this is a chroot. Apply the role after the boot' >&2; exit 1
        undo: "true"
        pure: true

    # No such command of this call has run yet, so the wildcard means those of earlier calls.
    - package:
        - defaults: {require: ["exec#ufw *"]}
        - ufw
        - iproute2

    # The first rule that matches wins, so limits come first. The script is passed as text, since an undo may not have this folder.
    - exec:
        name: "ufw {{ Item }}"
        each: >-
          {{ let limited = map(Data.ufw_limit, string(#));
          let allowed = filter(map(Data.ufw_allow, string(#)), # not in limited);
          let routes = map(Data.ufw_route, 'route allow ' + string(#));
          uniq(concat(map(limited, 'limit ' + #), map(allowed, 'allow ' + #), routes)) }}
        unless: /usr/bin/python3 -Ic {{ shellQuote(file('rule.py')) }} check {{ shellQuote(Item) }}
        command: /usr/bin/python3 -Ic {{ shellQuote(file('rule.py')) }} add {{ shellQuote(Item) }}
        undo: /usr/bin/python3 -Ic {{ shellQuote(file('rule.py')) }} undo {{ shellQuote(Item) }}
        pure: true
        require: ["package#ufw"]

    # ufw reports a failed start only if ENABLED was off. Such a start can block everything, until force-stop.
    - exec:
        name: ufw enable
        provider: shell
        unless: "grep -qix ENABLED=yes /etc/ufw/ufw.conf && ufw status | grep -qx 'Status: active'"
        command: |
          if {{ Data.ufw_check_ssh }}; then /usr/bin/python3 -Ic {{ shellQuote(file('check_ssh.py')) }} || exit; fi
          ufw status >/dev/null && sed -i 's/^ENABLED=.*/ENABLED=no/' /etc/ufw/ufw.conf || exit
          ufw --force enable || { /lib/ufw/ufw-init force-stop; exit 1; }
        undo: ufw disable
        pure: true
        require: ["package#ufw"]
