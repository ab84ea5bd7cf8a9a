//! `ccm capture`: its three laws on random machines, its guesses, and answers that it must refuse.

use ccm_core::engine::check::Check;
use ccm_core::engine::{self, Loaded, Plan, Run, Session, Stage};
use ccm_core::host::memory::Memory;
use ccm_core::manifest::{SecretFile, resolve_data};
use ccm_core::resource::capture::{self, Names, Site};
use ccm_core::span::Source;
use ccm_core::value::Map;

use super::dice::Dice;
use super::machine::Told;

fn names(words: &[impl ToString]) -> Names {
    Names::parse(&Vec::from_iter(words.iter().map(ToString::to_string))).unwrap()
}

fn answer(names: &Names, host: &Memory) -> ccm_core::Result<String> {
    let mut answer = String::new();
    capture::read(names, host, &mut |line| answer += line).map(|()| answer)
}

fn site(words: &[impl ToString], host: &Memory) -> Site {
    let names = names(words);
    Site::of(answer(&names, host).unwrap().as_bytes(), &names).unwrap()
}

/// A site without the first line of its manifest, which lists the names.
fn without_names(mut site: Site) -> Site {
    let manifest = &mut site.files.last_mut().unwrap().content;
    assert!(manifest.starts_with(b"# ccm capture "));
    let end = manifest.iter().position(|byte| *byte == b'\n').unwrap();
    manifest.drain(..=end);
    site
}

/// All that is printed or committed.
fn public(site: &Site) -> String {
    let files = site.files.iter().filter(|file| !file.is_secret);
    files.fold(site.notes.clone(), |all, file| {
        all + &String::from_utf8_lossy(&file.content)
    })
}

/// Checks and applies a site without any warning, and returns its changes.
fn apply(site: &Site, host: &mut Memory) -> Vec<String> {
    for file in &site.files {
        host.place_file(&format!("/site/{}", file.path), &file.content);
    }
    let manifest = host.text("/site/manifest.yaml").unwrap().to_owned();
    let mut loaded = Loaded::new(Source::new("/site/manifest.yaml", &*manifest));
    loaded.directory = "/site".into();
    let mut run = Run::new(&loaded.identity, Map::new().into());
    if let Some(text) = host.text("/site/secrets.yaml") {
        let secrets = Source::private("secrets.yaml", text);
        SecretFile::require_data(&secrets).unwrap();
        let data = resolve_data(&secrets, &run.facts, &run.environ, host).unwrap();
        assert!(data.warnings.is_empty(), "{text}");
        run.overlay = Some(data.into());
    }
    let mut check = Check::default();
    check.add_machine(
        &loaded,
        Ok(run.clone()),
        false,
        (host, &|_, _| unreachable!()),
    );
    let mut told = Told::default();
    told.notes
        .extend(check.findings().map(|found| found.error.to_string()));
    told.notes.extend(check.warnings().map(ToString::to_string));
    let mut session = Session::memory(host);
    let plan = Plan::read(&loaded, &run, host, &session).unwrap();
    host.forget();
    engine::apply(&plan, &run, &mut Stage::new(host, &mut session, &mut told));
    assert!(told.notes.is_empty(), "{:?}\n{manifest}", told.notes);
    host.journal().to_vec()
}

/// A machine with only root in its account files. `Memory` keeps the names of owners apart.
fn fresh() -> Memory {
    Memory::new()
        .with_file("/etc/passwd", "root:x:0:0::/root:/bin/sh\n")
        .with_file("/etc/group", "root:x:0:\n")
        .with_file("/etc/shadow", "root:*:19000::::::\n")
        .with_file("/bin/sh", "")
        .with_attributes("/bin/sh", 0, 0, 0o755)
        .with_directory("/home")
        .with_directory("/srv")
        .with_account("ann", 1005)
        .with_account("bob", 1006)
}

fn with_user(mut host: Memory, name: &str, id: u32, dice: &mut Dice) -> Memory {
    let comment = dice.pick(&["", "Ann O'Neil,,,", "{{ x }}", "007"]);
    let password = dice.pick(&["*", "!", "!*", "$6$salt$hush", "!$y$j9T$salt$hush"]);
    let (home, members) = (format!("/home/{name}"), dice.pick(&["", "ann", "ann,bob"]));
    for (file, fields) in [
        (
            "/etc/passwd",
            format!("x:{id}:{id}:{comment}:{home}:/bin/sh"),
        ),
        ("/etc/group", format!("x:{id}:{members}")),
        ("/etc/shadow", format!("{password}:19000::::::")),
    ] {
        host.place_file(
            file,
            format!("{}{name}:{fields}\n", host.text(file).unwrap()),
        );
    }
    if dice.roll(2) == 0 {
        return host;
    }
    let keys = format!("{home}/.ssh/authorized_keys");
    host.with_file(
        &keys,
        format!("{}{KEY}\n", dice.pick(&["", "command=\"a ${b}\" "])),
    )
    .with_attributes(&keys, id, id, 0o600)
    .with_attributes(&format!("{home}/.ssh"), id, id, 0o700)
}

