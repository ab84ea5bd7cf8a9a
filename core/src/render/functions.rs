//! The functions that read data and files: `lookup`, `file`, `template` and others. All three
//! languages call them through [`Functions`]. `text::functions` has their table.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::template_name::extension;
use super::whole::with_line_break;
use super::{
    Env, Missing, Pass, Printed, conflict_marker, ipaddr, jinja, printf, reboot, registrations,
    shared,
};
use crate::error::{Error, Lint, RenderFault, Result, Severity};
use crate::host::Network;
use crate::jet::{self, Delimiters};
use crate::names::{Fuel, Functions, Notice, Scope, Signature, Usage};
use crate::span::{Location, Source, Span};
use crate::text::address::SENT;
use crate::text::functions::{Access, FUNCTIONS, Function, Languages};
use crate::text::shell;
use crate::text::{folder, path};
use crate::value::{SecretReads, Value, lookup, refused_lookup, show};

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
            "shellQuote" => shell_quote(arguments, fuel),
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

    /// Implements `lookup(path)` and `lookup(path, default)`. A null default counts as no default.
    fn lookup(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        refuse_plugin(arguments)?;
        between("lookup", "1 or 2 arguments", arguments, &[1, 2])?;
        let path = text("lookup", arguments, 0)?;
        let mut roots = self.world.roots();
        if self.variables.is_some() {
            roots[0].1 = self.facts();
        }
        let reads = self
            .secret_reads()
            .map(|_| self.world.slips.secret_reads.clone());
        let (found, nodes) = match self.entry {
            Some(entry) => {
                let [facts, data, environ] = roots;
                let (item, key) = (("item", entry.item()), ("key", entry.key()));
                lookup::find_counted(&[facts, data, environ, item, key], path, reads)?
            }
            None => lookup::find_counted(&roots, path, reads)?,
        };
        // Charge two fuel steps for each visited node. The node count also bounds the size of the
        // result.
        let nodes = nodes as u64;
        fuel.step(nodes.saturating_mul(2))?;
        let has_default = arguments.len() == 2;
        self.require_gathered_path(path, has_default)?;
        if found.is_none() {
            let earlier = self.world.slips.len();
            self.absent_path(
                path,
                if has_default {
                    Usage::Optional
                } else {
                    Usage::Read
                },
            )?;
            if !has_default && self.world.missing == Missing::Empty && !self.is_level {
                self.empty_lookup(path, earlier);
            }
        }
        if let Some(value) = found {
            self.world.slips.ciphertext.refuse_in_value(&value)?;
            refused_lookup::check_read(value.as_text().unwrap_or_default().as_bytes())?;
            let made = value
                .most_bytes()
                .min(nodes.saturating_mul(size_of::<Value>() as u64));
            fuel.allocate(usize::try_from(made).unwrap_or(usize::MAX))?;
            return Ok(value);
        }
        match (arguments.get(1), self.world.missing) {
            (Some(default), _) if !matches!(default, Value::Null) => Ok(default.clone()),
            (_, Missing::Empty) => Ok(Value::from("")),
            (_, Missing::Refused) => {
                let nearest = self.nearest_to(path);
                let fault = RenderFault::LookupMissing {
                    path: path.into(),
                    nearest,
                };
                Err(self.for_role(fault.into(), path))
            }
        }
    }

    /// `file(path)`: the text of a file.
    fn file(&self, path: &str, fuel: &Fuel) -> Result<Value> {
        let text = self.read(path, fuel)?;
        let full = self.locate(path);
        // The kernel's private files give public parts too, such as a serial number.
        let is_of_kernel = |folder| folder::is_in(&path::clean(&full), folder);
        let is_whole = self.caller.is_in_content && self.caller.is_one_call();
        if is_whole || path::is_local(path) || !["/sys", "/proc"].into_iter().any(is_of_kernel) {
            self.note_template(&full);
        }
        if self.caller.is_in_content && conflict_marker(&text).is_some() {
            let text = format!("{path} has <<<<<<<, which marks a merge conflict: resolve it");
            self.slip(Error::invalid(text).named(Lint::UnevaluatedText));
        }
        Ok(text.into())
    }

    /// `fileExists(path)`: whether the path exists, following symlinks.
    fn file_exists(&self, path: &str, fuel: &Fuel) -> Result<Value> {
        let function = "fileExists";
        let files = self.files.ok_or(RenderFault::Unavailable { function })?;
        // A system call takes about as long as this many steps.
        fuel.step(100)?;
        let full = self.locate(path);
        self.examine_quoted_name(path);
        self.require_readable(&full)?;
        // An earlier resource may also create a file of the site.
        self.world.early.require_machine()?;
        let exists = files.stat_target(&full)?.is_some();
        if !exists && (path.contains('*') || path.starts_with('$')) {
            let text = "fileExists() takes * and $ literally: write len(glob(PATTERN)) > 0, ~ for \
                        the home, or Environ.NAME + PATH";
            let severity = if self.exists_if_expanded(path, fuel) {
                Severity::FailsResource
            } else {
                Severity::Warning
            };
            let error = Error::invalid(text).named(Lint::LiteralWildcard);
            self.slip(error.with_severity(severity));
        }
        // Warn if the file may only be missing because `--host` did not send it: the sender cannot
        // see a path that is passed to a role as a parameter.
        if !exists && full.contains(SENT) && path.contains("..") {
            let folder = path::parent(&full);
            let found = files.stat_target(&folder)?;
            if found.is_none_or(|found| files.is_partly_sent(&folder, found.mode)) {
                let text = format!("fileExists: {path} is missing, or was not sent");
                self.world.warnings.borrow_mut().push(text);
            }
        }
        Ok(exists.into())
    }

    /// Whether a shell would find a file for a path with `*`, or with a variable at its start.
    fn exists_if_expanded(&self, path: &str, fuel: &Fuel) -> bool {
        let (first, rest) = path.split_at(path.find('/').unwrap_or(path.len()));
        let variable = |name: &str| {
            let environ = self.world.environ().as_map()?;
            environ.get(name.trim_matches(['{', '}']))?.as_text()
        };
        let first = first.strip_prefix('$').and_then(variable).unwrap_or(first);
        let found = self.glob(&[[first, rest].concat().into()], fuel);
        found.is_ok_and(|found| found.as_list().is_some_and(|paths| !paths.is_empty()))
    }

    /// `rebootRequired()`: whether the system asks for a reboot.
    fn reboot_required(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        let function = "rebootRequired";
        between(function, "no arguments", arguments, &[0, 0])?;
        let host = self.machine.ok_or(RenderFault::Unavailable { function })?;
        self.require_machine("rebootRequired()")?;
        // Charge extra fuel, since the check may start a process.
        fuel.step(10_000)?;
        reboot::is_required(host).map(Value::from)
    }

    /// Notes that the result is made of the file at `full`, whose mode may be private.
    pub(super) fn note_template(&self, full: &str) {
        self.world.slips.templates.borrow_mut().add(full);
        // A value of `each` or of a role's data reaches its file in a later evaluation.
        let files = self.files.filter(|_| self.passes_on);
        let found = files.and_then(|files| files.stat_target(full).ok()?);
        if found.is_some_and(|found| found.mode & 0o044 != 0o044) {
            self.world.slips.secret_reads.note_file(full);
        }
    }

    /// Reads a text file. A relative path starts at the directory of the manifest.
    pub(super) fn read(&self, path: &str, fuel: &Fuel) -> Result<String> {
        let full = self.find(path)?;
        self.require_readable(&full)?;
        self.read_located(&full, fuel)
    }

    /// As [`Env::read`], for a path that includes the directory of the manifest already.
    pub(super) fn read_located(&self, full: &str, fuel: &Fuel) -> Result<String> {
        let Some(files) = self.files else {
            return Err(RenderFault::Unavailable { function: "file" }.into());
        };
        // A file that is too large for this evaluation is refused by its size, before it is read.
        let bytes = files
            .read(full, fuel.mark())
            .map_err(|fault| fault.doing(format!("reading file {full}")))?;
        fuel.allocate(bytes.len())?;
        self.text_of_file(full, bytes)
    }

    /// Implements `template(given)`, where `given` is either inline template text or the name of a
    /// template file.
    fn template(&self, given: &str, fuel: &Fuel) -> Result<Value> {
        if extension(given) == ".jet" {
            return self.jet(&[Value::from(given)], fuel);
        }
        self.template_of_expressions(given, fuel)
    }

    /// Not inlined, so that jet templates that call each other need less stack.
    #[inline(never)]
    fn template_of_expressions(&self, given: &str, fuel: &Fuel) -> Result<Value> {
        let _level = fuel.enter()?;
        let pass = Pass::of_other(fuel, Printed::Slip);
        let is_file = self.names_template(given, ".templ", fuel)?;
        let env = self.in_template(is_file.then_some(given));
        if !is_file {
            return env
                .typed_with(given, &pass)
                .map_err(|fault| fault.doing("in template()"));
        }
        let source = self.template_file(given, fuel)?;
        self.warn_of_argument(&source);
        self.examine_expressions(&source);
        self.warn_of_jinja_comment(&source);
        let pass = Pass {
            origin: Some(&source),
            ..pass
        };
        let output = env.output_of(source.text(), &pass).map_err(|fault| {
            jinja::with_hint(fault, &source).doing(format!("in template {given}"))
        })?;
        let mut ends = ["\r\n", "\n"].into_iter();
        let end = ends.find(|end| source.text().ends_with(end)).unwrap_or("");
        drop(source);
        // A file that is one expression gives only its value, without the final line break.
        Ok(match output.into_value() {
            value @ (Value::Text(_) | Value::Int(_) | Value::Float(_) | Value::Bool(_))
                if self.caller.is_whole_file() =>
            {
                Value::Text(with_line_break(show::text(&value), end))
            }
            value => value,
        })
    }

    /// Implements `jet(template)` and `jet(template, left, right)`. `template` is either inline jet
    /// text or a file name; `left` and `right` are custom delimiters.
    fn jet(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        let delimiters = match arguments.len() {
            1 => Delimiters::default(),
            3 => Delimiters::new(text("jet", arguments, 1)?, text("jet", arguments, 2)?),
            given => {
                let takes = "1 or 3 arguments (a template, and optionally two delimiters)";
                return Err(RenderFault::ArgumentCount {
                    function: "jet",
                    takes,
                    given,
                }
                .into());
            }
        };
        let given = text("jet", arguments, 0)?;
        let _level = fuel.enter()?;
        let left = arguments
            .get(1)
            .and_then(Value::as_text)
            .filter(|left| !left.is_empty());
        let is_inline = left.is_some_and(|left| given.contains(left)) && extension(given) != ".jet";
        let is_file = !is_inline && self.names_template(given, ".jet", fuel)?;
        let source = if is_file {
            self.template_file(given, fuel)?
        } else {
            Source::anonymous(given)
        };
        self.examine_file(&source, delimiters.pair());
        self.warn_of_jinja_braces(&source, delimiters.pair().0);
        let text =
            (self.in_template(is_file.then_some(given))).jet_text(&source, &delimiters, fuel);
        drop(source);
        text.map(Value::from)
            .map_err(|fault| fault.doing("in jet()"))
    }

    /// Reads a template file. Rejects Jinja and ERB statements, which would otherwise be copied to
    /// the output unevaluated.
    fn template_file(&self, name: &str, fuel: &Fuel) -> Result<Source> {
        let source = Source::of_file(self.locate(name), self.read(name, fuel)?);
        self.note_template(source.name());
        let statement = match extension(name) {
            _ if jinja::is_jinja(name) => "{%",
            ".erb" | ".epp" => "<%",
            _ => return Ok(source),
        };
        let Some(at) = source.text().find(statement) else {
            return Ok(source);
        };
        let text = format!(
            "{statement} has no meaning in ccm: use a .jet template for statements, such as \
             [[ if Data.on ]] or [[ range _, x := Data.list ]], each closed by [[ end ]]"
        );
        Err(Error::invalid(text).at(source.at(Span::point(at))))
    }

    /// Renders a jet template. It can use the variables of this environment, and all functions but
    /// `jet`.
    ///
    /// # Errors
    /// If the template cannot be parsed or rendered.
    pub fn jet_text(
        &self,
        source: &Source,
        delimiters: &Delimiters,
        fuel: &Fuel,
    ) -> Result<String> {
        crate::need!("jet");
        // The box keeps this frame small, since templates can call each other.
        let parse = || jet::Template::parse(source, delimiters).map(Box::new);
        let template = parse()?;
        self.examine_jet(source, delimiters.pair())?;
        self.begin_evaluation();
        let offered = self.in_code(source.text()).for_jet();
        let text = template.render(&Scope {
            variables: self.variables(),
            functions: &offered,
            fuel,
        })?;
        refused_lookup::check_text(&text).map(|()| text)
    }

    /// `kvGet(bucket, key)`: reads a string from a key-value bucket on the network.
    fn key_value(&self, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        const NAME: &str = "kvGet";
        between(NAME, "2 arguments: bucket and key", arguments, &[2, 2])?;
        let bucket = text(NAME, arguments, 0)?;
        let key = text(NAME, arguments, 1)?;
        let Some(network) = self.network else {
            return Err(RenderFault::Unavailable { function: NAME }.into());
        };
        self.require_machine(&format!("kv://{bucket}/{key}"))?;
        let bytes = network.key_value(bucket, key)?;
        fuel.allocate(bytes.len())?;
        let value = String::from_utf8(bytes).map_err(|_| {
            Error::invalid(format!(
                "the value of key {key} in bucket {bucket} is not UTF-8 text"
            ))
        });
        let value = Value::from(value?);
        self.world.slips.secret_reads.add(&value);
        Ok(value)
    }
}

