//! Completions for three shells. Each script finds its [`Position`] on the command line and offers
//! what can follow: the fixed values of a flag or an argument, flags after a dash, subcommands, and
//! files otherwise.

use super::Position;
use crate::flag::Flag;
use crate::syntax::{self, HELP, VERSION};

/// The template of a `case` branch for a command alias in bash and zsh.
const ALIAS: &str = "            ('@ALIAS@') at='@NAME@' ;;\n";
/// The template of a `case` branch for a command alias in fish.
const FISH_ALIAS: &str = "            case '@ALIAS@'\n                set at '@NAME@'\n";

/// Generates the bash script, which does not need the bash-completion package. It allows for bash
/// treating `=` as a separate word.
pub(super) fn bash(positions: &[Position]) -> String {
    const SCRIPT: &str = r#"# bash completion of ccm
_ccm_ssh_hosts() {
    sed -n 's/#.*//; s/^[[:space:]]*[Hh]ost[[:space:]]//p' ~/.ssh/config 2>/dev/null |
        tr ' \t\r' '\n\n\n' | grep -x '[[:alnum:]._-]*'
}
_ccm() {
    local at='' arguments=0 flags='' words='' word previous i
    for ((i = 1; i < COMP_CWORD; i++)); do
        word=${COMP_WORDS[i]}
        case "$at $word" in
            @COMMANDS@) at="$at $word" ;;
@ALIASES@            @VALUED@) [[ ${COMP_WORDS[i + 1]} == '=' ]] && ((i++)); ((i++)) ;;
            *' '-*) ;;
            *) ((arguments++)) ;;
        esac
    done
    word=${COMP_WORDS[COMP_CWORD]}
    previous=${COMP_WORDS[COMP_CWORD - 1]}
    [[ $previous == '=' ]] && previous=${COMP_WORDS[COMP_CWORD - 2]}
    [[ $word == '=' ]] && word=''
    case $at in
@POSITIONS@    esac
    case "$at $arguments" in
@ARGUMENTS@        *) ;;
    esac
    case "$at $previous" in
@VALUES@        *' --host') COMPREPLY=($(compgen -W "$(_ccm_ssh_hosts)" -A hostname -- "$word")); return ;;
        @VALUED@) return ;;
        *) [[ $word == -* ]] && words=$flags ;;
    esac
    COMPREPLY=($(compgen -W "$words" -- "$word"))
}
complete -o default -F _ccm ccm
"#;
    let case = |pattern: &str, words: &[&str]| {
        format!("        '{pattern}') words='{}' ;;\n", words.join(" "))
    };
    let mut all = String::new();
    for position in positions {
        let flags: Vec<String> = position.flags.iter().copied().flat_map(spellings).collect();
        let words: Vec<&str> = commands(position).iter().map(|(name, _)| *name).collect();
        all += &format!(
            "        '{}') flags='{}' words='{}' ;;\n",
            position.path,
            flags.join(" "),
            words.join(" ")
        );
    }
    fill(
        SCRIPT,
        &[
            ("COMMANDS", known(positions, "|")),
            ("ALIASES", aliases(positions, ALIAS)),
            ("POSITIONS", all),
            ("ARGUMENTS", argument_values(positions, case)),
            ("VALUES", flag_values(positions, case)),
            ("VALUED", valued(positions, "*' ", "|")),
        ],
    )
}

