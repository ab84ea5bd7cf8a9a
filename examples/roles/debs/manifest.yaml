# Makes the packages in pool/ the only source of apt, for a device without a network. See docs/stick.md.
# Fill that folder with fetch.sh, and apply this role before any package.
# apt checks no signature here, so carry the site as a signed bundle.
ccm:
  fail_on_error: true
  resources:
    - file:
        - /var/lib/site-debs: { ensure: directory, source: pool, recurse: true, purge: true, mode: "0644" }
        - /etc/apt/site-debs.list: { content: "deb [trusted=yes] file:/var/lib/site-debs ./\n", mode: "0644" }
        - /etc/apt/apt.conf.d/90site-debs:
            mode: "0644"
            content: |
              // Remove this file to use the mirrors again.
              Dir::Etc::sourcelist "site-debs.list";
              Dir::Etc::sourceparts "/dev/null";
              // The folder belongs to no release. These lines win over a later file.
              Binary::apt::APT::Default-Release "";
              Binary::apt-cache::APT::Default-Release "";
              Binary::apt-get::APT::Default-Release "";
              Binary::apt-mark::APT::Default-Release "";

    # ccm judges the age of the lists by the clock, which such a device may lack.
    - exec:
        - apt-get update:
            refreshonly: true
            subscribe: ["file#*site-debs*"]
