//! Finds the pid file and the name of the process in an init script.
//!
//! Only simple assignments and `$NAME` are understood. That is enough for the scripts of BusyBox
//! systems, which set a few variables and call `start-stop-daemon`.

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::error::Result;
use crate::text::{path, words};
use crate::value::NameMap;

/// What an init script reveals about the process of its service.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Script {
    /// Pid files, in the order of the script.
    pub(super) pid_files: Vec<String>,
    /// Possible names of the process. The first is the service name.
    pub(super) processes: Vec<String>,
    /// The process that the script's `status` checks, if it checks exactly one.
    pub(super) status: Option<Status>,
    /// Whether the script supports `status`. Scripts that do not may print their usage instead, or
    /// even start something.
    pub(super) knows_status: bool,
    /// Whether that is only inferred, since the script has no branch for `status`.
    pub(super) is_status_guessed: bool,
    /// The programs, or their paths, after a word such as `--exec` or `killall`.
    pub(super) programs: Vec<String>,
    /// All words outside of comments, each between spaces.
    words: String,
    variables: Variables,
}

/// The arguments of `status_of_proc` in an init script of Debian.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Status {
    pub(super) pid_file: String,
    pub(super) program: String,
}

/// The words that precede the name of the program.
const BEFORE_PROGRAM: [&str; 10] = [
    "-x",
    "--exec",
    "-a",
    "--startas",
    "-n",
    "--name",
    "killall",
    "pkill",
    "pidof",
    "service_start",
];
/// Options that may stand between `killall` and the name.
const KILL_OPTIONS: [&str; 4] = ["-q", "-9", "-KILL", "-TERM"];
/// Words that indicate that a script starts or kills a background process.
const ABOUT_DAEMONS: &str = "& start-stop-daemon service_start kill killall killproc pkill pidof";
/// Programs that run scripts. Their name does not identify a service.
const RUNNERS: [&str; 4] = ["sh", "ash", "bash", "env"];

impl Script {
    /// Parses a script. `sourced` returns the text of a file that the script reads its settings
    /// from.
    pub(super) fn read(
        text: &str,
        service: &str,
        sourced: &dyn Fn(&str) -> Result<String>,
    ) -> Result<Self> {
        let mut variables = Variables::default();
        let mut statuses = Vec::new();
        let mut pid_files = Vec::new();
        let mut processes = Vec::from([service.to_string()]);
        let (mut all_words, mut programs) = (String::from(" "), Vec::new());
        for line in text
            .lines()
            .filter(|line| !line.trim_start().starts_with('#'))
        {
            assign(line, &mut variables);
            let separates = |letter: char| letter.is_whitespace() || "\"'=;()`>".contains(letter);
            // Only the last part of a program's path is compared.
            let words: Vec<String> = line
                .replace("$(basename ", "")
                .split(separates)
                .filter(|word| !word.is_empty())
                .map(|word| expand(word, &variables))
                .collect();
            let is_pid_file = |word: &&String| word.starts_with('/') && word.ends_with("pid");
            pid_files.extend(words.iter().filter(is_pid_file).cloned());
            all_words.extend(words.iter().flat_map(|word| [word, " "]));
            statuses.extend(status(&words));
            // A job may end a helper in this way, so the name is not among the `programs`.
            for call in words.windows(3) {
                let name = path::name(&call[2]);
                if call[0] == "killall"
                    && KILL_OPTIONS.contains(&&*call[1])
                    && !name.starts_with(['-', '$'])
                    && !processes.iter().any(|known| known == name)
                {
                    processes.push(name.into());
                }
            }
            for pair in words.windows(2) {
                if pair[0] == "." && pair[1].starts_with("/etc/") {
                    let settings = sourced(&pair[1])?;
                    settings
                        .lines()
                        .for_each(|line| assign(line, &mut variables));
                }
                let program = pair[1].rsplit('/').next().unwrap_or_default();
                let is_program = BEFORE_PROGRAM.contains(&&*pair[0])
                    && !program.is_empty()
                    && !program.starts_with(['-', '$'])
                    && !RUNNERS.contains(&program);
                // Ignore options in `test` commands, where `-x`, `-a` and `-n` are operators.
                let is_test = || words.iter().any(|word| word == "[" || word == "test");
                if is_program && !(pair[0].starts_with('-') && is_test()) {
                    programs.push(pair[1].clone());
                }
                if is_program && !processes.iter().any(|known| known == program) {
                    processes.push(program.to_string());
                }
            }
        }
        let only = match &*statuses {
            [only] => only.clone(),
            _ => None,
        };
        let has_branch = has_status_branch(text);
        let is_status_guessed = !has_branch
            && (lists_status(text) || (pid_files.is_empty() && forwards_status(text, &variables)))
            && (has_status_function(text) || !forwards_in_background(text, &variables));
        Ok(Self {
            knows_status: has_branch || is_status_guessed,
            is_status_guessed,
            pid_files,
            processes,
            status: only,
            programs,
            words: all_words,
            variables,
        })
    }

