//! Help topics with examples that work, the manual page, and completions.

use std::process::Command;

use super::call::{ccm, command, ended};
use super::support::Folder;

fn said(arguments: &[&str]) -> String {
    let ended = ccm(&Folder::new(), arguments);
    assert_eq!(
        (ended.code, ended.stderr.as_str()),
        (0, ""),
        "{arguments:?}"
    );
    ended.stdout
}

/// The indented blocks of a topic, without their indentation.
fn examples(lesson: &str) -> Vec<String> {
    let mut blocks = vec![String::new()];
    for line in lesson.lines() {
        match line.strip_prefix("    ") {
            Some(code) => blocks.last_mut().unwrap().extend([code, "\n"]),
            None if !line.is_empty() => blocks.push(String::new()),
            None => {}
        }
    }
    blocks.retain(|block| !block.is_empty());
    blocks
}

#[test]
fn the_examples_of_help_manifest_are_valid() {
    let lesson = examples(&said(&["help", "manifest"]));
    let [site, hierarchy, resources, references, with_jet, jet, _] = &*lesson else {
        panic!("{} examples", lesson.len());
    };
    let list = [&**resources, references].concat();
    let list = format!("ccm:\n  resources:\n  {}", list.replace('\n', "\n  "));
    for (manifest, part) in [
        (format!("{site}{hierarchy}"), "ops@example.org"),
        (list, "${PORT:-80}"),
        (with_jet.clone(), "/home/bob/.hushlogin"),
    ] {
        let folder = Folder::new();
        folder.file("m.yaml", &manifest);
        folder.file("users.jet", jet);
        let ended = ccm(&folder, &["apply", "m.yaml", "--render"]);
        assert_eq!((ended.code, ended.stderr.as_str()), (0, ""), "{manifest}");
        assert!(ended.stdout.contains(part), "{}", ended.stdout);
    }
}

#[test]
fn the_expressions_in_the_help_have_the_results_beside_them() {
    let lesson = said(&["help", "expressions"]);
    let mut data = String::from("data:\n  port: 80\n");
    let mut wanted = Vec::new();
    for line in lesson
        .lines()
        .filter_map(|line| line.strip_prefix("    {{ "))
    {
        let (expression, comes_to) = line.split_once(" }}").unwrap();
        let key = format!("e{}", wanted.len());
        data += &format!("  {key}: '{{{{ {} }}}}'\n", expression.replace('\'', "''"));
        wanted.push((key, expression.to_owned(), comes_to.trim().to_owned()));
    }
    assert!(wanted.len() > 8);
    let folder = Folder::new();
    folder.file("d.yaml", data + "hierarchy: {order: [x]}\n");
    let ended = ccm(&folder, &["hiera", "parse", "d.yaml", "--yaml"]);
    assert_eq!(ended.code, 0, "{}", ended.stderr);
    for (key, expression, comes_to) in wanted.iter().skip(3) {
        let line = ended
            .stdout
            .lines()
            .find_map(|line| line.strip_prefix(&format!("{key}: ")))
            .unwrap();
        assert_eq!(line.trim_matches(['"', '\'']), comes_to, "{expression}");
    }
}

#[test]
fn facts_are_a_command_and_a_topic() {
    let text = said(&["help", "facts"]);
    assert!(
        text.starts_with("Usage: ccm facts ") && text.contains("facts.d"),
        "{text}"
    );
    let unknown = ccm(&Folder::new(), &["help", "nosuch"]);
    assert!(
        unknown.code == 1 && unknown.stderr.contains("nosuch"),
        "{}",
        unknown.stderr
    );
}

#[test]
fn the_schema_is_a_topic() {
    let schema = include_str!("../../docs/schemas/manifest.json");
    assert!(said(&["help", "schema"]) == schema);
}

/// The commands and flags that a usage names.
fn named(usage: &str) -> (Vec<String>, Vec<String>) {
    let items = |heading: &str| -> Vec<String> {
        let sections = usage
            .split("\n\n")
            .filter(|section| section.starts_with(heading));
        let lines = sections.flat_map(str::lines);
        let words = lines.filter_map(|line| {
            line.strip_prefix("  ")
                .filter(|line| !line.starts_with(' '))
        });
        words.map(|line| line.to_owned()).collect()
    };
    let commands = items("Commands")
        .iter()
        .filter_map(|line| line.split(' ').next().map(Into::into))
        .collect();
    let flags = items("Options");
    let long = |line: &String| {
        line.split([' ', ','])
            .find(|word| word.starts_with("--"))
            .map(Into::into)
    };
    (commands, flags.iter().filter_map(long).collect())
}

/// Collects all commands: their words and their flags.
fn tree(path: &[String], to: &mut Vec<(Vec<String>, Vec<String>)>) {
    let words: Vec<&str> = path.iter().map(String::as_str).chain(["--help"]).collect();
    let (commands, flags) = named(&said(&words));
    to.push((path.to_vec(), flags));
    for command in commands {
        tree(&[path, &[command]].concat(), to);
    }
}

