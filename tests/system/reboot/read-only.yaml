# Makes the root read-only at the next boot. WORD is a change for that boot.
ccm:
  resources:
    - swap:
        - "*": {ensure: absent}
    - mount:
        - /:
            ensure: present
            options: ro
            control: {unless: "Environ.SYSTEM == 'openwrt'"}
    - file:
        - /boot/cmdline.txt: {ensure: present, into: words, values: {rw: null, ro: {}}}
        - /etc/word: {ensure: present, content: "{{ Environ.WORD }}"}