    /// Whether the script contains this word or sequence of words.
    pub(super) fn has(&self, words: &str) -> bool {
        self.words.contains(&[" ", words, " "].concat())
    }

    /// Whether the script contains the path of a program with this name.
    pub(super) fn has_program(&self, name: &str) -> bool {
        let is_data = |word: &str| {
            ["/etc/", "/run/", "/var/", "/dev/"]
                .iter()
                .any(|top| word.starts_with(top))
        };
        let mut paths = self.words.split(' ').filter(|word| word.starts_with('/'));
        paths.any(|word| path::name(word) == name && !is_data(word))
    }

    /// The last value that the script assigns to the variable `name`.
    pub(super) fn value(&self, name: &str) -> Option<&str> {
        self.variables.get(name).map(String::as_str)
    }

    /// Whether the script leaves a process running.
    pub(super) fn has_daemon(&self) -> bool {
        !self.pid_files.is_empty() || ABOUT_DAEMONS.split(' ').any(|word| self.has(word))
    }

    /// Whether the script leaves a process running, and says how to find it.
    pub(super) fn names_daemon(&self) -> bool {
        !self.pid_files.is_empty() || (!self.programs.is_empty() && self.has_daemon())
    }
}

/// Whether `status` is an action of a script, and not only the name of a variable or a function.
fn has_status_branch(text: &str) -> bool {
    const COMPARISONS: [&str; 7] = [
        "= status",
        "= \"status\"",
        "= 'status'",
        "= xstatus",
        "= \"xstatus\"",
        "[ status =",
        "[ \"status\" =",
    ];
    // A Debian script may delegate all actions to `init-d-script`.
    text.contains("init-d-script")
        || has_label(text, "status")
        || has_code(text, &["status_of_proc", "stat*)", "status|\\"])
        || has_code(text, &COMPARISONS)
}

/// Whether `status` is in the usage of a script, or is a function that its action may call.
fn lists_status(text: &str) -> bool {
    let is_in_usage = has_code(text, &["|status", "status|"]);
    let has_function = has_status_function(text);
    if has_label(text, "start") {
        // Outside the default branch, `$1` is more likely the argument of a function.
        return (is_in_usage && passes_action_on(text))
            || (has_function && default_branches(text).any(passes_action_on));
    }
    is_in_usage || has_function
}

fn has_status_function(text: &str) -> bool {
    has_code(text, &["status()", "status ()"])
}

/// Whether a script seems to leave `status` to another program. Even a comment counts, so a pid
/// file is the better evidence. A doubt means no, since a question runs the script.
fn forwards_status(text: &str, variables: &Variables) -> bool {
    let lowercase = text.to_ascii_lowercase();
    let calls_status =
        |command: &str| words::split(command).is_ok_and(|all| all.iter().any(|it| it == "status"));
    let is_named = || mentions(&lowercase).next().is_some();
    if has_label(text, "start") {
        default_branches(text)
            .any(|branch| (passes_action_on(branch) && is_named()) || acts(branch, calls_status))
    } else if lowercase.contains("start") && lowercase.contains("stop") {
        passes_action_on(text) && is_named()
    } else {
        // With so little evidence, "the status" and "status LED" must not count.
        let is_action = |(before, after)| {
            !["a", "its", "the"].contains(&before)
                && ["", "and", "is", "or", "too"].contains(&after)
        };
        mentions(&lowercase).any(is_action) && is_wrapper(text, variables)
    }
}