/// Adds a file, link or directory, and lists all new paths.
fn with_tree(mut host: Memory, path: &str, paths: &mut Vec<String>, dice: &mut Dice) -> Memory {
    paths.push(path.into());
    let depth = path.matches('/').count();
    let mode = if depth == 2 || (depth < 5 && dice.roll(3) == 0) {
        host.place_directory(path);
        let first = dice.roll(NAMES.len());
        for name in NAMES.iter().cycle().skip(first).take(dice.roll(5)) {
            host = with_tree(host, &format!("{path}/{name}"), paths, dice);
        }
        dice.pick(&[0o755, 0o755, 0o755, 0o700, 0o2775, 0o1777, 0o711])
    } else if dice.roll(5) == 0 {
        return host.with_link(path, &format!("{}-", dice.pick(NAMES)));
    } else {
        let pieces = (0..dice.roll(7)).map(|_| dice.pick(PIECES));
        host.place_file(path, pieces.collect::<String>());
        dice.pick(&[0o644, 0o644, 0o755, 0o4755, 0o2755, 0o600, 0o440])
    };
    let [uid, gid] = [(); 2].map(|()| dice.pick(&[0, 0, 0, 0, 1, 1005, 1006, 4321]));
    host.with_attributes(path, uid, gid, mode)
}

/// The trees, keys and accounts, without the ages of passwords.
fn state(host: &Memory) -> Vec<String> {
    let mut paths = host.snapshot();
    let parts = ["/srv", "/.ssh", "/etc/passwd", "/etc/group"];
    paths.retain(|path, _| {
        !path.starts_with("/site") && parts.iter().any(|part| path.contains(part))
    });
    let shadow = host.text("/etc/shadow").unwrap().lines();
    let passwords = shadow.map(|line| line.split(':').take(2).collect());
    paths
        .iter()
        .map(|entry| format!("{entry:?}"))
        .chain(passwords)
        .collect()
}

#[test]
fn the_three_laws_hold_for_200_random_trees_with_accounts() {
    for seed in 0..200 {
        let (dice, mut paths) = (&mut Dice(seed), Vec::new());
        let old = with_user(with_user(fresh(), "ann", 1005, dice), "bob", 1006, dice);
        let mut old = with_tree(old, "/srv/app", &mut paths, dice);
        let captured = site(&["/srv/app", "user#ann", "user#bob"], &old);
        assert!(!public(&captured).contains("hush"), "seed {seed}");

        // 1. The site changes nothing where it was captured.
        assert_eq!(apply(&captured, &mut old), [""; 0], "seed {seed}");

        // 2. It rebuilds the things on a fresh machine.
        let mut new = fresh();
        apply(&captured, &mut new);
        assert_eq!(state(&new), state(&old), "seed {seed}");

        // 3. Equal things give an equal site, with other names in another order.
        paths.extend([
            "user#ann".into(),
            "user#bob".into(),
            "file#/srv/app/".into(),
        ]);
        paths.sort_by_cached_key(|_| dice.roll(100));
        let again = without_names(site(&paths, &new));
        assert!(again == without_names(captured), "seed {seed}");
    }
}