#[test]
fn all_help_fits_into_80_columns() {
    let mut commands = Vec::new();
    tree(&[], &mut commands);
    let mut topics: Vec<_> = commands.iter().map(|(path, _)| path.join(" ")).collect();
    topics.extend(offered(&said(&["--completion-script-bash"]), &["help", ""]));
    assert!(topics.contains(&"manifest".into()) && topics.contains(&"uci".into()));
    let mut wide = Vec::new();
    for topic in topics.iter().filter(|topic| *topic != "schema") {
        let words: Vec<_> = ["help"]
            .into_iter()
            .chain(topic.split_whitespace())
            .collect();
        for line in said(&words).lines() {
            // A checksum or a key in an example cannot be broken.
            if line.chars().count() > 80 && line.split(' ').all(|word| word.len() < 64) {
                wide.push(format!("{topic}: {line}"));
            }
        }
    }
    assert!(wide.is_empty(), "{wide:#?}");
}

#[test]
fn examples_and_the_usual_commands_and_flags_come_first() {
    let (commands, _) = named(&said(&["--help"]));
    assert_eq!(commands[..5], ["apply", "check", "ensure", "facts", "undo"]);
    let usage = said(&["apply", "--help"]);
    assert!(usage.split("\n\n").nth(2).unwrap().starts_with("Examples:"));
    assert_eq!(named(&usage).1[..2], ["--noop", "--diff"]);
    assert!(usage.contains("\nOptions for ssh:\n  --host "), "{usage}");
}

#[test]
fn the_manual_page_has_every_command_and_every_flag() {
    let page = said(&["--help-man"]);
    let mut commands = Vec::new();
    tree(&[], &mut commands);
    assert!(commands.len() > 15, "{commands:?}");
    for (path, flags) in commands {
        if !path.is_empty() {
            assert!(
                page.contains(&format!("\n.SS ccm {}\n", path.join(" "))),
                "{path:?}"
            );
        }
        for flag in flags.iter().filter(|flag| *flag != "--help") {
            assert!(
                page.contains(&format!("\\fB{}\\fR", flag.replace('-', "\\-"))),
                "{path:?} {flag}"
            );
        }
    }
}

#[test]
fn the_page_of_commands_has_every_command_with_its_flags() {
    // With this, a space follows the name of each described flag.
    let page = include_str!("../../docs/reference/commands.md").replace("`: ", " `: ");
    let mut commands = Vec::new();
    tree(&[], &mut commands);
    // The flags of a type are its properties, which are on its own page.
    commands.retain(|(path, _)| path.len() == 1 || path.first().is_some_and(|it| it != "ensure"));
    for (path, flags) in commands {
        if flags.iter().all(|flag| flag == "--help") {
            continue;
        }
        let heading = format!("\n## ccm {}\n", path.join(" "));
        let (_, rest) = page.split_once(&heading).expect(&heading);
        let mut section = rest.split("\n## ").next().unwrap().to_owned();
        for group in page.split("\n### ").skip(1) {
            let (title, rest) = group.split_once('\n').unwrap();
            if section.contains(&format!("[{}]", title.to_lowercase())) {
                section += rest.split("\n## ").next().unwrap();
            }
        }
        for flag in flags.iter().filter(|flag| *flag != "--help") {
            assert!(
                section.split([' ', '`']).any(|word| word == flag),
                "{path:?} {flag}"
            );
        }
    }
}

/// The manual pages: file names and texts.
fn manual_pages() -> Vec<(String, String)> {
    let printed = said(&["--help-man-pages"]);
    let pages = printed.split('\u{c}').skip(1);
    let pages = pages.map(|page| page.split_once('\n').unwrap());
    pages
        .map(|(name, text)| (name.to_owned(), text.to_owned()))
        .collect()
}

#[test]
#[ignore = "needs groff"]
fn the_manual_pages_are_valid() {
    let pages = manual_pages();
    let names: Vec<&str> = pages.iter().map(|(name, _)| &**name).collect();
    assert_eq!(names, ["ccm.1", "ccm-manifest.5", "ccm-agent.8"]);
    let folder = Folder::new();
    for (name, text) in &pages {
        assert!(text.is_ascii(), "{name} must not depend on an encoding");
        let file = folder.file(name, text);
        let output = Command::new("groff")
            .args(["-ww", "-man", "-Tutf8", &file])
            .output()
            .unwrap();
        let complaints = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(
            output.status.success() && complaints.is_empty(),
            "{complaints}"
        );
    }
}

#[test]
fn a_manual_page_has_the_date_that_the_packager_names() {
    let title = |epoch: &str| {
        let mut command = command(&Folder::new(), &["--help-man"]);
        command.current_dir("/").env("SOURCE_DATE_EPOCH", epoch);
        let page = ended(command.output().unwrap()).stdout;
        page.lines().next().unwrap().to_owned()
    };
    assert!(title("1709251199").starts_with(".TH CCM 1 \"2024-02-29\" "));
    assert!(title("").starts_with(".TH CCM 1 \"20"));
}