/// The words before and after each `status` that is not an exit status, or part of a variable, an
/// option or a path. Punctuation counts as an empty word.
fn mentions(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let is_part = |letter: char| letter.is_ascii_alphanumeric() || "_-$=".contains(letter);
    text.match_indices("status").filter_map(move |(at, word)| {
        let (before, after) = (&text[..at], &text[at + word.len()..]);
        let is_in_list = before.ends_with("stop/") || before.ends_with("start/");
        let is_word = !before.ends_with(is_part)
            && !before.ends_with("${")
            && (!before.ends_with(['/', '.']) || is_in_list)
            && !after.starts_with(is_part);
        let before = before
            .trim_end_matches(' ')
            .rsplit(|letter| !is_part(letter))
            .next()?;
        let after = after
            .trim_start_matches(' ')
            .split(|letter| !is_part(letter))
            .next()?;
        (is_word && !["exit", "local", "return"].contains(&before)).then_some((before, after))
    })
}

/// Whether a script does nothing but hand its action to a program.
fn is_wrapper(text: &str, variables: &Variables) -> bool {
    const HARMLESS: [&str; 8] = [".", "cd", "exit", "export", "set", "ulimit", "umask", "}"];
    let is_harmless = |command: &str| {
        let is_assignment =
            |word: &&String| word.split_once('=').is_some_and(|(name, _)| is_name(name));
        let all = words::split(command).unwrap_or_default();
        let program = all.iter().find(|word| !is_assignment(word));
        program.is_none_or(|program| HARMLESS.contains(&&**program))
    };
    let forwards = |command: &str| has_action(command, variables);
    acts(text, |command| forwards(command) && !is_harmless(command))
        && !acts(text, |command| !forwards(command) && !is_harmless(command))
}

/// Whether an argument of a command is the script's action.
fn has_action(command: &str, variables: &Variables) -> bool {
    let is_action =
        |word: &String| ["$@", "$*", "$1"].contains(&&**word) || word.starts_with("${1");
    words::split(&expand(command, variables)).is_ok_and(|all| all.iter().skip(1).any(is_action))
}

/// Whether an unknown action reaches a command in the background. That gives no answer, and each
/// question would leave a process.
fn forwards_in_background(text: &str, variables: &Variables) -> bool {
    let detaches = |code: &str| {
        let commands = words::commands(code);
        commands
            .split_inclusive(|command| !command.is_piped)
            .any(|pipeline| {
                pipeline.iter().any(|command| command.is_background)
                    && pipeline
                        .iter()
                        .any(|command| has_action(command.text.trim_end_matches(')'), variables))
            })
    };
    if has_label(text, "start") {
        default_branches(text).any(detaches)
    } else {
        detaches(text)
    }
}

fn has_code(text: &str, parts: &[&str]) -> bool {
    code(text).any(|line| parts.iter().any(|part| line.contains(part)))
}

/// The lines that are not comments.
fn code(text: &str) -> impl Iterator<Item = &str> {
    (text.lines()).filter(|line| !line.trim_start().starts_with('#'))
}

fn has_label(text: &str, action: &str) -> bool {
    code(text).flat_map(labels).any(|label| label == action)
}

fn default_branches(text: &str) -> impl Iterator<Item = &str> {
    (text.split("*)").skip(1)).filter_map(|rest| rest.split(";;").next()?.split("esac").next())
}

/// Whether a command gets the script's action, as in `exec ctl "$@"`, or is that action.
fn passes_action_on(code: &str) -> bool {
    acts(code, |command| {
        let variable = command.trim_matches('"').strip_prefix('$');
        let mut actions = ["$@", "$*", "$1", "${1"].into_iter();
        variable.is_some_and(is_name) || actions.any(|action| command.contains(action))
    })
}

