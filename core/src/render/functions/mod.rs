//! Calls ccm's own functions, such as `lookup`, `file` and `template`. All three languages call them
//! through [`Functions`].
//!
//! To add one, give it a row in `text::functions` and an arm in `call_leaf`.

mod file;
mod key_value;
mod lookup;
mod offered;
mod shell_quote;
mod template;

use alloc::format;
use alloc::vec::Vec;

pub(super) use offered::Offered;

use super::{Env, ipaddr, printf, registrations};
use crate::error::{Error, RenderFault, Result};
use crate::host::Network;
use crate::names::{Fuel, Functions, Notice, Signature};
use crate::span::Location;
use crate::text::functions::{Access, FUNCTIONS, Function};
use crate::value::{SecretReads, Value};

/// The signatures of all functions. As in the reference, the number of arguments is checked when a
/// function is called.
static ALL: [Signature; FUNCTIONS.len()] = {
    let mut all = [Signature::any("", 0, u8::MAX); FUNCTIONS.len()];
    let mut at = 0;
    while at < all.len() {
        all[at].name = FUNCTIONS[at].name;
        at += 1;
    }
    all
};

/// The number of functions that need no machine, so that expressions in data can call them too.
const WITHOUT_MACHINE: usize = {
    let mut count = 0;
    while matches!(FUNCTIONS[count].access, Access::Nothing) {
        count += 1;
    }
    count
};

/// Whether resources can call a function of this module by that name.
pub(crate) fn is_function(name: &str) -> bool {
    Function::named(name).is_some()
}

impl Functions for Env<'_> {
    fn signatures(&self) -> &[Signature] {
        match self.files {
            Some(_) => &ALL,
            None => &ALL[..WITHOUT_MACHINE],
        }
    }

    fn call(&self, name: &str, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        let output = match name {
            "template" => self.template(text("template", arguments, 0)?, fuel),
            "jet" => self.jet(arguments, fuel),
            _ => return self.noted(name, arguments, self.call_leaf(name, arguments, fuel)),
        };
        output.inspect(|output| self.world.slips.secret_reads.note_rendered(output))
    }

    fn methods(&self) -> &[&'static str] {
        registrations::METHODS
    }

    fn zone(&self, name: &str) -> Option<Vec<u8>> {
        self.clock.and_then(|clock| clock.zone(name))
    }

    fn now(&self) -> Option<(i64, u32)> {
        self.clock
            .map(|clock| clock.now())
            .map(|now| (now.seconds, now.nanos))
    }

    fn notice(&self, notice: Notice<'_>, site: Location) -> Result<()> {
        self.examine(notice, site)
    }

    fn secret_reads(&self) -> Option<&SecretReads> {
        Some(&*self.world.slips.secret_reads).filter(|reads| !reads.is_idle())
    }

    fn secret_marks(&self) -> Option<&SecretReads> {
        // With files, the expression itself may get the first secret.
        let reads = &*self.world.slips.secret_reads;
        (self.passes_on && (self.files.is_some() || !reads.is_idle())).then_some(reads)
    }

    fn end_action(&self, variables: &[&str], code: &str) {
        self.end_reads_of_action(variables, code);
    }

    fn optional_variable(&self) -> Option<&'static str> {
        self.is_level.then_some("Facts")
    }
}

impl Env<'_> {
    /// Notes the secrets that a function has read, and returns its result.
    pub(super) fn noted(
        &self,
        name: &str,
        arguments: &[Value],
        result: Result<Value>,
    ) -> Result<Value> {
        if let (Ok(result), Some(reads)) = (&result, self.secret_reads()) {
            reads.note_call(name, arguments, result);
        }
        result
    }

    /// Whether a text of a printed list of resources has a secret that its template has read.
    pub(crate) fn has_printed_secret(&self, text: &str) -> bool {
        let has_secret = |host: &dyn Network| host.private_values().found_in(text).next().is_some();
        self.world.slips.prints_secret.get() && self.network.is_some_and(has_secret)
    }

    /// Calls a function that evaluates no template. Kept apart, so that nested templates need little
    /// stack.
    #[inline(never)]
    fn call_leaf(&self, name: &str, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        // Treat null as missing data, since it may be a secret that `ccm check` cannot decrypt.
        if let ("shellQuote", [Value::Null]) | ("ipaddr", [Value::Null, _]) = (name, arguments)
            && let Some(target) = &self.world.target
        {
            target.add_missing("data", false);
        }
        if Function::named(name).is_some_and(|function| function.access == Access::Machine) {
            self.world.slips.reads.note_machine();
        }
        match name {
            "lookup" => self.lookup(arguments, fuel),
            "shellQuote" => shell_quote::call(arguments, fuel),
            "printf" => printf::call(arguments, fuel),
            "ipaddr" => ipaddr::call(arguments, fuel),
            "glob" => self.glob(arguments, fuel),
            "file" => self.file(text("file", arguments, 0)?, fuel),
            "readFile" => self.file(text("readFile", arguments, 0)?, fuel),
            "fileExists" => self.file_exists(text("fileExists", arguments, 0)?, fuel),
            "kvGet" => self.key_value(arguments, fuel),
            "registrations" => self.registrations(arguments, fuel),
            "rebootRequired" => self.reboot_required(arguments, fuel),
            "output" => self.output(arguments, fuel),
            "succeeds" => self.succeeds(arguments, fuel),
            registrations::FILE_SD => registrations::file_sd(arguments),
            _ => Err(Error::invalid(format!(
                "function {name} is not available here"
            ))),
        }
    }
}

