//! The quotes of `into: ini`. In tests/cases/into, the real programs judge them.

use super::file_values::{after, resource};
use super::{Memory, failure};

/// Checks rows of an old value (or a commented default), a value, and its spelling in the file.
#[track_caller]
fn spelled(path: &str, (section, key): (&str, &str), rows: &[(&str, &str, &str)]) {
    let header = match section {
        "" => String::new(),
        name => format!("[{name}]\n"),
    };
    for (old, value, wanted) in rows {
        let values = format!("{{{section:?}: {{{key}: {value:?}}}}}, template: false");
        let (before, kept) = match old.strip_prefix('#') {
            Some(default) => (format!("{header}#{key}={default}\n"), true),
            None => (format!("{header}{key}={old}\n"), false),
        };
        let new = after(path, &resource(path, "ini", &values), before.as_bytes());
        let start = if kept { &before } else { &header };
        let wanted = format!("{start}{key}={wanted}\n");
        assert_eq!(String::from_utf8(new).unwrap(), wanted, "{old} to {value}");
    }
}

#[test]
fn the_shell_gets_quotes_where_it_would_misread_a_text() {
    let rows = [
        ("x", "a,b=*", "a,b=*"),
        ("x", "a b", "\"a b\""),
        ("a b", "a b", "\"a b\""),
        ("a #b", "a #b", "\"a #b\""),
        ("pa$word", "pa$word", "'pa$word'"),
        ("x", "$(id)", "'$(id)'"),
        ("x", "it's $5", r#""it's \$5""#),
        ("x", "--a=\"b c\"", "'--a=\"b c\"'"),
        ("'x' # why", "y", "'y' # why"),
        ("\"x\"", "", "\"\""),
        ("#\"x\"", "y", "\"y\""),
    ];
    spelled("/etc/default/a", ("", "A"), &rows);
    spelled("/etc/conf.d/a", ("", "a"), &rows);
    spelled("/usr/lib/os-release", ("", "A"), &rows);
}

#[test]
fn shell_code_that_works_without_more_quotes_stays() {
    let rows = [
        ("x", "\"$A b\"", "\"$A b\""),
        ("x", r"'it'\''s'", r"'it'\''s'"),
        ("x", "\"$(a \"b c\")\"", "\"$(a \"b c\")\""),
        ("\"x\"", "/opt:$PATH", "/opt:$PATH"),
        ("x", "${b:-c d}", "${b:-c d}"),
        ("x", "$A-$B", "$A-$B"),
        ("x", "$A$B.$C", "$A$B.$C"),
        ("x", "a-$B", "a-$B"),
        ("x", "~/a", "~/a"),
        ("`a`", "`b c`", "`b c`"),
        ("()", "(a b)", "(a b)"),
        ("-j$(nproc)", "-j$(nproc)", "-j$(nproc)"),
        (r"a\ b", r"a\ b", r"a\ b"),
        ("5 # why", "5 # why", "5 # why"),
    ];
    spelled("/etc/default/a", ("", "A"), &rows);
}

#[test]
fn php_keeps_its_expressions_and_keywords() {
    let rows = [
        ("x", "a b", "a b"),
        ("x", "a=b", "\"a=b\""),
        ("x", "AB&CD", "\"AB&CD\""),
        ("a$$", "a$$", "a$$"),
        ("x", "turn on", "\"turn on\""),
        ("\"x\"", "Off", "Off"),
        ("\"x\"", "E_ALL & ~(E_A | 8)", "E_ALL & ~(E_A | 8)"),
        ("x", "${HOME}/a", "${HOME}/a"),
        ("x", "PHP_BINDIR \"/a\"", "PHP_BINDIR \"/a\""),
    ];
    spelled("/etc/php.ini", ("PHP", "a"), &rows);
    spelled("/etc/php-fpm.d/www.conf", ("www", "a"), &rows);
    let none = [("None", "None", "\"None\"")];
    spelled("/etc/php.ini", ("", "session.cookie_samesite"), &none);
    let command = [("x", "php a --b=c", "php a --b=c")];
    spelled("/etc/supervisord.d/php.ini", ("a", "command"), &command);
}

#[test]
fn postgres_gets_single_quotes() {
    let rows = [
        ("1", "128MB", "128MB"),
        ("x", "Europe/Rome", "Europe/Rome"),
        ("x", "*", "'*'"),
        ("x", "a.crt", "'a.crt'"),
        ("x", "", "''"),
        ("'x' # why", r"a' # \b", r"'a'' # \\b' # why"),
        ("x", "'a b'", "'a b'"),
        ("x", "'%m [%p] '", "'%m [%p] '"),
    ];
    spelled("/data/postgresql.conf", ("", "a"), &rows);
}

#[test]
fn systemd_gets_quotes_around_one_variable() {
    let rows = [
        ("A=1", "A=-x -y", "\"A=-x -y\""),
        ("\"A=-Dx=1 -Dy=2\"", "A=-Dx=2 -Dy=2", "\"A=-Dx=2 -Dy=2\""),
        ("A=1", "A={\"b\":1}", r#""A={\"b\":1}""#),
        ("A=1", r"A=\d", r#""A=\\d""#),
        ("A=1", "A=1 B=2", "A=1 B=2"),
        ("A=1", "A=\"1 2\"", "A=\"1 2\""),
    ];
    spelled("/a.service", ("Service", "Environment"), &rows);
    let command = [("\"/a b\"", "/c d", "/c d")];
    spelled("/a.service", ("Service", "ExecStart"), &command);
}

#[test]
fn network_manager_gets_escapes() {
    let rows = [
        ("x", r"a\b", r"a\\b"),
        ("x", r"a\tb", r"a\\tb"),
        ("x", r"a\\b", r"a\\b"),
        ("\"x\"", "a \"b", "a \"b"),
    ];
    spelled("/a.nmconnection", ("wifi-security", "psk"), &rows);
}

#[test]
fn other_files_get_the_quotes_that_they_had() {
    let rows = [
        ("x", "a b", "a b"),
        ("\"x\"", "a b", "\"a b\""),
        ("#'x'", "a", "'a'"),
        ("\"x\"", "true", "true"),
        ("\"x\"", "'a'", "'a'"),
        ("\"x\"", "a \"b\"", "a \"b\""),
    ];
    spelled("/a.conf", ("s", "a"), &rows);
    spelled("/a.conf", ("", "A"), &[("\"\"", "a $b", r#""a \$b""#)]);
}

#[test]
fn text_that_replaces_a_string_of_toml_stays_a_string() {
    let rows = [
        ("\"0\"", "10010", "\"10010\""),
        ("'no'", "true", "'true'"),
        ("#\"0\"", "-1", "\"-1\""),
        ("0", "10010", "10010"),
        ("#0", "10010", "10010"),
    ];
    for path in ["/etc/a.toml", "/etc/crio/crio.conf.d/a.conf"] {
        spelled(path, ("s", "a"), &rows);
    }
}

#[test]
fn a_name_of_toml_that_has_lost_its_quotes_is_refused() {
    for (old, values) in [
        ("\"a.b\" = 1\n", "{a.b: 2}"),
        ("[p.\"a.b\"]\n", "{p.a.b.c: {d: 2}}"),
    ] {
        let mut host = Memory::new().with_file("/a.toml", old);
        let error = failure(&resource("/a.toml", "ini", values), &mut host);
        assert!(error.contains("differs only by its quotes"), "{error}");
    }
}

#[test]
fn systemd_gets_a_percent_sign_before_a_digit_doubled() {
    let rows = [
        ("A=b%40c", "A=b%40c", "A=b%%40c"),
        ("A=x", "A=%i%%40%%%20", "A=%i%%40%%%%20"),
        ("A=x", "A=b %2", "\"A=b %%2\""),
    ];
    spelled("/etc/a.service", ("Service", "Environment"), &rows);
}

#[test]
fn git_keeps_a_comment_after_a_quoted_value() {
    let rows = [("x", "\"a b\" ; why", "\"a b\" ; why")];
    spelled("/etc/gitconfig", ("s", "a"), &rows);
}

#[test]
fn a_variable_of_pam_cannot_extend_itself() {
    for values in [
        "{PATH: '/opt:${PATH}'}",
        "{PATH: ['\"$PATH\"']}",
        "{export PATH: $PATH}",
        "{PATH: \"'$PATH:/opt'\"}",
    ] {
        let values = format!("{values}, template: false");
        let mut host = Memory::new().with_file("/etc/environment", "");
        let error = failure(&resource("/etc/environment", "ini", &values), &mut host);
        assert!(error.contains("has its own name"), "{error}");
    }
    spelled(
        "/etc/environment",
        ("", "A"),
        &[("x", "$A_B", "$A_B"), ("x", "'a$A'", "'a$A'")],
    );
}