/// Refuses a call of Ansible's plugin `env`. Only a map can be meant as a default of the environment.
fn refuse_plugin(arguments: &[Value]) -> Result<()> {
    let [Value::Text(path), name, ..] = arguments else {
        return Ok(());
    };
    if ENV_PLUGINS.contains(&&**path) && name.as_map().is_none() {
        return Err(refused_lookup::error(name.as_text().unwrap_or_default()));
    }
    Ok(())
}

/// `shellQuote(text)`: quotes the text as one POSIX shell word. Plain words are quoted too, since
/// unquoted `if` and `a=b` are special to the shell.
fn shell_quote(arguments: &[Value], fuel: &Fuel) -> Result<Value> {
    const NAME: &str = "shellQuote";
    between(NAME, "1 argument", arguments, &[1, 1])?;
    let word = match arguments {
        [scalar @ (Value::Int(_) | Value::Float(_) | Value::Bool(_))] => show::text(scalar),
        _ => text(NAME, arguments, 0)?.into(),
    };
    fuel.scan(word.len())?;
    fuel.allocate(word.len().saturating_mul(shell::QUOTE.len()))?;
    // Reject NUL, which a shell drops silently, and quoting nested so deeply that redaction would
    // no longer recognize a secret.
    let deepest = (0..shell::DEPTH).fold("'".into(), |it: String, _| shell::escaped(&it));
    if word.contains('\0') || word.contains(&*deepest) {
        return Err(Error::invalid(
            "shellQuote cannot quote a NUL character, or quote the same ' more than three times",
        ));
    }
    Ok(shell::quoted(&word).into())
}