/// Generates the zsh script, to be installed as `_ccm` in `fpath`.
pub(super) fn zsh(positions: &[Position]) -> String {
    const SCRIPT: &str = r#"#compdef ccm
_ccm() {
    local at='' word previous=$words[CURRENT-1]
    local -a flags commands values
    local -i i arguments=0
    for ((i = 2; i < CURRENT; i++)); do
        word=$words[i]
        case "$at $word" in
            (@COMMANDS@) at="$at $word" ;;
@ALIASES@            (@VALUED@) ((i++)) ;;
            (*' '-*) ;;
            (*) ((arguments++)) ;;
        esac
    done
    case $at in
@POSITIONS@    esac
    case "$at $arguments" in
@ARGUMENTS@        (*) ;;
    esac
    compset -P 1 '--*=' && previous=${IPREFIX%=}
    case "$at $previous" in
@VALUES@        (*' --host') compset -P '*@'; _ssh_hosts; return ;;
        (@VALUED@) _files; return ;;
        (*) ;;
    esac
    if [[ $PREFIX == -* ]]; then
        _describe -o flag flags
    elif (( $#values )); then
        compadd -a values
    elif (( $#commands )); then
        _describe command commands
    else
        _files
    fi
}
if [[ $funcstack[1] == _ccm ]]; then
    _ccm "$@"
else
    compdef _ccm ccm
fi
"#;
    let case = |pattern: &str, words: &[&str]| {
        format!("        ('{pattern}') values=({}) ;;\n", words.join(" "))
    };
    let described = |name: &str, about: &str| {
        format!("\n                {}", quoted(&format!("{name}:{about}")))
    };
    let mut all = String::new();
    for position in positions {
        all += &format!("        ('{}')\n            flags=(", position.path);
        for flag in &position.flags {
            for spelling in spellings(flag) {
                all += &described(&spelling, flag.description);
            }
        }
        all += ")\n            commands=(";
        for (name, about) in commands(position) {
            all += &described(name, about);
        }
        all += ") ;;\n";
    }
    fill(
        SCRIPT,
        &[
            ("COMMANDS", known(positions, "|")),
            ("ALIASES", aliases(positions, ALIAS)),
            ("POSITIONS", all),
            ("ARGUMENTS", argument_values(positions, case)),
            ("VALUES", flag_values(positions, case)),
            ("VALUED", valued(positions, "*' ", "|")),
        ],
    )
}

/// Generates the fish script.
pub(super) fn fish(positions: &[Position]) -> String {
    const SCRIPT: &str = r#"# fish completion of ccm
function __ccm_at
    set -l at ''
    set -l arguments 0
    set -l is_value no
    for word in (commandline -opc)[2..-1]
        if test $is_value = yes
            set is_value no
            continue
        end
        switch "$at $word"
            case @COMMANDS@
                set at "$at $word"
@ALIASES@            case @VALUED@
                set is_value yes
            case '* -*'
            case '*'
                set arguments (math $arguments + 1)
        end
    end
    test "$at" = "$argv[1]"; or return 1
    test (count $argv) = 1; or test $argv[2] = $arguments
end
"#;
    let mut script = fill(
        SCRIPT,
        &[
            ("COMMANDS", known(positions, " ")),
            ("ALIASES", aliases(positions, FISH_ALIAS)),
            // Keep the `*` inside the quotes, or fish would expand it as a glob.
            ("VALUED", valued(positions, "'* ", " ")),
        ],
    );
    for position in positions {
        let at = format!("complete -c ccm -n '__ccm_at \"{}\"'", position.path);
        for (name, about) in commands(position) {
            script += &format!("{at} -f -a {name} -d {}\n", quoted(about));
        }
        if let Some((number, words)) = &position.choice {
            script += &format!(
                "complete -c ccm -n '__ccm_at \"{}\" {number}' -f -a '{}'\n",
                position.path,
                words.join(" ")
            );
        }
        for flag in &position.flags {
            let short = flag
                .short
                .map_or_else(String::new, |letter| format!(" -s {letter}"));
            let values = position.values.iter().find(|(name, _)| *name == flag.long);
            let value = match (syntax::value(flag), values) {
                (None, _) => String::new(),
                (Some(_), None) if flag.long == "--host" => {
                    " -x -a '(__fish_complete_user_at_hosts)'".to_owned()
                }
                (Some(_), None) => " -r".to_owned(),
                (Some(_), Some((_, words))) => format!(" -x -a '{}'", words.join(" ")),
            };
            script += &format!(
                "{at}{short} -l {}{value} -d {}\n",
                flag.long.trim_start_matches('-'),
                quoted(flag.description)
            );
        }
    }
    script
}

/// Replaces each `@NAME@` placeholder in a script with the part of that name.
fn fill(script: &str, parts: &[(&str, String)]) -> String {
    parts
        .iter()
        .fold(script.to_owned(), |script, (name, part)| {
            script.replace(&format!("@{name}@"), part)
        })
}

/// Generates a `case` branch for each argument with fixed values. It matches the command path and
/// the argument's index.
fn argument_values(positions: &[Position], case: impl Fn(&str, &[&str]) -> String) -> String {
    let cases = positions.iter().flat_map(|position| {
        let choice = position.choice.iter();
        choice.map(|(number, words)| case(&format!("{} {number}", position.path), words))
    });
    cases.collect()
}

/// Generates a `case` branch for each flag with fixed values. It matches the command path and the
/// flag.
fn flag_values(positions: &[Position], case: impl Fn(&str, &[&str]) -> String) -> String {
    let cases = positions.iter().flat_map(|position| {
        let values = position.values.iter();
        values.map(|(flag, words)| case(&format!("{} {flag}", position.path), words))
    });
    cases.collect()
}

/// Returns all subcommand paths as shell patterns: `' apply'|' ensure'|' ensure file'`.
fn known(positions: &[Position], between: &str) -> String {
    let paths = positions.iter().map(|position| &position.path);
    let paths = paths.filter(|path| !path.is_empty());
    let patterns: Vec<String> = paths.map(|path| format!("'{path}'")).collect();
    patterns.join(between)
}

/// Generates a `case` branch that maps each alias to its command's path.
fn aliases(positions: &[Position], case: &str) -> String {
    let mut cases = String::new();
    for Position { path, command, .. } in positions {
        for (alias, name) in syntax::aliases(command) {
            let (alias, name) = (format!("{path} {alias}"), format!("{path} {name}"));
            cases += &fill(case, &[("ALIAS", alias), ("NAME", name)]);
        }
    }
    cases
}

/// Returns the subcommands that can follow `position`, with their descriptions. The top level also
/// offers `help` and `version`.
fn commands(position: &Position) -> Vec<(&'static str, &'static str)> {
    let commands = syntax::commands(position.command);
    let mut commands: Vec<_> = commands.map(|it| (it.name, it.description)).collect();
    if position.path.is_empty() {
        commands.extend([("help", HELP.description), ("version", VERSION.description)]);
    }
    commands
}

/// The flags that take a value, as patterns: `*' --facts'|*' -D'`. A flag that takes none in
/// another command comes with its commands: `' undo --watch'`.
fn valued(positions: &[Position], any_command: &str, between: &str) -> String {
    let spelled = |position: &Position, has_value: bool| -> Vec<String> {
        let flags = position.flags.iter().copied();
        let flags = flags.filter(|flag| syntax::value(flag).is_some() == has_value);
        flags.flat_map(spellings).collect()
    };
    let (mut switches, mut patterns) = (Vec::new(), Vec::new());
    for position in positions {
        switches.append(&mut spelled(position, false));
    }
    for position in positions {
        for flag in spelled(position, true) {
            patterns.push(if switches.contains(&flag) {
                format!("'{} {flag}'", position.path)
            } else {
                format!("{any_command}{flag}'")
            });
        }
    }
    patterns.sort_unstable();
    patterns.dedup();
    patterns.join(between)
}

fn spellings(flag: &Flag) -> Vec<String> {
    let short = flag.short.map(|letter| format!("-{letter}"));
    short.into_iter().chain([flag.long.to_owned()]).collect()
}

/// Wraps text in single quotes. Embedded quotes, the only special character there in all three
/// shells, become typographic apostrophes.
fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', "’"))
}