/// The argument at index `at`, which must be a text.
pub(super) fn text<'v>(
    function: &'static str,
    arguments: &'v [Value],
    at: usize,
) -> Result<&'v str> {
    match arguments.get(at) {
        Some(Value::Text(text)) => Ok(text),
        other => Err(RenderFault::ArgumentKind {
            function,
            position: at.saturating_add(1),
            given: other.map_or("nothing", Value::kind),
        }
        .into()),
    }
}

/// Requires a number of arguments within `bounds`. The error says what the function `takes`.
pub(super) fn between(
    function: &'static str,
    takes: &'static str,
    arguments: &[Value],
    bounds: &[usize; 2],
) -> Result<()> {
    let given = arguments.len();
    let [least, most] = *bounds;
    if (least..=most).contains(&given) {
        return Ok(());
    }
    Err(RenderFault::ArgumentCount {
        function,
        takes,
        given,
    }
    .into())
}

#[cfg(test)]
mod tests {
    extern crate std;

    use super::*;
    use crate::gotmpl;
    use crate::host::memory::Memory;
    use crate::render::World;
    use crate::render::template_name::extension;
    use crate::span::Source;
    use crate::value::json;
    use alloc::string::{String, ToString};

    fn world() -> World {
        let data = json::parse(r#"{"i": 7, "greeting": "{{ Data.i }}"}"#).unwrap();
        World::new(Value::Null, data, Value::Null).in_directory("/work")
    }

    fn machine() -> Memory {
        Memory::new()
            .with_file("/work/hello.txt", "{{ Data.i }}\n")
            .with_file("/work/sub/typed.templ", " {{ Data.i }} ")
            .with_file("/work/list.jet", "[[ Data.i ]]!")
            .with_file("/work/self.templ", "{{ template('self.templ') }}")
            .with_file("/work/self.jet", "[[ template(\"self.jet\") ]]")
    }

    fn text(template: &str) -> String {
        let (world, machine) = (world(), machine());
        Env::new(&world, &machine)
            .text(template)
            .unwrap_or_else(|fault| fault.to_string())
    }

    #[test]
    fn each_row_of_the_table_has_a_match_arm_and_is_offered_as_it_says() {
        let (world, machine) = (world(), machine());
        let (env, confined) = (Env::new(&world, &machine), Env::confined(&world));
        for Function { name, access, .. } in FUNCTIONS {
            let fault = env.call(name, &[], &Fuel::new()).err();
            let unknown = format!("function {name} is not available here");
            assert!(
                fault.is_none_or(|fault| !fault.to_string().contains(&unknown)),
                "{name}"
            );
            let is_in_data = confined
                .signatures()
                .iter()
                .any(|known| known.name == *name);
            assert_eq!(is_in_data, *access == Access::Nothing, "{name}");
        }
    }

    #[test]
    fn an_extension_belongs_to_the_last_part() {
        assert_eq!(extension("a/b.templ"), ".templ");
        assert_eq!(extension("a.jet/b"), "");
        assert_eq!(extension(".templ"), ".templ");
    }

    #[test]
    fn files_are_text_and_templates_are_evaluated() {
        assert_eq!(text("{{ file('hello.txt') }}"), "{{ Data.i }}\n");
        assert_eq!(text("{{ template('sub/../sub/typed.templ') + 1 }}"), "8");
        assert_eq!(
            text("{{ template('list.jet') }} {{ jet('<< Data.i >>', '<<', '>>') }}"),
            "7! 7"
        );
    }

    #[test]
    fn a_file_is_refused_by_its_size_before_it_is_read() {
        let (world, machine) = (world(), machine());
        let (env, fuel) = (Env::new(&world, &machine), Fuel::with(1000, 10, 1));
        let refused = env.call("file", &["hello.txt".into()], &fuel).unwrap_err();
        assert!(
            refused.to_string().contains("larger than 10 bytes"),
            "{refused}"
        );
    }

    #[test]
    fn an_error_in_a_template_file_has_its_place_there() {
        let (world, machine) = (
            world(),
            machine().with_file("/work/bad.templ", "a\n b {{ nope }}"),
        );
        let fault = Env::new(&world, &machine)
            .text("{{ template('bad.templ') }}")
            .unwrap_err();
        let sites: Vec<String> = fault.sites().iter().map(ToString::to_string).collect();
        assert_eq!(sites, ["1:1", "/work/bad.templ:2:7", "1:1"]);
    }

    #[test]
    fn the_result_of_an_expression_is_not_evaluated_again() {
        assert_eq!(
            text("{{ Data.greeting }} ${ lookup('data.greeting') }"),
            "{{ Data.i }} {{ Data.i }}"
        );
    }

    #[test]
    fn a_template_that_calls_itself_is_stopped_within_a_small_stack() {
        let small = std::thread::Builder::new().stack_size(256 << 10);
        let told = small.spawn(|| {
            [
                text("{{ template('self.templ') }}"),
                text("{{ template('self.jet') }}"),
            ]
        });
        for told in told.unwrap().join().unwrap() {
            assert!(told.contains("call each other too deeply"), "{told}");
        }
    }

    #[test]
    fn data_that_shares_its_parts_is_limited_by_its_full_size() {
        let small = std::thread::Builder::new().stack_size(256 << 10);
        let told = small.spawn(|| {
            [
                "{{ reduce(1..100000, [#acc], 0) }}",
                "{{ reduce(1..100000, [{'a': #acc, 'b': now()}], 0) }}",
                "{{ reduce(1..60, [#acc, #acc], 'x') }}",
                "{{ len(reduce(1..60, [#acc, #acc, now()], 0)) }}",
                r#"{{ jet("[[ x := 0 ]][[ range i := ints(0, 100000) ]][[ x = slice(x, x) ]][[ end ]]") }}"#,
                r#"{{ jet("[[ x := map() ]][[ range i := ints(0, 100000) ]][[ x.a = x ]][[ end ]]") }}"#,
            ]
            .map(text)
        });
        for told in told.unwrap().join().unwrap() {
            let bounds = [
                "data is nested deeper",
                "data is larger",
                "produces more than",
                "takes more than",
            ];
            assert!(bounds.iter().any(|bound| told.contains(bound)), "{told}");
        }
    }

    #[test]
    fn all_three_languages_read_shared_values_and_do_not_evaluate_them() {
        let expected = "hello {{ 1 + 1 }}";
        let host = Memory::new().with_key_value("CFG", "motd", expected);
        let world = World::new(Value::Null, Value::Null, Value::Null);
        let env = Env::new(&world, &host);
        assert_eq!(env.text("{{ kvGet('CFG', 'motd') }}").unwrap(), expected);
        let jet = r#"{{ jet('[[ kvGet("CFG", "motd") ]]') }}"#;
        assert_eq!(env.text(jet).unwrap(), expected);
        let functions = env.for_go();
        let options = gotmpl::Options {
            functions: functions.signatures(),
            ..gotmpl::Options::default()
        };
        let source = Source::anonymous(r#"{{ kvGet "CFG" "motd" }}"#);
        let template = gotmpl::Template::parse(&source, &options).unwrap();
        let text = template.render(&Value::Null, &functions, &Fuel::new());
        assert_eq!(text.unwrap(), expected);
        assert!(env.text("{{ kvGet('CFG', 'other') }}").is_err());
    }

    #[test]
    fn a_hierarchy_can_only_call_lookup() {
        let world = World::sandbox(json::parse(r#"{"os": "debian"}"#).unwrap());
        let env = Env::confined(&world);
        assert_eq!(
            env.text("{{ lookup('facts.os') }}{{ lookup('facts.nope') }}")
                .unwrap(),
            "debian"
        );
        for call in [
            "file('/etc/passwd')",
            "template('x')",
            "jet('x')",
            "kvGet('a', 'b')",
            "registrations('', '', '', '')",
        ] {
            assert!(env.evaluate(call).is_err(), "{call}");
        }
    }
}
