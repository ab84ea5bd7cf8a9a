data: { greeting: Hello }
ccm:
  strict: true
  resources:
    - file:
        - /tmp/ccm-first/app.conf:
            parents: true
            content: |
              greeting = {{ Data.greeting }}
              place = {{ Facts.place ?? "home" }}
