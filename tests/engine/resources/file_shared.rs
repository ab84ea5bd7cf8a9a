//! Many `into` resources in one file. In one run they work on a cached copy or an excerpt, and in a run
//! for each on the whole file: both must give the same bytes and messages.

use ccm_core::engine::Mode;
use ccm_core::host::memory::Memory;

use crate::dice::Dice;
use crate::machine::{Case, machine};

/// The outcomes and the messages of a run.
fn run(resources: &[String], mode: Mode, host: &mut Memory) -> (Vec<String>, Vec<String>) {
    let manifest = format!("ccm: {{resources: [{}]}}", resources.join(", "));
    let told = Case::new(&[("m.yaml", &manifest)]).run(mode, host);
    let mut told = told.expect(&manifest).1;
    // Only resources of one run can undo each other.
    told.notes.retain(|note| !note.contains("m.yaml:"));
    (told.lines, told.notes)
}

/// Generated files and resources. In a choice, `|` separates the alternatives.
struct Shapes {
    paths: &'static str,
    /// The start, the repeated part and the end of a file.
    file: [&'static str; 3],
    resource: &'static str,
    /// A character in any of these texts, and the choice that replaces it.
    choices: &'static [(char, &'static str)],
}

impl Shapes {
    fn choose(&self, choice: &str, dice: &mut Dice) -> String {
        let all: Vec<_> = choice.split('|').collect();
        let chosen = all[dice.roll(all.len())];
        let expand = |it: char| match self.choices.iter().find(|(name, _)| *name == it) {
            Some((_, choice)) => self.choose(choice, dice),
            None if it == '@' => dice.roll(12).to_string(),
            None => it.into(),
        };
        chosen.chars().map(expand).collect()
    }

    fn file(&self, dice: &mut Dice) -> String {
        let [start, part, end] = self.file;
        let mut file = self.choose("||||\u{feff}", dice) + &self.choose(start, dice);
        for _ in 0..dice.roll(30) {
            file += &self.choose(part, dice);
        }
        file += &self.choose(end, dice);
        match dice.roll(6) {
            0 => file.replace('\n', "\r\n"),
            1 => file.replacen('\n', "\r\n", 3),
            _ => file,
        }
    }

    fn compare(&self) {
        let (mut dice, mut changes) = (Dice(7), 0);
        let rounds = crate::rounds(100);
        for _ in 0..rounds {
            let (path, file) = (self.choose(self.paths, &mut dice), self.file(&mut dice));
            let first = dice.roll(12);
            let resource = |at| {
                let ensure = self.choose("present|present|present|absent", &mut dice);
                let own = self.choose(self.resource, &mut dice);
                let alias = (first + at) % 12;
                format!("file: {{name: {path}, alias: b{alias}, ensure: {ensure}, {own}}}")
            };
            let resources: Vec<_> = (0..10).map(resource).collect();
            let [mut together, mut singly] = [(); 2].map(|()| machine().with_file(&path, &file));
            let dry = Mode {
                noop: true,
                ..Mode::default()
            };
            for mode in [dry, Mode::default(), Mode::default()] {
                let (mut lines, mut notes) = (Vec::new(), Vec::new());
                for resource in resources.chunks(1) {
                    let told = run(resource, mode, &mut singly);
                    lines.extend(told.0);
                    notes.extend(told.1);
                }
                changes += lines.iter().filter(|it| it.ends_with(" changed")).count();
                assert_eq!(
                    (run(&resources, mode, &mut together), together.text(&path)),
                    ((lines, notes), singly.text(&path)),
                    "{file:?} {resources:#?}"
                );
            }
        }
        assert!(changes > 5 * rounds, "{changes}");
    }
}

