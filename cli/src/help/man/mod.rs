//! The manual pages `ccm(1)`, `ccm-manifest(5)` and `ccm-agent(8)`.

mod roff;

use ccm_core::resource::tables::{COMMON, CONTROL, HEALTH_CHECK, REGISTRATION, SUBSCRIBE};
use ccm_core::resource::{Property, TYPES};

use super::{AGENT, EXPRESSIONS, FACTS, MANIFEST, examples, lists, reference, schema};
use crate::flag::{Command, Flag};
use crate::syntax::{self, CCM, VERSION};
use roff::{Page, bold, italic};

/// All pages: file names and texts.
pub(super) fn pages() -> [(&'static str, String); 3] {
    [
        ("ccm.1", ccm()),
        ("ccm-manifest.5", manifest()),
        ("ccm-agent.8", agent()),
    ]
}

/// `ccm(1)`: all commands.
pub(super) fn ccm() -> String {
    let mut page = Page::new(
        "ccm",
        1,
        "bring this machine to the state that a manifest describes",
    );
    page.section("SYNOPSIS");
    page.text("`ccm` [flags] command [flags] [arguments]");
    page.section("DESCRIPTION");
    page.line(CCM.description);
    page.text(
        "\nFlags and arguments can be in any order. `--name=value` and `--name value` are the same. After `--` nothing is a flag.",
    );
    page.section("FLAGS");
    page.line("Accepted before and after every command.");
    syntax::flags(&CCM)
        .chain([&VERSION])
        .for_each(|known| flag(&mut page, known));
    page.section("COMMANDS");
    for below in syntax::commands(&CCM) {
        command(&mut page, "ccm", below);
    }
    page.section("EXIT STATUS");
    page.items(lists::exit_codes());
    page.section("ENVIRONMENT");
    page.items(lists::variables());
    page.section("FILES");
    page.text(lists::FILES_OF_USERS);
    page.items(lists::files());
    see_also(page, "`ccm-manifest`(5), `ccm-agent`(8)")
}

/// `ccm-manifest(5)`: the language of manifests, and all resource types.
fn manifest() -> String {
    let mut page = Page::new("ccm-manifest", 5, "the state of a machine, for `ccm apply`");
    page.section("DESCRIPTION");
    page.text(MANIFEST);
    page.section("KEYS");
    page.items(schema::keys());
    page.section("RESOURCE TYPES");
    for kind in TYPES {
        page.subsection(kind.name);
        page.line(kind.summary());
        let details = kind.details();
        let (example, sections) = reference::split_details(&details);
        page.text(example);
        page.items(reference::own_items(kind));
        page.text(reference::legend(kind));
        page.text(sections);
    }
    page.section("PROPERTIES OF ALL TYPES");
    properties(&mut page, COMMON.iter());
    properties(&mut page, [&SUBSCRIBE].into_iter());
    for (name, rows) in [
        ("control", CONTROL),
        ("health_checks", HEALTH_CHECK),
        ("register_when_stable", REGISTRATION),
    ] {
        page.subsection(name);
        properties(&mut page, rows.iter());
    }
    page.section("EXPRESSIONS");
    page.text(EXPRESSIONS);
    page.section("FACTS");
    page.text(FACTS);
    page.text("\nIn this list, `[]` stands for each item of a list. Sizes are in bytes.");
    page.items(lists::facts());
    see_also(page, "`ccm`(1), `ccm-agent`(8)")
}

/// `ccm-agent(8)`: the agent and its configuration.
fn agent() -> String {
    let mut page = Page::new(
        "ccm-agent",
        8,
        "keep this machine in the state that manifests describe",
    );
    page.section("SYNOPSIS");
    page.text("`ccm agent` [flags]\n\n`ccm agent status` [`--json`] [`--exit-code`]\n\n`ccm agent run` [`--json`] [`--retry`]");
    page.text("\n`ccm agent pause` reason\n\n`ccm agent resume`");
    page.section("DESCRIPTION");
    page.text(AGENT);
    if let Some(agent) = syntax::below(&CCM, "agent") {
        page.section("FLAGS");
        syntax::flags(agent).for_each(|known| flag(&mut page, known));
    }
    page.section("CONFIGURATION");
    page.items(lists::agent_keys());
    page.section("FILES");
    let files = lists::files();
    let is_of_agent = |about: &str| about.contains("agent");
    page.items(files.into_iter().filter(|(_, about)| is_of_agent(about)));
    see_also(page, "`ccm`(1), `ccm-manifest`(5)")
}

fn see_also(mut page: Page, pages: &str) -> String {
    page.section("SEE ALSO");
    page.line(pages);
    page.finish()
}

fn properties<'a>(page: &mut Page, rows: impl Iterator<Item = &'a Property>) {
    page.items(reference::items(rows));
}

/// Adds a subsection for a command and its flags, and then one for each subcommand.
fn command(page: &mut Page, above: &str, command: &'static Command) {
    let name = format!("{above} {}", command.name);
    page.subsection(&name);
    if command.commands.is_empty() {
        let arguments = command.positionals.iter().map(syntax::shown);
        let arguments: String = arguments.map(|argument| format!(" {argument}")).collect();
        page.text(&format!("`{name}` [flags]{arguments}\n\n"));
    }
    page.line(command.description);
    page.text(examples::of(&name).unwrap_or_default());
    for argument in command.positionals {
        page.item(&italic(argument.name), argument.description);
    }
    syntax::flags(command).for_each(|known| flag(page, known));
    for below in syntax::commands(command) {
        self::command(page, &name, below);
    }
}

fn flag(page: &mut Page, flag: &Flag) {
    let short = flag.short.map_or_else(String::new, |letter| {
        format!("{}, ", bold(&format!("-{letter}")))
    });
    let value = syntax::value(flag).map_or_else(String::new, |name| format!(" {}", italic(name)));
    page.item(
        &format!("{short}{}{value}", bold(flag.long)),
        flag.description,
    );
}
