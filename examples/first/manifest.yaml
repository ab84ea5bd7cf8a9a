data: { greeting: Hello }
ccm:
  resources:
    - file:
        - /tmp/ccm-first/app.conf:
            parents: true
            content: |
              greeting = {{ Data.greeting }}
              place = {{ Facts.place ?? "home" }}
