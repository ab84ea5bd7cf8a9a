# nginx on Debian, with a virtual host for each entry of a list. A site that leaves the list leaves nginx; its files stay.
#
#     ccm apply --undo-on-failure examples/nginx
#
# Without that flag, a virtual host that nginx refuses stays in place, and nginx cannot start at the next boot.
data:
  sites:
    - name: www.example.org
      aliases: [example.org]
    - name: app.example.org
      proxy: http://127.0.0.1:3000

ccm:
  resources:
    - package: [nginx]

    - file:
        # Removes Debian's default site, and every site that no resource below manages.
        - /etc/nginx/sites-enabled:
            ensure: directory
            source: sites-enabled
            recurse: true
            purge: true

        - "/etc/nginx/sites-enabled/{{ Item.name }}.conf":
            each: "{{ Data.sites }}"
            ensure: present
            content: "{{ template('site.jet') }}"

        - "/srv/www/{{ Item.name }}/index.html":
            each: "{{ Data.sites }}"
            control: {if: "Item.proxy == nil"}
            ensure: present
            parents: true
            replace: false
            # The workers run as www-data.
            mode: "0644"
            content: "<h1>{{ Item.name }}</h1>\n"

    - service:
        name: nginx
        ensure: running
        enable: true
        on_change: reload
        subscribe: ["file#/etc/nginx/sites-enabled*"]