#[test]
fn secrets_are_guessed_as_one_value_or_as_the_whole_file() {
    let notes = |text: &str| {
        let site = site(&["/srv/a"], &fresh().with_file("/srv/a", text));
        assert!(!public(&site).contains("hush"), "{text}");
        site.notes
    };
    for text in [
        "PrivateKey = /hush=",
        "\u{feff}psk=hush",
        "; Token: hush",
        "#password hush # old",
        "\"apiKey\": \"hush\",",
        "$db_pass = 'hush';",
        "list key2 \"a hush\"",
        "- pin: a #hush",
        "a=1\rsecret=hush\r",
        "pass=it's-hush",
    ] {
        assert!(!notes(text).contains("whole"), "{text}");
    }
    for text in [
        "key: |\n  hush",
        "key:\n- hush",
        "pass='a\nhush'",
        "pass=a\\\nhush",
        "key = \"\"\"\nhush\"\"\"",
        "a:$apr1$salt$hush",
        "url=ftp://a:b/hush@c",
        "{\"a\":1,\"token\":\"hush\"}",
        "//a/b /c cifs user=a,pass=hush",
        "$a['password'] = 'hush';",
    ] {
        assert!(notes(text).contains("whole"), "{text}");
    }
    for text in [
        "ssl_certificate_key /etc/a.pem;",
        "use_key=Yes",
        "password=\nuser=a",
        "# Password for the database",
        "echo $1$2$3",
        "proxy_pass http://a:80/@b;",
    ] {
        assert_eq!(notes(text), "", "{text}");
    }
}

#[test]
fn a_symlink_above_a_name_hides_no_identity_and_opens_no_file() {
    let mut host = fresh()
        .with_file("/srv/real/a", "hush")
        .with_attributes("/srv/real", 0, 0, 0o700)
        .with_link("/srv/link", "real")
        .with_link("/srv/etc", "/etc");
    let error = |words: &[&str]| answer(&names(words), &host).unwrap_err().to_string();
    assert!(error(&["/srv/etc/shadow"]).contains("user#"));
    assert!(error(&["/srv/link", "/srv/link/a"]).contains("name /srv/real/a"));
    let both = without_names(site(&["/srv", "/srv/link/a"], &host));
    assert!(both == without_names(site(&["/srv"], &host)));
    let (captured, mut new) = (site(&["/srv/link/a"], &host), fresh());
    assert_eq!(apply(&captured, &mut host), [""; 0]);
    apply(&captured, &mut new);
    assert_eq!(new.attributes("/srv/link"), Some((0, 0, 0o700)));
}

#[test]
fn an_answer_has_only_clean_paths_and_things_that_were_named() {
    let accepts = |lines: &str| {
        let answer = format!("{lines}\n[\"end\",\"{}\"]\n", lines.len() + 1);
        Site::of(answer.as_bytes(), &names(&["/srv/a", "file#/srv/b"])).is_ok()
    };
    let file = |path| format!(r#"["file","{path}","420","0","root","0","root"]"#);
    assert!(accepts(&file("/srv/a/x")));
    for path in [
        "/srv/a/../../../x",
        "/srv/a//x",
        "srv/a",
        "/srv/ab",
        "/srv/b/x",
        "/srv",
        "",
    ] {
        assert!(!accepts(&file(path)), "{path}");
    }
    for line in [
        r#"["link","/srv/a","/etc"]"#,
        r#"["package","x"]"#,
        r#"["data","?"]"#,
        "[]",
    ] {
        assert!(!accepts(&format!("{}\n{line}", file("/srv/a/x"))), "{line}");
    }
}

#[test]
fn an_answer_that_lacks_any_line_is_refused() {
    let names = names(&["/srv"]);
    let whole = answer(&names, &fresh().with_file("/srv/a", "a")).unwrap();
    assert_eq!(whole.lines().count(), 4);
    for line in whole.split_inclusive('\n') {
        let error = Site::of(whole.replace(line, "").as_bytes(), &names).err();
        assert!(error.unwrap().to_string().contains("incomplete"));
    }
}

const KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ1mRQBBl2kCnT0cOwYVXbMwNsJv3w2b0Jc0K9uJp0aa";

#[rustfmt::skip]
const NAMES: &[&str] = &[
    "a", "a.templ", "a.2.templ", "a.jet", "a.j2", ".gitignore", "_.gitignore", "a\nb", "a_b", "a\\b",
    " a: b ", "it's", "\"", "a #b", "*", "{{ x }}", "${1}", "{{", "{ Data.a }", "[a],", "1", "“ä”",
];

#[rustfmt::skip]
const PIECES: &[&str] = &[
    "\n", "\r\n", " ", "\t", "\0", "\u{feff}", "\u{85}", "ä", "'", "\"", "`", "\\", "#", "true", "010",
    "{", "}", "$", "{{", "}}", "${1}", "{{ Data.a }}", "[[ Data.a ]]", "{% if Data.a %}", "<<<<<<< a",
    "$ANSIBLE_VAULT;", "ENC[AES256_GCM,", "version https://git-lfs.github.com/spec/",
    "\npassword=hush", "\n\toption key 'hush'\n", "\n# Token: hush\r\n", "\npin=7\n", "\nkey = ",
];