/// The functions of an environment that a template language can call.
pub struct Offered<'e> {
    env: Env<'e>,
    language: Languages,
    signatures: Vec<Signature>,
}

impl<'e> Env<'e> {
    /// The functions for jet templates: all but `jet`.
    #[must_use]
    pub fn for_jet(&self) -> Offered<'e> {
        self.offered(Languages::Jet)
    }

    /// The functions for Go templates: all but `template`, which is an action there.
    #[must_use]
    pub(crate) fn for_go(&self) -> Offered<'e> {
        self.offered(Languages::Go)
    }

    fn offered(&self, language: Languages) -> Offered<'e> {
        let signatures = self
            .signatures()
            .iter()
            .zip(FUNCTIONS)
            // jet finds the other functions only in a call, with `find_shared`.
            .filter(|(_, function)| function.is_reserved || language == Languages::Go)
            .filter_map(|(signature, function)| function.is_in(language).then_some(*signature))
            .collect();
        Offered {
            env: *self,
            language,
            signatures,
        }
    }
}

impl Functions for Offered<'_> {
    fn signatures(&self) -> &[Signature] {
        &self.signatures
    }

    fn call(&self, name: &str, arguments: &[Value], fuel: &Fuel) -> Result<Value> {
        let is_own = Function::named(name).is_some_and(|function| function.is_in(self.language));
        if is_own || registrations::METHODS.contains(&name) {
            return self.env.call(name, arguments, fuel);
        }
        let result = self.env.call_shared(name, arguments, fuel);
        self.env.noted(name, arguments, result)
    }

    fn find_shared(&self, accepts: &mut dyn FnMut(&'static str) -> bool) -> Option<&'static str> {
        let own = FUNCTIONS.iter().filter(|function| !function.is_reserved);
        shared::find(accepts)
            .or_else(|| own.map(|function| function.name).find(|name| accepts(name)))
    }

    fn methods(&self) -> &[&'static str] {
        self.env.methods()
    }

    fn zone(&self, name: &str) -> Option<Vec<u8>> {
        self.env.zone(name)
    }

    fn now(&self) -> Option<(i64, u32)> {
        self.env.now()
    }

    fn notice(&self, notice: Notice<'_>, site: Location) -> Result<()> {
        self.env.notice(notice, site)
    }

    fn end_action(&self, variables: &[&str], code: &str) {
        self.env.end_action(variables, code);
    }

    fn secret_reads(&self) -> Option<&SecretReads> {
        self.env.secret_reads()
    }
}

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

/// The first arguments of `lookup` after which Ansible's users write the name of a variable.
const ENV_PLUGINS: [&str; 4] = [
    "env",
    "environ",
    "ansible.builtin.env",
    "ansible.legacy.env",
];

#[cfg(test)]
mod tests {
    extern crate std;

    use super::*;
    use crate::gotmpl;
    use crate::host::memory::Memory;
    use crate::render::World;
    use crate::value::json;
    use alloc::string::ToString;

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