/// Whether the code has a command that passes `test`. Comparisons and messages do not count.
fn acts(code: &str, test: impl Fn(&str) -> bool) -> bool {
    let is_other = |program: &str| {
        let known = [
            "[", "[[", "case", "die", "echo", "log", "logger", "printf", "test",
        ];
        let is_message = program.starts_with("log_")
            || program.starts_with("print")
            || program.contains("usage");
        known.contains(&path::name(program)) || (is_message && !program.contains('/'))
    };
    let code = words::without_labels(code);
    words::commands(&code).iter().any(|command| {
        // What follows `name()` is the body of a function.
        let body = command.bare.find("()").map_or(0, |at| at + 2);
        let text = command.text[body..].trim_start();
        let is_syntax =
            |word: &&str| ["!", ">&2", "elif", "else", "if", "then", "{"].contains(word);
        let program = text.split_whitespace().find(|word| !is_syntax(word));
        test(text) && program.is_some_and(|program| !is_other(program))
    })
}

/// The labels of `case` in a line, as in `start | "stop") …`.
fn labels(line: &str) -> impl Iterator<Item = &str> {
    let branches = line.split(";;").flat_map(|part| part.split(" in "));
    let patterns = branches.filter_map(|branch| Some(branch.split_once(')')?.0));
    // `name()` begins a function.
    let patterns = patterns.filter(|pattern| !pattern.ends_with('('));
    let labels = patterns.flat_map(|pattern| pattern.split('|'));
    labels.map(|label| label.trim_matches([' ', '\t', '(', '"', '\'', '*']))
}

type Variables = NameMap<String>;

fn assign(line: &str, variables: &mut Variables) {
    if let Some((name, value)) = line.trim_start().split_once('=')
        && is_name(name)
    {
        let value = expand(first_word(value), variables);
        variables.insert(name.into(), value);
    }
}

/// The arguments of `status_of_proc` in a line. `None` if the line has no such call, and
/// `Some(None)` if the arguments are not understood.
fn status(words: &[String]) -> Option<Option<Status>> {
    let at = words.iter().position(|word| word == "status_of_proc")?;
    let [option, pid_file, program, ..] = words.get(at + 1..)? else {
        return Some(None);
    };
    let is_path = |word: &String| word.starts_with('/') && !word.contains('$');
    let is_clear = option == "-p" && is_path(pid_file) && is_path(program);
    Some(is_clear.then(|| Status {
        pid_file: pid_file.clone(),
        program: program.clone(),
    }))
}

fn is_name(name: &str) -> bool {
    let is_letter = |letter: u8| letter == b'_' || letter.is_ascii_alphanumeric();
    !name.is_empty() && name.bytes().all(is_letter)
}

/// The value of an assignment, without its quotes and what follows it.
fn first_word(value: &str) -> &str {
    match value.chars().next() {
        Some(quote @ ('"' | '\'')) => value[1..].split(quote).next(),
        _ => value.split([' ', '\t', ';']).next(),
    }
    .unwrap_or_default()
}