#[test]
fn keys_of_an_ini_file() {
    let shapes = Shapes {
        paths: "/x|/x|/php.ini|/smb.conf|/a.service|/my.cnf|/config.txt|/x.sh|/sshd_config",
        file: [
            "",
            "κ=ν\n|κ=ν\n|κ = ν\n|k@=1\n|#κ=ν\n|; text\n|\n|[σ]\n|ρ\n",
            "||k=1",
        ],
        resource: "into: ini, values: {σ: {κ: ω}}|into: ini, values: {σ: {κ: ω, z: ω}}|\
                   into: ini, values: {κ: ω}|into: ini, values: {σ: τ}",
        choices: &[
            ('κ', "k@|k@|k@|a|a-b|a_b|Environment|extension|dtparam"),
            ('σ', "s|S|t|all|Peer|s@"),
            ('ν', "1|x y|A=1|B=2|gd|\"q\""),
            ('ω', "'ν'|'ν'|'ν'|['ν', 'ν']|τ"),
            ('τ', "null|{}"),
            (
                'ρ',
                "# BEGIN ccm x|# END ccm x|κ|  more|  κ=1|κ=a \\|κ=|export κ=1|κ=\"a|b\"|!i|Match a",
            ),
        ],
    };
    shapes.compare();
}

#[test]
fn members_of_a_json_file() {
    let shapes = Shapes {
        paths: "/x",
        file: ["{|{\n", "μ,|\n  μ,| μ ,", "μ}|\n  μ\n}\n"],
        resource: "into: json, values: {k@: ω}|into: json, values: {k@: ω, z: ω}",
        choices: &[
            ('μ', "\"k@\":ν|\"k@\": ν|\"\\u006b@\": ν"),
            ('ν', "1|\"},\"|[{\"k1\": 1}]|{}|{μ}|{μ, μ, μ}"),
            ('ω', "1|x|null|[1]|{}|{k@: ω}|{k@: ω}|{k@: ω, z: ω}"),
        ],
    };
    shapes.compare();
}

#[test]
fn words_of_a_line_and_of_a_variable() {
    const CHOICES: &[(char, &str)] = &[
        ('ω', "1|2|'x y'|$a|null|null|{}|[1, 2]"),
        ('π', "k@|k@=1|k@=2|a@|a@|a@ |a@\t"),
        ('λ', "π|π|π|π|π|π|π|π|k@=\"x y\"|--|#"),
        ('σ', "π|π|π|k@=\\\"x y\\\"|k@='x y'|$A|k@=$A|\\\n"),
    ];
    let line = Shapes {
        paths: "/cmdline|/cmdline.txt",
        file: ["| |# text\n", "λ ", "|λ\n|λ\nλ\n"],
        resource: "into: words, values: {k@: ω}|into: words, values: {k@: ω, a@: ω}",
        choices: CHOICES,
    };
    line.compare();
    let variable = Shapes {
        paths: "/grub|/grub|/uEnv.txt",
        file: ["A=k1\nGRUB_X=\"|GRUB_X=\"", "σ |π ", "\"|σ\"\nB=1\n"],
        resource: "into: words, variable: GRUB_X, values: {k@: ω}",
        choices: CHOICES,
    };
    variable.compare();
}

#[test]
fn blocks() {
    let shapes = Shapes {
        paths: "/hosts|/sshd_config|/ssh_config",
        file: [
            "|#!/bin/sh\n|β",
            "λ\n|λ\n|λ\n|λ\n|λ\n|λ\n|β",
            "||x|# END ccm b@",
        ],
        resource: "into: block, content: γ|into: block, content: γ, π",
        choices: &[
            ('λ', "x|y 1||# text|  z|Match User a|Match all|Host *"),
            (
                'β',
                "# BEGIN ccm b1\nλ\n# END ccm b1\n|# BEGIN ccm b2\n# END ccm b2 \n|λ\n|λ\n",
            ),
            ('γ', "x|''|\"Port @\\ny\\n\"|Match User b"),
            ('π', "position: start|after: ε|before: ε"),
            ('ε', "^x|^y|END|BEGIN|none"),
        ],
    };
    shapes.compare();
}

#[test]
fn a_later_line_of_php_hides_a_key_also_in_an_excerpt() {
    let file = "[a]\nEnvironment=A=1\n[b]\nk=1\n[c]\nk=1\n[d]\nl=1\nl=1\nEnvironment=\nl=1\nl=1\n\
                [e]\nm=1\nm=1\nm=1\n";
    let values = "{a: {Environment: A=1}}";
    let resource =
        format!("file: {{name: /php.ini, ensure: present, into: ini, values: {values}}}");
    let mut host = machine().with_file("/php.ini", file);
    let (lines, _) = run(&vec![resource; 6], Mode::default(), &mut host);
    assert_eq!(lines, ["file#/php.ini failed"; 6]);
}