#[test]
fn the_manual_of_manifests_has_every_type_and_every_property() {
    let pages = manual_pages();
    // Without the marks of properties that are evaluated late.
    let page = pages[1].1.replace(" *\\fR", "\\fR");
    let reference = said(&["--help-reference"]);
    let pages = reference.split('\u{c}').skip(1);
    let types = pages.filter(|page| page.contains("```\n\n| property |"));
    let mut number = 0;
    for (name, text) in types.map(|page| page.split_once(".md\n").unwrap()) {
        let (_, manual) = page.split_once(&format!("\n.SS {name}\n")).unwrap();
        let rows = text.lines().filter_map(|line| line.strip_prefix("| `"));
        for (property, _) in rows.map(|row| row.split_once('`').unwrap()) {
            assert!(
                manual.contains(&format!("\\fB{property}\\fR")),
                "{name}: {property}"
            );
            number += 1;
        }
    }
    assert!(number > 100, "{number} properties");
}

/// What bash offers after these words, of which the last is not complete.
fn offered(script: &str, line: &[&str]) -> Vec<String> {
    let words: String = line.iter().map(|word| format!(" '{word}'")).collect();
    let program = format!(
        "{script}\nCOMP_WORDS=(ccm{words})\nCOMP_CWORD={}\n_ccm\nprintf '%s\\n' \"${{COMPREPLY[@]}}\"\n",
        line.len()
    );
    let output = Command::new("bash")
        .args(["--norc", "-c", &program])
        .output()
        .unwrap();
    assert!(
        output.stderr.is_empty(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    String::from_utf8(output.stdout)
        .unwrap()
        .lines()
        .filter(|line| !line.is_empty())
        .map(Into::into)
        .collect()
}

#[test]
fn bash_offers_commands_and_flags() {
    let script = said(&["--completion-script-bash"]);
    assert_eq!(offered(&script, &["app"]), ["apply"]);
    assert_eq!(offered(&script, &["ensure", "--noop", "f"]), ["file"]);
    assert_eq!(
        offered(&script, &["ensure", "file", "/etc/x", "--mo"]),
        ["--mode"]
    );
    assert_eq!(
        offered(&script, &["ensure", "file", "--no-sy"]),
        ["--no-sync"]
    );
    assert!(offered(&script, &["apply", "--facts", ""]).is_empty());
    assert!(offered(&script, &["apply", ""]).is_empty());
}

#[test]
fn bash_offers_the_fixed_values_of_flags_and_arguments() {
    let script = said(&["--completion-script-bash"]);
    let offered = |line: &str| offered(&script, &line.split(' ').collect::<Vec<_>>());
    assert_eq!(
        offered("ensure file --noop --mode 0644 /etc/x "),
        ["present", "absent", "directory"]
    );
    assert_eq!(offered("ensure service --mode=x x st"), ["stopped"]);
    assert_eq!(offered("ensure package x --provider o"), ["opkg"]);
    assert_eq!(offered("ensure package x --provider = ap"), ["apt", "apk"]);
    assert!(offered("status ").contains(&"package".to_owned()));
    // The name of a file is not one of the states.
    assert!(offered("ensure file pre").is_empty());
}

#[test]
#[ignore = "needs zsh, fish"]
fn every_shell_accepts_its_script() {
    let folder = Folder::new();
    for (shell, check) in [("bash", "-n"), ("zsh", "-n"), ("fish", "--no-execute")] {
        let script = said(&[&format!("--completion-script-{shell}")]);
        let file = folder.file(shell, &script);
        let output = Command::new(shell).args([check, &file]).output().unwrap();
        assert!(
            output.status.success(),
            "{shell}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
    }
}

#[test]
#[ignore = "needs fish"]
fn fish_offers_commands_flags_and_fixed_values() {
    let folder = Folder::new();
    folder.file("ccm.fish", said(&["--completion-script-fish"]));
    let ask = |line: &str| {
        let program = format!("source ccm.fish; complete -C '{line}'");
        let mut fish = Command::new("fish");
        fish.args(["--private", "--no-config", "-c", &program])
            .current_dir(folder.path(""))
            .env("HOME", folder.path(""));
        let output = fish.output().unwrap();
        let problems = String::from_utf8_lossy(&output.stderr);
        assert_eq!(problems.lines().next(), None);
        String::from_utf8_lossy(&output.stdout).into_owned()
    };
    let offered = ask("ccm ensure fi");
    assert!(offered.starts_with("file\t"), "{offered}");
    assert!(ask("ccm ensure file --mo").starts_with("--mode\t"));
    // The value of a flag does not count as an argument.
    let offered = ask("ccm ensure service --alias a x st");
    assert_eq!(offered.trim_end(), "stopped");
}