/// Replaces `$NAME` and `${NAME}` where the variable is known.
fn expand(word: &str, variables: &Variables) -> String {
    let mut pieces = word.split('$');
    let mut expanded = pieces.next().unwrap_or_default().to_string();
    for piece in pieces {
        let braced = piece
            .strip_prefix('{')
            .and_then(|rest| rest.split_once('}'));
        let end = piece.find(|letter: char| letter != '_' && !letter.is_ascii_alphanumeric());
        let (name, rest) = braced.unwrap_or(piece.split_at(end.unwrap_or(piece.len())));
        match variables.get(name) {
            Some(value) => expanded.extend([value, rest]),
            None => expanded.extend(["$", piece]),
        }
    }
    expanded
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_asked(text: &str) -> bool {
        let script = Script::read(text, "web", &|_| Ok(String::new()));
        script.unwrap().knows_status
    }

    #[test]
    fn a_script_names_its_pid_file_and_its_process() {
        let text = r#"#!/bin/sh
DAEMON="crond"
PIDFILE="/var/run/${DAEMON}.pid"
start-stop-daemon -S -q -b -p "$PIDFILE" -x "/usr/sbin/$DAEMON" -- -f
"#;
        let script = Script::read(text, "dcron", &|_| Ok(String::new())).unwrap();
        assert_eq!(script.pid_files[0], "/var/run/crond.pid");
        assert_eq!(script.processes, ["dcron", "crond"]);
    }

    #[test]
    fn a_process_is_named_after_an_option_of_killall() {
        let text = "PROG=/sbin/syslogd\nkillall -q $(basename ${PROG})\n";
        let script = Script::read(text, "syslog", &|_| Ok(String::new())).unwrap();
        assert_eq!(script.processes, ["syslog", "syslogd"]);
        assert!(!script.names_daemon());
    }

    #[test]
    fn only_an_action_counts_as_status() {
        for (text, knows) in [
            ("start) up ;;\n\tstatus)\n", true),
            ("start|stop|'status') \"$1\" ;;", true),
            ("case $1 in status | check) ask ;; start) up ;; esac", true),
            ("status () { ask; }\n\"$1\"", true),
            ("echo 'usage: start|status'\nexec ctl $1", true),
            ("status() { ask; }\nstart) up ;;\n*) status ;;", true),
            (
                "echo 'start|status'\nstart) up ;;\n*) exec ctl \"$@\" ;;",
                true,
            ),
            ("echo 'start|status'\nstart) up ;;\n*) exec ctl $1 ;;", true),
            (
                "status() { echo \"$@\"; }\nstart) up ;;\n*) echo no $1 ;;",
                false,
            ),
            (
                "echo 'start|status'\nstart) up ;;\nesac\n/opt/ctl \"$1\"",
                true,
            ),
            ("status() { :; }\nstart) up ;;\n*) usage \"$1\" ;;", false),
            (
                "echo 'start|status'\nstart) up ;;\n*) /bin/echo no $1 ;;",
                false,
            ),
            ("# start, stop or status\nexec ctl \"$1\"\n", true),
            ("echo 'start | stop | status'\nctl $1\nexit", true),
            ("if [ \"x$1\" = \"xstatus\" ]; then ask; fi", true),
            ("# Start, stop and show the status\nexec ctl \"$@\"", true),
            ("# start\n# stop\n# status\nexec ctl \"$@\"", true),
            ("start) up ;;\n*) ctl status ;;", true),
            ("start) up ;;\n*) exec ctl -c /etc/a status ;;", true),
            ("[ status = $1 ] && ask", true),
            ("start) up ;;\nstatus|\\\ncheck) ask ;;", true),
            ("start) up ;;\nstat*) ask ;;", true),
            ("start) up ;;\n*) echo status is unknown ;;", false),
            ("# exit status\nload() { modprobe $1; }\nload a", false),
            ("# Also answers status.\nexec ctl \"$@\"", true),
            ("# start, stop or status\n/opt/printctl \"$1\"", true),
            ("# status\nACTION=$1\nexec ctl \"$ACTION\"", true),
            ("# status\nmain() {\nctl \"$1\"\n}\nmain \"$@\"", true),
            ("# status LED\nmain() { wipe; }\nmain \"$@\"", false),
            ("# status LED\nACTION=$1\nwipe", false),
            ("# status LED\nWIPE=/bin/wipe\n$WIPE", false),
            ("# status LED\nfor word in \"$@\"; do wipe; done", false),
            ("# status LED\n/usr/bin/printf %s \"$1\"\nwipe", false),
            ("exec ctl \"$@\"", false),
            ("# start/stop/status\nexec ctl \"$@\"", true),
            ("# Lights the status LED\nexec led \"$@\"", false),
            ("# Passes the exit status on.\nctl \"$1\"", false),
            ("# Sets status.\nwipe\nnote \"$1\"", false),
            ("# Sets status.\nnote \"led $1\"", false),
            ("ctl \"$1\"\nstatus=$?\nexit $status", false),
            (
                "# start, stop\nctl \"$1\"\nstatus=$?\nexit ${status}",
                false,
            ),
            (
                "start) up ;;\n*) ctl --status-file /run/status $1 ;;",
                false,
            ),
            ("# start, stop, status\nweb \"$@\" >/dev/null 2>&1 &", false),
            ("go() { nohup \"$@\" & }\nstatus() { pgrep web; }\n$1", true),
            ("echo 'start|status'\nweb \"$@\" | logger &", false),
            (
                "# status\nstart) web \"$@\" & ;;\n*) ctl $1 && exit ;;",
                true,
            ),
            ("start) up; status=$?; exit $status ;;", false),
            ("status() { echo OK; }\nstart) up; status ;;", false),
            ("start) x=$(prog status) ;;\n# status)", false),
            ("prog_status=1\nstatus-all) ask ;;", false),
        ] {
            assert_eq!(is_asked(text), knows, "{text}");
        }
    }

    #[test]
    fn an_action_is_passed_on_in_any_way() {
        for (branch, knows) in [
            ("ctl \"$@\"", true),
            ("\"$1\"", true),
            ("A=1 $CTL \"${1}\"", true),
            ("cd /opt && ./loggerctl $1", true),
            ("if $CTL $1; then exit 0; fi", true),
            ("if [ -n \"$1\" ]; then >&2 echo no $1; fi", false),
            ("die \"unknown action $1\"", false),
            ("(cd /opt && ctl $1)", true),
            ("ctl $1 $(cat /opt/flags)", true),
            ("show_usage $1", false),
            ("eerror \"no status here\"", false),
            ("$action", true),
            ("$ECHO no", false),
            ("su app -c \"ctl $1\"", true),
            ("echo \"$1 is not start|stop\" >&2; exit 1", false),
            ("log_failure_msg \"unknown: $1\"", false),
        ] {
            for mention in [
                "echo 'start|status'",
                "echo 'start | status'",
                "# start|status",
                "status() { ask; }",
            ] {
                let text =
                    alloc::format!("{mention}\ncase $1 in\nstart) up ;;\n*) {branch} ;;\nesac");
                assert_eq!(is_asked(&text), knows, "{text}");
            }
        }
    }

    #[test]
    fn a_pid_file_counts_more_than_a_comment() {
        for code in [
            "ACTION=$1\nif [ $ACTION = stop ]; then down; else up; fi",
            "start() { up; }\nstop() { down; }\n$1",
            "start) up ;;\n*) warn \"unknown action $1\"; exit 1 ;;",
            "start|*) up; led set status on ;;",
        ] {
            let text =
                alloc::format!("# status LED\nPIDFILE=/run/web.pid\nkill $(cat $PIDFILE)\n{code}");
            assert!(!is_asked(&text), "{text}");
        }
    }

    #[test]
    fn words_that_are_not_understood_name_nothing() {
        let text = "start-stop-daemon -x $(which web) -p $NONE.pid\n";
        let script = Script::read(text, "web", &|_| Ok(String::new())).unwrap();
        assert_eq!(script.pid_files, [""; 0]);
        assert_eq!(script.processes, ["web"]);
    }

    #[test]
    fn a_status_is_known_if_one_process_with_a_pid_file_decides_it() {
        let text = r#"
DAEMON=/usr/sbin/web
PIDFILE=/run/web.pid
[ -r /etc/default/web ] && . /etc/default/web
status_of_proc -p $PIDFILE "$DAEMON" web && exit 0 || exit $?
"#;
        let settings = |path: &str| {
            Ok(match path {
                "/etc/default/web" => "PIDFILE=/run/other.pid\n".to_string(),
                _ => String::new(),
            })
        };
        let status = |text: &str| Script::read(text, "web", &settings).unwrap().status;
        let known = status(text).unwrap();
        assert_eq!(known.pid_file, "/run/other.pid");
        assert_eq!(known.program, "/usr/sbin/web");
        assert_eq!(status(&text.repeat(2)), None);
        assert_eq!(status("status_of_proc -p $UNKNOWN /usr/sbin/web web"), None);
        assert_eq!(status("status_of_proc /usr/sbin/web web"), None);
    }
}
