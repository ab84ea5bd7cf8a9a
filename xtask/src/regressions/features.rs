//! The parts of a strict site. Each is right, and lies close to a check of ccm.
//!
//! A new check needs a feature that meets it without being wrong. A feature has its own keys and
//! files, so that it works beside all others. Its files are below /srv/fleet.

use self::Line::{
    All, Allows, Apps, Before, Between, Checkout, File, Group, Hiera, Own, Resource, Setting,
    Shared, Top, Writes,
};

pub struct Feature {
    pub name: &'static str,
    pub lines: &'static [Line],
}

pub enum Line {
    /// An entry of the first shared file.
    All(&'static str),
    /// An entry of the second shared file.
    Apps(&'static str),
    /// An entry of the third shared file, which belongs to the manifest's group of machines.
    Group(&'static str),
    /// The path of a further shared file.
    Shared(&'static str),
    /// An entry of the manifest's `data`.
    Own(&'static str),
    /// An entry of the file that `--hiera` adds to the second run.
    Hiera(&'static str),
    /// An entry at the top of the manifest.
    Top(&'static str),
    /// An entry of the manifest's `ccm`.
    Setting(&'static str),
    /// A slip that the manifest allows, since it would be an error.
    Allows(&'static str),
    /// A resource of the manifest, or of the role that all machines apply.
    Resource(&'static str),
    /// A resource that writes a file, given its name and its content.
    Writes(&'static str, &'static str),
    /// The path and the text of a file of the site.
    File(&'static str, &'static str),
    /// A command that completes the folder of the site.
    Checkout(&'static str),
    /// A command that prepares a machine.
    Before(&'static str),
    /// A command between the two runs of a machine.
    Between(&'static str),
}

const fn feature(name: &'static str, lines: &'static [Line]) -> Feature {
    Feature { name, lines }
}

/// The last release checks and applies these without an error.
#[rustfmt::skip]
pub const FEATURES: &[Feature] = &[
    // Lines of sshd.
    feature("a later line removes the setting that sshd prefers", &[
        Before("mkdir -p /srv/fleet && printf 'Port 22\\nX11Forwarding yes\\n' >/srv/fleet/sshd_config"),
        Resource("line: [/srv/fleet/sshd_config: {each: [Port 2222, X11Forwarding no], line: '{{ Item }}'}]"),
        Resource("line: [/srv/fleet/sshd_config: {ensure: absent, line: X11Forwarding yes}]"),
    ]),
    // Shared data.
    feature("a later file changes the key of a built value", &[
        Allows("earlier-value"),
        All("domain: example.org"),
        Apps("database: 'db.{{ Data.domain }}'"),
        Group("domain: branch.example.org"),
        Writes("database", "{{ Data.database }} serves {{ Data.domain }}"),
    ]),
    feature("--hiera changes the key of a built value", &[
        Allows("earlier-value"),
        All("region: north"),
        Apps("mirror: '{{ Data.region }}.example.org'"),
        Hiera("region: south"),
        Writes("mirror", "{{ Data.mirror }} serves {{ Data.region }}"),
    ]),
    feature("a built value sees the machine's value", &[
        All("zone: main"),
        Apps("relay: 'mail.{{ Data.zone }}'"),
        Own("zone: outpost"),
        Writes("relay", "{{ Data.relay }}"),
    ]),
    feature("nothing reads a value that is built from the machine's value", &[
        Apps("banner: \"{{ Data.building ?? 'headquarters' }}\""),
        Own("building: annex"),
    ]),
    feature("a level reads a default that misses the machine's value", &[
        Apps("tier: \"{{ Data.contract ?? 'basic' }}\""),
        Own("contract: trial"),
        File("data/tiers.yaml", "data: {quota: 1}\nhierarchy: {order: ['tier:{{ Data.tier }}']}\noverrides: {'tier:gold': {quota: 9}}"),
        Shared("data/tiers.yaml"),
        Writes("quota", "{{ Data.quota }}"),
    ]),
    feature("a built value is replaced together with its key", &[
        All("provider: first"),
        Apps("uplink: 'via {{ Data.provider }}'"),
        Group("provider: second"),
        Own("uplink: direct"),
        Writes("uplink", "{{ Data.uplink }} {{ Data.provider }}"),
    ]),
    feature("a list grows after it was copied", &[
        All("networks: [office]"),
        Apps("trusted: '{{ Data.networks }}'"),
        Group("networks: \"{{ concat(Data.networks, ['guests']) }}\""),
        Hiera("networks: [lab]"),
        Writes("networks", "{{ join(Data.trusted, ',') }} of {{ join(Data.networks, ',') }}"),
    ]),
    feature("a shared file names the secrets that the manifest lists", &[
        File("private.yaml", "data: {password: k3Jx9qLm}"),
        File("data/vault.yaml", "data: {account: app}\nccm: {secrets: [private.yaml]}"),
        Shared("data/vault.yaml"),
        Setting("secrets: [private.yaml]"),
        Writes("login", "{{ Data.account }}:{{ Data.password }}"),
    ]),
    feature("another machine's manifest is a shared file", &[
        File("nas.yaml", "data: {export: /data}\nccm: {shared_data: [data/all.yaml], resources: [file: [/srv/fleet/nas: {ensure: directory}]]}"),
        Shared("nas.yaml"),
        Writes("export", "{{ Data.export }}"),
    ]),

    // Hierarchies and facts.
    feature("a shared file has optional levels", &[
        File("data/sizes.yaml", "data: {memory: small, operators: [root]}"),
        File("data/sizes.yaml", "hierarchy: {merge: deep, order: [\"role:{{ lookup('facts.role', 'none') }}\", \"row:{{ lookup('facts.rack.row', 0) }}\", 'host:{{ Facts.host.info.hostname }}']}"),
        File("data/sizes.yaml", "overrides: {'role:db': {memory: large}, 'row:7': {operators: [ann]}, 'host:web-c': {memory: huge}}"),
        Shared("data/sizes.yaml"),
        Writes("memory", "{{ Data.memory }} {{ join(Data.operators, ',') }}"),
    ]),
    feature("a level replaces a shared value", &[
        All("loglevel: notice"),
        Top("hierarchy: {order: ['stage:{{ Facts.stage }}', \"role:{{ Facts.role ?? 'none' }}\"]}"),
        Top("overrides: {'stage:staging': {loglevel: debug}, 'role:db': {loglevel: error}}"),
        Writes("loglevel", "{{ Data.loglevel }}"),
    ]),
    feature("facts and variables are optional", &[
        Writes("optional", "{{ Facts.role ?? 'none' }} {{ lookup('facts.rack.row', 0) }} {{ lookup('environ.OPERATOR', 'nobody') }}"),
    ]),
    feature("a shared value that nothing reads has Ansible's lookup", &[
        All("become_password: \"{{ lookup('env', 'BECOME') }}\""),
        Writes("umask", "{{ lookup('env', {}).UMASK ?? 'none' }}"),
    ]),
    feature("a role takes one value or a list", &[
        All("port: 443"),
        Writes("ports", "{{ Data.ports ?? [Data.port] }}"),
    ]),

    // Roles.
    feature("a role is for other hardware", &[
        File("roles/radio/manifest.yaml", "data: {channel: 6}\nccm: {resources: [file: [/srv/fleet/board/radio: {ensure: present, parents: true, content: '{{ Data.channel }}'}]]}"),
        File("roles/rack/manifest.yaml", "ccm: {resources: [file: [/srv/fleet/board/row: {ensure: present, parents: true, content: 'row {{ Facts.rack.row }}'}]]}"),
        Resource("apply: [roles/radio: {control: {if: \"Facts.board == 'router'\"}}]"),
        Resource("apply: [roles/rack: {control: {unless: \"Facts.board == 'router'\"}}]"),
        Resource("exec: [mark refresh-by-wildcard board: {refreshonly: true, subscribe: ['file#/srv/fleet/board/*']}]"),
    ]),
    feature("a role's own value beats the caller's own", &[
        All("ssh_port: 22"),
        Own("ssh_port: 2222"),
        File("roles/rescue/os.yaml", "data: {unit: dropbear}"),
        File("roles/rescue/manifest.yaml", "data: {ssh_port: 922}"),
        File("roles/rescue/manifest.yaml", "ccm: {shared_data: [os.yaml], resources: [file: [/srv/fleet/rescue: {ensure: present, content: '{{ Data.unit }} {{ Data.ssh_port }}'}]]}"),
        Writes("ssh", "{{ Data.ssh_port }}"),
        Resource("apply: [roles/rescue: {}]"),
    ]),
    feature("a role lists a shared file, to work alone too", &[
        All("timezone: UTC"),
        File("roles/clock/manifest.yaml", "ccm: {shared_data: [../../data/all.yaml], resources: [file: [/srv/fleet/clock: {ensure: present, content: '{{ Data.timezone }}'}]]}"),
        Resource("apply: [roles/clock: {}]"),
    ]),
    feature("roles list shared files, to get other values", &[
        All("tenant: staff"),
        Apps("portal: '{{ Data.tenant }}.example.org'"),
        Own("tenant: board"),
        File("data/trial.yaml", "data: {tenant: trial}"),
        File("guest.yaml", "data: {tenant: guest}"),
        File("guest.yaml", "ccm: {shared_data: [data/apps.yaml], resources: [file: [/srv/fleet/guest: {ensure: present, content: '{{ Data.portal }}'}]]}"),
        File("trial.yaml", "ccm: {shared_data: [data/all.yaml, data/trial.yaml, data/apps.yaml], resources: [file: [/srv/fleet/trial: {ensure: present, content: '{{ Data.portal }}'}]]}"),
        Resource("apply: [guest.yaml: {}, trial.yaml: {}]"),
    ]),
    feature("a role gets parameters", &[
        All("blogs: [news, diary]"),
        Hiera("blogs: [extra]"),
        File("roles/blog/manifest.yaml", "data: {blog_name: default}"),
        File("roles/blog/manifest.yaml", "ccm: {resources: [file: ['/srv/fleet/blogs/{{ Data.blog_name }}': {ensure: present, parents: true, content: '{{ Data.title }}'}]]}"),
        Resource("apply: [roles/blog: {each: '{{ Data.blogs }}', data: {blog_name: '{{ Item }}'}}]"),
        Resource("exec: [mark refresh-by-wildcard blogs: {refreshonly: true, subscribe: ['file#/srv/fleet/blogs/*']}]"),
    ]),
    feature("an installed role has a temporary file", &[
        File("roles/policy.yaml", "ccm:\n  resources:\n  - file: [/srv/fleet/policy: {ensure: present}]\n  - exec: [mark command policy: {}]\n  - file: [/srv/fleet/policy: {ensure: absent}]"),
        Resource("apply: [/site/roles/policy.yaml: {}]"),
    ]),
    feature("a skipped role with a seed cannot be read beside a purge", &[
        File("roles/vpn/manifest.yaml", "ccm: {resources: [file: [\"/srv/fleet/{{ file('/etc/vpn/name') }}.key\": {ensure: present, content: new, replace: false}]]}"),
        File("hooks/start", "hook"),
        Before("mkdir -p /srv/fleet/hooks; touch /srv/fleet/hooks/stray"),
        Resource("apply: [roles/vpn: {control: {if: \"fileExists('/etc/vpn/name')\"}}]"),
        Resource("file: [/srv/fleet/hooks: {ensure: directory, source: hooks, recurse: true, purge: true}]"),
    ]),

    // Accounts.
    feature("the dotfiles of a returning user have another group", &[
        // The machines of a fleet share /etc.
        Before("sed -i /^kim:/d /etc/passwd"),
        Before("install -d -o 4001 -g 4001 /srv/fleet/kim; install -o 4001 -g 4002 /dev/null /srv/fleet/kim/.profile"),
        Resource("group: [kim: {gid: 4001}]"),
        Resource("user: [kim: {uid: 4001, group: kim, home: /srv/fleet/kim}]"),
    ]),

    // Printed lists, and text that looks like code.
    feature("a property prints a list with text", &[
        Allows("printed-list"),
        All("services: [web, db]"),
        Writes("motd", "Services: {{ Data.services }}"),
    ]),
    feature("a template prints a list with text", &[
        Allows("printed-list"),
        All("owners: [ann]"),
        File("owners.templ", "owners: {{ Data.owners }}"),
        Writes("owners.yaml", "{{ template('owners.templ') }}"),
    ]),
    feature("jet prints a list with text", &[
        Allows("printed-list"),
        All("teams: [ops, dev]"),
        File("teams.jet", "# written for [[ Data.teams ]]"),
        Writes("teams", "{{ jet('teams.jet') }}"),
    ]),
    feature("a message prints a list", &[
        All("contacts: [ann, bob]"),
        Setting("pre_message: 'ask {{ Data.contacts }}'"),
    ]),
    feature("text in a loop of jet looks like its variable", &[
        All("charts: [{name: load, kind: line}]"),
        File("charts.jet", "[[ range _, it := Data.charts ]]"),
        File("charts.jet", "charts['[[ it.name ]]'] = (it) => colours[kinds[ it.kind ]];"),
        File("charts.jet", "[[ end ]]"),
        Writes("charts.js", "{{ jet('charts.jet') }}"),
    ]),
    feature("text in a template looks like an unclosed expression", &[
        Allows("unclosed-expression"),
        All("snippets: {date: today}"),
        File("snippet.templ", "Type ${ Key and press Tab to insert ${ Item }"),
        Resource("file: ['/srv/fleet/snippet-{{ Key }}': {each: '{{ Data.snippets }}', ensure: present, content: \"{{ template('snippet.templ') }}\"}]"),
    ]),
    feature("literal text has the tag of Ansible", &[
        Resource("file: [/srv/fleet/format: {ensure: present, template: false, content: !unsafe '{{ .Name }}'}]"),
    ]),

    // Files that git has not unlocked or fetched, and that no run writes.
    feature("a locked source is not written", &[
        Checkout("printf '\\0GITCRYPT\\0ciphertext' >wg.key"),
        Before("echo working >/srv/fleet/wg.key"),
        Resource("file: [/srv/fleet/wg.key: {ensure: present, source: wg.key, replace: false}]"),
    ]),
    feature("a pointer of LFS is not written", &[
        Checkout("printf 'version https://git-lfs.github.com/spec/v1\\noid sha256:%064d\\nsize 9000\\n' 1 >raidtool"),
        Resource("file: [/srv/fleet/raidtool: {ensure: present, source: raidtool, control: {if: \"fileExists('/dev/md0')\"}}]"),
    ]),
    feature("a folder with a locked file is not copied", &[
        Checkout("mkdir -p modem; printf '\\0GITCRYPT\\0ciphertext' >modem/pin"),
        Resource("file: [/srv/fleet/modem: {ensure: directory, source: modem, recurse: true, control: {if: \"fileExists('/dev/ttyUSB0')\"}}]"),
    ]),
    feature("a locked file of file() is not written", &[
        Checkout("printf '\\0GITCRYPT\\0ciphertext' >tape.key"),
        Before("echo working >/srv/fleet/backup.key"),
        Resource("file: [/srv/fleet/backup.key: {ensure: present, content: \"{{ file('tape.key') }}\", replace: false}]"),
        Resource("file: [/srv/fleet/tape.key: {ensure: present, content: \"{{ file('tape.key') }}\", control: {if: \"fileExists('/dev/st0')\"}}]"),
    ]),

    // Copies, and paths that exist.
    feature("a copy opens a private directory", &[
        File("www/released/page", "public"),
        Before("mkdir -p /srv/fleet/www; mkdir -m 700 /srv/fleet/www/released"),
        Resource("file: [/srv/fleet/www: {ensure: directory, source: www, recurse: true}]"),
    ]),
    feature("a copy opens a private file", &[
        File("manual/draft", "public"),
        Before("mkdir /srv/fleet/manual; install -m 600 manual/draft /srv/fleet/manual"),
        Resource("file: [/srv/fleet/manual: {ensure: directory, source: manual, recurse: true}]"),
    ]),
    feature("a mode opens a private directory", &[
        File("share/old/page", "public"),
        File("share/new/page", "public"),
        Before("mkdir -p /srv/fleet/share; mkdir -m 700 /srv/fleet/share/old"),
        Resource("file: [/srv/fleet/share: {ensure: directory, source: share, recurse: true, mode: '0644'}]"),
    ]),
    feature("a private directory stays private", &[
        File("app/tls/key", "secret"),
        Checkout("chmod 700 app/tls"),
        Before("mkdir -p /srv/fleet/app; mkdir -m 700 /srv/fleet/app/tls"),
        Resource("file: [/srv/fleet/app: {ensure: directory, source: app, recurse: true}]"),
    ]),
    feature("a copy has an ignored path", &[
        Allows("ignored-file"),
        File(".ccmignore", "*.map"),
        File("assets/app.js.map", "{}"),
        Resource("file: [/srv/fleet/assets: {ensure: directory, source: assets, recurse: true}]"),
    ]),
    feature("a purged source has an optional submodule", &[
        File(".gitmodules", "path = portal/theme"),
        File("portal/index.html", "page"),
        Checkout("mkdir portal/theme"),
        Before("mkdir -p /srv/fleet/portal/theme; touch /srv/fleet/portal/stray"),
        Resource("file: [/srv/fleet/portal: {ensure: directory, source: portal, recurse: true, purge: true}]"),
    ]),
    feature("an archive was unpacked by hand", &[
        Before("mkdir /srv/fleet/tools; echo default >/srv/fleet/tools/conf; tar cf /srv/fleet/tools.tar --mtime @0 -C /srv/fleet/tools conf; echo edited >/srv/fleet/tools/conf"),
        Resource("archive: [/srv/fleet/tools.tar: {ensure: present, url: 'http://127.0.0.1:9/tools.tar', extract_parent: /srv/fleet/tools}]"),
    ]),
    feature("an absent file has a star in its name", &[
        Allows("literal-wildcard"),
        Before("touch '/srv/fleet/*.log'"),
        Resource("file: ['/srv/fleet/*.log': {ensure: absent}]"),
    ]),
    feature("a block is seeded", &[
        Before("echo other >/srv/fleet/seeded"),
        Resource("file: [/srv/fleet/seeded: {ensure: present, into: block, replace: false, content: initial}]"),
        Between("echo later >>/srv/fleet/seeded"),
    ]),

    // Optional values, and resources that do not run.
    feature("a skipped command needs a token", &[
        Before("export TOKEN=abc"),
        Resource("exec: [join: {command: 'echo {{ Environ.TOKEN }} >/srv/fleet/joined', provider: shell, control: {unless: \"fileExists('/srv/fleet/joined')\"}}]"),
        Between("unset TOKEN"),
    ]),
    feature("a finished command needs a token", &[
        File("enrol.templ", "echo {{ Environ.VOUCHER }} >/srv/fleet/enrolled"),
        Before("export VOUCHER=abc"),
        Resource("exec: [enrol: {command: \"{{ template('enrol.templ') }}\", provider: shell, creates: /srv/fleet/enrolled}]"),
        Between("unset VOUCHER"),
    ]),
    feature("a wildcard names the files of a skipped role", &[
        File("roles/wiki/manifest.yaml", "ccm: {resources: [file: [/srv/fleet/wikis/main: {ensure: present, parents: true}]]}"),
        Resource("apply: [roles/wiki: {control: {if: \"Facts.board == 'server'\"}}]"),
        Resource("exec: [mark refresh-by-wildcard wikis: {refreshonly: true, subscribe: ['file#/srv/fleet/wikis/*']}]"),
    ]),
    feature("an optional fact is near a built-in one", &[
        Writes("graphics", "{{ lookup('facts.gpu', 'none') }}"),
    ]),
    feature("a map has exceptions by host name", &[
        Group("workers: {gate-b: 8}"),
        Writes("workers", "{{ lookup('data.workers.' + Facts.host.info.hostname, 2) }}"),
    ]),
    feature("an optional variable is near another", &[
        Before("export http_proxy=http://127.0.0.1:3128"),
        Writes("proxy", "{{ Environ.https_proxy ?? 'DIRECT' }}"),
    ]),
    feature("an optional key is the plural of another", &[
        Group("server: time.example.org"),
        Writes("servers", "{{ join(Data.servers ?? [Data.server], ' ') }}"),
    ]),
    feature("an optional level has an empty default", &[
        File("data/disks.yaml", "data: {disk: small}\nhierarchy: {order: [\"role:{{ lookup('facts.role', '') }}\"]}\noverrides: {'role:db': {disk: large}}"),
        Shared("data/disks.yaml"),
        Writes("disk", "{{ Data.disk }}"),
    ]),
    feature("an optional level has a nested fact", &[
        File("data/shelves.yaml", "data: {shelf: low}\nhierarchy: {order: [\"row:{{ Facts.rack.row ?? '' }}\"]}\noverrides: {'row:7': {shelf: high}}"),
        Shared("data/shelves.yaml"),
        Writes("shelf", "{{ Data.shelf }}"),
    ]),
    feature("jet writes an index of bash", &[
        File("script.jet", "[[ \"[[\" ]] -b ${disks[n]} ]] || exit"),
        Writes("script", "{{ jet('script.jet') }}"),
    ]),
    // Conditions and subscriptions.
    feature("a command has the braces of other programs", &[
        Writes("braces", "{{ output('for Item in a; do echo ${Item} {{.State}}; done') }}"),
    ]),
    feature("right conditions look mistyped", &[
        Allows("quoted-variable, literal-wildcard, text-order"),
        Before("mkdir -p /srv/fleet && echo on >/srv/fleet/switch"),
        Resource("file: [/srv/fleet/asked: {content: x, control: {unless: \"file('/srv/fleet/switch') contains '{{ Data.left }}' || fileExists('/srv/fleet/*') || '0.5' < '0.25'\"}}]"),
    ]),
    feature("a line needs no refresh beside a wildcard", &[
        Allows("missed-edit"),
        Before("mkdir -p /srv/fleet/stamps && touch /srv/fleet/stamps/log"),
        Resource("file: [/srv/fleet/stamps/log: {ensure: present}]"),
        Resource("line: [/srv/fleet/stamps/log: {line: applied}]"),
        Resource("exec: [mark refresh-by-wildcard stamps: {refreshonly: true, subscribe: ['file#/srv/fleet/stamps/*']}]"),
    ]),
    feature("a command is absent, and jet ends with the stars of a shell", &[
        Allows("absent-command, jet-comment"),
        File("stars.jet", "cd [[ 1 ]]; rm {*,.*}; echo ${*}"),
        Writes("stars", "{{ jet('stars.jet') }}"),
        Resource("exec: [mark retired: {ensure: absent}]"),
    ]),
    feature("a caller says what its list does to a role's default", &[
        File("roles/lists/manifest.yaml", "{data: {allow: [a]}, ccm: {resources: [file: ['/srv/fleet/list-{{ len(Data.allow) }}': {content: \"{{ join(Data.allow, ' ') }}\"}]]}}"),
        Resource("apply: [roles/lists: {lists: join, data: {allow: [b]}}, roles/lists: {lists: replace, data: {allow: [c]}}]"),
    ]),
    feature("an expression has two slashes, and a minus", &[
        All("half: 2"),
        Writes("slashes", "{{ 'http://' + 'nas' }} {{ -Data.half }} {{ Data.half // in megabytes }}"),
    ]),
    feature("keys of data are meant as they are read, and an address may be empty", &[
        Allows("changed-key, expression-in-key, empty-address"),
        All("by_number: {010: eight, 'for {{ Facts.other }}': program}"),
        Writes("numbers", "{{ toJSON(Data.by_number) }} {{ Facts.network.default_ipv6 }}"),
    ]),
];

/// The last release refuses these, although they are right. They join [`FEATURES`] after a release
/// that accepts them. They are written for the machine gate-a.
#[rustfmt::skip]
pub const FALSE_ALARMS: &[Feature] = &[];
